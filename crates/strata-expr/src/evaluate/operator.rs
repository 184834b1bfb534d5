//! Operators.

use strata_value::{Kind, Marks, Value};

use super::compare::{Relation, order};
use super::power::power;
use super::{EvalResult, Evaluator, Num, Pattern, Stop, describe, equal};
use crate::missing::{Missing, comparable, or_stand_in};
use crate::parser::{Binary, ExprId, ExprKind, Unary};
use crate::value::{as_bytes, as_duration, as_time, duration, string_bytes, time};

impl Evaluator<'_> {
    pub(super) fn unary(&mut self, id: ExprId, operator: Unary, of: ExprId) -> EvalResult<Value> {
        let value = self.operand(of)?;
        let kind = self.open(&value);
        match (operator, Num::of(kind)) {
            (Unary::Not, _) => {
                if let Kind::Bool(truth) = kind {
                    return Ok(Value::bool(!truth));
                }
            }
            (Unary::Minus, Some(Num::Float(n))) => return Ok(Value::float(-n)),
            (Unary::Minus, Some(n)) => return Ok(Value::int(n.int().wrapping_neg())),
            (Unary::Plus, _) => return Ok(value.into_owned()),
            _ => {}
        }
        Err(self.error(id, format!("cannot apply `{}` to {}", operator.text(), describe(kind))))
    }

    pub(super) fn binary(
        &mut self,
        id: ExprId,
        operator: Binary,
        a: ExprId,
        b: ExprId,
    ) -> EvalResult<Value> {
        match operator {
            Binary::And => {
                return if self.truth(a)? { self.value(b) } else { Ok(Value::bool(false)) };
            }
            Binary::Or => {
                return if self.truth(a)? { Ok(Value::bool(true)) } else { self.value(b) };
            }
            Binary::Coalesce => {
                let value = self.value(a)?;
                let missing = matches!(self.open(&value), Kind::Null);
                return if missing { self.value(b) } else { Ok(value) };
            }
            Binary::In => {
                if let Some(inside) = self.in_range(a, b)? {
                    return Ok(Value::bool(inside));
                }
            }
            _ => {}
        }
        let (left, right) = (self.operand(a)?, self.operand(b)?);
        self.apply_to_operands(id, operator, &left, &right)
    }

    fn apply_to_operands(
        &mut self,
        id: ExprId,
        operator: Binary,
        left: &Value,
        right: &Value,
    ) -> EvalResult<Value> {
        if let Some(missing) = Missing::of(left).or_else(|| Missing::of(right)) {
            let bare_left = self.bare(id, &comparable(left, right))?;
            let bare_right = self.bare(id, &comparable(right, left))?;
            return Ok(missing.pass_on(self.apply(id, operator, &bare_left, &bare_right)?));
        }
        if left.contains_marks() || right.contains_marks() {
            let (left, right) = (self.bare(id, left)?, self.bare(id, right)?);
            return self.apply(id, operator, &left, &right);
        }
        self.apply(id, operator, left, right)
    }

    /// Moves all of a value's marks, including nested ones, to the evaluation.
    pub(super) fn bare(&mut self, id: ExprId, value: &Value) -> EvalResult<Value> {
        if !value.contains_marks() {
            return Ok(value.clone());
        }
        self.size_of(id, value)?;
        let (value, marks) = value.unmark_deep();
        self.taint |= marks;
        Ok(value)
    }

    /// Charges one step per element of a value.
    fn size_of(&mut self, id: ExprId, value: &Value) -> EvalResult<()> {
        let mut open = vec![value];
        while let Some(value) = open.pop() {
            self.budget.step().map_err(|reason| self.error(id, reason))?;
            match value.reveal(value.marks()).kind() {
                Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) | Kind::Map(_) | Kind::Object(_) => {}
                _ => continue,
            }
            match self.open(value) {
                Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
                    open.extend(seq.iter().filter(|value| value.contains_marks()));
                }
                Kind::Map(map) | Kind::Object(map) => {
                    open.extend(map.iter().map(|e| &e.value).filter(|v| v.contains_marks()));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Both operands must be unmarked.
    fn apply(&mut self, id: ExprId, operator: Binary, a: &Value, b: &Value) -> EvalResult<Value> {
        let result = match operator {
            Binary::Equal | Binary::NotEqual => {
                let same =
                    equal(a, b, &mut self.budget).map_err(|reason| self.error(id, reason))?;
                Some(Value::bool(same == (operator == Binary::Equal)))
            }
            Binary::Less | Binary::More | Binary::LessOrEqual | Binary::MoreOrEqual => {
                order(a, b).map(|order| Value::bool(holds(operator, order)))
            }
            Binary::Add => {
                if let (Kind::String(a), Kind::String(b)) = (a.kind(), b.kind()) {
                    let length = a.len() + b.len();
                    self.budget.text(length).map_err(|reason| self.error(id, reason))?;
                    let mut text = String::with_capacity(length);
                    text.push_str(a);
                    text.push_str(b);
                    Some(Value::string(text))
                } else {
                    add(a, b)
                }
            }
            Binary::Subtract => subtract(a, b),
            Binary::Multiply => multiply(a, b),
            Binary::Divide => numbers(a, b).map(|(a, b)| Value::float(a.float() / b.float())),
            Binary::Power => numbers(a, b).map(|(a, b)| Value::float(power(a.float(), b.float()))),
            Binary::Modulo => match numbers(a, b) {
                Some((a, b)) if !a.is_float() && !b.is_float() => {
                    if b.int() == 0 {
                        return Err(self.error(id, "modulo by zero"));
                    }
                    Some(Value::int(a.int().wrapping_rem(b.int())))
                }
                _ => None,
            },
            Binary::Range => return self.range(id, a, b),
            Binary::In => self.is_in(id, a, b)?.map(Value::bool),
            Binary::Matches => return self.matches_value(id, a, b),
            Binary::Contains | Binary::StartsWith | Binary::EndsWith => {
                self.search(id, operator, a, b)?.map(Value::bool)
            }
            // The caller handles short-circuiting operators.
            Binary::And | Binary::Or | Binary::Coalesce => None,
        };
        result.ok_or_else(|| self.mismatch(id, operator, a, b))
    }

    #[cold]
    fn mismatch(&self, id: ExprId, operator: Binary, a: &Value, b: &Value) -> Stop {
        let (a, b) = (describe(a.kind()), describe(b.kind()));
        let message = format!("cannot apply `{}` to {a} and {b}", operator.text());
        if a == "nil" || b == "nil" {
            let hint = "provide a default for the missing value: `(x ?? 0)` or `(x ?? \"\")`";
            return self.error_with_hint(id, message, hint.to_owned());
        }
        self.error(id, message)
    }

    fn range(&mut self, id: ExprId, a: &Value, b: &Value) -> EvalResult<Value> {
        let Some((a, b)) = numbers(a, b) else {
            return Err(self.mismatch(id, Binary::Range, a, b));
        };
        let (first, last) = (a.int(), b.int());
        let length = last.checked_sub(first).map_or(i64::MAX, |n| n.saturating_add(1)).max(0);
        let length = if last < first { 0 } else { length };
        self.charge_elements(id, usize::try_from(length).unwrap_or(usize::MAX))?;
        Ok(Value::list((first..first + length).map(Value::int).collect::<Vec<_>>()))
    }

    /// Evaluates `n in a..b` without building the range.
    fn in_range(&mut self, a: ExprId, b: ExprId) -> EvalResult<Option<bool>> {
        let tree = self.tree;
        let ExprKind::Binary(Binary::Range, from, to) = tree.node(b).kind else {
            return Ok(None);
        };
        let constant = |id| match &tree.node(id).kind {
            ExprKind::Constant(value) => value.as_int(),
            _ => None,
        };
        let (Some(from), Some(to)) = (constant(from), constant(to)) else { return Ok(None) };
        let value = self.operand(a)?;
        Ok(match self.open(&value) {
            Kind::Int(n) => Some(from <= n && n <= to),
            _ => None,
        })
    }

    fn is_in(&mut self, id: ExprId, a: &Value, b: &Value) -> EvalResult<Option<bool>> {
        if let Some(bytes) = as_bytes(b) {
            let n = Num::of(a.kind()).filter(|n| !n.is_float()).map(Num::int);
            return Ok(Some(n.is_some_and(|n| bytes.iter().any(|byte| i64::from(*byte) == n))));
        }
        Ok(match b.kind() {
            Kind::Null => Some(false),
            Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
                for element in seq {
                    let same = equal(element, a, &mut self.budget);
                    if same.map_err(|reason| self.error(id, reason))? {
                        return Ok(Some(true));
                    }
                }
                Some(false)
            }
            Kind::Map(map) | Kind::Object(map) if super::access::may_have(map, a) => {
                Some(super::access::entry(map, a).is_some())
            }
            _ => None,
        })
    }

    pub(super) fn matches(
        &mut self,
        id: ExprId,
        of: ExprId,
        pattern: &Pattern,
    ) -> EvalResult<Value> {
        let value = or_stand_in(&self.value(of)?);
        let value = self.unmarked(value);
        if value.is_null() {
            return Ok(Value::bool(false));
        }
        let Some(text) = string_bytes(&value).or_else(|| as_bytes(&value)) else {
            return Err(self.mismatch(id, Binary::Matches, &value, &Value::string("")));
        };
        self.budget.read(text.len()).map_err(|reason| self.error(id, reason))?;
        Ok(Value::bool(pattern.is_match(text)))
    }

    fn matches_value(&mut self, id: ExprId, a: &Value, b: &Value) -> EvalResult<Value> {
        if a.is_null() || b.is_null() {
            return Ok(Value::bool(false));
        }
        let text = string_bytes(a).or_else(|| as_bytes(a));
        let (Some(text), Some(pattern)) = (text, b.as_str()) else {
            return Err(self.mismatch(id, Binary::Matches, a, b));
        };
        // A pattern that is not a constant is compiled on every match.
        self.budget.steps(1000 + pattern.len()).map_err(|reason| self.error(id, reason))?;
        self.budget.read(text.len()).map_err(|reason| self.error(id, reason))?;
        let compiled = Pattern::new(pattern).map_err(|reason| {
            let reason = if self.taint.is_empty() {
                reason
            } else {
                "invalid regular expression".to_owned()
            };
            self.error(id, reason)
        })?;
        Ok(Value::bool(compiled.is_match(text)))
    }

    fn search(
        &mut self,
        id: ExprId,
        operator: Binary,
        a: &Value,
        b: &Value,
    ) -> EvalResult<Option<bool>> {
        if a.is_null() || b.is_null() {
            return Ok(Some(false));
        }
        let (Some(text), Some(part)) = (a.as_str(), b.as_str()) else { return Ok(None) };
        self.budget.read(text.len()).map_err(|reason| self.error(id, reason))?;
        Ok(Some(match operator {
            Binary::StartsWith => text.starts_with(part),
            Binary::EndsWith => text.ends_with(part),
            _ => text.contains(part),
        }))
    }

    pub(super) fn marks(&self) -> Marks {
        self.taint
    }
}

