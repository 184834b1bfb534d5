//! Recognizes a `reduce` that only adds to its result.
//!
//! ```puppet
//! $users.reduce({}) |$all, $user| { $all + { $user['name'] => $user } }
//! ```
//!
//! Values never change, so each round would copy all that the earlier ones have made. But this lambda cannot see what
//! `$all` has. So each round gets an empty hash instead, and returns only its own addition. The additions are then joined
//! in pairs, those results in pairs again, and so on. That copies an entry `log n` times instead of `n` times.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Callee;
use crate::ast::{Call, Callable, Expr, Form, Operator, Place};
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;
use crate::value::{self, View, view};

impl Evaluator<'_> {
    /// Returns the empty collection that each round can get, if the lambda only adds to its first parameter.
    pub(super) fn empty_memo(&mut self, block: &Callable, start: &Value) -> Option<Value> {
        let (empty, type_name) = match view(start) {
            View::Array(_) => (value::array([]), "Array"),
            View::Hash(_) => (value::hash([]), "Hash"),
            _ => return None,
        };
        let [memo, _] = block.parameters() else { return None };
        let accepts_empty = memo
            .ty
            .as_ref()
            .is_none_or(|ty| matches!(&ty.kind, Form::Type(it) if it.text == type_name));
        let mut lambda = Lambda { evaluator: self, memo: memo.name };
        (accepts_empty && block.returns.is_none() && lambda.adds_to_memo(&block.body))
            .then_some(empty)
    }

    /// Adds up collections as `+` does. There must be at least one.
    pub(super) fn sum(&mut self, parts: &[Value], span: Span) -> Outcome<Value> {
        if let [only] = parts {
            return Ok(only.clone());
        }
        let (left, right) = parts.split_at(parts.len() / 2);
        let left = self.sum(left, span)?;
        let right = self.sum(right, span)?;
        self.arithmetic(Operator::Add, &left, &right, span)
    }
}

struct Lambda<'l, 'e> {
    evaluator: &'l mut Evaluator<'e>,
    memo: Key,
}

impl Lambda<'_, '_> {
    /// Whether the result is the memo with any additions, and nothing else reads the memo.
    fn adds_to_memo(&mut self, expr: &Expr) -> bool {
        match &expr.kind {
            Form::Variable(it) => it.name == self.memo && it.place == Place::Nearest,
            Form::Binary(Operator::Add | Operator::ShiftLeft, operands) => {
                self.first_adds_to_memo(operands)
            }
            Form::Call(call) if self.is_join(call) => self.first_adds_to_memo(&call.arguments),
            Form::Block(statements) => statements.split_last().is_some_and(|(last, others)| {
                others.iter().all(|it| self.ignores_memo(it)) && self.adds_to_memo(last)
            }),
            Form::If(parts) => {
                let (branches, [otherwise]) = parts.as_chunks() else { return false };
                self.adds_to_memo(otherwise)
                    && branches
                        .iter()
                        .all(|[test, block]| self.ignores_memo(test) && self.adds_to_memo(block))
            }
            // Unlike a `case`, a selector fails if no option matches.
            Form::Selector(choice) => {
                self.ignores_memo(&choice.subject)
                    && choice.arms.iter().all(|arm| {
                        arm.options.iter().all(|it| self.ignores_memo(it))
                            && self.adds_to_memo(&arm.result)
                    })
            }
            _ => false,
        }
    }

    fn first_adds_to_memo(&mut self, operands: &[Expr]) -> bool {
        operands.split_first().is_some_and(|(first, others)| {
            self.adds_to_memo(first) && others.iter().all(|it| self.ignores_memo(it))
        })
    }

    fn is_join(&mut self, call: &Call) -> bool {
        call.block.is_none()
            && matches!(
                self.evaluator.function(call.name),
                Ok(Some(Callee::Builtin(it))) if matches!(it.name, "merge" | "concat")
            )
    }

    /// Whether an expression neither reads the memo nor leaves the round with another result.
    fn ignores_memo(&mut self, expr: &Expr) -> bool {
        let mut ignores = match &expr.kind {
            Form::Variable(variable) => variable.name != self.memo,
            Form::Call(call) => self.sees_only_arguments(call.name),
            _ => true,
        };
        expr.for_each_child(&mut |child| ignores = ignores && self.ignores_memo(child));
        ignores
    }

    fn sees_only_arguments(&mut self, function: Key) -> bool {
        match self.evaluator.function(function) {
            Ok(Some(Callee::Written(_))) => true,
            Ok(Some(Callee::Builtin(builtin))) => {
                !builtin.effect.reads_scope() && !matches!(builtin.name, "next" | "return")
            }
            _ => false,
        }
    }
}
