//! Annotations: "Setting an error message" in GitHub's "Workflow commands for GitHub Actions".

use crate::output::place::Place;
use crate::report::one_line;

/// `level` is `error`, `warning` or `notice`.
pub(crate) fn annotation(level: &str, title: &str, place: Option<Place>, message: &str) -> String {
    // The job's log shows only the message, so that repeats the location.
    let place = place.map(|Place { file, line, column, .. }| {
        (
            format!(",file={},line={line},col={column}", property(&file)),
            format!("{}:{line}: ", one_line(&file)),
        )
    });
    let (properties, prefix) = place.unwrap_or_default();
    format!("::{level} title={}{properties}::{}\n", property(title), escape(&(prefix + message)))
}

fn property(text: &str) -> String {
    escape(text).replace(':', "%3A").replace(',', "%2C")
}

fn escape(text: &str) -> String {
    one_line(&text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"))
}

/// Says that something was not checked.
pub(crate) fn notice(notice: &strata_diagnostics::Diagnostic) -> String {
    annotation("notice", notice.code, None, &notice.message)
}
