//! HOCON numbers, as Ruby parses them.

use dashu_int::IBig;
use strata_value::{BigNumber, Value};

use crate::number;

/// Parses a run of digits, signs, points and exponents. Returns `None` for strings such as `1-2`,
/// `1.2.3` and `08`.
///
/// A leading zero means octal, as in Ruby's `Integer()`. A whole float becomes an integer, and an
/// overflowing one becomes infinity.
pub(super) fn read(text: &str) -> Option<Value> {
    let unsigned = text.trim_prefix('-');
    let sign = &text[..text.len() - unsigned.len()];
    if text.contains(['.', 'e', 'E']) {
        return is_float(unsigned).then(|| text.parse().ok()).flatten().and_then(whole_or_float);
    }
    match unsigned.strip_prefix('0') {
        Some("") => Some(Value::int(0)),
        Some(octal) => number::integer(&format!("{sign}{octal}"), 8).filter(|_| digits(octal)),
        None => number::integer(text, 10).filter(|_| digits(unsigned)),
    }
}

fn digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())
}

/// `([0-9]+(\.[0-9]+)?|\.[0-9]+)([eE][+-]?[0-9]+)?`
fn is_float(unsigned: &str) -> bool {
    let (mantissa, exponent) = match unsigned.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (unsigned, None),
    };
    let mantissa_fits = match mantissa.split_once('.') {
        Some((whole, fraction)) => (whole.is_empty() || digits(whole)) && digits(fraction),
        None => digits(mantissa),
    };
    mantissa_fits && exponent.is_none_or(|e| digits(e.trim_prefix(['+', '-'])))
}

#[expect(clippy::float_cmp, reason = "testing for a whole number needs an exact comparison")]
fn whole_or_float(float: f64) -> Option<Value> {
    if float != float.trunc() || float.is_infinite() {
        return Some(Value::float(float));
    }
    let whole = IBig::try_from(float).ok()?;
    Some(Value::big(BigNumber::Integer(whole)))
}
