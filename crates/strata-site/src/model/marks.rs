//! Marks values as secrets, and removes the content of marked values.
//!
//! A *leaf* is a part of a value that has no parts itself, such as a string or an empty list.

use strata_files::{Decrypt, DecryptError};
use strata_value::{Kind, Map, Marks, Value};

/// Stands in for a private key: an encrypted string stays as it is, and is marked as a secret.
#[derive(Clone, Copy, Debug)]
pub struct Ciphertext;

impl Decrypt for Ciphertext {
    fn decrypt(
        &self,
        text: &str,
        _: &Map,
        _: &str,
        _: bool,
    ) -> Result<Option<Vec<u8>>, DecryptError> {
        Ok(Some(text.into()))
    }
}

/// Returns a copy of a value, which is marked as a secret if `is_secret`.
pub fn hidden_if(is_secret: bool, value: &Value) -> Value {
    value.clone().marked(if is_secret { Marks::SENSITIVE } else { Marks::NONE })
}

/// Replaces each secret with a null that keeps its marks and its origin.
pub(crate) fn redacted(value: &Value) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    value.map_leaves(|leaf| {
        leaf.contains_marks().then(|| Value::NULL.marked(leaf.all_marks()).at(leaf.origin()))
    })
}

/// Whether some leaf is wanted. Unlike [`Value::leaves`], this does not build their paths.
pub fn has_leaf(value: &Value, is_wanted: &impl Fn(&Value) -> bool) -> bool {
    if let Some(list) = value.as_seq()
        && !list.is_empty()
    {
        return list.iter().any(|member| has_leaf(member, is_wanted));
    }
    if let Some(map) = value.as_map()
        && !map.is_empty()
    {
        return map.iter().any(|entry| has_leaf(&entry.value, is_wanted));
    }
    is_wanted(value)
}

/// Whether a value is wanted, or any member of it at any depth. The limit on the depth of values bounds the recursion.
pub(crate) fn has_part(value: &Value, is_wanted: &impl Fn(&Value) -> bool) -> bool {
    let has = |member| has_part(member, is_wanted);
    is_wanted(value)
        || value.as_seq().is_some_and(|list| list.iter().any(has))
        || value.as_map().is_some_and(|map| map.iter().any(|entry| has(&entry.value)))
}

/// Converts each member of a map or a list, and keeps its origin. Any other value stays as it is.
pub(crate) fn map_members(value: &Value, change: impl Fn(&Value) -> Value) -> Value {
    let changed = match (value.as_map(), value.as_seq()) {
        (Some(map), _) => Value::map(map.map_values(|_, entry| change(&entry.value))),
        (_, Some(list)) => Value::list(list.iter().map(change).collect::<Vec<_>>()),
        _ => value.clone(),
    };
    changed.at(value.origin())
}

/// Whether two collections are clones of each other. They then have the same leaves, with the same origins.
pub fn shares_memory(one: &Value, other: &Value) -> bool {
    match (one.kind(), other.kind()) {
        (Kind::Map(one), Kind::Map(other)) => one.ptr_eq(other),
        (Kind::List(one), Kind::List(other)) => one.ptr_eq(other),
        _ => false,
    }
}
