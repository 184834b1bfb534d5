//! Map construction with warnings for duplicate keys.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Entry, Key, Map, Origin};

use crate::source::Source;
use crate::{json, yaml};

const LAST_WINS: &str = "the last one wins";

pub(crate) fn is_duplicate(diagnostic: &Diagnostic) -> bool {
    [yaml::DUPLICATE_KEY, json::DUPLICATE_KEY].contains(&diagnostic.code)
}

/// Builds maps and collects duplicate-key warnings.
#[derive(Debug)]
pub(crate) struct MapBuilder {
    code: &'static str,
    /// Whether key names must be kept out of messages.
    is_private: bool,
    /// A reusable buffer for the keys of the current map.
    given: Vec<(Key, Origin)>,
    pub(crate) warnings: Diagnostics,
}

impl MapBuilder {
    /// `code` is the code of the warnings.
    pub(crate) fn new(code: &'static str, source: Source<'_>) -> Self {
        let is_private = source.file().is_private();
        Self { code, is_private, given: Vec::new(), warnings: Diagnostics::new() }
    }

    /// A duplicate key keeps its first position and its last value. `merged` identifies entries
    /// from a merge key, which cause no warning.
    pub(crate) fn make(&mut self, entries: Vec<Entry>, merged: impl Fn(usize) -> bool) -> Map {
        self.given.clear();
        self.given.extend(entries.iter().map(|e| (e.key, e.key_origin)));
        let (map, duplicates) = Map::with_duplicates(entries);
        for d in duplicates {
            if !merged(d.earlier) && !merged(d.later) {
                let ((key, earlier), (_, later)) = (self.given[d.earlier], self.given[d.later]);
                self.warn(key, earlier, later);
            }
        }
        map
    }

    /// Like [`MapBuilder::make`], draining `entries[from..]`.
    pub(crate) fn take(&mut self, entries: &mut Vec<Entry>, from: usize) -> Map {
        match Map::take_distinct(entries, from) {
            Some(map) => map,
            None => self.make(entries.split_off(from), |_| false),
        }
    }

    #[cold]
    fn warn(&mut self, key: Key, earlier: Origin, later: Origin) {
        let message = if self.is_private {
            "duplicate key".to_owned()
        } else {
            format!("duplicate key `{key}`")
        };
        self.warnings.push(
            Diagnostic::warning(self.code, message)
                .at(crate::span(later), "defined again here")
                .label(crate::span(earlier), "first defined here")
                .note(LAST_WINS)
                .hint("remove one of them"),
        );
    }
}
