//! A map that threads fill on demand.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_value::Key;

use super::Reads;

pub(crate) struct Cache<T>(Arc<RwLock<HashMap<Key, T>>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

/// A cache of searches. A result comes with the paths that its search has read.
pub(crate) type Searches<T> = Cache<(T, Arc<[Key]>)>;

impl<T: Clone> Searches<T> {
    pub(crate) fn find(
        &self,
        key: Key,
        reads: &mut Reads,
        search: impl FnOnce(&mut Reads) -> T,
    ) -> T {
        if let Some((found, paths)) =
            self.0.read().unwrap_or_else(PoisonError::into_inner).get(&key)
        {
            reads.extend(paths.iter());
            return found.clone();
        }
        let (found, paths) = self.get(key, || {
            let mut own = Reads::new();
            (search(&mut own), own.into_iter().collect())
        });
        reads.extend(paths.iter());
        found
    }
}

impl<T: Clone> Cache<T> {
    /// Returns a cache that fills this one too.
    pub(crate) fn shared(&self) -> Self {
        Self(Arc::clone(&self.0))
    }

    pub(crate) fn known(&self, key: Key) -> Option<T> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).get(&key).cloned()
    }

    /// `make` runs without the lock, so it may use this cache. If two threads run it, the first result stays.
    pub(crate) fn get(&self, key: Key, make: impl FnOnce() -> T) -> T {
        if let Some(known) = self.known(key) {
            return known;
        }
        let value = make();
        self.0.write().unwrap_or_else(PoisonError::into_inner).entry(key).or_insert(value).clone()
    }
}
