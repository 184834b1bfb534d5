//! Map construction, including merge keys and tags.

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Entry, Key, Value};

use super::Builder;
use crate::source::ReadError;
use crate::yaml::Flavor;
use crate::yaml::tags::Shape;

impl Builder<'_> {
    pub(super) fn map(
        &mut self,
        mut entries: Vec<Entry>,
        merged: &[std::ops::Range<usize>],
        shape: Shape,
        at: usize,
    ) -> Result<Value, ReadError> {
        let is_merged = |at: usize| {
            let next = merged.partition_point(|range| range.end <= at);
            merged.get(next).is_some_and(|range| range.contains(&at))
        };
        let map = if merged.is_empty() {
            self.maps.make(entries, |_| false)
        } else if self.flavor == Flavor::PyYaml {
            return self.merged_first(entries);
        } else if self.flavor.is_psych() || matches!(self.flavor, Flavor::Cty | Flavor::Helm) {
            self.maps.make(entries, is_merged)
        } else {
            prefer_own(&mut entries, is_merged);
            self.maps.make(entries, |_| false)
        };
        if shape != Shape::Text {
            return Ok(Value::map(map));
        }
        match map.get(Key::new("str")) {
            Some(text) => Ok(text.clone()),
            None if map.is_empty() => Ok(Value::NULL),
            None => Err(Diagnostic::error(
                "yaml-tag",
                "a map tagged as a string must have the key `str`",
            )
            .at(self.source.span(at..at), "")
            .hint("remove the tag")
            .into()),
        }
    }

    /// Builds a map that has the key `<<` as `PyYAML` does: the merged entries come first.
    fn merged_first(&mut self, entries: Vec<Entry>) -> Result<Value, ReadError> {
        let mut own = self.maps.make(entries, |_| false).entries().to_vec();
        let mut all = Vec::new();
        for Entry { value, key_origin, .. } in own.extract_if(.., |e| e.key == self.merge_key) {
            let node =
                if value.as_seq().is_some() { NodeKind::Sequence } else { NodeKind::Mapping };
            let Some(merged) = merged_entries(&value, node, self.flavor) else {
                return Err(cannot_merge(crate::span(key_origin)));
            };
            all = merged;
        }
        all.extend(own);
        Ok(Value::map(all))
    }

    /// Builds an `!!omap` from a list of single-entry maps.
    pub(super) fn ordered_map(
        &mut self,
        elements: &[Value],
        at: usize,
    ) -> Result<Value, ReadError> {
        let entry = |element: &Value| {
            let entries = element.as_map()?.entries();
            let (first, last) = (entries.first()?, entries.last()?);
            Some(Entry { value: last.value.clone(), ..first.clone() })
        };
        let entries: Option<Vec<Entry>> = elements.iter().map(entry).collect();
        match entries {
            Some(entries) => Ok(Value::map(self.maps.make(entries, |_| false))),
            None => Err(Diagnostic::error(
                "yaml-tag",
                "an ordered map must be a list of maps with one entry each",
            )
            .at(self.source.span(at..at), "")
            .hint("write `!!omap [a: 1, b: 2]`, or a plain map, which keeps its order too")
            .into()),
        }
    }
}

#[cold]
pub(super) fn cannot_merge(at: Span) -> ReadError {
    let error = Diagnostic::error("yaml-key", "`<<` needs a map or a list of maps");
    error.at(at, "").hint("merge a map, or put the key in quotes").into()
}

/// The syntactic kind of a merge key's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NodeKind {
    Alias,
    Mapping,
    Sequence,
    Scalar,
}

/// Returns the entries to merge, lowest priority first. If the value is not a map or a list of
/// maps, returns `None` and `<<` is an ordinary key.
pub(super) fn merged_entries(value: &Value, node: NodeKind, flavor: Flavor) -> Option<Vec<Entry>> {
    match node {
        NodeKind::Alias | NodeKind::Mapping => value.as_map().map(|map| map.entries().to_vec()),
        NodeKind::Sequence => {
            let maps: Option<Vec<_>> = value.as_seq()?.iter().map(Value::as_map).collect();
            let mut maps = maps?;
            if !matches!(flavor, Flavor::Goccy | Flavor::Cty) {
                maps.reverse();
            }
            Some(maps.into_iter().flat_map(|map| map.entries().iter().cloned()).collect())
        }
        NodeKind::Scalar => None,
    }
}

/// Drops merged entries whose key the map defines itself, as YAML specifies. Among merged
/// duplicates, the last wins. Psych differs: its last entry always wins.
fn prefer_own(entries: &mut Vec<Entry>, is_merged: impl Fn(usize) -> bool) {
    let mut taken: HashSet<Key> =
        entries.iter().enumerate().filter(|(at, _)| !is_merged(*at)).map(|(_, e)| e.key).collect();
    let mut stays = vec![true; entries.len()];
    for (at, entry) in entries.iter().enumerate().rev().filter(|(at, _)| is_merged(*at)) {
        stays[at] = taken.insert(entry.key);
    }
    let mut stays = stays.into_iter();
    entries.retain(|_| stays.next().unwrap_or(true));
}
