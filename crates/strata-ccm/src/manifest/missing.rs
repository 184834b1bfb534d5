//! Finds the text that Go's formatting prints for a missing value.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::Value;

use crate::document::REFERENCE;

/// Go's `fmt` prints the first, and its `text/template` the second.
const MARKERS: [&str; 2] = ["<nil>", "<no value>"];

/// Returns a warning if rendering has written a missing value as text. `subject` is a property or a template.
///
/// The value can come from the data, where an earlier step has written it. So this compares the texts:
/// the result must not have more of a marker than the template.
pub fn missing_value_warning(
    subject: &str,
    written: &Value,
    rendered: &Value,
    span: Span,
) -> Option<Diagnostic> {
    let is_new = |marker: &&str| occurrences(rendered, marker) > occurrences(written, marker);
    let marker = MARKERS.into_iter().find(is_new)?;
    let message = format!("a missing value in `{subject}` is written as `{marker}`");
    Some(
        Diagnostic::warning(REFERENCE, message)
            .at(span, "")
            .hint("check the name, or add a default"),
    )
}

/// Counts in the strings at every depth, also in secret ones.
fn occurrences(value: &Value, marker: &str) -> usize {
    let (bare, _) = value.unmark_deep();
    let mut count = 0;
    for (_, leaf) in bare.leaves() {
        count += leaf.as_str().unwrap_or_default().matches(marker).count();
    }
    count
}
