//! [`SpellingIndex`]: finds the entry of a map for a part of a key, in any spelling that Spring or ASP.NET accepts.
//!
//! It compares the [uniform](Convention::uniform) forms of names, in which `pool-size` and `poolSize` are equal.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_value::{Entry, Key, Map};

use super::Convention;

/// Indexes each map on first use, because the table of all values searches a map once for each of its keys.
///
/// A map is identified by the memory address of its entries.
#[derive(Default)]
pub(super) struct SpellingIndex(RwLock<HashMap<(usize, Convention), Arc<MapIndex>>>);

struct MapIndex {
    /// Keeps the entries alive, so that no other map gets their address.
    _map: Map,
    /// The position of the first entry for each list of uniform names. The key `a.b` has the list `[a, b]`.
    positions: HashMap<Vec<String>, usize>,
    /// The length of the longest such list.
    most_names: usize,
}

impl SpellingIndex {
    /// Finds the entry whose key is the longest prefix of `names`, and returns it with the remaining names.
    ///
    /// For `[org, acme, level]`, the key `org.acme` wins over `org`, and `[level]` remains.
    pub(super) fn longest_match<'m, 'n>(
        &self,
        map: &'m Map,
        names: &'n [String],
        convention: Convention,
    ) -> Option<(&'m Entry, &'n [String])> {
        let index = self.index_of(map, convention);
        let start = names.iter().take(index.most_names);
        let uniform: Vec<_> = start.map(|name| convention.uniform(name)).collect();
        for length in (1..=uniform.len()).rev() {
            let Some(position) = index.positions.get(&uniform[..length]) else { continue };
            // The exact spelling of a single name wins over the others.
            let exact = match length {
                1 => Key::known(&names[0]).and_then(|key| map.entry(key)),
                _ => None,
            };
            return Some((exact.unwrap_or(&map.entries()[*position]), &names[length..]));
        }
        None
    }

    fn index_of(&self, map: &Map, convention: Convention) -> Arc<MapIndex> {
        let key = (map.entries().as_ptr().addr(), convention);
        if let Some(known) = self.0.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return Arc::clone(known);
        }
        let index = Arc::new(MapIndex::new(map, convention));
        self.0.write().unwrap_or_else(PoisonError::into_inner).insert(key, Arc::clone(&index));
        index
    }
}

impl MapIndex {
    fn new(map: &Map, convention: Convention) -> Self {
        let mut positions = HashMap::new();
        let mut most_names = 0;
        for (position, entry) in map.iter().enumerate() {
            let names = split(&entry.key.to_string(), convention);
            most_names = most_names.max(names.len());
            let uniform: Vec<_> = names.iter().map(|name| convention.uniform(name)).collect();
            positions.entry(uniform).or_insert(position);
        }
        Self { _map: map.clone(), positions, most_names }
    }
}

/// Splits a key at the separators of its framework.
pub(super) fn split(name: &str, convention: Convention) -> Vec<String> {
    let separators: &[char] = if convention == Convention::Spring { &['.'] } else { &['.', ':'] };
    name.split(separators).map(str::to_owned).collect()
}
