//! Notes that describe the values involved in an error. Marked values are never shown.

use std::fmt::Write as _;

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Kind, Value};

use super::Evaluation;
use crate::message::MAX_SHOWN;
use crate::program::{Instruction, InstructionId, Step};

/// The maximum number of references to describe per error.
const MAX_REFERENCES: usize = 4;

/// The maximum number of attribute names to list per object.
const MAX_NAMES: usize = 8;

impl Evaluation<'_> {
    /// Records an error with notes that describe the references in `node`.
    pub(super) fn fail_with_values(&mut self, error: Diagnostic, node: InstructionId) -> Value {
        let error = self.with_values(error, node);
        self.fail(error)
    }

    pub(super) fn with_values(&self, mut error: Diagnostic, node: InstructionId) -> Diagnostic {
        let mut references = Vec::new();
        self.references(node, &mut references);
        for (name, value) in references {
            let fact = format!("`{name}` is {}", describe(value));
            if !error.notes.contains(&fact) {
                error = error.note(fact);
            }
        }
        error
    }

    pub(super) fn with_path_value(
        &self,
        error: Diagnostic,
        base: InstructionId,
        steps: &[(Step, Span)],
    ) -> Diagnostic {
        match self.reference(base, steps) {
            Some((name, value)) => error.note(format!("`{name}` is {}", describe(value))),
            None => error,
        }
    }

    /// Collects the references that `node` uses directly.
    fn references<'s>(&'s self, node: InstructionId, found: &mut Vec<(String, &'s Value)>) {
        if found.len() == MAX_REFERENCES {
            return;
        }
        match self.code.instruction(node) {
            Instruction::Variable(_) | Instruction::Local(..) => {
                found.extend(self.reference(node, &[]));
            }
            Instruction::Path { base, steps } => {
                found.extend(self.reference(base, self.code.steps(steps)));
            }
            Instruction::Parenthesised(inner)
            | Instruction::Wrap(inner)
            | Instruction::Unary(_, inner) => {
                self.references(inner, found);
            }
            Instruction::Binary { first, rest } => {
                self.references(first, found);
                for (_, operand) in self.code.operations(rest) {
                    self.references(*operand, found);
                }
            }
            _ => {}
        }
    }

    /// Returns a reference's source form and value, if it can be resolved without evaluation.
    fn reference<'s>(
        &'s self,
        base: InstructionId,
        steps: &[(Step, Span)],
    ) -> Option<(String, &'s Value)> {
        let (mut name, mut value) = match self.code.instruction(base) {
            Instruction::Variable(name) => (name.to_string(), self.scope.variable(name)?),
            Instruction::Local(slot, Some(name)) => (name.to_string(), &self.locals[slot as usize]),
            _ => return None,
        };
        for (step, _) in steps {
            match step {
                Step::Attribute(key) => {
                    value = value.step((*key).into())?;
                    name.push('.');
                    name.push_str(key.as_str()?);
                }
                Step::Element(key) => {
                    let key = self.code.constant(*key);
                    let step = match key.kind() {
                        Kind::Int(index) => usize::try_from(index).ok()?.into(),
                        Kind::String(text) => strata_value::Key::new(text).into(),
                        _ => return None,
                    };
                    value = value.step(step)?;
                    let _ = write!(name, "[{key:?}]");
                }
                Step::Index(_) | Step::Splat { .. } => return None,
            }
        }
        Some((name, value))
    }
}

/// Prints a scalar, or summarizes a collection.
fn describe(value: &Value) -> String {
    match value.kind() {
        Kind::Marked(_) => "marked, so it is not shown".to_owned(),
        Kind::Null => "null".to_owned(),
        Kind::Unknown(_) => "not known yet".to_owned(),
        Kind::Bool(_) | Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            value.number_text().unwrap_or_else(|| format!("{value:?}"))
        }
        Kind::String(text) if text.chars().count() <= MAX_SHOWN => format!("the string {text:?}"),
        Kind::String(text) => format!("a string of {} characters", text.chars().count()),
        Kind::Object(map) if map.is_empty() => "an empty object".to_owned(),
        Kind::Object(map) => {
            let sorted = map.sorted();
            let names = sorted.iter().take(MAX_NAMES).map(|entry| format!("`{}`", entry.key));
            let more = if map.len() > MAX_NAMES { ", …" } else { "" };
            format!("an object with {}{more}", names.collect::<Vec<_>>().join(", "))
        }
        Kind::Map(map) => sized(value, map.len()),
        Kind::List(seq) | Kind::Set(seq) | Kind::Tuple(seq) => sized(value, seq.len()),
        Kind::Capsule(_) => value.ty().friendly_name(),
    }
}

fn sized(value: &Value, len: usize) -> String {
    let kind = value.kind_phrase();
    let plural = if len == 1 { "" } else { "s" };
    format!("{kind} of {len} element{plural}")
}
