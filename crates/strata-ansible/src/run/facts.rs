//! [`ChangedFacts`]: carries a change from the task that sets a name to the other hosts that read it in `hostvars`.

use std::sync::{PoisonError, RwLock};

use hashbrown::HashSet;
use strata_value::Key;

use crate::jinja::digest;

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

    /// Returns a number that stands for some of the changed names.
    pub(crate) fn digest(&self, is_wanted: impl Fn(Key) -> bool) -> u64 {
        let changed = self.changed.read().unwrap_or_else(PoisonError::into_inner);
        let wanted = changed.iter().filter(|name| is_wanted(**name));
        wanted.fold(0, |all, name| all.wrapping_add(digest(name)))
    }

    /// Returns whether any earlier answer is out of date now.
    pub(super) fn add(&self, names: impl Iterator<Item = Key>) -> bool {
        let before = self.digest(|_| true);
        let asked = self.asked.read().unwrap_or_else(PoisonError::into_inner);
        self.changed
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(names.filter(|it| asked.contains(it)));
        self.digest(|_| true) != before
    }
}
