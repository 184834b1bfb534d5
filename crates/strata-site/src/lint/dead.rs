//! Decides whether a value is *dead*: removing it changes the result of no host.
//!
//! A kind tries a value in each lookup that has it, and gives each try an [`Effect`]. Together they make the [`Verdict`].
//! Take a host that reads these three files:
//!
//! ```text
//! nodes/a.yaml     port: 80
//! roles/web.yaml   port: 443
//! common.yaml      port: 443
//! ```
//!
//! The node's value is needed. It replaces the role's value, which is `never-wins` if the role has no other host.
//! With a second host that has no file of its own, the role's value is `redundant` instead.
//!
//! A kind judges values from the top down, each as if the redundant ones above it were already gone. That makes it
//! safe to remove them all at once.

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_value::{Entry, Origin, Value};

use super::Rule;

/// The number of other values that a finding points to.
const MAX_LABELS: usize = 3;

/// The effect of a value on one lookup. `Other` identifies another value of the same key.
pub enum Effect<Other> {
    /// It matters, or may do so.
    Needed,
    ReplacedBy(Other),
    /// A higher level has the same value.
    Repeated,
    /// A lower level gives the same result.
    SameAs(Other),
}

/// Why a value is dead.
pub struct Verdict<Other> {
    /// `Redundant` or `NeverWins`.
    pub rule: Rule,
    /// The values that hosts get instead, with duplicates.
    pub others: Vec<Other>,
}

impl<Other> Verdict<Other> {
    /// Returns `None` if some lookup needs the value, or if a higher level merely repeats it.
    pub fn of(effects: impl IntoIterator<Item = Effect<Other>>) -> Option<Self> {
        let mut lower = Vec::new();
        let mut higher = Vec::new();
        let mut is_repeated = false;
        for effect in effects {
            match effect {
                Effect::Needed => return None,
                Effect::SameAs(other) => lower.push(other),
                Effect::ReplacedBy(other) => higher.push(other),
                Effect::Repeated => is_repeated = true,
            }
        }
        if !lower.is_empty() {
            Some(Self { rule: Rule::Redundant, others: lower })
        } else if is_repeated {
            None
        } else {
            Some(Self { rule: Rule::NeverWins, others: higher })
        }
    }
}

/// Whether a merge has replaced each part of a value, as `{a: 2}` does `{a: 1}`. A list never counts, as merges add to it.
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
