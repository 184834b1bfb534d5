//! The ways in which data uses its own keys.

use std::collections::BTreeMap;

use hashbrown::{HashMap, HashSet};

use super::namespace;
use crate::Site;
use crate::data_file::span;
use crate::data_file::{DataFile, read_text, words};

/// The keys that tokens look up, in any file that a level can name.
#[derive(Default)]
pub(super) struct References<'s> {
    keys: HashSet<&'s str>,
    namespaces: HashSet<&'s str>,
    /// Strings that may be the names of keys, and whether a module that is not installed gets them.
    pub values: HashMap<&'s str, bool>,
    /// The keys that a misspelled token probably means.
    pub meant: HashSet<String>,
    /// The names in files and tokens that were not parsed.
    words: HashSet<String>,
}

impl<'s> References<'s> {
    pub(super) fn new(site: &'s Site) -> Self {
        let mut all = Self::default();
        // A file with a wrong name needs its keys again once it is renamed.
        let unnamed = site.unnamed_files();
        let misnamed = unnamed.unread.iter().flat_map(|path| read_text(&site.tree, path));
        for text in unnamed.read_otherwise.iter().cloned().chain(misnamed) {
            let tokens = text.split("%{").skip(1).filter_map(|rest| rest.split('}').next());
            all.words.extend(tokens.flat_map(words).map(str::to_owned));
        }
        for file in &site.hierarchy.files {
            all.words.extend(file.words.iter().cloned());
            for (entry, tokens) in file.map.iter().zip(file.tokens.iter()) {
                for key in tokens.keys.iter().filter_map(|used| used.name.root().as_str()) {
                    if all.keys.insert(key) && site.key(key.into()).values.is_empty() {
                        all.meant.extend(site.similar_key(key));
                    }
                    all.namespaces.extend(namespace(key));
                }
                if let (Some(key), Some(value)) = (entry.key.as_str(), entry.value.as_str()) {
                    *all.values.entry(value).or_default() |=
                        namespace(key).is_some_and(|it| !site.code.modules.installed.contains(it));
                }
                if !tokens.errors.is_empty() {
                    entry.value.visit(&mut |_, part| {
                        all.words
                            .extend(part.as_str().into_iter().flat_map(words).map(str::to_owned));
                    });
                }
            }
        }
        all
    }

    pub(super) fn contains(&self, key: &str) -> bool {
        self.keys.contains(key) || words(key).all(|word| self.words.contains(word))
    }

    pub(super) fn read_in(&self, namespace: &str) -> bool {
        self.namespaces.contains(namespace)
    }
}

/// Lists the keys that hold a YAML anchor for another key. Similar text in a string counts too.
pub(super) fn aliased(file: &DataFile) -> HashSet<&str> {
    let anchors: Vec<_> = names_after(file, '&').collect();
    if anchors.is_empty() {
        return HashSet::new();
    }
    let last_alias: HashMap<_, _> = names_after(file, '*').collect();
    let keys: BTreeMap<_, _> =
        file.map.iter().map(|it| (span(it.key_origin).start, it.key)).collect();
    let key_at =
        |address: u32| keys.range(..=address).next_back().and_then(|(_, key)| key.as_str());
    let holders = anchors.into_iter().filter_map(|(name, at)| {
        let user = key_at(*last_alias.get(name)?)?;
        key_at(at).filter(|holder| *holder != user)
    });
    holders.collect()
}

fn names_after(file: &DataFile, sigil: char) -> impl Iterator<Item = (&str, u32)> {
    let text = file.text.text();
    text.match_indices(sigil).filter_map(|(at, _)| {
        let name =
            text[at + 1..].split(|c: char| !c.is_alphanumeric() && !"_-".contains(c)).next()?;
        (!name.is_empty()).then(|| (name, file.text.span(at..at).start))
    })
}
