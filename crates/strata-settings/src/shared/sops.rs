//! Recognizes the files that `sops` has encrypted.

use strata_value::{Entry, Key, Kind, Map, Marks, Value};

const METADATA: &str = "sops";
const CIPHERTEXT_START: &str = "ENC[AES256_GCM,";

/// Whether a file is worth parsing in a search for encrypted values.
pub fn may_be_encrypted(text: &str) -> bool {
    text.contains(CIPHERTEXT_START)
}

/// Whether a file is encrypted. Charts have ordinary settings under the name `sops` too.
pub fn has_metadata(map: &Map) -> bool {
    let Some(metadata) = map.get(Key::new(METADATA)).and_then(Value::as_map) else { return false };
    let is_set = |name| metadata.get(Key::new(name)).is_some();
    is_set("mac") || is_set("lastmodified") && is_set("version")
}

/// Drops the metadata, and replaces each encrypted value with a marked null.
pub fn without_ciphertext(map: &Map) -> Map {
    let mut entries = map.entries().to_vec();
    entries.retain(|entry| entry.key.as_str() != Some(METADATA));
    Map::new(entries).map_values(|_, entry| hidden(&entry.value))
}

/// Resolves the merge keys in a file of YAML that `sops` has decrypted into JSON, where `<<` is an ordinary key.
///
/// As in YAML, a map's own keys win, and then the earlier of the merged maps.
pub fn with_merge_keys_resolved(value: &Value) -> Value {
    if let Some(list) = value.as_seq() {
        return Value::list(list.iter().map(with_merge_keys_resolved).collect::<Vec<_>>());
    }
    let Some(map) = value.as_map() else { return value.clone() };
    let map = map.map_values(|_, entry| with_merge_keys_resolved(&entry.value));
    let merge_key = Key::new("<<");
    let Some(merged) = map.get(merge_key) else { return Value::map(map) };
    let sources: Vec<&Map> = match merged.as_seq() {
        Some(list) => list.iter().filter_map(Value::as_map).collect(),
        None => merged.as_map().into_iter().collect(),
    };
    if sources.is_empty() {
        return Value::map(map);
    }
    let mut entries: Vec<Entry> = map.entries().to_vec();
    entries.retain(|entry| entry.key != merge_key);
    for entry in sources.into_iter().flatten() {
        if entries.iter().all(|earlier| earlier.key != entry.key) {
            entries.push(entry.clone());
        }
    }
    Value::map(entries)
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

/// Returns the fields of an encrypted value.
pub fn ciphertext(value: &Value) -> Option<&str> {
    value.as_str()?.strip_prefix(CIPHERTEXT_START)
}

/// Whether an element of a list is an encrypted comment.
pub fn is_comment(value: &Value) -> bool {
    ciphertext(value).is_some_and(|fields| fields.ends_with(",type:comment]"))
}