fn holds(operator: Binary, order: Relation) -> bool {
    let Relation::Ordered(order) = order else { return false };
    match operator {
        Binary::Less => order.is_lt(),
        Binary::More => order.is_gt(),
        Binary::LessOrEqual => order.is_le(),
        _ => order.is_ge(),
    }
}

fn numbers(a: &Value, b: &Value) -> Option<(Num, Num)> {
    Some((Num::of(a.kind())?, Num::of(b.kind())?))
}

/// Adds numbers, durations, or a time and a duration.
pub(super) fn add(a: &Value, b: &Value) -> Option<Value> {
    if let Some(sum) = arithmetic(a, b, i64::wrapping_add, |a, b| a + b) {
        return Some(sum);
    }
    match (as_duration(a), as_duration(b)) {
        (Some(a), Some(b)) => Some(duration(a.wrapping_add(b))),
        (None, Some(by)) => Some(time(&as_time(a)?.plus(by))),
        (Some(by), None) => Some(time(&as_time(b)?.plus(by))),
        (None, None) => None,
    }
}

fn subtract(a: &Value, b: &Value) -> Option<Value> {
    if let Some(difference) = arithmetic(a, b, i64::wrapping_sub, |a, b| a - b) {
        return Some(difference);
    }
    match (as_duration(a), as_duration(b)) {
        (Some(a), Some(b)) => Some(duration(a.wrapping_sub(b))),
        (None, Some(by)) => Some(time(&as_time(a)?.plus(by.wrapping_neg()))),
        (None, None) => Some(duration(as_time(a)?.since(&as_time(b)?))),
        (Some(_), None) => None,
    }
}

fn multiply(a: &Value, b: &Value) -> Option<Value> {
    if let Some(product) = arithmetic(a, b, i64::wrapping_mul, |a, b| a * b) {
        return Some(product);
    }
    // Multiplying by a float treats the duration as plain nanoseconds, as in the reference.
    let times = |of: i64, by: Num| match by {
        Num::Float(by) => Value::float(Num::Int(of).float() * by),
        by => duration(of.wrapping_mul(by.int())),
    };
    match (as_duration(a), as_duration(b)) {
        (Some(a), Some(b)) => Some(duration(a.wrapping_mul(b))),
        (Some(of), None) => Some(times(of, Num::of(b.kind())?)),
        (None, Some(of)) => Some(times(of, Num::of(a.kind())?)),
        (None, None) => None,
    }
}

/// Uses integer arithmetic if both operands are integers.
fn arithmetic(
    a: &Value,
    b: &Value,
    ints: fn(i64, i64) -> i64,
    floats: fn(f64, f64) -> f64,
) -> Option<Value> {
    let (a, b) = numbers(a, b)?;
    Some(if a.is_float() || b.is_float() {
        Value::float(floats(a.float(), b.float()))
    } else {
        Value::int(ints(a.int(), b.int()))
    })
}
