//! GitLab's Code Quality report ("Code Quality report format" in its manual).

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use strata_diagnostics::Severity;

use super::Findings;

pub(super) fn render(sites: &[Findings<'_>]) -> String {
    format!("{:#}\n", sites.iter().flat_map(issues).collect::<Value>())
}

fn issues(findings: &Findings<'_>) -> Vec<Value> {
    let mut issues = Vec::new();
    for (finding, name) in findings.with_stable_names() {
        let Some(place) = findings.some_place(finding) else { continue };
        // GitLab compares fingerprints between branches, so they must not depend on the line.
        let digest = Sha256::digest(format!("{}\n{name}", finding.code));
        let fingerprint = hex::encode(digest);
        let severity = match finding.severity {
            Severity::Error => "major",
            Severity::Warning => "minor",
            Severity::Note => "info",
        };
        issues.push(json!({
            "description": findings.description(finding),
            "check_name": finding.code,
            "fingerprint": fingerprint,
            "severity": severity,
            "location": {"path": place.file, "lines": {"begin": place.line}},
        }));
    }
    issues
}
