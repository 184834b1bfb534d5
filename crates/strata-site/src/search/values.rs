//! An index of the values in the data files: as they are written, and with their tokens replaced for each host.
//!
//! No secret enters it. So neither the result of a search nor its time says anything about one.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use strata_diagnostics::SourceFile;
use strata_lookup::LookupKey;
use strata_value::written_path::{WrittenPath, follow};
use strata_value::{Origin, Step, Value};

use super::{Rank, Words};
use crate::AnyFleet;
use crate::fleet::listing::{RootValue, line_in};
use crate::model::marks::redacted;
use crate::model::paths::{PartName, members_of};
use crate::model::records::{self, Field};
use crate::model::{Location, parallel};
use crate::secrets::scalar_text;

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
    /// The root keys as they are written, without the content of secrets.
    roots: Vec<(ItemPath, Value)>,
    items: Vec<Item>,
}

/// The way from the top of a file to a value.
#[derive(Clone)]
struct ItemPath {
    key: &'static str,
    /// The steps from the root key with the positions of members, such as `.users.0.uid`.
    steps: Box<str>,
    /// The whole path as it is printed, such as `app.users[alice].uid`.
    printed: Box<str>,
    /// The length of `printed` before its first list position, such as `[0]`. `None` if it has no position.
    list_length: Option<usize>,
}

/// A string or a number, or an entry of a map or a list.
struct Item {
    path: ItemPath,
    kind: ItemKind,
    value: Value,
    /// The value, or the printed path of an entry, in lower case.
    text: Box<str>,
    line: usize,
    /// Where the value starts in its file.
    offset: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ItemKind {
    Value,
    /// A string that some hosts get from a token.
    Resolved,
    /// An entry, whose own name starts at this offset of the item's text.
    Entry {
        name_start: usize,
    },
}

/// A value, or an entry of a map, that has the words of a search.
pub struct FoundValue {
    /// How well it fits.
    pub rank: Rank,
    /// Its root key.
    pub key: &'static str,
    /// The root key with the steps into its value, such as `users.alice.uid`.
    pub path: String,
    /// The same path with the names of members, as all commands read it.
    pub printed_path: String,
    /// The path of the list, if the value is in a member without a name. A merge may give that another position.
    pub list_path: Option<String>,
    /// The value that has the words, or `None` if the path has them instead.
    pub value: Option<Value>,
    /// Where it is written.
    pub location: Location,
    /// The value as it is written, whatever has matched. It has no content if it is a secret.
    pub(super) written: Value,
    pub(super) offset: Option<u32>,
    /// Whether it is a string that a token resolves to. Other hosts may get another string from the same token.
    pub(super) is_resolved: bool,
}

impl FoundValue {
    /// Returns the value, without the start of a string whose match comes late.
    pub fn excerpt(&self, words: &Words) -> Option<Value> {
        const BEFORE: usize = 20;
        let Some(value) = &self.value else {
            // The path has matched. Show only a scalar or a flat list, because the entries of a map are matches of their own.
            return Some(self.written.clone())
                .filter(|value| value.depth() <= 1 && value.as_map().is_none());
        };
        let text = value.as_str().unwrap_or_default();
        let lower = text.to_lowercase();
        let start = words.all().iter().filter_map(|word| lower.find(word)).min().unwrap_or(0);
        let skipped = lower[..start].chars().count().saturating_sub(BEFORE);
        if skipped <= BEFORE {
            return Some(value.clone());
        }
        Some(Value::string(format!("…{}", text.chars().skip(skipped).collect::<String>())))
    }

