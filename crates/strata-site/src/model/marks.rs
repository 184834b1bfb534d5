//! Puts marks on values, and takes marked values out.

use std::convert::Infallible;

use strata_hiera::{Decrypt, DecryptError};
use strata_value::{Map, Marks, Value};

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

pub(crate) fn hidden_if(is_secret: bool, value: &Value) -> Value {
    value.clone().marked(if is_secret { Marks::SENSITIVE } else { Marks::NONE })
}

/// Replaces each secret with a null that keeps its marks and its origin.
pub(crate) fn redacted(value: &Value) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    replace_leaves(value, |leaf| {
        leaf.contains_marks().then(|| Value::NULL.marked(leaf.all_marks()).at(leaf.origin()))
    })
}

pub(crate) fn replace_leaves(value: &Value, change: impl Fn(&Value) -> Option<Value>) -> Value {
    let Ok(changed) = value.replace_leaves::<Infallible>(&mut |_, leaf| Ok(change(leaf)));
    changed
}

/// Searches [`Value::leaves`] without building their paths.
pub(crate) fn has_leaf(value: &Value, is_wanted: &impl Fn(&Value) -> bool) -> bool {
    match (value.as_seq(), value.as_map()) {
        (Some(list), _) if !list.is_empty() => list.iter().any(|it| has_leaf(it, is_wanted)),
        (_, Some(map)) if !map.is_empty() => map.iter().any(|it| has_leaf(&it.value, is_wanted)),
        _ => is_wanted(value),
    }
}
