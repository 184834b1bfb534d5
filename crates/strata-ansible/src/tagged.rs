//! The values that YAML's tags give. Each is a capsule with the text of its scalar.

use arcstr::ArcStr;
use strata_value::{Capsule, CapsuleData, Kind, Marks, Value, json};

/// `!vault`. No output may show its text.
pub(crate) const VAULT: &str = "vault";

/// A decrypted scalar, as JSON.
pub(crate) const SECRET: &str = "secret";

/// A string with Jinja in a decrypted file.
pub(crate) const SECRET_TEMPLATE: &str = "secret template";

/// A string at or below `!unsafe`, which is no template.
pub(crate) const UNSAFE: &str = "unsafe";

/// A date or a time of YAML 1.1, as it is written.
pub(crate) const TIMESTAMP: &str = "timestamp";

/// Wraps a text in a capsule with a tag.
pub(crate) fn new(tag: &'static str, text: impl Into<ArcStr>) -> Value {
    Value::capsule(Capsule { type_name: tag, data: CapsuleData::Text(text.into()) })
}

/// Returns the tag and the text of a capsule.
pub(crate) fn parts(value: &Value) -> Option<(&'static str, &str)> {
    match value.kind() {
        Kind::Capsule(Capsule { type_name, data: CapsuleData::Text(text) }) => {
            Some((type_name, text))
        }
        _ => None,
    }
}

/// Returns the text of a value with this tag.
pub(crate) fn text_of<'v>(tag: &str, value: &'v Value) -> Option<&'v str> {
    let (own, text) = parts(value)?;
    (own == tag).then_some(text)
}

/// Returns the scalar of a [`SECRET`], without a mark.
pub(crate) fn revealed(json: &str) -> Value {
    json::parse(json).unwrap_or(Value::NULL)
}

/// Returns a leaf as plain data, if it has a tag. A value of Vault becomes a secret, without its text unless it is decrypted.
pub(crate) fn as_data(leaf: &Value) -> Option<Value> {
    let Kind::Capsule(Capsule { type_name, data: CapsuleData::Text(text) }) = leaf.kind() else {
        return None;
    };
    let data = match *type_name {
        UNSAFE | TIMESTAMP => Value::string(text.clone()),
        VAULT => Value::text("(encrypted)").marked(Marks::SENSITIVE),
        SECRET => revealed(text).marked(Marks::SENSITIVE),
        SECRET_TEMPLATE => Value::string(text.clone()).marked(Marks::SENSITIVE),
        _ => return None,
    };
    Some(data.at(leaf.origin()))
}

/// Applies [`as_data`] to all leaves.
pub(crate) fn untagged(value: &Value) -> Value {
    value.map_leaves(as_data)
}
