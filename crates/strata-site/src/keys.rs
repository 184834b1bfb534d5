//! The index from root keys to the sources that have them.

use std::borrow::Cow;
use std::collections::BTreeSet;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::did_you_mean;
use strata_hiera::LookupKey;
use strata_hiera::index::{OptionsEntry, Tokens};
use strata_value::{Entry, Key};

use crate::data_file::{DataFile, FileId};
use crate::hierarchy::{Hierarchy, SourceId};
use crate::{HostId, Site, parallel};

#[derive(Default)]
pub(crate) struct Keys {
    /// The keys that some host has or may have, in alphabetical order.
    pub all: Vec<IndexedKey>,
    pub positions: HashMap<Key, usize>,
    /// The sources whose keys are unknown.
    pub opaque: Vec<SourceId>,
    exact_options: HashMap<Key, Vec<Link>>,
    /// Patterns, and options that are unknown.
    other_options: Vec<Link>,
}

#[derive(Clone)]
pub(crate) struct IndexedKey {
    pub name: LookupKey,
    /// Links to the key's values, in search order.
    pub values: Vec<Link>,
    /// Links to the entries of `lookup_options` that match the key, in search order.
    pub options: Vec<Link>,
}

/// An entry of a source.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Link {
    pub source: SourceId,
    /// The file, and the position in its `map` or its `options`. `None` if the entry is unknown.
    pub entry: Option<(FileId, usize)>,
}

/// A key as written in one file.
#[derive(Clone, Copy)]
pub(crate) struct Definition<'s> {
    pub file: &'s DataFile,
    pub entry: &'s Entry,
    pub tokens: &'s Tokens,
}

/// Everything that a key's value can depend on, through any number of references.
#[derive(Default)]
pub(crate) struct Inputs<'s> {
    pub sources: BTreeSet<SourceId>,
    pub variables: BTreeSet<&'s str>,
    /// The root keys that tokens look up.
    pub references: Vec<Key>,
}

impl Link {
    /// Returns a chain with this link added in search order.
    pub(crate) fn added_to(self, chain: &[Self]) -> Vec<Self> {
        let (above, below) = chain.split_at(chain.partition_point(|other| *other < self));
        [above, &[self], below].concat()
    }
}

impl Keys {
    pub(crate) fn new(hierarchy: &Hierarchy) -> Self {
        let mut keys = Self::default();
        let mut values: HashMap<&str, Vec<Link>> = HashMap::new();
        for (id, source) in (0..).zip(hierarchy.sources.iter()) {
            if source.file.is_none_or(|file| hierarchy.files[file].document().is_none()) {
                keys.opaque.push(id);
            }
            let Some(file) = source.file else { continue };
            let link = |at| Link { source: id, entry: Some((file, at)) };
            let file = &hierarchy.files[file];
            for (at, name, _) in
                file.entries().filter(|(_, name, _)| hierarchy.level_of(id).is_asked_for(name))
            {
                values.entry(name).or_default().push(link(at));
            }
            for (at, options) in file.options.iter().enumerate() {
                match options.exact_key() {
                    Some(key) => keys.exact_options.entry(key).or_default().push(link(at)),
                    None => keys.other_options.push(link(at)),
                }
            }
            if file.has_unknown_options() {
                keys.other_options.push(Link { source: id, entry: None });
            }
        }
        let mut values: Vec<_> = values.into_iter().collect();
        values.sort_unstable_by_key(|(name, _)| *name);
        keys.all = parallel::map_cheap(&values, |(name, values)| {
            keys.index(hierarchy, name, values.clone())
        });
        keys.positions = keys.all.iter().map(|key| key.name.root()).zip(0..).collect();
        keys
    }

    fn index(&self, hierarchy: &Hierarchy, name: &str, mut values: Vec<Link>) -> IndexedKey {
        let is_asked = |source| hierarchy.level_of(source).is_asked_for(name);
        let may_hide = |source: &&SourceId| {
            is_asked(**source)
                && hierarchy
                    .source(**source)
                    .file
                    .is_none_or(|file| hierarchy.files[file].may_hide(name))
        };
        values.extend(
            self.opaque.iter().filter(may_hide).map(|&source| Link { source, entry: None }),
        );
        values.sort_unstable();

        let matches = |link: &&Link| {
            is_asked(link.source)
                && link
                    .entry
                    .is_none_or(|(file, at)| hierarchy.files[file].options[at].matches(name))
        };
        let name = LookupKey::root_only(name);
        let mut options = self.exact_options.get(&name.root()).cloned().unwrap_or_default();
        options.extend(self.other_options.iter().filter(matches));
        options.sort_unstable();
        IndexedKey { name, values, options }
    }
}

