//! Finds the keys that the data itself uses, through a token or a YAML alias. Those are not `unused-key`.

use std::collections::BTreeMap;

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_hiera::index::Tokens;
use strata_value::Entry;

use super::namespace;
use crate::Site;
use crate::data_file::{DataFile, words};

/// What the values refer to, in any file that a level can name.
#[derive(Default)]
pub(super) struct References<'s> {
    /// The root keys that tokens look up.
    keys: HashSet<&'s str>,
    namespaces: HashSet<&'s str>,
    /// The values that are strings, and so may name a key. The flag says whether the string is set for a module that is not installed.
    pub values: HashMap<&'s str, bool>,
    /// The keys that a misspelled token probably means.
    pub meant: HashSet<String>,
    /// The names in files and tokens that were not parsed.
    words: HashSet<&'s str>,
}

impl<'s> References<'s> {
    pub(super) fn new(site: &'s Site) -> Self {
        let mut all = Self::default();
        // Tokens count even in a file that no level names. Once its name is corrected, it needs the keys that they look up.
        for (_, text) in &site.unnamed_files().texts {
            let tokens = text.split("%{").skip(1).filter_map(|rest| rest.split('}').next());
            all.words.extend(tokens.flat_map(words));
        }
        for file in &site.hierarchy.files {
            all.words.extend(file.words.iter().map(String::as_str));
            for (entry, tokens) in file.map.iter().zip(file.tokens.iter()) {
                all.add_entry(site, entry, tokens);
            }
        }
        all
    }

    fn add_entry(&mut self, site: &Site, entry: &'s Entry, tokens: &Tokens) {
        for used in &tokens.keys {
            let Some(key) = used.name.root().as_str() else { continue };
            if self.keys.insert(key) && site.key(used.name.root()).values.is_empty() {
                self.meant.extend(site.similar_key(key));
            }
            self.namespaces.extend(namespace(key));
        }
        if let Some(key) = entry.key.as_str()
            && let Some(value) = entry.value.as_str()
        {
            let installed = &site.code.modules.installed;
            let is_for_missing_module =
                namespace(key).is_some_and(|module| !installed.contains(module));
            *self.values.entry(value).or_default() |= is_for_missing_module;
        }
        // A malformed token may have been meant to look up any name near it.
        if !tokens.errors.is_empty() {
            for (_, leaf) in entry.value.leaves() {
                self.words.extend(leaf.as_str().into_iter().flat_map(words));
            }
        }
    }

    pub(super) fn contains(&self, key: &str) -> bool {
        self.keys.contains(key) || words(key).all(|word| self.words.contains(word))
    }

    /// Whether a token looks up a key that starts with `namespace::`.
    pub(super) fn read_in(&self, namespace: &str) -> bool {
        self.namespaces.contains(namespace)
    }
}

/// Lists the keys that hold a YAML anchor for another key. Similar text in a string counts too.
///
/// In `base: &b 1` and `port: *b`, `base` is in use although nothing looks it up.
pub(crate) fn aliased(file: &DataFile) -> HashSet<&str> {
    let anchors = names_after(file, '&');
    if anchors.is_empty() {
        return HashSet::new();
    }
    let last_alias: HashMap<_, _> = names_after(file, '*').into_iter().collect();
    let keys: BTreeMap<_, _> =
        file.map.iter().map(|entry| (span(entry.key_origin).start, entry.key)).collect();
    let key_at =
        |address: u32| keys.range(..=address).next_back().and_then(|(_, key)| key.as_str());
    let mut holders = HashSet::new();
    for (name, address) in anchors {
        if let Some(holder) = key_at(address)
            && let Some(user) = last_alias.get(name).and_then(|alias| key_at(*alias))
            && holder != user
        {
            holders.insert(holder);
        }
    }
    holders
}

/// Lists the names that follow `&` or `*`, each with its address.
fn names_after(file: &DataFile, sigil: char) -> Vec<(&str, u32)> {
    let text = file.text.text();
    let ends_name = |c: char| !c.is_alphanumeric() && !"_-".contains(c);
    let mut names = Vec::new();
    for (at, _) in text.match_indices(sigil) {
        let name = text[at + 1..].split(ends_name).next().unwrap_or_default();
        if !name.is_empty() {
            names.push((name, file.text.span(at..at).start));
        }
    }
    names
}
