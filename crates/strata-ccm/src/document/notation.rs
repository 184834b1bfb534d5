//! Numbers that lose their notation.
//!
//! YAML reads `0644` as 420 and `1.10` as 1.1, where a mode or version needed quotes. The values are not shown,
//! since they may be secrets.

use strata_diagnostics::Diagnostic;
use strata_value::{Kind, Value};

use super::error::{NUMBER, span};
use super::place::Places;

const WHY: &str = "without quotes, YAML reads `0644` as 420 and `1.10` as 1.1";

/// A warning if a number is octal because it begins with `0`.
pub(super) fn octal(value: &Value, places: &Places) -> Option<Diagnostic> {
    let Kind::Int(_) = value.kind() else { return None };
    let digits = places.word(value.origin())?.trim_start_matches(['+', '-']);
    let behind = digits.strip_prefix('0')?;
    behind.starts_with(|c: char| c.is_ascii_digit()).then(|| {
        warning("a number that begins with 0 is octal", value)
            .hint("put it in quotes, or write `0o…` for an octal number")
    })
}

/// A warning if a field of type string has a number, and the string made of it, `text`, differs from the file.
pub(super) fn lost(field: &str, value: &Value, text: &str, places: &Places) -> Option<Diagnostic> {
    let (Kind::Int(_) | Kind::Float(_) | Kind::Big(_)) = value.kind() else { return None };
    let written = places.word(value.origin())?;
    (!written.is_empty() && written != text).then(|| {
        warning(&format!("the value of `{field}` is a number that loses its notation"), value)
            .hint("put it in quotes")
    })
}

fn warning(message: &str, value: &Value) -> Diagnostic {
    Diagnostic::warning(NUMBER, message).at(span(value.origin()), "").note(WHY).hide_source()
}