impl Site {
    /// Returns a key's links. A key that no file has can still have options, or be in unknown data.
    pub(crate) fn key(&self, key: Key) -> Cow<'_, IndexedKey> {
        match self.keys.positions.get(&key) {
            Some(at) => Cow::Borrowed(&self.keys.all[*at]),
            None => Cow::Owned(self.keys.index(&self.hierarchy, &key.to_string(), Vec::new())),
        }
    }

    /// Lists the root keys in a host's files, in alphabetical order.
    pub(crate) fn keys_of(&self, host: HostId) -> Vec<&LookupKey> {
        let mut positions = Vec::new();
        for id in &self.hierarchy.sources_of[host as usize] {
            let (level, file) = (self.hierarchy.level_of(*id), self.hierarchy.source(*id).file);
            let entries = file.into_iter().flat_map(|file| self.hierarchy.files[file].entries());
            let asked = entries.filter(|(_, name, _)| level.is_asked_for(name));
            positions.extend(asked.map(|(.., entry)| self.keys.positions[&entry.key]));
        }
        positions.sort_unstable();
        positions.dedup();
        positions.into_iter().map(|at| &self.keys.all[at].name).collect()
    }

    /// Finds a key that differs from `name` by a typo after the last `::`.
    pub(crate) fn similar_key(&self, name: &str) -> Option<String> {
        let (prefix, last) = name.split_at(name.rfind("::").map_or(0, |at| at + 2));
        let start = self.keys.all.partition_point(|key| key.name.as_str() < prefix);
        let siblings =
            self.keys.all[start..].iter().map_while(|key| key.name.as_str().strip_prefix(prefix));
        did_you_mean(
            last,
            siblings.filter(|rest| differ_in_one_spot(last, rest) && !rest.contains("::")),
        )
        .map(|close| format!("{prefix}{close}"))
    }

    /// Follows one of [`IndexedKey::values`].
    pub(crate) fn definition(&self, link: Link) -> Option<Definition<'_>> {
        let (file, at) = link.entry?;
        let file = &self.hierarchy.files[file];
        Some(Definition { file, entry: &file.map.entries()[at], tokens: &file.tokens[at] })
    }

    /// Follows one of [`IndexedKey::options`].
    pub(crate) fn options_entry(&self, link: Link) -> Option<&OptionsEntry> {
        link.entry.map(|(file, at)| &self.hierarchy.files[file].options[at])
    }

    /// Whether the entry is known, and the hosts of its source read it for sure.
    pub(crate) fn is_certain(&self, link: Link) -> bool {
        link.entry.is_some() && self.hierarchy.source(link.source).slot.is_certain
    }

    pub(crate) fn is_read_by_all(&self, link: Link) -> bool {
        self.hierarchy.source(link.source).hosts.len() == self.hosts.all.len()
    }

    /// Lists where a key is written, in search order.
    pub(crate) fn definitions<'s>(
        &'s self,
        key: &'s IndexedKey,
    ) -> impl Iterator<Item = Definition<'s>> {
        key.values.iter().filter_map(|link| self.definition(*link))
    }

    pub(crate) fn inputs(&self, key: &IndexedKey) -> Inputs<'_> {
        let (mut inputs, mut seen) = (Inputs::default(), HashSet::new());
        let mut pending = vec![Cow::Borrowed(key)];
        while let Some(next) = pending.pop() {
            inputs.sources.extend(next.values.iter().chain(&next.options).map(|link| link.source));
            let of_values = next.values.iter().filter_map(|link| self.definition(*link));
            let of_options = next.options.iter().filter_map(|link| self.option_tokens(*link));
            for Tokens { variables, keys, .. } in of_values.map(|it| it.tokens).chain(of_options) {
                inputs.variables.extend(variables.iter().map(|used| used.name.as_str()));
                for root in keys.iter().map(|used| used.name.root()).filter(|it| seen.insert(*it)) {
                    inputs.references.push(root);
                    pending.push(self.key(root));
                }
            }
        }
        inputs
    }

    /// For an entry with tokens, returns those of its file's `lookup_options`.
    fn option_tokens(&self, link: Link) -> Option<&Tokens> {
        self.options_entry(link).filter(|entry| entry.is_computed())?;
        self.hierarchy.files[link.entry?.0].option_tokens()
    }
}

/// A linear test that spares most of thousands of keys the edit distance.
fn differ_in_one_spot(a: &str, b: &str) -> bool {
    const SPOT_BYTES: usize = 3;
    let is_same = |(a, b): &(u8, u8)| a.eq_ignore_ascii_case(b);
    let start = a.bytes().zip(b.bytes()).take_while(is_same).count();
    let end = a.bytes().rev().zip(b.bytes().rev()).take_while(is_same).count();
    start + end + SPOT_BYTES >= a.len().max(b.len())
}
