//! Plain scalars and keys as read by goccy/go-yaml 1.19, which Choria CCM uses.
//!
//! Sources: `conformance/ccm/behaviour.md` section 3 and the `ccm/resolve` vectors.

use dashu_int::UBig;
use strata_go::strconv::{self, FloatFormat};
use strata_value::{BigNumber, Key, Kind, Value};

use super::scalar::Scalar;
use super::tags::Tag;

pub(super) fn scalar(text: &str) -> Scalar<'_> {
    let Some(first) = text.bytes().next() else { return Scalar::Null };
    match first {
        b'~' | b'n' | b'N' if matches!(text, "~" | "null" | "Null" | "NULL") => Scalar::Null,
        b't' | b'T' if matches!(text, "true" | "True" | "TRUE") => Scalar::Bool(true),
        b'f' | b'F' if matches!(text, "false" | "False" | "FALSE") => Scalar::Bool(false),
        b'0'..=b'9' | b'+' | b'-' | b'.' => {
            special_float(text).or_else(|| number(text)).unwrap_or(Scalar::Text(text))
        }
        _ => Scalar::Text(text),
    }
}

/// `+.inf` is not recognized.
fn special_float(text: &str) -> Option<Scalar<'static>> {
    Some(Scalar::Float(match text {
        ".inf" | ".Inf" | ".INF" => f64::INFINITY,
        "-.inf" | "-.Inf" | "-.INF" => f64::NEG_INFINITY,
        ".nan" | ".NaN" | ".NAN" => f64::NAN,
        _ => return None,
    }))
}

/// Allows underscores anywhere after the sign. Returns `None` if the number does not fit in 64
/// bits.
fn number(text: &str) -> Option<Scalar<'static>> {
    let is_negative = text.starts_with('-');
    let unsigned = text.trim_prefix(['+', '-']);
    let clean;
    let digits = if unsigned.contains('_') {
        clean = unsigned.replace('_', "");
        &clean
    } else {
        unsigned
    };
    let prefixed = [("0x", 16), ("0o", 8), ("0b", 2)]
        .into_iter()
        .find_map(|(prefix, radix)| Some((digits.strip_prefix(prefix)?, radix)));
    if let Some((digits, radix)) = prefixed {
        return integer(digits, radix, is_negative);
    }
    match digits.bytes().filter(|b| *b == b'.').count() {
        0 if digits.starts_with('0') && digits.len() > 1 => integer(&digits[1..], 8, is_negative),
        0 => integer(digits, 10, is_negative),
        1 => float(digits, is_negative),
        _ => None,
    }
}

fn integer(digits: &str, radix: u32, is_negative: bool) -> Option<Scalar<'static>> {
    if digits.is_empty() || !digits.chars().all(|c| c.is_digit(radix)) {
        return None;
    }
    if is_negative {
        let magnitude = i128::from_str_radix(digits, radix).ok()?;
        return i64::try_from(-magnitude).ok().map(Scalar::Int);
    }
    let number = u64::from_str_radix(digits, radix).ok()?;
    Some(match i64::try_from(number) {
        Ok(number) => Scalar::Int(number),
        Err(_) => Scalar::Big(Value::big(BigNumber::Integer(UBig::from(number).into()))),
    })
}

fn float(digits: &str, is_negative: bool) -> Option<Scalar<'static>> {
    let is_number = |b: u8| b.is_ascii_digit() || matches!(b, b'.' | b'e' | b'E' | b'+' | b'-');
    if !digits.starts_with(|c: char| c.is_ascii_digit() || c == '.')
        || !digits.bytes().all(is_number)
    {
        return None;
    }
    let number = strconv::parse_float(digits)?;
    Some(Scalar::Float(if is_negative { -number } else { number }))
}

/// Scalar keys are converted to strings, so `0x10` becomes `"16"`.
pub(super) fn key(scalar: Scalar<'_>) -> Key {
    match scalar {
        Scalar::Text(text) => Key::new(text),
        other => key_of(&other.into_value()),
    }
}

/// Like [`key`]. Collections are not converted.
pub(super) fn key_of(value: &Value) -> Key {
    let text = match value.kind() {
        Kind::Null => "null".to_owned(),
        Kind::Bool(b) => b.to_string(),
        Kind::Int(n) => n.to_string(),
        Kind::Float(n) => strconv::format_float(n, FloatFormat::Fixed),
        Kind::Big(BigNumber::Integer(n)) => n.to_string(),
        _ => return Key::of(value),
    };
    Key::new(&text)
}

/// Returns `None` if the scalar does not match its tag.
pub(super) fn tagged(tag: &Tag, text: &str, is_plain: bool) -> Option<Value> {
    let resolved = || scalar(text);
    Some(match tag.yaml_name() {
        Some("null") => Value::NULL,
        Some("binary") => super::tags::binary(text),
        Some("bool") => match text.to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" | "y" => Value::bool(true),
            "false" | "no" | "off" | "n" => Value::bool(false),
            _ => return None,
        },
        Some("int") => match resolved() {
            number @ (Scalar::Int(_) | Scalar::Big(_)) => number.into_value(),
            _ => return None,
        },
        Some("float") => match resolved() {
            #[expect(clippy::cast_precision_loss, reason = "the tag asks for a float")]
            Scalar::Int(n) => Value::float(n as f64),
            number @ (Scalar::Float(_) | Scalar::Big(_)) => number.into_value(),
            _ => return None,
        },
        None if is_plain && text.is_empty() => Value::NULL,
        _ => Value::string(text),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scalars_match_the_vectors() {
        for (text, expected) in [
            ("", Scalar::Null),
            ("NULL", Scalar::Null),
            ("True", Scalar::Bool(true)),
            ("yes", Scalar::Text("yes")),
            ("+1", Scalar::Int(1)),
            ("-0", Scalar::Int(0)),
            ("007", Scalar::Int(7)),
            ("08", Scalar::Text("08")),
            ("0o17", Scalar::Int(15)),
            ("0O17", Scalar::Text("0O17")),
            ("-0x1F", Scalar::Int(-31)),
            ("0b11", Scalar::Int(3)),
            ("1__0", Scalar::Int(10)),
            ("1.", Scalar::Float(1.0)),
            ("-.5", Scalar::Float(-0.5)),
            ("1.5e-3", Scalar::Float(0.0015)),
            ("1e3", Scalar::Text("1e3")),
            ("1.0e400", Scalar::Text("1.0e400")),
            ("1.2.3", Scalar::Text("1.2.3")),
            ("+.inf", Scalar::Text("+.inf")),
            ("-.INF", Scalar::Float(f64::NEG_INFINITY)),
            ("-9223372036854775808", Scalar::Int(i64::MIN)),
            ("-9223372036854775809", Scalar::Text("-9223372036854775809")),
            ("18446744073709551616", Scalar::Text("18446744073709551616")),
            ("2024-01-01", Scalar::Text("2024-01-01")),
        ] {
            assert_eq!(scalar(text), expected, "{text}");
        }
    }

    #[test]
    fn keys_become_strings() {
        for (text, expected) in [("0x10", "16"), ("~", "null"), ("1.0", "1"), ("True", "true")] {
            assert_eq!(key(scalar(text)), Key::new(expected), "{text}");
        }
    }
}