    /// Returns its text, unless it is a name, or has a token that gives hosts another one.
    pub fn literal(&self) -> Option<String> {
        let text = scalar_text(self.value.as_ref()?)?;
        if TOKENS.iter().any(|start| text.contains(start)) { None } else { Some(text.into_owned()) }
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
    /// Reads all [data files](AnyFleet::files), even those that no host reads.
    pub fn new(fleet: &dyn AnyFleet) -> Self {
        let paths = Vec::from_iter(fleet.files());
        let files = parallel::map(&paths, |path| {
            let file = fleet.file(path)?;
            let contents = file.contents()?;
            let mut indexed = IndexedFile::new(path);
            for root in &contents.values {
                let path = ItemPath::of_key(fleet, root.name);
                let value = redacted(&root.value);
                Walk { text: contents.text, root, items: &mut indexed.items }.value(&path, &value);
                indexed.roots.push((path, value));
            }
            Some(indexed)
        });
        let mut index = Self { files: Vec::new(), unread: Vec::new(), unresolved: Vec::new() };
        for (path, file) in paths.into_iter().zip(files) {
            match file {
                Some(file) => index.files.push(file),
                None => index.unread.push(path.to_owned()),
            }
        }
        index.unread.extend(fleet.unlisted_files());
        index.add_resolved(fleet);
        index
    }

    /// Adds the strings that hosts get from tokens, such as `10.0.0.7` for `%{lookup('network')}.7`.
    fn add_resolved(&mut self, fleet: &dyn AnyFleet) {
        let items = || self.files.iter().flat_map(|file| &file.items);
        let has_token = |item: &&Item| TOKENS.iter().any(|start| item.own_text().contains(start));
        let keys = Vec::from_iter(
            items().filter(has_token).map(|item| item.path.key).collect::<BTreeSet<_>>(),
        );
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

        let written: HashSet<_> = items().map(|item| (item.path.key, item.own_text())).collect();
        let mut by_file: BTreeMap<String, Vec<Item>> = BTreeMap::new();
        for found in parallel::map(&affordable, |key| resolved(fleet, key, &written)) {
            for (path, item) in found {
                by_file.entry(path).or_default().push(item);
            }
        }
        for (path, items) in by_file {
            self.files.push(IndexedFile { items, ..IndexedFile::new(&path) });
        }
        self.unresolved = unresolved;
    }

    /// Lists the keys whose tokens were not replaced, because that would take over [`MAX_LOOKUPS`].
    pub fn unresolved_keys(&self) -> &[String] {
        &self.unresolved
    }

    /// Lists the files that are broken, that are meant for no host, or that only a custom function can read.
    pub fn unread_files(&self) -> &[String] {
        &self.unread
    }

    /// Returns the number of matches, and at most `limit` of the best.
    pub fn find(&self, words: &Words, limit: usize) -> (usize, Vec<FoundValue>) {
        let path = WrittenPath::to_one_value(words.text()).ok();
        let mut matches = Vec::new();
        for file in &self.files {
            let at_path = path.as_ref().map_or_default(|path| file.steps_to(path));
            for item in &file.items {
                let is_at_path = |(key, steps): &(&str, String)| {
                    item.is_entry() && *key == item.path.key && *steps == *item.path.steps
                };
                let rank = if at_path.iter().any(is_at_path) {
                    Some(Rank::Whole)
                } else {
                    item.rank(words)
                };
                matches.extend(rank.map(|rank| (rank, file, item)));
            }
        }
        matches.sort_by_key(|(rank, ..)| *rank);
        let found = matches.iter().take(limit).map(|(rank, file, item)| FoundValue {
            rank: *rank,
            key: item.path.key,
            path: format!("{}{}", item.path.key, item.path.steps),
            printed_path: item.path.printed.to_string(),
            list_path: item.path.list_length.map(|length| item.path.printed[..length].to_owned()),
            value: if item.is_entry() { None } else { Some(item.value.clone()) },
            location: Location { file: file.path.clone(), line: item.line },
            written: item.value.clone(),
            offset: item.offset,
            is_resolved: item.kind == ItemKind::Resolved,
        });
        (matches.len(), found.collect())
    }
}

impl IndexedFile {
    fn new(path: &str) -> Self {
        Self { path: path.to_owned(), roots: Vec::new(), items: Vec::new() }
    }

    /// Finds a path in any of its spellings. Returns the root key and the steps of each value that it leads to.
    fn steps_to(&self, path: &WrittenPath) -> Vec<(&'static str, String)> {
        let mut found = Vec::new();
        for (root, value) in &self.roots {
            if let Some(steps) = path.below(root.key).or_else(|| path.below(&root.printed))
                && let Ok(Some((steps, _))) = follow(steps, value)
            {
                found.push((root.key, format!(".{steps}")));
            }
        }
        found
    }
}

impl ItemPath {
    fn of_key(fleet: &dyn AnyFleet, key: &'static str) -> Self {
        Self { key, steps: "".into(), printed: fleet.path_of_key(key).into(), list_length: None }
    }

