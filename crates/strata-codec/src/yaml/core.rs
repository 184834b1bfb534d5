//! Plain scalars in the core schema of YAML 1.2 (specification 1.2.2, section 10.3.2).

use strata_value::{Kind, Value};

use super::scalar::{Scalar, ScalarError};
use crate::number::{self, NumberLimit};

pub(super) fn scalar(text: &str) -> Result<Scalar<'_>, ScalarError> {
    let Some(first) = text.bytes().next() else { return Ok(Scalar::Null) };
    Ok(match first {
        b'0'..=b'9' | b'+' | b'-' | b'.' => return number(text),
        b'~' | b'n' | b'N' if matches!(text, "~" | "null" | "Null" | "NULL") => Scalar::Null,
        b't' | b'T' if matches!(text, "true" | "True" | "TRUE") => Scalar::Bool(true),
        b'f' | b'F' if matches!(text, "false" | "False" | "FALSE") => Scalar::Bool(false),
        _ => Scalar::Text(text),
    })
}

/// Whether a plain scalar means this value.
pub fn is_core_form_of(text: &str, value: &Value) -> bool {
    match (scalar(text), value.kind()) {
        (Ok(Scalar::Text(own)), Kind::String(other)) => own == other.as_str(),
        // A hash such as `12e34567` is too large for a number, and stays a string.
        (Err(ScalarError::NumberLimit(_)), Kind::String(other)) => text == other.as_str(),
        (Ok(Scalar::Null), Kind::Null) => true,
        (Ok(Scalar::Bool(own)), Kind::Bool(other)) => own == other,
        (Ok(Scalar::Int(own)), Kind::Int(other)) => own == other,
        (Ok(Scalar::Float(own)), _) => Value::float(own) == *value,
        (Ok(Scalar::Big(own)), _) => own == *value,
        _ => false,
    }
}

fn number(text: &str) -> Result<Scalar<'_>, ScalarError> {
    if let Some(octal) = text.strip_prefix("0o") {
        return integer(text, octal, 8);
    }
    if let Some(hex) = text.strip_prefix("0x") {
        return integer(text, hex, 16);
    }
    let unsigned = text.trim_prefix(['+', '-']);
    if !unsigned.is_empty() && unsigned.bytes().all(|b| b.is_ascii_digit()) {
        return to_integer(text, 10);
    }
    if matches!(unsigned, ".inf" | ".Inf" | ".INF") {
        let negative = text.starts_with('-');
        return Ok(Scalar::Float(if negative { f64::NEG_INFINITY } else { f64::INFINITY }));
    }
    if matches!(text, ".nan" | ".NaN" | ".NAN") {
        return Ok(Scalar::Float(f64::NAN));
    }
    if is_float(unsigned) { float(text) } else { Ok(Scalar::Text(text)) }
}

/// Parses without rounding to 64 bits. The specification sets no precision limit, and HCL and JSON
/// keep more bits too.
fn float(text: &str) -> Result<Scalar<'_>, ScalarError> {
    let value = number::decimal(text).map_err(ScalarError::NumberLimit)?;
    Ok(match value.kind() {
        Kind::Float(n) => Scalar::Float(n),
        _ => Scalar::Big(value),
    })
}

/// Parses unsigned digits after a radix prefix. An invalid digit makes the scalar a string.
fn integer<'t>(text: &'t str, digits: &str, radix: u32) -> Result<Scalar<'t>, ScalarError> {
    if digits.is_empty() || !digits.chars().all(|c| c.is_digit(radix)) {
        return Ok(Scalar::Text(text));
    }
    to_integer(digits, radix)
}

/// The digits must be valid.
pub(super) fn to_integer<'t>(digits: &str, radix: u32) -> Result<Scalar<'t>, ScalarError> {
    let value =
        number::integer(digits, radix).ok_or(ScalarError::NumberLimit(NumberLimit::Digits))?;
    Ok(match value.kind() {
        Kind::Int(n) => Scalar::Int(n),
        _ => Scalar::Big(value),
    })
}

/// `(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?`
fn is_float(unsigned: &str) -> bool {
    let is_digits = |s: &str| !s.is_empty() && s.bytes().all(|b| b.is_ascii_digit());
    let (mantissa, exponent) = match unsigned.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (unsigned, None),
    };
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let exponent_fits = exponent.is_none_or(|e| is_digits(e.trim_prefix(['+', '-'])));
    let mantissa_fits = if whole.is_empty() {
        is_digits(fraction)
    } else {
        is_digits(whole) && (fraction.is_empty() || is_digits(fraction))
    };
    exponent_fits && mantissa_fits
}

#[cfg(test)]
mod tests {
    use strata_value::{BigNumber, Value};

    use super::*;
    use crate::number::MAX_DIGITS;

    #[test]
    fn specification_examples() {
        for (text, expected) in [
            ("", Scalar::Null),
            ("~", Scalar::Null),
            ("Null", Scalar::Null),
            ("nULL", Scalar::Text("nULL")),
            ("True", Scalar::Bool(true)),
            ("yes", Scalar::Text("yes")),
            ("0", Scalar::Int(0)),
            ("0o7", Scalar::Int(7)),
            ("0x3A", Scalar::Int(58)),
            ("-19", Scalar::Int(-19)),
            ("+12", Scalar::Int(12)),
            ("014", Scalar::Int(14)),
            ("0.", Scalar::Float(0.0)),
            (".5", Scalar::Float(0.5)),
            ("12e03", Scalar::Float(12_000.0)),
            ("-2E+05", Scalar::Float(-200_000.0)),
            ("1e3", Scalar::Float(1000.0)),
            ("-.INF", Scalar::Float(f64::NEG_INFINITY)),
            ("2001-12-14", Scalar::Text("2001-12-14")),
            ("1_000", Scalar::Text("1_000")),
            (".", Scalar::Text(".")),
            ("1.2.3", Scalar::Text("1.2.3")),
            ("e5", Scalar::Text("e5")),
            ("0.1", Scalar::Big(big("0.1"))),
            ("-1e400", Scalar::Big(big("-1e400"))),
            ("1.5e-5000", Scalar::Big(big("1.5e-5000"))),
            ("-", Scalar::Text("-")),
        ] {
            assert_eq!(scalar(text), Ok(expected), "{text}");
        }
    }

    fn big(text: &str) -> Value {
        Value::big(BigNumber::from_decimal(text).expect("a number"))
    }

    #[test]
    fn zero_keeps_its_sign() {
        let Ok(Scalar::Float(zero)) = scalar("-0.0") else { panic!("a float") };
        assert!(zero.is_sign_negative());
    }

    #[test]
    fn huge_numbers_are_rejected() {
        assert_eq!(scalar("1e10001"), Err(ScalarError::NumberLimit(NumberLimit::Exponent)));
        assert_eq!(
            scalar(&format!("0.{}", "1".repeat(MAX_DIGITS))),
            Err(ScalarError::NumberLimit(NumberLimit::Digits))
        );
    }
}
