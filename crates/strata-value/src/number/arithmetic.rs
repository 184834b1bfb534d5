//! Arithmetic that rounds like go-cty.
//!
//! Small operands use exact machine arithmetic. Larger ones use exact big integers and are rounded
//! once. Exponents are bounded, which bounds the cost of every step.

use dashu_float::Repr;
use dashu_int::ops::{BitTest, DivRem};
use dashu_int::{IBig, UBig};

use super::canonical::{Small, dyadic, rounded, wide};
use super::exact::{Dyadic, is_negative, round, whole};
use super::{NUMBER_PRECISION, Number};
use crate::{OperationError, Value};

/// A number and its precision.
pub(crate) type Operand<'a> = (Number<'a>, u32);

/// Adds at the higher precision. The sum of opposite infinities is undefined.
pub(crate) fn add((a, p): Operand<'_>, (b, q): Operand<'_>) -> Result<Value, OperationError> {
    let precision = p.max(q);
    if is_special(a) || is_special(b) {
        // `f64` handles infinities and the sign of a sum of zeros.
        if is_infinite(a) || is_infinite(b) || is_zero(a) && is_zero(b) {
            return float(approximate(a) + approximate(b), precision);
        }
    }
    if let (Some(x), Some(y)) = (Dyadic::of(a), Dyadic::of(b)) {
        let (high, low) = if x.exponent >= y.exponent { (x, y) } else { (y, x) };
        let shift = high.exponent.abs_diff(low.exponent);
        if shift <= 62 {
            let sum = (i128::from(high.significand) << shift) + i128::from(low.significand);
            return dyadic(sum, low.exponent, precision);
        }
    }
    let (sum, exponent) = exact_sum(&a.repr(), &b.repr());
    wide(sum, exponent, false, precision)
}

/// Multiplies at the higher precision, widened as needed up to 512 bits. Zero times infinity is
/// undefined.
pub(crate) fn multiply((a, p): Operand<'_>, (b, q): Operand<'_>) -> Result<Value, OperationError> {
    let precision = p.max(q);
    if is_infinite(a) || is_infinite(b) {
        return float(approximate(a) * approximate(b), precision);
    }
    if is_zero(a) || is_zero(b) {
        return Ok(zero(is_negative(a) != is_negative(b), precision));
    }
    if let (Some(x), Some(y)) = (Dyadic::of(a), Dyadic::of(b)) {
        let product = i128::from(x.significand) * i128::from(y.significand);
        let bits = 128 - product.unsigned_abs().leading_zeros() - product.trailing_zeros();
        return dyadic(product, x.exponent + y.exponent, precision.max(bits));
    }
    let (a, b) = (a.repr(), b.repr());
    let product = a.significand() * b.significand();
    let product = round(product, a.exponent() + b.exponent(), false, NUMBER_PRECISION);
    let needed = product.digits() as u32;
    rounded(product, precision.max(needed))
}

/// Divides at the higher precision. Division by zero gives infinity; `0 / 0` and `∞ / ∞` are
/// undefined.
pub(crate) fn divide((a, p): Operand<'_>, (b, q): Operand<'_>) -> Result<Value, OperationError> {
    let precision = p.max(q);
    if is_infinite(a) || is_infinite(b) || is_zero(b) {
        return float(approximate(a) / approximate(b), precision);
    }
    if is_zero(a) {
        return Ok(zero(is_negative(a) != is_negative(b), precision));
    }
    if let (Some(x), Some(y)) = (Dyadic::of(a), Dyadic::of(b))
        && let Some(0) = x.significand.checked_rem(y.significand)
    {
        let quotient = i128::from(x.significand) / i128::from(y.significand);
        return dyadic(quotient, x.exponent - y.exponent, precision);
    }
    let (quotient, exponent, sticky) = exact_quotient(&a.repr(), &b.repr(), precision);
    wide(quotient, exponent, sticky, precision)
}

/// Computes `a - trunc(a / b) * b` at the precision of `a`. Gives `a` if `b` is zero, and is
/// undefined for infinities.
pub(crate) fn modulo((a, p): Operand<'_>, (b, q): Operand<'_>) -> Result<Value, OperationError> {
    if is_zero(b) {
        return Ok(of_number(a, p));
    }
    if is_infinite(a) || is_infinite(b) {
        return Err(OperationError::Undefined);
    }
    if let (Number::Int(a), Number::Int(b)) = (a, b)
        && p.min(q) >= 64
    {
        // The quotient and remainder fit the precision, so nothing is rounded.
        return Ok(Value::small(Small::Int(a.checked_rem(b).unwrap_or(0)), p));
    }
    if is_zero(a) {
        // This subtracts a zero with the sign of the divisor.
        return Ok(zero(is_negative(a) && !is_negative(b), p));
    }
    let (dividend, divisor) = (a.repr(), b.repr());
    let (quotient, exponent, sticky) = exact_quotient(&dividend, &divisor, p.max(q));
    let quotient = whole(&round(quotient, exponent, sticky, p.max(q)));
    let quotient = round(quotient, 0, false, p);
    let product = quotient.significand() * divisor.significand();
    let product = round(product, quotient.exponent() + divisor.exponent(), false, p);
    let (rest, exponent) = exact_sum(&dividend, &negated(product));
    wide(rest, exponent, false, p)
}

