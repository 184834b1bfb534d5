//! Encoding values as JSON, as go-cty does.

use base64ct::Encoding;
use strata_go::json::{Compact, Layout, write_string};
use strata_value::{CapsuleData, ElementKey, Kind, Type, Value};

use crate::FunctionError;
use crate::functions::argument::check_size;

pub(super) fn encode(args: &[Value]) -> Result<Value, FunctionError> {
    let value = args.first().ok_or_else(|| FunctionError::argument(0, "a value is required"))?;
    if value.contains_unknown() {
        return Ok(partly_known(value));
    }
    encoded(value).map(Value::string)
}

/// Returns an unknown string, refined with its first character if that is known.
fn partly_known(value: &Value) -> Value {
    let unknown = Value::unknown_of(Type::String);
    if !value.is_certainly_not_null() {
        return unknown;
    }
    let prefix = match value.kind() {
        Kind::Map(_) | Kind::Object(_) => "{",
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => "[",
        Kind::Unknown(value) => match value.ty {
            Type::String => "\"",
            Type::Object(_) | Type::Map(_) => "{",
            Type::Tuple(_) | Type::List(_) | Type::Set(_) => "[",
            _ => "",
        },
        _ => "",
    };
    unknown.refine().full_string_prefix(prefix).finish().unwrap_or(unknown)
}

/// The value must be known and unmarked.
pub(in crate::functions) fn encoded(value: &Value) -> Result<String, FunctionError> {
    // This bounds the recursion below.
    if value.depth() > Value::MAX_DEPTH {
        let limit = Value::MAX_DEPTH;
        return Err(FunctionError::new(format!("the value is nested deeper than {limit} levels")));
    }
    let mut out = String::new();
    write_value(value, &mut out)?;
    Ok(out)
}

fn write_value(value: &Value, out: &mut String) -> Result<(), FunctionError> {
    match value.kind() {
        Kind::Null => out.push_str("null"),
        Kind::Bool(b) => out.push_str(if b { "true" } else { "false" }),
        Kind::Float(n) if !n.is_finite() => {
            return Err(FunctionError::new("JSON cannot represent infinity"));
        }
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            let _written = value.write_number(out);
        }
        Kind::String(text) => write_string(text, out),
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => {
            Compact.write_array(value.elements().into_iter().flatten(), out, write_element)?;
        }
        Kind::Map(_) | Kind::Object(_) => {
            Compact.write_object(value.elements().into_iter().flatten(), out, write_element)?;
        }
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => write_string(text, out),
            CapsuleData::Bytes(bytes) => {
                out.push('"');
                out.push_str(&base64ct::Base64::encode_string(bytes));
                out.push('"');
            }
        },
        Kind::Unknown(_) | Kind::Marked(_) => {
            return Err(FunctionError::new("part of the value is unknown or marked"));
        }
    }
    Ok(())
}

fn write_element(
    (key, element): (ElementKey, &Value),
    out: &mut String,
) -> Result<(), FunctionError> {
    if let ElementKey::Name(name) = key {
        Compact.write_key(name.as_str().unwrap_or_default(), out);
    }
    write_value(element, out)?;
    // Shared elements can make the output far larger than the value.
    check_size(Some(out.len()))
}
