//! Follows the guessed secrets through Jinja, on the [`SecretTrail`] of the project.
//!
//! A filter forces the lazy parts of its operands only when it needs them. So the evaluator keeps a stack of all
//! results, and the operands of an expression are those that were pushed while it ran.

use strata_value::{SecretTrail, Value};

use super::parse::Expr;
use super::{Evaluator, Piece};

/// The height of the stack before an expression ran.
#[derive(Clone, Copy)]
pub(super) struct OperandsStart(usize);

impl Evaluator<'_> {
    pub(super) fn trail(&self) -> Option<&SecretTrail> {
        self.templates.trail.as_ref()
    }

    pub(super) fn start_operands(&self) -> OperandsStart {
        OperandsStart(self.operands.borrow().len())
    }

    pub(super) fn drop_operands(&self, start: OperandsStart) {
        self.operands.borrow_mut().truncate(start.0);
    }

    pub(super) fn push_operand(&self, value: &Value) {
        if self.trail().is_some() {
            self.operands.borrow_mut().push(value.clone());
        }
    }

    /// Replaces the operands of an expression with its result.
    pub(super) fn follow_expression(&self, start: OperandsStart, expr: &Expr, result: &Value) {
        match (self.trail(), expr) {
            // A template or a task may have set a value that no layer has.
            (Some(trail), Expr::Name(name) | Expr::Attribute(_, name)) if result.depth() == 0 => {
                trail.add_named(name, result);
            }
            (_, Expr::Call(_) | Expr::Binary(..) | Expr::Slice(_) | Expr::Concat(_)) => {
                self.follow_operands(start, result);
            }
            _ => {}
        }
        self.drop_operands(start);
        self.push_operand(result);
    }

    /// Marks the strings that were made from secret operands.
    pub(super) fn follow_operands(&self, start: OperandsStart, result: &Value) {
        if let Some(trail) = self.trail() {
            trail.add_call(&self.operands.borrow()[start.0..], result);
        }
    }
}

/// Records the lines of a rendered text that have a guessed secret.
pub(crate) fn record_pieces(trail: Option<&SecretTrail>, name: &str, pieces: &[Piece]) {
    let Some(trail) = trail else { return };
    if pieces.iter().all(|piece| piece.guessed.is_empty()) {
        return;
    }
    let text: String = pieces.iter().map(|piece| piece.text.as_str()).collect();
    let mut start = 0;
    for piece in pieces {
        for range in &piece.guessed {
            trail.record_piece(name, &text, start + range.start..start + range.end);
        }
        start += piece.text.len();
    }
}
