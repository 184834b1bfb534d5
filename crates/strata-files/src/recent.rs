//! [`RecentResults`]: keeps the results of a slow, pure function of a string.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The number of results that one cache keeps.
const CAPACITY: usize = 32;

/// The results for the strings that were used last.
///
/// The key is the content, so all stacks and revisions can share one cache, and no result is ever stale.
pub struct RecentResults<V>(Mutex<VecDeque<(Box<str>, Slot<V>)>>);

/// Threads that ask for one string wait here for the first, without locking the cache.
type Slot<V> = Arc<OnceLock<V>>;

impl<V: Clone> RecentResults<V> {
    /// Returns an empty cache.
    #[expect(clippy::new_without_default, reason = "it is for a static")]
    pub const fn new() -> Self {
        Self(Mutex::new(VecDeque::new()))
    }

    /// Returns the kept result for `text`, or computes and keeps it.
    pub fn get_or_compute(&self, text: &str, compute: impl FnOnce() -> V) -> V {
        self.slot(text).get_or_init(compute).clone()
    }

    fn slot(&self, text: &str) -> Slot<V> {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        // Comparing a few long strings is faster than hashing one.
        let position = entries.iter().position(|(known, _)| **known == *text);
        let (text, slot) = match position.and_then(|position| entries.remove(position)) {
            Some(entry) => entry,
            None => (text.into(), Slot::default()),
        };
        entries.push_front((text, Arc::clone(&slot)));
        entries.truncate(CAPACITY);
        slot
    }
}

#[cfg(test)]
mod tests {
    use super::{CAPACITY, RecentResults};

    #[test]
    fn a_shared_string_outlasts_those_that_are_used_once() {
        let cache = RecentResults::new();
        for unit in 0..2 * CAPACITY {
            assert_eq!(cache.get_or_compute("shared", || unit), 0);
            assert_eq!(cache.get_or_compute(&format!("own {unit}"), || unit), unit);
        }
        assert_eq!(cache.get_or_compute("own 0", || 99), 99);
    }
}
