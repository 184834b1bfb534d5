//! Operators on numbers, arrays and hashes.

use strata_diagnostics::Span;
use strata_value::{Map, Seq, Value};

use super::Evaluator;
use super::budget::bounded;
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Operator};
use crate::value::compare::{ruby_equals, same};
use crate::value::{self, View, flattened, key_value, secrecy, type_phrase, view};
use crate::{lower, opaque};

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn negate(&mut self, operand: &Expr, span: Span) -> Outcome<Value> {
        let value = self.eval(operand)?;
        if let View::Float(number) = view(&value) {
            return Ok(Value::float(-number).marked(value.marks()).at(value.origin()));
        }
        self.arithmetic(Operator::Subtract, &Value::int(0), &value, span)
    }

    pub(crate) fn arithmetic(
        &mut self,
        operator: Operator,
        left: &Value,
        right: &Value,
        span: Span,
    ) -> Outcome<Value> {
        let unknown =
            || opaque::derived("arithmetic", &[left, &value::integer(operator as usize), right]);
        let is_appending =
            operator == Operator::ShiftLeft || operator == Operator::Add && !opaque::is_any(right);
        let result = match (view(left), operator) {
            (View::Array(list), _) if is_appending => appended(list, operator, right),
            (View::Array(_) | View::Opaque, Operator::Add) => {
                let sum = unknown();
                self.log.bounds.add_sum(&sum, left, right);
                sum
            }
            (View::Opaque | View::Other(..), _) => unknown(),
            _ if matches!(view(right), View::Opaque | View::Other(..)) => unknown(),
            (View::Array(_), Operator::Subtract) if opaque::is_in(left) || opaque::is_in(right) => {
                unknown()
            }
            (View::Array(list), Operator::Subtract) => {
                let removed = elements(right);
                self.spend(list.len().saturating_mul(removed.len()) / 16, span)?;
                value::array(
                    list.iter()
                        .filter(|it| !removed.iter().any(|other| ruby_equals(it, other)))
                        .cloned(),
                )
            }
            (View::Hash(map), Operator::Add) => match view(right) {
                View::Hash(other) => Value::map(map.with_changes([], other.entries().to_vec())),
                View::Array(_) if opaque::is_in(right) => unknown(),
                _ => {
                    let own = map.iter().map(|entry| (key_value(entry), entry.value.clone()));
                    value::hash(own.chain(pairs(right, span)?))
                }
            },
            (View::Hash(_), Operator::Subtract) if opaque::is_in(right) => unknown(),
            (View::Hash(map), Operator::Subtract) => {
                let removed: Vec<_> = match view(right) {
                    View::Hash(other) => other.iter().map(key_value).collect(),
                    _ => elements(right),
                };
                let kept =
                    map.iter().filter(|it| !removed.iter().any(|key| same(&key_value(it), key)));
                Value::map(Map::new(kept.cloned().collect()))
            }
            _ => calculate(operator, &self.number(left, span)?, &self.number(right, span)?, span)?,
        };
        let is_scalar = !matches!(view(left), View::Array(_)) || operator == Operator::Subtract;
        let marks = if is_scalar { left.marks() | right.marks() } else { left.marks() };
        let result = bounded(result.marked(secrecy(marks)), span)?;
        Ok(self.provenance.computed(result, span, [left.origin(), right.origin()]))
    }

    /// Before Puppet 8, a string may stand for a number.
    pub(super) fn number(&self, value: &Value, span: Span) -> Outcome<Value> {
        let number = match view(value) {
            View::Int(_) | View::Float(_) => Some(value.clone()),
            View::String(text) => {
                self.refuse_if_strict(|| {
                    Stop::error(span, "expected a number, found a String")
                        .hint("convert it with `Integer(…)` or `Float(…)`")
                })?;
                parse_number(text)
            }
            _ => None,
        };
        number.ok_or_else(|| {
            Stop::error(span, format!("expected a number, found {}", type_phrase(value)))
        })
    }
}

