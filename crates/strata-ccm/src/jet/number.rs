//! Arithmetic and ordering.
//!
//! Two integers use wrapping 64-bit arithmetic; a float on either side makes the result a float.
//! The right operand is coerced to a number: strings are parsed, true is 0 and false is 1. That
//! inversion is a Jet quirk, kept for compatibility.

use strata_go::strconv::parse_float;
use strata_value::{Kind, Value};

use super::ast::Operator;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Number {
    Int(i64),
    Float(f64),
}

impl Number {
    /// Converts an unmarked value. Big numbers become floats.
    pub(super) fn of(value: &Value) -> Option<Self> {
        match value.kind() {
            Kind::Int(n) => Some(Self::Int(n)),
            Kind::Float(n) => Some(Self::Float(n)),
            Kind::Big(n) => Some(Self::Float(n.to_f64())),
            _ => None,
        }
    }

    pub(super) const fn to_int(self) -> i64 {
        match self {
            Self::Int(n) => n,
            Self::Float(n) => strata_go::int64(n),
        }
    }

    pub(super) const fn to_float(self) -> f64 {
        match self {
            #[expect(clippy::cast_precision_loss, reason = "Jet rounds too")]
            Self::Int(n) => n as f64,
            Self::Float(n) => n,
        }
    }
}

impl From<Number> for Value {
    fn from(number: Number) -> Self {
        match number {
            Number::Int(n) => Self::int(n),
            Number::Float(n) => Self::float(n),
        }
    }
}

/// Coerces the right operand to a number.
fn right_number(value: &Value, as_integer: bool) -> Result<Number, String> {
    if let Some(number) = Number::of(value) {
        return Ok(number);
    }
    match value.kind() {
        Kind::Bool(b) => Ok(Number::Int(i64::from(!b))),
        Kind::String(text) if as_integer => text
            .parse()
            .map(Number::Int)
            .map_err(|_| "the right operand is a string that is not an integer".to_owned()),
        Kind::String(text) => parse_float(text)
            .map(Number::Float)
            .ok_or_else(|| "the right operand is a string that is not a number".to_owned()),
        _ => Err(format!("the right operand must be a number, found {}", value.kind_phrase())),
    }
}

/// `right` must be unmarked.
pub(super) fn arithmetic(
    operator: Operator,
    left: Number,
    right: &Value,
) -> Result<Number, String> {
    if operator == Operator::Divide && is_zero(right) {
        return Err("division by zero".to_owned());
    }
    let as_integer = matches!(left, Number::Int(_)) || operator == Operator::Remainder;
    let right = right_number(right, as_integer)?;
    match (left, right) {
        _ if operator == Operator::Remainder => remainder(left.to_int(), right.to_int()),
        (Number::Int(a), Number::Int(b)) => integer(operator, a, b),
        _ => Ok(Number::Float(float(operator, left.to_float(), right.to_float()))),
    }
}

pub(super) fn order(operator: Operator, left: Number, right: &Value) -> Result<bool, String> {
    let right = right_number(right, matches!(left, Number::Int(_)))?;
    Ok(match (left, right) {
        (Number::Int(a), Number::Int(b)) => compare(operator, &a, &b),
        _ => compare(operator, &left.to_float(), &right.to_float()),
    })
}

fn compare<T: PartialOrd>(operator: Operator, a: &T, b: &T) -> bool {
    match operator {
        Operator::Less => a < b,
        Operator::LessEqual => a <= b,
        Operator::Greater => a > b,
        _ => a >= b,
    }
}

fn integer(operator: Operator, a: i64, b: i64) -> Result<Number, String> {
    Ok(Number::Int(match operator {
        Operator::Add => a.wrapping_add(b),
        Operator::Subtract => a.wrapping_sub(b),
        Operator::Multiply => a.wrapping_mul(b),
        _ if b == 0 => return Err("division by zero".to_owned()),
        _ => a.wrapping_div(b),
    }))
}

fn float(operator: Operator, a: f64, b: f64) -> f64 {
    match operator {
        Operator::Add => a + b,
        Operator::Subtract => a - b,
        Operator::Multiply => a * b,
        _ => a / b,
    }
}

fn remainder(a: i64, b: i64) -> Result<Number, String> {
    match b {
        0 => Err("division by zero".to_owned()),
        _ => Ok(Number::Int(a.wrapping_rem(b))),
    }
}

/// Jet checks the divisor for its type's zero value before coercing it.
fn is_zero(value: &Value) -> bool {
    match value.kind() {
        Kind::Bool(b) => !b,
        Kind::String(text) => text.is_empty(),
        _ => Number::of(value).is_some_and(|number| number.to_float() == 0.0),
    }
}
