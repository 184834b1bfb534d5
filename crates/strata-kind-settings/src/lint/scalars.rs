//! Finds the unquoted scalars on which YAML 1.2 and the readers of YAML 1.1, such as Helm, disagree.

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::Rule;
use strata_site::secrets::suggests_secret;

use crate::spelling::{Difference, difference};

pub(super) fn check(
    file: &SourceFile,
    outline: &Outline,
    is_secret: bool,
    is_for_helm: bool,
) -> Vec<Diagnostic> {
    let (reader, other) = if is_for_helm { ("Helm", "YAML 1.2") } else { ("YAML 1.1", "Strata") };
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
            .finding(format!("{reader} reads {subject} as {theirs}, and {other} as {ours}"))
            .at(file.span(range.clone()), "")
            .hint(format!("put it in quotes if it is a string, or write {instead}"));
        findings.push(finding);
    }
    findings
}
