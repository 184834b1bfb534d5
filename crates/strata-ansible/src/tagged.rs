//! The values that YAML's tags give. Each is a capsule with the text of its scalar.

use strata_value::{Capsule, CapsuleData, Kind, Value};

/// `!vault`. No output may show its text.
pub(crate) const VAULT: &str = "vault";

/// A string at or below `!unsafe`, which is no template.
pub(crate) const UNSAFE: &str = "unsafe";

/// A date or a time of YAML 1.1, as it is written.
pub(crate) const TIMESTAMP: &str = "timestamp";

/// Returns the text of a value with this tag.
pub(crate) fn text_of<'v>(tag: &str, value: &'v Value) -> Option<&'v str> {
    match value.kind() {
        Kind::Capsule(Capsule { type_name, data: CapsuleData::Text(text) }) if *type_name == tag => {
            Some(text)
        }
        _ => None,
    }
}
