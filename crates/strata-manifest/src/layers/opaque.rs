//! Reads a `sops` file without its key.
//!
//! `sops` leaves the keys and the structure in plain text, and replaces each scalar with a string such as
//! `ENC[AES256_GCM,data:…,iv:…,tag:…,type:int]` (getsops/sops, aes/cipher.go). Here each such string becomes
//! a capsule that has its type. So the layer can be checked and merged, and two versions can be compared:
//! `sops edit` keeps the ciphertext of each value that stays the same.

use strata_value::{Capsule, CapsuleData, Kind, Map, Value};

use crate::types::TypeKind;

const METADATA: &str = "sops";

const STRING: &str = "encrypted string";
const INTEGER: &str = "encrypted integer";
const FLOAT: &str = "encrypted float";
const BOOL: &str = "encrypted bool";

/// Returns the entries of a `sops` file, with a capsule for each encrypted value. Returns `None` if it lacks the metadata.
pub fn read_without_key(encrypted: &Map) -> Option<Map> {
    encrypted.get(METADATA.into())?.as_map()?;
    let mut entries = encrypted.entries().to_vec();
    entries.retain(|entry| entry.key.as_str() != Some(METADATA));
    Some(Map::new(entries).map_values(|_, entry| with_capsules(&entry.value)))
}

/// The limit on the depth of inputs bounds the recursion.
fn with_capsules(value: &Value) -> Value {
    let replaced = match value.kind() {
        Kind::Map(map) => Value::map(map.map_values(|_, entry| with_capsules(&entry.value))),
        Kind::List(list) => {
            // A comment between the elements of a list is stored as a further element.
            let elements = list.iter().filter(|it| type_of(it) != Some("comment"));
            Value::list(elements.map(with_capsules).collect::<Vec<_>>())
        }
        Kind::String(text) => {
            let type_name = match type_of(value) {
                None => return value.clone(),
                Some("int") => INTEGER,
                Some("float") => FLOAT,
                Some("bool") => BOOL,
                Some(_) => STRING,
            };
            Value::capsule(Capsule { type_name, data: CapsuleData::Text(text.clone()) })
        }
        _ => return value.clone(),
    };
    replaced.at(value.origin())
}

fn type_of(value: &Value) -> Option<&str> {
    let fields = value.as_str()?.strip_circumfix("ENC[AES256_GCM,", ']')?;
    fields.rsplit(',').next()?.strip_prefix("type:")
}

/// Whether an encrypted value has this type.
pub(crate) fn fits(capsule: &Capsule, ty: &TypeKind) -> bool {
    match ty {
        TypeKind::String => capsule.type_name == STRING,
        // `sops set` stores a whole number as a float.
        TypeKind::Number => [INTEGER, FLOAT].contains(&capsule.type_name),
        TypeKind::Bool => capsule.type_name == BOOL,
        _ => false,
    }
}

/// Replaces each encrypted value with an unknown one, which expressions can work with.
pub(crate) fn as_unknown(value: &Value) -> Value {
    if !value.contains_capsule() {
        return value.clone();
    }
    let marks = value.marks();
    let replaced = value.reveal(marks).map_leaves(|leaf| {
        let Kind::Capsule(capsule) = leaf.kind() else { return None };
        let ty = match capsule.type_name {
            STRING => strata_value::Type::String,
            BOOL => strata_value::Type::Bool,
            _ => strata_value::Type::Number,
        };
        Some(Value::unknown_not_null(ty).at(leaf.origin()))
    });
    replaced.marked(marks)
}
