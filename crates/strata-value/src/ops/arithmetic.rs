//! Arithmetic on values.

use crate::number::{self, Operand};
use crate::{OperationError, Type, Value};

type Binary = fn(Operand<'_>, Operand<'_>) -> Result<Value, OperationError>;

type Unary = fn(Operand<'_>) -> Result<Value, OperationError>;

impl Value {
    /// Adds two numbers, rounding to the higher of their precisions.
    pub fn add(&self, other: &Self) -> Result<Self, OperationError> {
        match self.both_ints(other).and_then(|(a, b)| a.checked_add(b)) {
            Some(sum) => Ok(Self::int(sum)),
            None => binary(self, other, number::add),
        }
    }

    /// Subtracts `other`, rounding to the higher of the two precisions.
    pub fn subtract(&self, other: &Self) -> Result<Self, OperationError> {
        match self.both_ints(other).and_then(|(a, b)| a.checked_sub(b)) {
            Some(difference) => Ok(Self::int(difference)),
            None => binary(self, other, |a, b| {
                let negated = number::negate(b)?;
                number::add(a, operand(&negated)?)
            }),
        }
    }

    /// Multiplies at 512 bits. The result has the higher of the two precisions, or more if it needs
    /// more.
    pub fn multiply(&self, other: &Self) -> Result<Self, OperationError> {
        match self.both_ints(other).and_then(|(a, b)| a.checked_mul(b)) {
            // The general path handles the sign of zero.
            Some(product) if product != 0 => Ok(Self::int(product)),
            _ => binary(self, other, number::multiply),
        }
    }

    /// Divides by `other`, rounding to the higher of the two precisions. Division by zero gives
    /// infinity.
    pub fn divide(&self, other: &Self) -> Result<Self, OperationError> {
        binary(self, other, number::divide)
    }

    /// Returns the remainder of truncated division, at this number's precision. `x % 0` is `x`.
    pub fn modulo(&self, other: &Self) -> Result<Self, OperationError> {
        binary(self, other, number::modulo)
    }

    /// Flips the sign. Zero becomes negative zero.
    pub fn negate(&self) -> Result<Self, OperationError> {
        unary(self, number::negate)
    }

    /// Returns the absolute value.
    pub fn absolute(&self) -> Result<Self, OperationError> {
        unary(self, number::absolute)
    }

    /// Rounds down, keeping the precision. Infinities are unchanged.
    pub fn floor(&self) -> Result<Self, OperationError> {
        unary(self, number::floor)
    }

    /// Rounds up, keeping the precision. Infinities are unchanged.
    pub fn ceil(&self) -> Result<Self, OperationError> {
        unary(self, number::ceil)
    }

    /// Rounds toward zero, like the `int` function. Fails for infinities.
    pub fn truncate(&self) -> Result<Self, OperationError> {
        unary(self, number::truncate)
    }
}

fn binary(a: &Value, b: &Value, compute: Binary) -> Result<Value, OperationError> {
    let (x, y) = (number_or_unknown(a)?, number_or_unknown(b)?);
    let result = match (x, y) {
        (Some(x), Some(y)) => compute(x, y)?,
        _ => unknown_number(),
    };
    Ok(result.marked(a.marks() | b.marks()))
}

fn unary(a: &Value, compute: Unary) -> Result<Value, OperationError> {
    let result = match number_or_unknown(a)? {
        Some(n) => compute(n)?,
        None => unknown_number(),
    };
    Ok(result.marked(a.marks()))
}

/// The reference's operators drop the bounds of unknown operands.
fn unknown_number() -> Value {
    Value::unknown_not_null(Type::Number)
}

/// Ignores marks. Returns `None` for an unknown value.
pub(super) fn number_or_unknown(value: &Value) -> Result<Option<Operand<'_>>, OperationError> {
    use crate::Kind;
    match value.content() {
        Kind::Unknown(u) if matches!(u.ty, Type::Number | Type::Dynamic) => Ok(None),
        Kind::Null => Err(OperationError::Null),
        _ => operand(value).map(Some),
    }
}

fn operand(value: &Value) -> Result<Operand<'_>, OperationError> {
    match (value.content_number(), value.precision()) {
        (Some(number), Some(precision)) => Ok((number, precision)),
        _ => Err(OperationError::NotANumber),
    }
}
