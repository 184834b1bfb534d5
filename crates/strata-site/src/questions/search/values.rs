//! An index of the values in the data files: as they are written, and with their tokens replaced for each host.
//!
//! No secret enters it. So neither the result of a search nor its time says anything about one.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use strata_diagnostics::SourceFile;
use strata_hiera::LookupKey;
use strata_value::{Origin, Step, Value};

use super::{Rank, Words};
use crate::kinds::AnyFleet;
use crate::kinds::listing::{RootValue, line_in};
use crate::model::records::{self, Field};
use crate::model::{Location, parallel};

/// The most lookups for keys with tokens. A key that has the host's name takes one for each host.
/// The keys that do not fit are searched only as written, and a note says so.
pub const MAX_LOOKUPS: usize = 200_000;

/// The starts of a token of Hiera, and of an expression in a document.
const TOKENS: [&str; 3] = ["%{", "{{", "${"];

/// The strings, numbers and names inside the values of a site.
pub struct ValueIndex {
    files: Vec<IndexedFile>,
    unread: Vec<String>,
    unresolved: Vec<String>,
}

struct IndexedFile {
    path: String,
    items: Vec<Item>,
}

struct Item {
    key: &'static str,
    /// The steps from the root key, such as `.alice.uid`.
    steps: Box<str>,
    /// `None` for a name in a map.
    value: Option<Value>,
    /// The value or the name, in lower case.
    text: Box<str>,
    line: usize,
}

/// A value, or a name in a map, that has the words of a search.
#[non_exhaustive]
pub struct FoundValue {
    /// How well it fits.
    pub rank: Rank,
    /// Its root key.
    pub key: &'static str,
    /// The root key with the steps into its value, such as `users.alice.uid`.
    pub path: String,
    /// `None` if the last name of the path has the words.
    pub value: Option<Value>,
    /// Where it is written.
    pub location: Location,
}

impl FoundValue {
    /// Returns the value, without the start of a string whose match comes late.
    pub fn excerpt(&self, words: &Words) -> Option<Value> {
        const BEFORE: usize = 20;
        let value = self.value.as_ref()?;
        let text = value.as_str().unwrap_or_default();
        let lower = text.to_lowercase();
        let start = words.all().iter().filter_map(|word| lower.find(word)).min().unwrap_or(0);
        let skipped = lower[..start].chars().count().saturating_sub(BEFORE);
        if skipped <= BEFORE {
            return Some(value.clone());
        }
        Some(Value::string(format!("…{}", text.chars().skip(skipped).collect::<String>())))
    }

    /// Returns `key`, `path`, `location` and, unless it is a name, `value`.
    pub fn fields(&self) -> Vec<Field> {
        let mut fields = vec![
            ("key", Value::string(self.key)),
            ("path", Value::string(&self.path)),
            ("location", records::location(&self.location)),
        ];
        fields.extend(self.value.iter().map(|value| ("value", records::writable(value))));
        fields
    }
}

impl ValueIndex {
    /// Reads all [data files](AnyFleet::files), whether or not a host does.
    pub fn new(fleet: &dyn AnyFleet) -> Self {
        let paths = Vec::from_iter(fleet.files());
        let files = parallel::map(&paths, |path| {
            let file = fleet.file(path)?;
            let contents = file.contents()?;
            let mut items = Vec::new();
            for root in &contents.values {
                Walk { text: contents.text, root, items: &mut items }.value(&root.value, "");
            }
            Some(items)
        });
        let mut index = Self { files: Vec::new(), unread: Vec::new(), unresolved: Vec::new() };
        for (path, items) in paths.into_iter().map(str::to_owned).zip(files) {
            match items {
                Some(items) => index.files.push(IndexedFile { path, items }),
                None => index.unread.push(path),
            }
        }
        index.add_resolved(fleet);
        index
    }

