//! Marks the values that are [secrets by their content](strata_value::secret_content), in any kind of file.

use strata_lookup::DECRYPTED;
pub use strata_value::secret_content::is_secret;
pub use strata_value::secret_content::may_have_secret;
pub use strata_value::secret_content::url_passwords;
pub(crate) use strata_value::secret_content::{ENCRYPTED, secrets_in};
use strata_value::secret_content::{is_secret_collection, is_secret_key};
use strata_value::{Marks, Value};

use crate::model::marks::replace_leaves;

/// Marks the strings that hold a block of eyaml, a private key, or a URL with a password or a token.
///
/// A key cannot be marked, so a map that has such a key is marked as a whole. So is a list with the lines of a private key.
pub fn mark(value: &Value) -> Value {
    let value = if has_secret_collection(value) { &with_collections_marked(value) } else { value };
    replace_leaves(value, |leaf| {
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
    has_part(value, is_map_with_secret_key)
}

/// Whether a value has a map or a list that is a secret as a whole.
pub fn has_secret_collection(value: &Value) -> bool {
    has_part(value, is_secret_collection)
}

fn is_map_with_secret_key(value: &Value) -> bool {
    value.as_map().is_some_and(|map| map.iter().any(is_secret_key))
}

/// Whether a value is a wanted map or list, or has one at any depth.
fn has_part(value: &Value, is_wanted: fn(&Value) -> bool) -> bool {
    if let Some(map) = value.as_map() {
        is_wanted(value) || map.iter().any(|entry| has_part(&entry.value, is_wanted))
    } else if let Some(list) = value.as_seq() {
        is_wanted(value) || list.iter().any(|member| has_part(member, is_wanted))
    } else {
        false
    }
}

fn with_collections_marked(value: &Value) -> Value {
    let rebuilt = match (value.as_map(), value.as_seq()) {
        _ if is_secret_collection(value) => value.clone().marked(Marks::SENSITIVE),
        (Some(map), _) => {
            Value::map(map.map_values(|_, entry| with_collections_marked(&entry.value)))
        }
        (_, Some(list)) => {
            Value::list(list.iter().map(with_collections_marked).collect::<Vec<_>>())
        }
        _ => value.clone(),
    };
    rebuilt.at(value.origin())
}
