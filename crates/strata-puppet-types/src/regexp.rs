//! `Regexp.new`.

use strata_value::Value;

use super::Pattern;
use super::convert::{capsule, no_such_arguments};
use super::error::Reason;
use super::view::{View, view};

/// Converts a string to a regular expression. The argument `true` escapes it first.
pub(super) fn new(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    let escape = match arguments {
        [] => false,
        [flag] => match view(flag) {
            View::Bool(escape) => escape,
            _ => return Err(no_such_arguments("a boolean (escape)")),
        },
        _ => return Err(no_such_arguments("a boolean (escape)")),
    };
    let View::Text(text) = value else {
        return Err("expected a string containing a regular expression".into());
    };
    if escape {
        return Ok(capsule("regexp", Pattern::escape(text)));
    }
    // The library's message quotes the pattern, which may be a secret.
    Pattern::new(text).map_err(|_| "the string is not a supported regular expression")?;
    Ok(capsule("regexp", *text))
}
