//! An XML test report with one test case per finding. Findings that do not fail the run are skipped.

use strata_diagnostics::Diagnostic;

use super::{Findings, Place};

/// Jenkins rejects a report without tests.
const CLEAN: &str = "    <testcase classname=\"strata\" name=\"lint\"/>\n";

pub(super) fn render(findings: &Findings<'_>) -> String {
    let all = findings.all;
    let cases: String = all.iter().map(|finding| case(finding, findings)).collect();
    let cases = if all.is_empty() { CLEAN } else { &cases };
    let failures = all.iter().filter(|finding| findings.linter.args.fails_on(finding)).count();
    let (tests, skipped) = (all.len().max(1), all.len() - failures);
    let totals = format!(r#"name="strata lint" tests="{tests}" failures="{failures}" errors="0""#);
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<testsuites {totals}>
  <testsuite {totals} skipped="{skipped}">
{cases}  </testsuite>
</testsuites>
"#
    )
}

fn case(finding: &Diagnostic, findings: &Findings<'_>) -> String {
    let (code, message) = (finding.code, escape(&finding.message));
    // GitLab keeps only one case of each name.
    let names = match findings.place(finding.primary.as_ref()) {
        Some(Place { file, line, column }) => {
            let file = escape(&file);
            format!(r#"name="{file}:{line}:{column}: {message}" file="{file}" line="{line}""#)
        }
        None => format!(r#"name="{message}""#),
    };
    let result = if findings.linter.args.fails_on(finding) { "failure" } else { "skipped" };
    let (severity, text) = (finding.severity.name(), escape(&findings.description(finding)));
    format!(
        r#"    <testcase classname="{code}" {names}>
      <{result} type="{severity}" message="{message}">{text}</{result}>
    </testcase>
"#
    )
}

/// XML 1.0, section 2.2, has no way to write most control characters.
fn escape(text: &str) -> String {
    let is_invalid = |c| c != '\n' && matches!(c, ..' ' | '\u{fffe}' | '\u{ffff}');
    let entities = [('&', "&amp;"), ('<', "&lt;"), ('>', "&gt;"), ('"', "&quot;")];
    entities
        .iter()
        .fold(text.replace(is_invalid, "\u{fffd}"), |text, (c, entity)| text.replace(*c, entity))
}