/// Reads a number as code has it, with an optional sign.
pub(crate) fn parse_number(text: &str) -> Option<Value> {
    let text = text.trim_matches([' ', '\t']);
    let number = lower::number(text.trim_prefix(['-', '+']).trim_start_matches([' ', '\t']))?;
    Some(match view(&number) {
        View::Int(number) if text.starts_with('-') => Value::int(-number),
        View::Float(number) if text.starts_with('-') => Value::float(-number),
        _ => number,
    })
}

fn appended(list: &Seq, operator: Operator, right: &Value) -> Value {
    let added = if operator == Operator::ShiftLeft { vec![right.clone()] } else { elements(right) };
    value::array(list.iter().cloned().chain(added))
}

/// Takes the right side of `+` or `-` as a list.
fn elements(value: &Value) -> Vec<Value> {
    let marks = secrecy(value.marks());
    match view(value) {
        View::Array(list) => list.iter().map(|it| it.clone().marked(marks)).collect(),
        View::Hash(map) => map
            .iter()
            .map(|it| value::array([key_value(it), it.value.clone()]).marked(marks))
            .collect(),
        _ => vec![value.clone()],
    }
}

/// Reads `[[a, 1], [b, 2]]` or `[a, 1, b, 2]`.
fn pairs(value: &Value, span: Span) -> Outcome<Vec<(Value, Value)>> {
    let refusal = || Stop::error(span, format!("cannot add {} to a Hash", type_phrase(value)));
    let View::Array(list) = view(value) else { return Err(refusal()) };
    let as_pair = |element: &Value| match view(element) {
        View::Array(pair) if pair.len() == 2 => Some((pair[0].clone(), pair[1].clone())),
        _ => None,
    };
    if let Some(pairs) = list.iter().map(as_pair).collect() {
        return Ok(pairs);
    }
    let flat = if list.len() % 2 == 0 { list.to_vec() } else { flattened([value]) };
    if flat.len() % 2 != 0 {
        return Err(refusal());
    }
    Ok(flat.chunks(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect())
}

#[expect(clippy::cast_precision_loss, reason = "Ruby converts an integer in the same way")]
fn calculate(operator: Operator, left: &Value, right: &Value, span: Span) -> Outcome<Value> {
    let float = |value| match view(value) {
        View::Int(number) => number as f64,
        View::Float(number) => number,
        _ => f64::NAN,
    };
    if matches!(operator, Operator::Divide | Operator::Modulo) && float(right) == 0.0 {
        return Err(Stop::error(span, "division by zero"));
    }
    if let (View::Int(left), View::Int(right)) = (view(left), view(right)) {
        let result =
            of_integers(operator, left.into(), right.into()).and_then(|it| it.try_into().ok());
        return result
            .map(Value::int)
            .ok_or_else(|| Stop::error(span, "the result does not fit in 64 bits"));
    }
    let result = match operator {
        Operator::Add => float(left) + float(right),
        Operator::Subtract => float(left) - float(right),
        Operator::Multiply => float(left) * float(right),
        Operator::Divide => float(left) / float(right),
        _ => return Err(Stop::error(span, "this operator takes only integers")),
    };
    if result.is_infinite() {
        return Err(Stop::error(span, "the result is infinite"));
    }
    Ok(Value::float(result))
}

/// As in Ruby, a division rounds down, and a remainder has the sign of the divisor.
fn of_integers(operator: Operator, left: i128, right: i128) -> Option<i128> {
    let remainder = || (left % right + right) % right;
    let shifted = |by: i128| match u32::try_from(by.unsigned_abs()).unwrap_or(u32::MAX) {
        bits if by < 0 => Some(left >> bits.min(127)),
        _ if left == 0 => Some(0),
        bits => left.checked_mul(2_i128.checked_pow(bits)?),
    };
    match operator {
        Operator::Add => Some(left + right),
        Operator::Subtract => Some(left - right),
        Operator::Multiply => Some(left * right),
        Operator::Divide => Some((left - remainder()) / right),
        Operator::Modulo => Some(remainder()),
        Operator::ShiftLeft => shifted(right),
        _ => shifted(-right),
    }
}
