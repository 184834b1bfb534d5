//! Marks the values that are [secrets by their content](strata_value::secret_content), in any kind of file.

use strata_lookup::DECRYPTED;
pub(crate) use strata_value::secret_content::{ENCRYPTED, secrets_in};
pub use strata_value::secret_content::{is_secret, may_have_secret, url_passwords};
use strata_value::secret_content::{is_secret_collection, is_secret_key};
use strata_value::{Marks, Value};

use crate::model::marks::{has_part, map_members};

/// Marks the strings that hold a block of eyaml, a private key, or a URL with a password or a token.
///
/// A key cannot be marked, so a map that has such a key is marked as a whole. So is a list with the lines of a private key.
pub fn mark(value: &Value) -> Value {
    let value = if has_secret_collection(value) { &with_collections_marked(value) } else { value };
    value.map_leaves(|leaf| {
        let revealed = leaf.reveal(Marks::SENSITIVE);
        let text = revealed.as_str()?;
        if text.contains(ENCRYPTED) {
            Some(leaf.clone().marked(DECRYPTED))
        } else {
            is_secret(text).then(|| leaf.clone().marked(Marks::SENSITIVE))
        }
    })
}

/// Whether a value has a map with a secret as one of its keys.
pub fn has_secret_key(value: &Value) -> bool {
    has_part(value, &|part| part.as_map().is_some_and(|map| map.iter().any(is_secret_key)))
}

/// Whether a value has a map or a list that is a secret as a whole.
pub fn has_secret_collection(value: &Value) -> bool {
    has_part(value, &is_secret_collection)
}

fn with_collections_marked(value: &Value) -> Value {
    if is_secret_collection(value) {
        return value.clone().marked(Marks::SENSITIVE);
    }
    map_members(value, with_collections_marked)
}