    /// Adds the strings that hosts get from tokens, such as `10.0.0.7` for `%{lookup('network')}.7`.
    fn add_resolved(&mut self, fleet: &dyn AnyFleet) {
        let items = || self.files.iter().flat_map(|file| &file.items);
        let has_token = |item: &&Item| TOKENS.iter().any(|start| item.text.contains(start));
        let keys =
            Vec::from_iter(items().filter(has_token).map(|it| it.key).collect::<BTreeSet<_>>());
        let costs =
            parallel::map(&keys, |key| fleet.lookups_among(&LookupKey::root_only(key), |_| true));
        let mut by_cost: Vec<_> = costs.into_iter().zip(keys).collect();
        by_cost.sort_unstable();
        let mut lookups = 0;
        let mut affordable = Vec::new();
        let mut unresolved = Vec::new();
        for (cost, key) in by_cost {
            lookups += cost;
            if lookups <= MAX_LOOKUPS {
                affordable.push(key);
            } else {
                unresolved.push(key.to_owned());
            }
        }

        let written: HashSet<_> = items().map(|item| (item.key, &*item.text)).collect();
        let mut by_file: BTreeMap<String, Vec<Item>> = BTreeMap::new();
        for found in parallel::map(&affordable, |key| resolved(fleet, key, &written)) {
            for (path, item) in found {
                by_file.entry(path).or_default().push(item);
            }
        }
        self.files.extend(by_file.into_iter().map(|(path, items)| IndexedFile { path, items }));
        self.unresolved = unresolved;
    }

    /// Lists the keys whose tokens were not replaced, because that would take over [`MAX_LOOKUPS`].
    pub fn unresolved_keys(&self) -> &[String] {
        &self.unresolved
    }

    /// Lists the files that are broken, or that only a custom function can read.
    pub fn unread_files(&self) -> &[String] {
        &self.unread
    }

    /// Returns the number of matches, and at most `limit` of the best.
    pub fn find(&self, words: &Words, limit: usize) -> (usize, Vec<FoundValue>) {
        let mut matches = Vec::new();
        for file in &self.files {
            for item in &file.items {
                matches.extend(words.rank(&item.text).map(|rank| (rank, file, item)));
            }
        }
        matches.sort_by_key(|(rank, ..)| *rank);
        let found = matches.iter().take(limit).map(|(rank, file, item)| FoundValue {
            rank: *rank,
            key: item.key,
            path: format!("{}{}", item.key, item.steps),
            value: item.value.clone(),
            location: Location { file: file.path.clone(), line: item.line },
        });
        (matches.len(), found.collect())
    }
}

/// Returns the strings in the results of a key that no file has for it, each with the file of its token.
fn resolved(
    fleet: &dyn AnyFleet,
    key: &'static str,
    written: &HashSet<(&str, &str)>,
) -> Vec<(String, Item)> {
    let rows = fleet.rows(&LookupKey::root_only(key), None, None);
    let mut seen = HashSet::new();
    let mut found = Vec::new();
    for row in rows.expect("only a given merge can be invalid") {
        for (path, leaf) in row.state.value().into_iter().flat_map(Value::leaves) {
            // A secret is no string.
            let Some(text) = leaf.as_str().map(str::to_lowercase) else { continue };
            if written.contains(&(key, &*text)) || !seen.insert((text.clone(), leaf.origin())) {
                continue;
            }
            let Some(Location { file, line }) = fleet.locate(row.hosts[0], leaf.origin()) else {
                continue;
            };
            let steps: String =
                path.steps().iter().flat_map(|it| [".".to_owned(), it.to_string()]).collect();
            let value = Some(leaf.clone());
            found.push((file, Item { key, steps: steps.into(), value, text: text.into(), line }));
        }
    }
    found
}

struct Walk<'w> {
    text: &'w SourceFile,
    root: &'w RootValue,
    items: &'w mut Vec<Item>,
}

impl Walk<'_> {
    /// The readers' limit on nesting bounds the recursion.
    fn value(&mut self, value: &Value, steps: &str) {
        if !value.marks().is_empty() {
            return;
        }
        if let Some(map) = value.as_map() {
            for entry in map {
                let steps = format!("{steps}.{}", Step::Key(entry.key));
                self.add(&steps, &entry.key.to_string(), None, entry.key_origin);
                self.value(&entry.value, &steps);
            }
        } else if let Some(list) = value.as_seq() {
            for (at, element) in list.iter().enumerate() {
                self.value(element, &format!("{steps}.{at}"));
            }
        } else if let Some(text) = value.as_str().map(str::to_owned).or_else(|| value.number_text())
        {
            self.add(steps, &text, Some(value.clone()), value.origin());
        }
    }

    fn add(&mut self, steps: &str, text: &str, value: Option<Value>, origin: Origin) {
        let line = line_in(self.text, origin).unwrap_or(self.root.line);
        let text = text.to_lowercase().into();
        self.items.push(Item { key: self.root.name, steps: steps.into(), value, text, line });
    }
}
