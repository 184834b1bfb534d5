//! The values that a test cannot see: unknown ones, and ciphertext. A check that depends on one is left undecided.

use strata_lookup::DECRYPTED;
use strata_value::{Type, Value};

use crate::secrets::content::ENCRYPTED;

/// Whether a value has a part that is unknown or encrypted.
pub(super) fn is_in(value: &Value) -> bool {
    as_unknown(value).contains_unknown()
}

/// Makes each ciphertext an unknown value, so that no condition takes it for the secret.
pub(super) fn as_unknown(value: &Value) -> Value {
    if !value.all_marks().contains(DECRYPTED) {
        return value.clone();
    }
    let (inner, marks) = value.unmark();
    match inner.as_str() {
        Some(text) if text.contains(ENCRYPTED) || text.contains("$ANSIBLE_VAULT") => {
            Value::unknown_not_null(Type::String)
        }
        Some(_) => value.clone(),
        None => {
            inner.map_leaves(|leaf| leaf.contains_marks().then(|| as_unknown(leaf))).marked(marks)
        }
    }
}
