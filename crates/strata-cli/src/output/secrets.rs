//! Decides what becomes of the secrets in a value that is about to be printed.
//!
//! A person gets a placeholder. A script would use that as its password, so it gets the value or an error.

use std::io::{self, IsTerminal as _};

use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_site::records::redacted_as;
use strata_value::{Marks, Value, secret_content};

use super::Format;

const REDACTED: &str = "Sensitive [value redacted]";

/// Whether a script takes the output for data.
pub(crate) fn is_for_script(format: Format) -> bool {
    match format {
        Format::Table => false,
        _ => format.is_bare() || !io::stdout().is_terminal(),
    }
}

/// Returns the value to print. For a script, it fails instead of passing on a placeholder or a ciphertext.
pub(crate) fn as_data(
    value: &Value,
    revealed: Marks,
    format: Format,
) -> Result<Value, Diagnostics> {
    if !is_for_script(format) {
        return Ok(redacted(value, revealed));
    }
    refuse_secrets(value, revealed)?;
    let shown = redacted(value, revealed);
    refuse_ciphertext(&shown)?;
    Ok(shown)
}

/// Returns the value to print for one key. As in `puppet lookup`, only a [bare](Format::is_bare) format has no placeholder.
pub(crate) fn as_answer(
    value: &Value,
    revealed: Marks,
    format: Format,
) -> Result<Value, Diagnostics> {
    if format.is_bare() {
        refuse_secrets(value, revealed)?;
    }
    Ok(redacted(value, revealed))
}

/// Removes the `revealed` marks, and replaces values that have other marks with a placeholder.
pub(crate) fn redacted(value: &Value, revealed: Marks) -> Value {
    redacted_as(value, revealed, REDACTED)
}

/// Fails if a string is still encrypted. Marked parts are not searched.
fn refuse_ciphertext(value: &Value) -> Result<(), Diagnostics> {
    // Listing the paths of a large value is slow.
    if !has_ciphertext(value) {
        return Ok(());
    }
    let error = Diagnostic::error("output-ciphertext", "the value is encrypted, or a part of it");
    let error = with_paths(error, value, has_ciphertext);
    Err(error.hint("decrypt the file first, or add `--format table` to see the rest").into())
}

fn refuse_secrets(value: &Value, revealed: Marks) -> Result<(), Diagnostics> {
    let has_secret = |part: &Value| !part.all_marks().without(revealed).is_empty();
    if !has_secret(value) {
        return Ok(());
    }
    let error = Diagnostic::error("output-secret", "the value is a secret, or contains one");
    Err(with_paths(error, value, has_secret).hint("add `--reveal` to print secrets").into())
}

/// The limit on the depth of values bounds the recursion.
fn has_ciphertext(value: &Value) -> bool {
    if let Some(map) = value.as_map() {
        return map.iter().any(|entry| has_ciphertext(&entry.value));
    }
    if let Some(list) = value.as_seq() {
        return list.iter().any(has_ciphertext);
    }
    value.as_str().is_some_and(secret_content::has_ciphertext)
}

/// Adds a note with the paths of the leaves that an error is about.
fn with_paths(error: Diagnostic, value: &Value, is_meant: impl Fn(&Value) -> bool) -> Diagnostic {
    let mut paths = Vec::new();
    for (path, leaf) in value.leaves() {
        if !path.is_empty() && is_meant(leaf) {
            paths.push(path.to_string());
        }
    }
    if paths.is_empty() { error } else { error.note(format!("at {}", first_of(&paths))) }
}
