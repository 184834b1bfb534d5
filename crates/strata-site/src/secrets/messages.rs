//! Takes secrets out of prose: messages, comments and descriptions.

use std::cmp::Reverse;

use strata_diagnostics::{Diagnostic, Span};

use super::texts::MIN_CONTAINED_BYTES;
use crate::model::records::SENSITIVE;

/// Replaces each of the secrets that is too long to be there by chance.
pub fn without_texts(text: &str, secrets: &[String]) -> String {
    let mut found: Vec<_> = secrets.iter().flat_map(|it| it.lines()).map(str::trim).collect();
    found.retain(|secret| secret.len() >= MIN_CONTAINED_BYTES && text.contains(secret));
    // One may be a part of another.
    found.sort_unstable_by_key(|it| (Reverse(it.len()), *it));
    found.iter().fold(text.to_owned(), |text, secret| text.replace(secret, SENSITIVE))
}

pub(crate) fn hide_in_message(message: &mut Diagnostic, secrets: &[String]) {
    let labels = message.primary.iter_mut().chain(&mut message.labels);
    let labels = labels.map(|it| it.message.to_mut());
    let others = message.notes.iter_mut().chain(&mut message.hint);
    for text in labels.chain(others).chain([&mut message.message]) {
        *text = without_texts(text, secrets);
    }
}

/// Keeps the code and the location of an error of evaluation. The message stays too if it only quotes a name.
pub(crate) fn without_values(error: Diagnostic) -> Diagnostic {
    let at = error.primary.as_ref().map_or(Span::NONE, |it| it.span);
    if matches!(error.code, "hcl-unsupported-attribute" | "hcl-unknown-function") {
        return Diagnostic {
            hint: error.hint,
            ..Diagnostic::error(error.code, error.message).at(at, "")
        };
    }
    Diagnostic::error(error.code, format!("the evaluation fails with `{}`", error.code))
        .at(at, "")
        .note("the reason is not shown, because it may quote a secret")
        .hint("run `strata validate` to see it")
}