    /// `name` is how to print the `step`.
    fn join(&self, step: Step, name: PartName<'_>) -> Self {
        let steps = format!("{}.{step}", self.steps).into();
        let mut list_length = self.list_length;
        if matches!(name, PartName::Position(_)) {
            list_length.get_or_insert(self.printed.len());
        }
        Self { key: self.key, steps, printed: name.after(&self.printed).into(), list_length }
    }
}

impl Item {
    const fn is_entry(&self) -> bool {
        matches!(self.kind, ItemKind::Entry { .. })
    }

    /// Its value, or the last step of its path.
    fn own_text(&self) -> &str {
        match self.kind {
            ItemKind::Entry { name_start } => &self.text[name_start..],
            _ => &self.text,
        }
    }

    fn rank(&self, words: &Words) -> Option<Rank> {
        let ItemKind::Entry { name_start } = self.kind else { return words.rank(&self.text) };
        words.rank(self.own_text()).or_else(|| words.rank_of_path(&self.text, name_start))
    }
}

/// Returns the strings that hosts get for a key and that are not among its `written` ones, each with the file of its token.
fn resolved(
    fleet: &dyn AnyFleet,
    key: &'static str,
    written: &HashSet<(&str, &str)>,
) -> Vec<(String, Item)> {
    let rows = fleet.rows(&LookupKey::root_only(key), None, None);
    let mut seen = HashSet::new();
    let mut found = Vec::new();
    for row in rows.expect("only a given merge can be invalid") {
        let Some(value) = row.state.value() else { continue };
        let sources = fleet.sources(row.hosts[0]);
        for (steps, leaf) in value.leaves() {
            // `as_str` gives `None` for a secret, so none enters the index.
            let Some(text) = leaf.as_str().map(str::to_lowercase) else { continue };
            if written.contains(&(key, &*text)) || !seen.insert((text.clone(), leaf.origin())) {
                continue;
            }
            let Some(Location { file, line }) = fleet.locate(row.hosts[0], leaf.origin()) else {
                continue;
            };
            let mut path = ItemPath::of_key(fleet, key);
            for step in steps.steps() {
                path = match *step {
                    Step::Key(key) => path.join(*step, PartName::Key(key)),
                    Step::Index(position) => path.join(*step, PartName::Position(position)),
                };
            }
            let offset = super::reach::place_of(leaf.origin(), sources).map(|(_, offset)| offset);
            let value = leaf.clone();
            found.push((
                file,
                Item { path, kind: ItemKind::Resolved, value, text: text.into(), line, offset },
            ));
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
    fn value(&mut self, path: &ItemPath, value: &Value) {
        if let Some(map) = value.as_map() {
            for entry in map {
                let inner = path.join(Step::Key(entry.key), PartName::Key(entry.key));
                self.entry(path, &inner, &entry.value, entry.key_origin);
            }
        } else if let Some(list) = value.as_seq() {
            for (position, (name, member)) in members_of(list).into_iter().enumerate() {
                let inner = path.join(Step::Index(position), name);
                self.member(&inner, member);
            }
        } else if let Some(text) = value.as_str().map(str::to_owned).or_else(|| value.number_text())
        {
            self.add(path.clone(), ItemKind::Value, &text, value, value.origin());
        }
    }

    /// Indexes an entry of a map, and then its value. `outer` is the path of the map.
    fn entry(&mut self, outer: &ItemPath, path: &ItemPath, value: &Value, key_origin: Origin) {
        let text = &path.printed;
        let name = &text[outer.printed.len()..];
        let name_length = name.strip_prefix('.').unwrap_or(name).to_lowercase().len();
        let name_start = text.to_lowercase().len() - name_length;
        self.add(path.clone(), ItemKind::Entry { name_start }, text, value, key_origin);
        self.value(path, value);
    }

    /// Indexes a member of a list with no text, so that only its whole path finds it. Its name is a value inside it, and found there.
    fn member(&mut self, path: &ItemPath, value: &Value) {
        self.add(path.clone(), ItemKind::Entry { name_start: 0 }, "", value, value.origin());
        self.value(path, value);
    }

    fn add(&mut self, path: ItemPath, kind: ItemKind, text: &str, value: &Value, origin: Origin) {
        let line = line_in(self.text, origin).unwrap_or(self.root.line);
        let offset = value.origin().address().and_then(|at| at.checked_sub(self.text.base()));
        let text = text.to_lowercase().into();
        self.items.push(Item { path, kind, value: value.clone(), text, line, offset });
    }
}
