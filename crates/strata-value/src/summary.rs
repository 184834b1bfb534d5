//! Cached flags of a collection's contents.

use std::ops::BitOr;

use crate::{Key, KeyName, Value};

/// The flags, depth and size of a value and its contents. Combine summaries with `|`.
#[derive(Clone, Copy)]
pub(crate) struct Summary {
    flags: u8,
    depth: u32,
    values: u32,
}

impl Summary {
    pub(crate) const NONE: Self = Self { flags: 0, depth: 0, values: 0 };
    pub(crate) const MARKS: Self = Self { flags: 1, ..Self::NONE };
    pub(crate) const UNKNOWN: Self = Self { flags: 2, ..Self::NONE };
    pub(crate) const CAPSULE: Self = Self { flags: 4, ..Self::NONE };

    pub(crate) fn of_collection(parts: impl ExactSizeIterator<Item = Self>) -> Self {
        let len = parts.len();
        parts.fold(Self::NONE, Self::bitor).around(len)
    }

    /// Turns the combined summary of `len` elements into the summary of their collection.
    pub(crate) fn around(self, len: usize) -> Self {
        let len = u32::try_from(len).unwrap_or(u32::MAX);
        let depth = self.depth.saturating_add(1);
        Self { depth, values: self.values.saturating_add(len), ..self }
    }

    /// String keys contribute nothing.
    pub(crate) fn of_key(key: Key) -> Self {
        if key.is_text() {
            return Self::NONE;
        }
        match key.name() {
            KeyName::Text(_) => Self::NONE,
            KeyName::Other(value) => value.summary(),
        }
    }

    pub(crate) const fn has(self, other: Self) -> bool {
        self.flags & other.flags != 0
    }

    pub(crate) const fn depth(self) -> u32 {
        self.depth
    }

    pub(crate) const fn values(self) -> u32 {
        self.values
    }
}

impl BitOr for Summary {
    type Output = Self;
    #[inline]
    fn bitor(self, other: Self) -> Self {
        Self {
            flags: self.flags | other.flags,
            depth: self.depth.max(other.depth),
            values: self.values.saturating_add(other.values),
        }
    }
}

/// Values up to this depth are dropped recursively.
const MAX_RECURSIVE_DROP: u32 = 64;

/// Whether a recursive drop might overflow the stack.
pub(crate) const fn is_deep(summary: Summary) -> bool {
    summary.depth > MAX_RECURSIVE_DROP
}

/// Drops iteratively: each value moves its deep children to `pending` first.
pub(crate) fn drop_deep(mut pending: Vec<Value>) {
    while let Some(mut value) = pending.pop() {
        value.take_deep(&mut pending);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Entry, Origin};

    const LEVELS: u32 = 100_000;

    fn nested(levels: u32, leaf: Value) -> Value {
        (0..levels).fold(leaf, |inner, level| match level % 3 {
            0 => Value::list(vec![inner, Value::int(1)]),
            1 => Value::map([(Key::new("inner"), inner)].into_iter().collect::<crate::Map>()),
            _ => Value::tuple(vec![Value::string("x"), inner]),
        })
    }

    #[test]
    fn a_very_deep_value_is_dropped_compared_and_shown_without_recursion() {
        let deep = nested(LEVELS, Value::int(1));
        assert_eq!(deep.depth(), LEVELS);
        assert_eq!(deep, nested(LEVELS, Value::int(1)));
        assert_ne!(deep, nested(LEVELS, Value::int(2)));
        assert_eq!(deep.total_cmp(&nested(LEVELS, Value::int(2))), std::cmp::Ordering::Less);
        assert!(format!("{deep:?}").len() < 1_000);
        let mut set = hashbrown::HashSet::new();
        set.insert(deep.clone());
        assert!(set.contains(&deep));
    }

    #[test]
    #[expect(clippy::disallowed_methods, reason = "the test shares a value between threads")]
    fn a_very_deep_value_shared_by_threads_is_dropped_without_recursion() {
        let deep = nested(LEVELS, Value::NULL);
        let threads: Vec<_> = (0..4)
            .map(|_| {
                let mine = deep.clone();
                std::thread::spawn(move || drop(mine))
            })
            .collect();
        drop(deep);
        for thread in threads {
            thread.join().expect("no overflow");
        }
    }

    #[test]
    fn shared_values_count_per_occurrence() {
        let pair = |value: Value| Value::tuple(vec![value.clone(), value]);
        assert_eq!(pair(pair(Value::int(1))).content_len(), 6);
        let many = (0..40).fold(Value::int(1), |value, _| pair(value));
        assert_eq!(many.content_len(), u32::MAX);
    }

    #[test]
    fn non_string_keys_are_summarized() {
        let key = Key::of(&Value::list(vec![Value::int(1).marked(crate::Marks::SENSITIVE)]));
        let map = Value::map(vec![Entry { key, key_origin: Origin::NONE, value: Value::NULL }]);
        assert!(map.contains_marks());
        assert_eq!(map.depth(), 2);
    }
}
