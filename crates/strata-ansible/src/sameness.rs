//! [`Sameness`]: compares two large values once, however many hosts have them.
//!
//! If each host lists the addresses of all, a comparison for each would cost the square of the number of hosts. But the
//! hosts share that list in memory, so the two addresses in memory stand for the answer.

use strata_value::{Kind, Value};

use crate::cache::Cache;
use crate::values::Answer;

/// A smaller list or map is compared faster than it is looked up.
const MIN_MEMBERS: usize = 64;

/// The same for a string.
const MIN_BYTES: usize = 2048;

/// The comparisons so far, by the addresses of both values.
#[derive(Default)]
pub(crate) struct Sameness(Cache<[usize; 2], Comparison>);

#[derive(Clone)]
struct Comparison {
    is_same: bool,
    /// While they exist, no other value gets their addresses.
    _values: [Value; 2],
}

impl Sameness {
    /// Whether two answers are [alike](Answer::is_like), with the same symbols and the keys of their maps in the same order.
    ///
    /// Loops and templates keep that order.
    pub(crate) fn of_answers(&self, one: &Answer, other: &Answer) -> bool {
        one.has_flaws_of(other)
            && one.has_symbols_of(other)
            && self.of_values(&one.value, &other.value)
    }

    pub(crate) fn of_values(&self, one: &Value, other: &Value) -> bool {
        let (Some(first), Some(second)) = (address_if_large(one), address_if_large(other)) else {
            return self.compare(one, other);
        };
        let compare = || Comparison {
            is_same: first == second || self.compare(one, other),
            _values: [one.clone(), other.clone()],
        };
        self.0.get_or_make(&[first, second], compare).is_same
    }

    /// The limit on the depth of values bounds the recursion.
    fn compare(&self, one: &Value, other: &Value) -> bool {
        match (one.kind(), other.kind()) {
            (Kind::Map(one), Kind::Map(other)) => {
                let mut pairs = one.iter().zip(other);
                one.len() == other.len()
                    && pairs.all(|(a, b)| a.key == b.key && self.of_values(&a.value, &b.value))
            }
            (Kind::List(one), Kind::List(other)) => {
                let mut pairs = one.iter().zip(other);
                one.len() == other.len() && pairs.all(|(a, b)| self.of_values(a, b))
            }
            _ => one == other,
        }
    }
}

fn address_if_large(value: &Value) -> Option<usize> {
    match value.kind() {
        Kind::String(text) if text.len() >= MIN_BYTES => Some(text.as_bytes().as_ptr().addr()),
        Kind::List(list) if list.len() >= MIN_MEMBERS => Some(list.as_ptr().addr()),
        Kind::Map(map) if map.len() >= MIN_MEMBERS => Some(map.entries().as_ptr().addr()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use strata_value::Key;

    use super::*;

    /// A recipe for a large value. There are few, so that equal values at different addresses are common.
    #[derive(Clone, Debug, PartialEq, Eq)]
    enum Recipe {
        Text { last: char },
        List { last: i64 },
        Map { last: i64, is_reversed: bool },
        Pair(Box<Self>, Box<Self>),
    }

    impl Recipe {
        fn build(&self) -> Value {
            let numbers = |last: i64| (2..).take(MIN_MEMBERS).chain([last]);
            match self {
                Self::Text { last } => Value::string(format!("{}{last}", "a".repeat(MIN_BYTES))),
                Self::List { last } => {
                    Value::list(numbers(*last).map(Value::int).collect::<Vec<_>>())
                }
                Self::Map { last, is_reversed } => {
                    let entry = |number: i64| (Key::new(&number.to_string()), Value::NULL);
                    let mut entries: Vec<_> = numbers(*last).map(entry).collect();
                    if *is_reversed {
                        entries.reverse();
                    }
                    Value::map(entries.into_iter().collect::<strata_value::Map>())
                }
                Self::Pair(first, second) => Value::list(vec![first.build(), second.build()]),
            }
        }
    }

    fn recipes() -> impl Strategy<Value = Recipe> {
        let large = prop_oneof![
            prop::char::range('a', 'b').prop_map(|last| Recipe::Text { last }),
            (0..2_i64).prop_map(|last| Recipe::List { last }),
            (0..2_i64, any::<bool>())
                .prop_map(|(last, is_reversed)| Recipe::Map { last, is_reversed }),
        ];
        let pair = (large.clone(), large.clone())
            .prop_map(|(first, second)| Recipe::Pair(first.into(), second.into()));
        prop_oneof![3 => large, 1 => pair]
    }

    proptest! {
        /// Each round drops its values, so the allocator offers their addresses to the next one.
        #[test]
        fn a_remembered_answer_is_the_true_one(
            rounds in prop::collection::vec((recipes(), recipes()), 1..20),
        ) {
            let sameness = Sameness::default();
            for (one, other) in rounds {
                let first = one.build();
                let second = other.build();
                for _ in 0..2 {
                    prop_assert_eq!(sameness.of_values(&first, &second), one == other);
                }
                prop_assert!(sameness.of_values(&first, &first));
            }
        }
    }
}
