//! [`Spellings`]: finds the entry of a map that some names mean, in any of their spellings.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_value::{Entry, Key, Map};

use super::Convention;

/// Indexes each map when it is first asked. A table asks it once for each of its keys.
///
/// The key is the address of the entries. Each index keeps its map, which reserves that address.
#[derive(Default)]
pub(super) struct Spellings(RwLock<HashMap<(usize, Convention), Arc<MapIndex>>>);

struct MapIndex {
    _map: Map,
    /// The position of the first entry with each list of uniform names. A key such as `a.b` has two.
    positions: HashMap<Vec<String>, usize>,
    most_names: usize,
}

impl Spellings {
    /// Finds the entry whose key is most of the first names, and returns the other names too.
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

pub(super) fn split(name: &str, convention: Convention) -> Vec<String> {
    let separators: &[char] = if convention == Convention::Spring { &['.'] } else { &['.', ':'] };
    name.split(separators).map(str::to_owned).collect()
}
