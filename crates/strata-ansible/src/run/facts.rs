//! [`ChangedFacts`]: carries a change from the task that sets a name to the other hosts that read it in `hostvars`.

use std::sync::{PoisonError, RwLock};

use hashbrown::HashSet;
use strata_value::Key;

/// It knows only the names, so any host may have the changed value.
#[derive(Default)]
pub(crate) struct ChangedFacts {
    /// The names that tasks may set differently than in the older revision.
    changed: RwLock<HashSet<Key>>,
    /// The names of tasks that anything has taken from `hostvars`.
    asked: RwLock<HashSet<Key>>,
}

impl ChangedFacts {
    /// Returns whether a name has changed.
    pub(crate) fn ask(&self, name: Key) -> bool {
        if !self.asked.read().unwrap_or_else(PoisonError::into_inner).contains(&name) {
            self.asked.write().unwrap_or_else(PoisonError::into_inner).insert(name);
        }
        self.changed.read().unwrap_or_else(PoisonError::into_inner).contains(&name)
    }

    pub(crate) fn count(&self) -> usize {
        self.changed.read().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// Returns whether any earlier answer is out of date now.
    pub(super) fn add(&self, names: impl Iterator<Item = Key>) -> bool {
        let before = self.count();
        let asked = self.asked.read().unwrap_or_else(PoisonError::into_inner);
        self.changed
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(names.filter(|it| asked.contains(it)));
        self.count() > before
    }
}
