//! Sprig's arithmetic on floats. It calculates in decimal, so `addf 0.1 0.2` is exactly 0.3.

use strata_value::Value;

use super::numbers::to_float;
use super::{Call, Function, MANY, function};
use crate::go_template::Result;

pub(super) static TABLE: &[Function] = &[
    function("addf", 1..=MANY, |call| fold(call, Decimal::add)),
    function("subf", 1..=MANY, |call| fold(call, |a, b| a.add(Decimal { digits: -b.digits, ..b }))),
    function("mulf", 1..=MANY, |call| fold(call, Decimal::multiply)),
    function("divf", 1..=MANY, |call| fold(call, Decimal::divide)),
];

/// The decimal places of a quotient.
const PLACES: i32 = 16;

/// `digits` × 10^`exponent`. An operation returns `None` if the digits overflow.
#[derive(Clone, Copy)]
struct Decimal {
    digits: i128,
    exponent: i32,
}

impl Decimal {
    /// Takes the shortest digits that identify the float.
    fn of(n: f64) -> Option<Self> {
        let text = format!("{n:e}");
        let (mantissa, exponent) = text.split_once('e')?;
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        Some(Self {
            digits: format!("{whole}{fraction}").parse().ok()?,
            exponent: exponent.parse::<i32>().ok()? - i32::try_from(fraction.len()).ok()?,
        })
    }

    /// Returns the digits for an exponent that is not larger.
    fn digits_at(self, exponent: i32) -> Option<i128> {
        self.digits.checked_mul(10_i128.checked_pow(self.exponent.abs_diff(exponent))?)
    }

    fn add(self, other: Self) -> Option<Self> {
        let exponent = self.exponent.min(other.exponent);
        let digits = self.digits_at(exponent)?.checked_add(other.digits_at(exponent)?)?;
        Some(Self { digits, exponent })
    }

    fn multiply(self, other: Self) -> Option<Self> {
        Some(Self {
            digits: self.digits.checked_mul(other.digits)?,
            exponent: self.exponent.checked_add(other.exponent)?,
        })
    }

    /// Rounds a half away from zero.
    fn divide(self, other: Self) -> Option<Self> {
        let shifted = Self { exponent: self.exponent.checked_add(PLACES)?, ..self };
        let exponent = shifted.exponent.min(other.exponent);
        let dividend = shifted.digits_at(exponent)?;
        let divisor = other.digits_at(exponent)?;
        let half = (divisor / 2).abs() * dividend.signum();
        Some(Self { digits: dividend.checked_add(half)?.checked_div(divisor)?, exponent: -PLACES })
    }
}

fn fold(call: &Call<'_>, combine: fn(Decimal, Decimal) -> Option<Decimal>) -> Result<Value> {
    let failed = || call.error("divides by zero, or needs more than 38 digits");
    let argument = |at| Decimal::of(to_float(call, at)?).ok_or_else(failed);
    let mut result = argument(0)?;
    for at in 1..call.arguments.len() {
        result = combine(result, argument(at)?).ok_or_else(failed)?;
    }
    let Decimal { digits, exponent } = result;
    format!("{digits}e{exponent}").parse().map(Value::float).map_err(|_| failed())
}
