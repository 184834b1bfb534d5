//! An index of the values in the data files, as they are written.
//!
//! No secret enters it. So neither the result of a search nor its time says anything about one.

use strata_diagnostics::SourceFile;
use strata_value::{Origin, Step, Value};

use super::{Rank, Words};
use crate::listing::RootValue;
use crate::records::{self, Field};
use crate::{AnyFleet, Location, parallel};

/// The strings, numbers and names inside the values of a site.
pub struct ValueIndex {
    files: Vec<IndexedFile>,
    unread: Vec<String>,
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
        let mut index = Self { files: Vec::new(), unread: Vec::new() };
        for (path, items) in paths.into_iter().map(str::to_owned).zip(files) {
            match items {
                Some(items) => index.files.push(IndexedFile { path, items }),
                None => index.unread.push(path),
            }
        }
        index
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
        let offset = origin.address().and_then(|address| address.checked_sub(self.text.base()));
        let line = match offset {
            Some(offset) if (offset as usize) < self.text.text().len() => self.text.line_at(offset),
            _ => self.root.line,
        };
        let text = text.to_lowercase().into();
        self.items.push(Item { key: self.root.name, steps: steps.into(), value, text, line });
    }
}