pub(crate) fn negate((n, precision): Operand<'_>) -> Result<Value, OperationError> {
    match n {
        Number::Int(0) => Ok(zero(true, precision)),
        Number::Int(n) => dyadic(-i128::from(n), 0, precision),
        Number::Float(n) => float(-n, precision),
        Number::Big(_) => rounded(negated(n.repr()), precision),
    }
}

pub(crate) fn absolute(n: Operand<'_>) -> Result<Value, OperationError> {
    if is_negative(n.0) { negate(n) } else { Ok(of_number(n.0, n.1)) }
}

/// Infinities and negative zero follow `f64` arithmetic.
fn is_special(n: Number<'_>) -> bool {
    matches!(n, Number::Float(n) if n == 0.0 || !n.is_finite())
}

fn is_infinite(n: Number<'_>) -> bool {
    match n {
        Number::Float(n) => !n.is_finite(),
        Number::Int(_) => false,
        Number::Big(_) => n.repr().is_infinite(),
    }
}

fn is_zero(n: Number<'_>) -> bool {
    match n {
        Number::Int(n) => n == 0,
        Number::Float(n) => n == 0.0,
        Number::Big(_) => n.repr().significand().is_zero() && n.repr().is_finite(),
    }
}

/// Reduces a finite nonzero number to its sign. That is all that matters when the other operand is
/// an infinity or zero.
fn approximate(n: Number<'_>) -> f64 {
    match n {
        Number::Float(n) if n == 0.0 || !n.is_finite() => n,
        _ if is_zero(n) => 0.0,
        _ if is_infinite(n) && is_negative(n) => f64::NEG_INFINITY,
        _ if is_infinite(n) => f64::INFINITY,
        _ if is_negative(n) => -1.0,
        _ => 1.0,
    }
}

fn float(n: f64, precision: u32) -> Result<Value, OperationError> {
    Value::of_f64(n, precision).ok_or(OperationError::Undefined)
}

fn zero(negative: bool, precision: u32) -> Value {
    let zero = if negative { Small::Float(-0.0) } else { Small::Int(0) };
    Value::small(zero, precision)
}

/// `n` must be canonical.
fn of_number(n: Number<'_>, precision: u32) -> Value {
    match n {
        Number::Int(n) => Value::small(Small::Int(n), precision),
        Number::Float(n) => Value::small(Small::Float(n), precision),
        Number::Big(n) => Value::big(n.clone()),
    }
}

fn negated(n: Repr<2>) -> Repr<2> {
    let (significand, exponent) = n.into_parts();
    Repr::new(-significand, exponent)
}

fn exact_sum(a: &Repr<2>, b: &Repr<2>) -> (IBig, isize) {
    let exponent = match (a.significand().is_zero(), b.significand().is_zero()) {
        (true, _) => b.exponent(),
        (_, true) => a.exponent(),
        _ => a.exponent().min(b.exponent()),
    };
    let aligned = |n: &Repr<2>| match usize::try_from(n.exponent() - exponent) {
        Ok(shift) => n.significand() << shift,
        Err(_) => IBig::ZERO,
    };
    (aligned(a) + aligned(b), exponent)
}

/// Divides nonzero numbers, truncating two bits past the precision. The flag reports a remainder.
fn exact_quotient(a: &Repr<2>, b: &Repr<2>, precision: u32) -> (IBig, isize, bool) {
    let wanted = precision as usize + 2 + b.significand().bit_len();
    let shift = wanted.saturating_sub(a.significand().bit_len());
    let (sign_a, dividend) = a.significand().clone().into_parts();
    let (sign_b, divisor) = b.significand().clone().into_parts();
    let (quotient, rest): (UBig, UBig) = (dividend << shift).div_rem(divisor);
    let exponent = a.exponent() - b.exponent() - shift.cast_signed();
    (IBig::from_parts(sign_a * sign_b, quotient), exponent, !rest.is_zero())
}

pub(crate) fn floor(n: Operand<'_>) -> Result<Value, OperationError> {
    whole_part(n, is_negative(n.0))
}

pub(crate) fn ceil(n: Operand<'_>) -> Result<Value, OperationError> {
    whole_part(n, !is_negative(n.0))
}

/// Rounds toward zero, or away from zero if `further` is set. Infinities are unchanged.
fn whole_part((n, precision): Operand<'_>, further: bool) -> Result<Value, OperationError> {
    if is_infinite(n) || matches!(n, Number::Int(_)) {
        return Ok(of_number(n, precision));
    }
    let repr = n.repr();
    let step = match (further && repr.exponent() < 0, is_negative(n)) {
        (false, _) => 0,
        (true, false) => 1,
        (true, true) => -1,
    };
    wide(whole(&repr) + IBig::from(step), 0, false, precision)
}

/// Drops the fraction. If there is one, the result has the precision of a count, widened as needed.
/// Undefined for infinities.
pub(crate) fn truncate((n, precision): Operand<'_>) -> Result<Value, OperationError> {
    if is_infinite(n) {
        return Err(OperationError::Undefined);
    }
    match n {
        Number::Int(_) => Ok(of_number(n, precision)),
        _ if is_zero(n) || n.repr().exponent() >= 0 => Ok(of_number(n, precision)),
        _ => Value::from_integer(whole(&n.repr())),
    }
}
