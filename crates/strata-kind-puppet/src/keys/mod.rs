//! The index from root keys to the sources that have them.
//!
//! A *source* is a file at one position of a level, and a *link* is one entry of a source. If
//! `roles/web.yaml` and `common.yaml` both set `port`, that key has two links to values. It gets a third,
//! without an entry, if a level calls Vault and so may have the key too.

mod patterns;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::did_you_mean;
use strata_hiera::LookupKey;
use strata_hiera::index::{OptionsEntry, Tokens};
use strata_value::{Entry, Key};

use super::Site;
use super::data_file::{DataFile, FileId};
use super::hierarchy::{Hierarchy, SourceId, variable_names};
use patterns::Patterns;
use strata_site::model::{HostId, Location, parallel};

#[derive(Clone, Default)]
pub(crate) struct Keys {
    /// The keys that some host has or may have, in alphabetical order.
    pub all: Vec<IndexedKey>,
    /// The position of each key in `all`.
    pub positions: HashMap<Key, usize>,
    /// The sources whose keys are unknown, because the file is broken or the level calls a custom function.
    pub opaque: Vec<SourceId>,
    options: Arc<OptionLinks>,
}

/// The entries of all `lookup_options`.
#[derive(Default)]
struct OptionLinks {
    exact: HashMap<Key, Vec<Link>>,
    patterns: Patterns,
    /// The broken files that may have options for any key.
    unknown: Vec<Link>,
}

#[derive(Clone)]
pub(crate) struct IndexedKey {
    pub name: LookupKey,
    /// Links to the key's values, in search order.
    pub values: Vec<Link>,
    /// Links to the entries of `lookup_options` that match the key, in search order.
    pub options: Vec<Link>,
}

/// An entry of a source: the value of a key, or an entry of `lookup_options`.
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
    /// Returns a list of links in search order, with this link added.
    pub(crate) fn added_to(self, chain: &[Self]) -> Vec<Self> {
        let (above, below) = chain.split_at(chain.partition_point(|other| *other < self));
        [above, &[self], below].concat()
    }
}

impl Keys {
    pub(crate) fn new(hierarchy: &Hierarchy) -> Self {
        let mut keys = Self { options: Arc::new(OptionLinks::new(hierarchy)), ..Self::default() };
        let mut values: HashMap<&str, Vec<Link>> = HashMap::new();
        for id in 0..hierarchy.sources.len() as SourceId {
            if hierarchy.file_of_source(id).is_none_or(|file| file.document().is_none()) {
                keys.opaque.push(id);
            }
            for (name, link) in values_of(hierarchy, id) {
                values.entry(name).or_default().push(link);
            }
        }
        let mut values: Vec<_> = values.into_iter().collect();
        values.sort_unstable_by_key(|(name, _)| *name);
        keys.all = parallel::map_cheap(&values, |(name, values)| {
            keys.index(hierarchy, name, values.clone())
        });
        keys.update_positions();
        keys
    }

    /// Returns the index of `new`, which is the hierarchy `old` with some files read again.
    ///
    /// Usually only the values of those files change, so this replaces their links and keeps the rest.
    /// Other names in `lookup_options`, or a syntax error, can affect any key, so they index all again.
    pub(crate) fn after_edit(&self, old: &Hierarchy, new: &Hierarchy) -> Self {
        let mut is_changed = Vec::new();
        for (before, after) in old.files.iter().zip(&new.files) {
            let is_same = Arc::ptr_eq(&before.text, &after.text);
            if !is_same && !differ_only_in_values(before, after) {
                return Self::new(new);
            }
            is_changed.push(!is_same);
        }

        let mut keys = self.clone();
        for key in &mut keys.all {
            key.values.retain(|link| link.entry.is_none_or(|(file, _)| !is_changed[file]));
        }
        for (id, source) in (0..).zip(new.sources.iter()) {
            if source.file.is_some_and(|file| is_changed[file]) {
                for (name, link) in values_of(new, id) {
                    keys.add_value(new, name, link);
                }
            }
        }
        // A key is gone if the edit removed its last value.
        keys.all.retain(|key| key.values.iter().any(|link| link.entry.is_some()));
        keys.all.sort_by(|a, b| a.name.as_str().cmp(b.name.as_str()));
        keys.update_positions();
        keys
    }

    /// Lists the patterns of `lookup_options` that match a name, whether or not it is in the index.
    pub(crate) fn patterns_matching(&self, hierarchy: &Hierarchy, name: &str) -> Vec<Link> {
        self.options.patterns.matching(hierarchy, name)
    }

    /// Adds a link to its key. A new key goes to the end, out of order.
    fn add_value(&mut self, hierarchy: &Hierarchy, name: &str, link: Link) {
        let position = *self.positions.entry(Key::new(name)).or_insert(self.all.len());
        if let Some(key) = self.all.get_mut(position) {
            key.values = link.added_to(&key.values);
        } else {
            self.all.push(self.index(hierarchy, name, vec![link]));
        }
    }

    fn update_positions(&mut self) {
        self.positions = self.all.iter().map(|key| key.name.root()).zip(0..).collect();
    }

