//! `URI.new`.

use strata_value::Value;

use super::convert::{capsule, no_such_arguments};
use super::error::Reason;
use super::view::View;

/// Checks a string's characters against RFC 3986 and lowercases its scheme.
pub(super) fn new(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    if !arguments.is_empty() {
        return Err(no_such_arguments("none"));
    }
    let View::Text(text) = value else {
        return Err("expected a URI string".into());
    };
    if text.is_empty() || !is_valid(text) {
        return Err(
            "the string is not a valid URI; percent-encode special characters, as in `%20`".into(),
        );
    }
    Ok(match text.split_once(':') {
        Some((scheme, rest)) if !scheme.contains(['/', '?', '#']) => {
            let mut letters = scheme.chars();
            let valid = letters.next().is_some_and(|c| c.is_ascii_alphabetic())
                && letters.all(|c| c.is_ascii_alphanumeric() || matches!(c, '+' | '-' | '.'));
            if !valid {
                return Err("the URI scheme is invalid".into());
            }
            capsule("uri", format!("{}:{rest}", scheme.to_ascii_lowercase()))
        }
        _ => capsule("uri", *text),
    })
}

fn is_valid(text: &str) -> bool {
    let bytes = text.as_bytes();
    let fragment = text.find('#').unwrap_or(text.len());
    bytes.iter().enumerate().all(|(at, byte)| match byte {
        b'%' => bytes.get(at + 1..at + 3).is_some_and(|hex| hex.iter().all(u8::is_ascii_hexdigit)),
        b'#' => at == fragment,
        byte => byte.is_ascii_alphanumeric() || b"-._~:/?[]@!$&'()*+,;=".contains(byte),
    })
}
