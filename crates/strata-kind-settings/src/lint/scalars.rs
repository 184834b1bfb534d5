//! Finds the unquoted scalars that Strata reads by YAML 1.2, and that a reader of YAML 1.1 takes differently.

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::Rule;
use strata_site::secrets::suggests_secret;

use crate::spelling::{Difference, difference, is_for_helm};

pub(super) fn check(file: &SourceFile, outline: &Outline, is_secret: bool) -> Vec<Diagnostic> {
    let is_for_helm = is_for_helm(file);
    let reader = if is_for_helm { "Helm" } else { "YAML 1.1" };
    let mut findings = Vec::new();
    for range in &outline.plain {
        let text = &file.text()[range.clone()];
        let Some(difference) = difference(text, is_for_helm) else { continue };
        let mut keys = outline.around(range.start).map(|entry| &file.text()[entry.key.clone()]);
        let subject = if is_secret || keys.any(suggests_secret) {
            "this".to_owned()
        } else {
            format!("`{text}`")
        };
        let (theirs, ours, instead) = match difference {
            Difference::Boolean => ("a boolean", "a string", "`true` or `false`"),
            Difference::Octal => ("an octal number", "a decimal one", "it in decimal"),
            Difference::Number => ("a number", "a string", "only its decimal digits"),
            Difference::Text => ("a string", "a number", "only its decimal digits"),
        };
        let finding = Rule::YamlSurprise
            .finding(format!("{reader} reads {subject} as {theirs}, and Strata as {ours}"))
            .at(file.span(range.clone()), "")
            .hint(format!("put it in quotes if it is a string, or write {instead}"));
        findings.push(finding);
    }
    findings
}
