//! Answers `$key in $hash` without a search, if code asks the same large collection again and again.
//!
//! The index of a hash cannot answer, because `in` ignores case. So the second question about a collection builds a set.

use std::collections::VecDeque;

use hashbrown::HashSet;
use strata_value::Value;

use crate::value::{View, key_value, view};

/// A smaller collection is searched faster than its set is built.
const MIN_ELEMENTS: usize = 64;
/// A loop rarely asks more collections than this in turn.
const MAX_COLLECTIONS: usize = 8;

/// The large collections that `in` has searched last. Each is kept alive, so that its address identifies it.
#[derive(Default)]
pub(super) struct Haystacks(VecDeque<(Value, Members)>);

enum Members {
    NotListed,
    Listed(HashSet<Value>),
    /// An element is neither a string nor an integer. A pattern, for example, matches many strings.
    Irregular,
}

impl Haystacks {
    /// Returns `None` if the caller must search the collection.
    pub(super) fn includes(&mut self, haystack: &Value, needle: &Value) -> Option<bool> {
        let length = match view(haystack) {
            View::Array(list) => list.len(),
            View::Hash(map) => map.len(),
            _ => 0,
        };
        if length < MIN_ELEMENTS {
            return None;
        }
        let needle = comparable(needle)?;
        let Some((_, members)) = self.0.iter_mut().find(|(it, _)| is_same(it, haystack)) else {
            self.0.truncate(MAX_COLLECTIONS - 1);
            self.0.push_front((haystack.clone(), Members::NotListed));
            return None;
        };
        if let Members::NotListed = members {
            *members = members_of(haystack).map_or(Members::Irregular, Members::Listed);
        }
        if let Members::Listed(set) = members { Some(set.contains(&needle)) } else { None }
    }
}

fn is_same(one: &Value, other: &Value) -> bool {
    match (view(one), view(other)) {
        (View::Array(one), View::Array(other)) => one.ptr_eq(other),
        (View::Hash(one), View::Hash(other)) => one.ptr_eq(other),
        _ => false,
    }
}

fn members_of(haystack: &Value) -> Option<HashSet<Value>> {
    match view(haystack) {
        View::Array(list) => list.iter().map(comparable).collect(),
        View::Hash(map) => map.iter().map(|entry| comparable(&key_value(entry))).collect(),
        _ => None,
    }
}

/// Returns a form in which Rust's equality is that of Puppet.
fn comparable(value: &Value) -> Option<Value> {
    match view(value) {
        View::String(text) => Some(Value::string(text.to_ascii_lowercase())),
        View::Int(number) => Some(Value::int(number)),
        _ => None,
    }
}
