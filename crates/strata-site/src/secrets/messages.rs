//! Takes secrets out of prose: messages, comments and descriptions.

use std::cmp::Reverse;

use strata_diagnostics::{Diagnostic, Span};

use super::texts::MIN_CONTAINED_BYTES;
use crate::model::records::SENSITIVE;

/// Replaces the lines of the `secrets` in a text. A short line may be there by chance, and stays.
pub fn without_texts(text: &str, secrets: &[String]) -> String {
    let mut found = Vec::new();
    for secret in secrets {
        for line in secret.lines().map(str::trim) {
            if line.len() >= MIN_CONTAINED_BYTES && text.contains(line) {
                found.push(line);
            }
        }
    }
    // The longest goes first, because one may be a part of another.
    found.sort_unstable_by_key(|line| (Reverse(line.len()), *line));
    let mut text = text.to_owned();
    for line in found {
        text = text.replace(line, SENSITIVE);
    }
    text
}

pub fn hide_in_message(message: &mut Diagnostic, secrets: &[String]) {
    for label in message.primary.iter_mut().chain(&mut message.labels) {
        label.message = without_texts(&label.message, secrets).into();
    }
    for text in message.notes.iter_mut().chain(&mut message.hint).chain([&mut message.message]) {
        *text = without_texts(text, secrets);
    }
}

/// Keeps the code and the location of an error of evaluation. The message stays too if it only quotes a name.
pub fn without_values(error: Diagnostic) -> Diagnostic {
    let at = error.primary.as_ref().map_or(Span::NONE, |label| label.span);
    if matches!(error.code, "hcl-unsupported-attribute" | "hcl-unknown-function") {
        let bare = Diagnostic::error(error.code, error.message).at(at, "");
        return Diagnostic { hint: error.hint, ..bare };
    }
    Diagnostic::error(error.code, format!("the evaluation fails with `{}`", error.code))
        .at(at, "")
        .note("the reason is not shown, because it may quote a secret")
        .hint("run `strata validate` to see it")
}
