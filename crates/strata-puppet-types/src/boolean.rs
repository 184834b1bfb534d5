//! `Boolean.new`.

use strata_value::Value;

use super::convert::no_such_arguments;
use super::error::Reason;
use super::view::View;

/// Converts a number (zero is false) or one of six case-insensitive words.
pub(super) fn new(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    if !arguments.is_empty() {
        return Err(no_such_arguments("none"));
    }
    let truth = match value {
        View::Bool(b) => *b,
        View::Int(n) => *n != 0,
        View::BigInt(_) => true,
        View::Float(n) => *n != 0.0,
        View::Text(text) => match text.to_ascii_lowercase().as_str() {
            "true" | "yes" | "y" => true,
            "false" | "no" | "n" => false,
            _ => {
                return Err("the string must be `true`, `yes`, `y`, `false`, `no` or `n`".into());
            }
        },
        _ => return Err("expected a number, a boolean or a string such as `yes`".into()),
    };
    Ok(Value::bool(truth))
}
