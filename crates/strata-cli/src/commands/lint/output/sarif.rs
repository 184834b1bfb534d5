//! SARIF 2.1.0. Section numbers refer to the OASIS standard.

use serde_json::{Value, json};
use strata_diagnostics::Diagnostic;
use strata_files::path::root;
use strata_site::lint::Rule;

use super::{Findings, Place};

const SCHEMA: &str =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

pub(super) fn render(sites: &[Findings<'_>]) -> String {
    let rules: Value = Rule::ALL.iter().copied().map(rule).collect();
    let mut notices = Vec::new();
    let mut results = Vec::new();
    for findings in sites {
        // 3.20.21.
        let notice = |it| json!({"level": "note", "message": message(it, findings)});
        notices.extend(findings.notices.iter().map(notice));
        results.extend(findings.all.iter().map(|finding| result(finding, findings)));
    }
    let run = json!({
        "tool": {"driver": {"name": "strata", "version": env!("CARGO_PKG_VERSION"), "rules": rules}},
        "invocations": [{"executionSuccessful": true, "toolExecutionNotifications": notices}],
        "columnKind": "unicodeCodePoints",
        "results": results,
    });
    format!("{:#}\n", json!({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}))
}

/// 3.49, with the properties that GitHub's code scanning requires.
fn rule(rule: Rule) -> Value {
    json!({
        "id": rule.code(),
        "name": rule.name(),
        "shortDescription": {"text": rule.summary()},
        "fullDescription": {"text": format!("{}.", rule.summary())},
        "help": {"text": format!("Run `strata explain {}` for an example.", rule.code())},
        "defaultConfiguration": {"level": rule.severity().name()},
    })
}

/// 3.27.
fn result(finding: &Diagnostic, findings: &Findings<'_>) -> Value {
    // GitHub rejects a whole log if one result has no location.
    let place = findings.some_place(finding);
    json!({
        "ruleId": finding.code,
        "level": finding.severity.name(),
        "message": message(finding, findings),
        "locations": place.iter().map(location).collect::<Value>(),
    })
}

fn message(finding: &Diagnostic, findings: &Findings<'_>) -> Value {
    // Single braces mark placeholders (3.11.5).
    json!({"text": findings.description(finding).replace('{', "{{").replace('}', "}}")})
}

fn location(place: &Place) -> Value {
    json!({"physicalLocation": {
        "artifactLocation": {"uri": uri(&place.file)},
        "region": {"startLine": place.line, "startColumn": place.column,
            "endLine": place.end.0, "endColumn": place.end.1},
    }})
}

/// 3.10, which asks for the percent-encoding of RFC 3986.
fn uri(path: &str) -> String {
    // RFC 8089, appendices E.2 and E.3, have the forms for drives and shares.
    let (start, path) = match root(path) {
        "" => (String::new(), path),
        "/" => ("file://".to_owned(), path),
        share if share.starts_with("//") => ("file:".to_owned(), path),
        drive => (format!("file:///{drive}"), &path[drive.len()..]),
    };
    let encode = |byte: u8| {
        let is_plain = byte.is_ascii_alphanumeric() || b"/-._~".contains(&byte);
        if is_plain { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    start + &path.bytes().map(encode).collect::<String>()
}
