//! Recognizes the files that `sops` has encrypted.

use strata_value::{Key, Kind, Map, Marks, Value};

const METADATA: &str = "sops";

/// Whether a file is encrypted. Charts have ordinary settings under the name `sops` too.
pub fn has_metadata(map: &Map) -> bool {
    let Some(metadata) = map.get(Key::new(METADATA)).and_then(Value::as_map) else { return false };
    let is_set = |name| metadata.get(Key::new(name)).is_some();
    is_set("mac") || is_set("lastmodified") && is_set("version")
}

/// Drops the metadata, and replaces each encrypted value with a marked null.
pub(crate) fn without_ciphertext(map: &Map) -> Map {
    let mut entries = map.entries().to_vec();
    entries.retain(|entry| entry.key.as_str() != Some(METADATA));
    Map::new(entries).map_values(|_, entry| hidden(&entry.value))
}

fn hidden(value: &Value) -> Value {
    let replaced = match value.kind() {
        Kind::Map(map) => Value::map(map.map_values(|_, entry| hidden(&entry.value))),
        Kind::List(list) => {
            // `sops` stores a comment between the elements of a list as a further element.
            let elements = list.iter().filter(|element| !is_comment(element));
            Value::list(elements.map(hidden).collect::<Vec<_>>())
        }
        _ if ciphertext(value).is_some() => Value::NULL.marked(Marks::SENSITIVE),
        _ => return value.clone(),
    };
    replaced.at(value.origin())
}

fn ciphertext(value: &Value) -> Option<&str> {
    value.as_str()?.strip_prefix("ENC[AES256_GCM,")
}

fn is_comment(value: &Value) -> bool {
    ciphertext(value).is_some_and(|fields| fields.ends_with(",type:comment]"))
}
