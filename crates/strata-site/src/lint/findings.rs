//! The findings that several kinds of site make in the same way.

use strata_diagnostics::{Diagnostic, Severity};
use strata_value::{Entry, Origin, Value};

use super::Rule;
use crate::model::source::span;

/// The number of other values that a finding points to.
const MAX_LABELS: usize = 3;

/// Whether the result has something else in place of each part of the value. Lists only add.
pub fn is_replaced(value: &Value, result: &Value) -> bool {
    let (Some(map), Some(merged)) = (value.as_map(), result.as_map()) else {
        return result.as_seq().is_none()
            && !result.contains_marks()
            && !value.is_null()
            && value != result;
    };
    for entry in map {
        if merged.get(entry.key).is_some_and(|part| !is_replaced(&entry.value, part)) {
            return false;
        }
    }
    !map.is_empty()
}

/// The rule for a diagnostic of a reader, if one is more specific than `syntax`.
pub fn rule_of(diagnostic: &Diagnostic) -> Option<Rule> {
    match diagnostic.code {
        "yaml-duplicate-key" | "json-duplicate-key" => Some(Rule::DuplicateKey),
        "yaml-documents" | "hocon-include" => Some(Rule::IgnoredData),
        "yaml-date" | "yaml-number" | "yaml-unintended" => Some(Rule::YamlSurprise),
        "yaml-character" if diagnostic.severity != Severity::Error => Some(Rule::YamlSurprise),
        _ => None,
    }
}

/// Reports a dead value. `others` are the distinct places of the values that hosts get instead.
pub fn finding(rule: Rule, entry: &Entry, others: &[Origin]) -> Diagnostic {
    let mut finding;
    let label;
    if rule == Rule::Redundant {
        finding = rule
            .finding(format!("`{}` repeats the value of a lower level", entry.key))
            .hint("remove it; no host's value changes");
        label = "hosts get it from here anyway";
    } else {
        finding = rule
            .finding(format!("no host gets this value of `{}`", entry.key))
            .hint("remove it, or change the levels that replace it");
        label = "replaced here";
    }
    finding = finding.at(span(entry.key_origin), "");
    for other in others.iter().take(MAX_LABELS) {
        finding = finding.label(span(*other), label);
    }
    if others.len() > MAX_LABELS {
        finding = finding.note(format!("showing {MAX_LABELS} of {} files", others.len()));
    }
    finding
}
