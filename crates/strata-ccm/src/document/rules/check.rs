//! Checks data against rules.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_expr::value::{string_of_bytes, write_text};
use strata_value::{Kind, Marks, Value};

use super::validators::Checked;
use super::{Rule, Rules, Validation};
use crate::document::RULE;

/// A rule that the data does not satisfy.
#[derive(Clone, Debug)]
pub struct Violation<'r> {
    /// The rule, with its key and expression.
    pub rule: &'r Rule,
    /// How the rule failed.
    pub kind: ViolationKind,
    /// The error that [`Rules::check`] reports. Its message follows CCM's wording.
    pub diagnostic: Diagnostic,
}

/// How a rule failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ViolationKind {
    /// A required key is missing, null or `""`.
    Missing,
    /// The validation returned false.
    Rejected,
    /// The validation raised an error or did not return a boolean.
    Error,
}

/// Validations see every scalar as a string.
fn text_of(value: &Value) -> Value {
    let mut text = Vec::new();
    match write_text(value, &mut text) {
        Ok(_) => string_of_bytes(text),
        // Only an overlong string can fail, and it needs no conversion.
        Err(_) => value.clone(),
    }
}

impl Rules {
    /// Checks fully merged data and returns all errors.
    ///
    /// A required key must not be null or `""`. Validations skip null, lists and maps. Messages
    /// name the rule but never show the value, even if it is not a secret.
    pub fn check(&self, data: &Value) -> Diagnostics {
        self.violations(data).into_iter().map(|violation| violation.diagnostic).collect()
    }

    /// Like [`Rules::check`], but also returns which rule failed and how.
    pub fn violations(&self, data: &Value) -> Vec<Violation<'_>> {
        let mut found = Vec::new();
        for rule in &self.all {
            rule.check(data, &mut found);
        }
        found
    }
}

impl Rule {
    fn check<'r>(&'r self, data: &Value, found: &mut Vec<Violation<'r>>) {
        let value = self.value(data).filter(|value| !value.reveal(value.marks()).is_null());
        let is_missing = match value {
            None => true,
            Some(value) => value.reveal(value.marks()).as_str() == Some(""),
        };
        if self.is_required && is_missing {
            let message = format!("key {:?} is required but has no value", self.key);
            let diagnostic = self.error(message, value, self.location).hint("give it a value");
            found.push(Violation { rule: self, kind: ViolationKind::Missing, diagnostic });
        }
        if let (Some(value), Some(validation)) = (value, &self.validation) {
            found.extend(self.validate(value, validation));
        }
    }

    fn value<'v>(&self, data: &'v Value) -> Option<&'v Value> {
        self.path.iter().try_fold(data, |value, key| value.as_map()?.get(*key))
    }

    fn validate(&self, value: &Value, validation: &Validation) -> Option<Violation<'_>> {
        let plain = value.reveal(value.marks());
        if matches!(plain.kind(), Kind::List(_) | Kind::Map(_)) {
            return None;
        }
        let result = match &validation.program {
            // The mark keeps the value out of expression errors.
            Ok(program) => {
                program.evaluate(&Checked::new(text_of(&plain).marked(Marks::SENSITIVE)))
            }
            Err(error) => Err(error.clone()),
        };
        let is_error = result.is_err();
        let reason = match result {
            Ok(result) => {
                let (result, _) = result.unmark();
                match result.as_bool() {
                    Some(true) => return None,
                    Some(false) => None,
                    None => Some(format!("expected true or false, found {}", result.kind_phrase())),
                }
            }
            Err(error) => Some(error.message),
        };
        let kind = if reason.is_some() { ViolationKind::Error } else { ViolationKind::Rejected };
        let message = match reason {
            None => format!("key {:?} failed validation {:?}", self.key, validation.text),
            Some(reason) => {
                format!("key {:?} validation {:?} failed: {reason}", self.key, validation.text)
            }
        };
        let error = self.error(message, Some(value), validation.location);
        let error = error.hint("change the value or the rule");
        let diagnostic = if is_error && matches!(plain.kind(), Kind::Int(_) | Kind::Float(_)) {
            error.note("`value` is a string; convert it with `int(value)` or `float(value)`")
        } else {
            error
        };
        Some(Violation { rule: self, kind, diagnostic })
    }

    /// Points at the value, or at the key if the value is missing, and labels the rule.
    fn error(&self, message: String, value: Option<&Value>, rule: Span) -> Diagnostic {
        let at = value.map_or(Span::NONE, |value| span(value.origin()));
        let at = if at.is_none() { self.location } else { at };
        let error = Diagnostic::error(RULE, message).at(at, "").path(self.key.clone());
        let error = if rule == at { error } else { error.label(rule, "rule declared here") };
        match value {
            Some(value) if value.contains_marks() => error.hide_source(),
            _ => error,
        }
    }
}
