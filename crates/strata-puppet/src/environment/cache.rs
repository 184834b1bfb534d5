//! A map that threads fill on demand.

use std::sync::{PoisonError, RwLock};

use hashbrown::HashMap;
use strata_value::Key;

pub(crate) struct Cache<T>(RwLock<HashMap<Key, T>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(RwLock::default())
    }
}

impl<T: Clone> Cache<T> {
    /// `make` runs without the lock, so it may use this cache. If two threads run it, the first result stays.
    pub(crate) fn get(&self, key: Key, make: impl FnOnce() -> T) -> T {
        if let Some(known) = self.0.read().unwrap_or_else(PoisonError::into_inner).get(&key) {
            return known.clone();
        }
        let made = make();
        self.0.write().unwrap_or_else(PoisonError::into_inner).entry(key).or_insert(made).clone()
    }
}
