//! Plain scalars and keys as Helm reads them.
//!
//! Helm uses go-yaml 2, and turns the result into JSON. That reader has the booleans of YAML 1.1 and the integers of
//! Go, and ignores each underscore in a number. Dates and `12:30` stay strings.

use strata_go::strconv::{self, FloatFormat};
use strata_value::{Key, Value};

use super::core;
use super::scalar::{Scalar, ScalarError};

pub(super) fn scalar(text: &str) -> Result<Scalar<'_>, ScalarError> {
    Ok(match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => Scalar::Bool(true),
        "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => Scalar::Bool(false),
        _ if !text.starts_with(|c: char| c.is_ascii_digit() || "+-.".contains(c)) => {
            core::scalar(text)?
        }
        _ if matches!(core::scalar(text), Ok(Scalar::Float(number)) if !number.is_finite()) => {
            return Err(ScalarError::NotFinite);
        }
        _ => number(&text.replace('_', "")).unwrap_or(Scalar::Text(text)),
    })
}

fn number(text: &str) -> Option<Scalar<'static>> {
    if let Some(integer) = with_base(text) {
        return Some(integer);
    }
    // A number beyond the range of a float is a string. Rust would also take `-inf`.
    text.parse::<f64>().ok().filter(|number| number.is_finite())?;
    // `089` is not octal, so it is decimal after all.
    match core::scalar(text).ok()? {
        Scalar::Int(number) => Some(Scalar::Int(number)),
        Scalar::Float(number) => Some(Scalar::Float(number)),
        Scalar::Big(number) => Some(Scalar::Big(number)),
        _ => None,
    }
}

/// Parses an integer of up to 64 bits whose leading zero announces its base.
fn with_base(text: &str) -> Option<Scalar<'static>> {
    let unsigned = text.trim_prefix(['+', '-']);
    let after_zero = unsigned.strip_prefix('0')?;
    let (radix, digits) = match after_zero.split_at_checked(1)? {
        ("x" | "X", digits) => (16, digits),
        ("o" | "O", digits) => (8, digits),
        ("b" | "B", digits) => (2, digits),
        _ => (8, after_zero),
    };
    if digits.starts_with('+') {
        return None;
    }
    let size = u64::from_str_radix(digits, radix).ok()?;
    let sign = if text.starts_with('-') { "-" } else { "" };
    core::to_integer(&format!("{sign}{size}"), 10).ok()
}

/// JSON has only strings as keys, so `443` is `"443"`, and `on` is `"true"`.
pub(super) fn key(value: &Value) -> Key {
    match value.as_f64() {
        Some(number) if value.as_int().is_none() => {
            // Helm writes such a key with the digits of a 32-bit float.
            let short = (number as f32).to_string().parse().unwrap_or(number);
            Key::new(&strconv::format_float(short, FloatFormat::General))
        }
        _ => Key::new(&Key::of(value).to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::{Scalar, ScalarError, scalar};

    #[test]
    fn helm_has_more_booleans_and_numbers() {
        assert_eq!(scalar("Off"), Ok(Scalar::Bool(false)));
        assert_eq!(scalar("1_0.5"), Ok(Scalar::Float(10.5)));
        assert_eq!(scalar("-.inf"), Err(ScalarError::NotFinite));
        for (text, number) in
            [("0644", 420), ("089", 89), ("0", 0), ("1_000", 1000), ("-0X1f", -31), ("0b11", 3)]
        {
            assert_eq!(scalar(text), Ok(Scalar::Int(number)), "{text}");
        }
        let strings = "oFF 12:30 2026-01-01 _1 -inf 0x 0-1 1.2.3 0é 1e400 0x10000000000000000";
        for text in strings.split(' ') {
            assert_eq!(scalar(text), Ok(Scalar::Text(text)));
        }
    }
}
