//! Evaluation diagnostics, with one constructor per error. Marked values are never shown.

mod access;
mod call;
mod collection;
mod limit;
mod operation;

use std::ops::Range;

use strata_diagnostics::{Diagnostic, Label, SourceFile, Span};
use strata_value::{ConvertError, Marks, Value};

pub(crate) use access::*;
pub(crate) use call::*;
pub(crate) use collection::*;
pub(crate) use limit::*;
pub(crate) use operation::*;

/// The type of a marked value is not a secret.
fn kind_of(value: &Value) -> String {
    value.ty().friendly_name()
}

/// Explains a failed conversion, quoting the string if it is short and unmarked.
fn because(error: Diagnostic, value: &Value, marks: Marks, why: &ConvertError) -> Diagnostic {
    let error = error.note(reason(value, marks, why));
    let error = match why.path().get(value).and_then(Value::as_str) {
        Some(text) if marks.is_empty() && text.chars().count() <= MAX_SHOWN => {
            error.note(format!("the string is {text:?}"))
        }
        _ => error,
    };
    match why.problem().hint() {
        Some(hint) => error.hint(hint),
        None => error,
    }
}

/// Omits the path for a marked value, because its attribute names are secret too.
pub(crate) fn reason(value: &Value, marks: Marks, why: &ConvertError) -> String {
    if marks.is_empty() && !value.contains_marks() {
        why.to_string()
    } else {
        why.problem().to_string()
    }
}

/// The maximum number of characters in a string that a message quotes.
pub(crate) const MAX_SHOWN: usize = 60;

fn error(code: &'static str, message: impl Into<String>, span: Span) -> Diagnostic {
    Diagnostic::error(code, message).at(span, "")
}

/// Moves an error from embedded source, parsed as a file of its own, to the enclosing file.
pub(crate) fn relocate(
    mut error: Diagnostic,
    embedded: &SourceFile,
    locate: &dyn Fn(Range<usize>) -> Span,
) -> Diagnostic {
    let moved = |label: Label| {
        let offset = |address: u32| address.saturating_sub(embedded.base()) as usize;
        Label { span: locate(offset(label.span.start)..offset(label.span.end)), ..label }
    };
    error.primary = error.primary.map(moved);
    error.labels = error.labels.into_iter().map(moved).collect();
    // The fix would not account for escapes in the enclosing file.
    error.fix = None;
    error
}