    /// Completes a key's known `values` with the unknown ones, and finds its options.
    fn index(&self, hierarchy: &Hierarchy, name: &str, mut values: Vec<Link>) -> IndexedKey {
        let is_asked = |source| hierarchy.level_of(source).is_asked_for(name);
        for &source in &self.opaque {
            let file = hierarchy.file_of_source(source);
            if is_asked(source) && file.is_none_or(|file| file.may_hide(name)) {
                values.push(Link { source, entry: None });
            }
        }
        values.sort_unstable();

        let mut options = self.patterns_matching(hierarchy, name);
        options.extend(&self.options.unknown);
        options.retain(|link| is_asked(link.source));
        let name = LookupKey::root_only(name);
        options.extend(self.options.exact.get(&name.root()).into_iter().flatten());
        options.sort_unstable();
        IndexedKey { name, values, options }
    }
}

impl OptionLinks {
    fn new(hierarchy: &Hierarchy) -> Self {
        let mut links = Self::default();
        let mut patterns = Vec::new();
        for (id, source) in (0..).zip(hierarchy.sources.iter()) {
            let Some(file) = source.file else { continue };
            for (position, entry) in hierarchy.files[file].options.iter().enumerate() {
                let link = Link { source: id, entry: Some((file, position)) };
                match entry.exact_key() {
                    Some(key) => links.exact.entry(key).or_default().push(link),
                    None => patterns.push((entry.written().key, link)),
                }
            }
            if hierarchy.files[file].has_unknown_options() {
                links.unknown.push(Link { source: id, entry: None });
            }
        }
        if !patterns.is_empty() {
            links.patterns = Patterns::new(&patterns);
        }
        links
    }
}

/// Lists the keys that lookups can find in a source, each with the link to its value.
fn values_of(hierarchy: &Hierarchy, source: SourceId) -> Vec<(&'static str, Link)> {
    let Some(file) = hierarchy.source(source).file else { return Vec::new() };
    let level = hierarchy.level_of(source);
    let mut values = Vec::new();
    for (position, name, _) in hierarchy.files[file].entries() {
        if level.is_asked_for(name) {
            values.push((name, Link { source, entry: Some((file, position)) }));
        }
    }
    values
}

/// Whether two versions of a file are both intact, and have options for the same names.
fn differ_only_in_values(before: &DataFile, after: &DataFile) -> bool {
    let is_intact = |file: &DataFile| file.document().is_some() && !file.has_unknown_options();
    let name = |entry: &OptionsEntry| (entry.written().key, entry.exact_key());
    is_intact(before)
        && is_intact(after)
        && before.options.iter().map(name).eq(after.options.iter().map(name))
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
        for &source in &self.hierarchy.sources_of[host as usize] {
            if self.is_open(source) {
                continue;
            }
            let Some(file) = self.hierarchy.file_of_source(source) else { continue };
            let level = self.hierarchy.level_of(source);
            for (_, name, entry) in file.entries() {
                if level.is_asked_for(name) {
                    positions.push(self.keys.positions[&entry.key]);
                }
            }
        }
        positions.sort_unstable();
        positions.dedup();
        positions.into_iter().map(|at| &self.keys.all[at].name).collect()
    }

    /// Finds a key that differs from `name` by a typo after the last `::`.
    pub(crate) fn similar_key(&self, name: &str) -> Option<String> {
        let (prefix, last) = name.split_at(name.rfind("::").map_or(0, |at| at + 2));
        let start = self.keys.all.partition_point(|key| key.name.as_str() < prefix);
        let from_start = self.keys.all[start..].iter();
        let in_namespace = from_start.map_while(|key| key.name.as_str().strip_prefix(prefix));
        let siblings =
            in_namespace.filter(|rest| differ_in_one_spot(last, rest) && !rest.contains("::"));
        let close = did_you_mean(last, siblings)?;
        Some(format!("{prefix}{close}"))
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

    /// Follows the tokens of a key's values and options, then those of the keys that they look up.
    pub(crate) fn inputs(&self, key: &IndexedKey) -> Inputs<'_> {
        let mut inputs = Inputs::default();
        let mut seen = HashSet::new();
        let mut pending = vec![Cow::Borrowed(key)];
        while let Some(next) = pending.pop() {
            inputs.sources.extend(next.values.iter().chain(&next.options).map(|link| link.source));
            let of_values = next.values.iter().filter_map(|link| self.definition(*link));
            let of_options = next.options.iter().filter_map(|link| self.option_tokens(*link));
            for tokens in of_values.map(|value| value.tokens).chain(of_options) {
                inputs.variables.extend(variable_names(tokens));
                for used in &tokens.keys {
                    let root = used.name.root();
                    // References can form a loop.
                    if seen.insert(root) {
                        inputs.references.push(root);
                        pending.push(self.key(root));
                    }
                }
            }
        }
        inputs
    }

    /// For an entry with tokens, returns those of its file's `lookup_options`.
    fn option_tokens(&self, link: Link) -> Option<&Tokens> {
        if !self.options_entry(link)?.is_computed() {
            return None;
        }
        let (file, _) = link.entry?;
        self.hierarchy.files[file].option_tokens()
    }
}

/// Whether two names are equal except for a few adjacent bytes. This is much faster than the edit distance.
fn differ_in_one_spot(a: &str, b: &str) -> bool {
    const SPOT_BYTES: usize = 3;
    let is_same = |(a, b): &(u8, u8)| a.eq_ignore_ascii_case(b);
    let start = a.bytes().zip(b.bytes()).take_while(is_same).count();
    let end = a.bytes().rev().zip(b.bytes().rev()).take_while(is_same).count();
    start + end + SPOT_BYTES >= a.len().max(b.len())
}

pub(crate) fn location_of(Definition { file, entry, .. }: Definition<'_>) -> Location {
    Location { file: file.text.name().to_owned(), line: file.line_of(entry) }
}
