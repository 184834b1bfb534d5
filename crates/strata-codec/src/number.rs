//! Parsing of arbitrarily large numbers.

use dashu_int::IBig;
use strata_value::{BigNumber, Value};

/// The length of a number. A longer one is an error, because parsing time grows faster than the
/// length.
pub(crate) const MAX_DIGITS: usize = 100_000;

/// The limit that a number exceeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NumberLimit {
    /// See [`MAX_DIGITS`].
    Digits,
    /// See [`BigNumber::MAX_EXPONENT`].
    Exponent,
}

impl NumberLimit {
    pub(crate) fn message(self) -> String {
        match self {
            Self::Digits => format!("the number has more than {MAX_DIGITS} digits"),
            Self::Exponent => {
                format!("the exponent exceeds the limit of {}", BigNumber::MAX_EXPONENT)
            }
        }
    }
}

/// Parses a number with a point or an exponent, using an `f64` if that is exact.
pub(crate) fn decimal(text: &str) -> Result<Value, NumberLimit> {
    if text.len() > MAX_DIGITS {
        return Err(NumberLimit::Digits);
    }
    let exact = BigNumber::from_decimal(text).ok_or(NumberLimit::Exponent)?;
    let near = exact.to_f64();
    if BigNumber::from_f64(near).as_ref() == Some(&exact) {
        let is_negative = text.starts_with('-');
        return Ok(Value::float(if is_negative { near.copysign(-1.0) } else { near }));
    }
    Ok(Value::big(exact))
}

/// Parses an optionally signed integer. Returns `None` for an invalid digit or more than
/// [`MAX_DIGITS`].
pub(crate) fn integer(digits: &str, radix: u32) -> Option<Value> {
    if let Ok(small) = i64::from_str_radix(digits, radix) {
        return Some(Value::int(small));
    }
    if digits.len() > MAX_DIGITS {
        return None;
    }
    let unsigned = digits.trim_prefix(['+', '-']);
    if unsigned.is_empty() || !unsigned.chars().all(|c| c.is_digit(radix)) {
        return None;
    }
    let big = IBig::from_str_radix(digits.trim_prefix('+'), radix).ok()?;
    Some(Value::big(BigNumber::Integer(big)))
}
