//! The arguments of functions that are written for Puppet 3, which had fewer kinds of value.

use strata_value::Value;

use crate::value::text::Text;
use crate::value::{View, is_undef, reference, view};

/// Undef becomes an empty string, unless it is inside a collection. A regular expression becomes its text.
pub(super) fn argument(value: &Value) -> Value {
    if is_undef(value) {
        return Value::string("").at(value.origin());
    }
    if !value.contains_capsule() {
        return value.clone();
    }
    value.map_leaves(|leaf| match view(leaf) {
        View::Regexp(_) => Some(Text::of(leaf).into_value().at(leaf.origin())),
        View::Reference(_) => Some(reference::as_passed(leaf)),
        _ => None,
    })
}
