//! `convert_to`: converts a key's value to a Puppet type.
//!
//! Conversion comes last, after merging and after digging with a dotted key. The rules for each
//! type are in [`crate::types`].

use strata_codec::span;
use strata_lookup::LookupKey;
use strata_value::Value;

use super::entries::Options;
use crate::error::{Kind, Outcome, error};
use crate::types::{self, Type};

pub(crate) fn convert(
    key: &LookupKey,
    value: &Value,
    spec: &Value,
    options: Option<&Options>,
) -> Outcome<Value> {
    types::convert(spec, value).map(|converted| converted.at(value.origin())).map_err(|failure| {
        let message = format!("`convert_to` failed for the key `{}`: {failure}", key.as_str());
        let mut diagnostic = error(Kind::Convert, message).at(span(value.origin()), "the value");
        if let Some(options) = options {
            diagnostic = diagnostic.label(span(options.origin), "`convert_to` is set here");
        }
        diagnostic.into()
    })
}

/// Whether the value is converted to Sensitive. Messages must not quote its source lines.
///
/// Puppet ignores the case of all but the first letter, and a misspelled type still means a secret.
pub(crate) fn is_secret(options: Option<&Options>) -> bool {
    let spec = options.and_then(|options| options.convert_to.as_ref());
    spec.and_then(target).is_some_and(|name| name.to_ascii_lowercase().contains("sensitive"))
}

/// Lists the names in the target type that only Puppet code can define.
pub(crate) fn aliases_in(spec: &Value) -> Vec<String> {
    let Some(Ok(ty)) = target(spec).map(types::parse) else { return Vec::new() };
    let name = |ty: &Type| if let Type::Unknown(name) = ty { Some(name.to_string()) } else { None };
    ty.descendants().filter_map(name).collect()
}

fn target(spec: &Value) -> Option<&str> {
    spec.as_str().or_else(|| spec.as_seq()?.first()?.as_str())
}
