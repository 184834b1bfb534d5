//! Annotations: "Setting an error message" in GitHub's "Workflow commands for GitHub Actions".

use strata_diagnostics::{Diagnostic, Severity};

use super::{Findings, Place};
use crate::report::one_line;

pub(super) fn render(findings: &Findings<'_>) -> String {
    findings.all.iter().map(|finding| command(finding, findings)).collect()
}

fn command(finding: &Diagnostic, findings: &Findings<'_>) -> String {
    let level = match finding.severity {
        Severity::Note => "notice",
        severity => severity.name(),
    };
    // The job's log shows only the message, so that repeats the location.
    let place = findings.place(finding.primary.as_ref()).map(|Place { file, line, column }| {
        let property = escape(&file).replace(':', "%3A").replace(',', "%2C");
        (
            format!(",file={property},line={line},col={column}"),
            format!("{}:{line}: ", one_line(&file)),
        )
    });
    let (properties, prefix) = place.unwrap_or_default();
    let message = escape(&(prefix + &findings.description(finding)));
    format!("::{level} title={}{properties}::{message}\n", finding.code)
}

fn escape(text: &str) -> String {
    text.replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
        .replace(char::is_control, " ")
}
