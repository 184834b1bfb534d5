//! Scalars and tags as Ansible reads them with `PyYAML`.

use std::ops::RangeInclusive;

use strata_diagnostics::Diagnostic;
use strata_value::{Capsule, CapsuleData, Kind, Value};

use super::psych::Cursor;
use super::scalar::{Scalar, ScalarError};
use super::tags::{self, Tag};
use crate::number::{self, NumberLimit};
use crate::source::{ReadError, Source};

pub(super) const TIMESTAMP: &str = "timestamp";
pub(super) const UNSAFE: &str = "unsafe";
const VAULT: &str = "vault";

pub(super) fn scalar(text: &str) -> Result<Scalar<'_>, ScalarError> {
    Ok(match text {
        "" | "~" | "null" | "Null" | "NULL" => Scalar::Null,
        "yes" | "Yes" | "YES" | "true" | "True" | "TRUE" | "on" | "On" | "ON" => Scalar::Bool(true),
        "no" | "No" | "NO" | "false" | "False" | "FALSE" | "off" | "Off" | "OFF" => {
            Scalar::Bool(false)
        }
        ".nan" | ".NaN" | ".NAN" => Scalar::Float(f64::NAN),
        // YAML 1.1 gives this a type that `PyYAML` cannot construct.
        "=" => return Err(ScalarError::Python),
        _ if !text.starts_with(|c| matches!(c, '0'..='9' | '+' | '-' | '.')) => Scalar::Text(text),
        _ => match is_real_timestamp(text) {
            Some(true) => Scalar::Timestamp(text),
            Some(false) => return Err(ScalarError::Python),
            None => number(text)?,
        },
    })
}

fn is_digits(text: &str, radix: u32) -> bool {
    text.chars().all(|c| c == '_' || c.is_digit(radix))
}

fn is_decimal(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit()) && is_digits(text, 10)
}

fn number(text: &str) -> Result<Scalar<'_>, ScalarError> {
    let unsigned = text.trim_prefix(['+', '-']);
    let sign = &text[..text.len() - unsigned.len()];
    if unsigned.contains(':') {
        return Ok(base_60(sign, unsigned).unwrap_or(Scalar::Text(text)));
    }
    if unsigned.contains('.') {
        return Ok(float(sign, unsigned).map_or(Scalar::Text(text), Scalar::Float));
    }
    let (digits, radix) = match unsigned.as_bytes() {
        [b'0', b'b', _, ..] => (&unsigned[2..], 2),
        [b'0', b'x', _, ..] => (&unsigned[2..], 16),
        [b'0', ..] => (unsigned, 8),
        [b'1'..=b'9', ..] => (unsigned, 10),
        _ => return Ok(Scalar::Text(text)),
    };
    if !is_digits(digits, radix) {
        return Ok(Scalar::Text(text));
    }
    match number::integer(&format!("{sign}{}", digits.replace('_', "")), radix) {
        Some(value) => Ok(value.as_int().map_or(Scalar::Big(value), Scalar::Int)),
        None if text.len() > number::MAX_DIGITS => {
            Err(ScalarError::NumberLimit(NumberLimit::Digits))
        }
        None => Err(ScalarError::Python),
    }
}

/// A float needs a point, and its exponent a sign. `.5` is one, but `-.5` is a string.
fn float(sign: &str, unsigned: &str) -> Option<f64> {
    if matches!(unsigned, ".inf" | ".Inf" | ".INF") {
        return format!("{sign}inf").parse().ok();
    }
    let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "+0"));
    let (whole, fraction) = mantissa.split_once('.')?;
    let has_digits = is_decimal(whole) && is_digits(fraction, 10)
        || sign.is_empty() && whole.is_empty() && is_decimal(fraction);
    if !has_digits || !exponent.starts_with(['+', '-']) {
        return None;
    }
    format!("{sign}{}e{exponent}", mantissa.replace('_', "")).parse().ok()
}

/// Reads `1:30` as 90, and `0:30.5` as 30.5.
#[expect(clippy::cast_precision_loss, reason = "Python rounds here too")]
fn base_60(sign: &str, unsigned: &str) -> Option<Scalar<'static>> {
    let (whole, fraction) = unsigned.split_at(unsigned.find('.').unwrap_or(unsigned.len()));
    let (first, places) = whole.split_once(':')?;
    if !is_decimal(first) || first.starts_with('0') && fraction.is_empty() {
        return None;
    }
    let mut total: i128 = first.replace('_', "").parse().ok()?;
    for place in places.split(':') {
        if !matches!(place.as_bytes(), [b'0'..=b'9'] | [b'0'..=b'5', b'0'..=b'9']) {
            return None;
        }
        total = total.checked_mul(60)?.checked_add(place.parse().ok()?)?;
    }
    let Some(fraction) = fraction.strip_prefix('.') else {
        return number::integer(&format!("{sign}{total}"), 10).map(Scalar::Big);
    };
    if !is_digits(fraction, 10) {
        return None;
    }
    let last = float("", &format!("{}.{fraction}", total % 60))?;
    let sum = last + (total - total % 60) as f64;
    Some(Scalar::Float(if sign == "-" { -sum } else { sum }))
}

/// Whether there is such a day and time. Returns `None` if the text does not have the form of one.
fn is_real_timestamp(text: &str) -> Option<bool> {
    let mut c = Cursor(text.as_bytes());
    let has_date =
        c.digits(4, 4) && c.byte(b'-') && c.digits(1, 2) && c.byte(b'-') && c.digits(1, 2);
    if !has_date || !(if c.0.is_empty() { text.len() == 10 } else { is_time(c) }) {
        return None;
    }
    let mut fields = text.split(|c: char| !c.is_ascii_digit()).filter(|field| !field.is_empty());
    let mut next = |range: RangeInclusive<u32>| {
        let field = fields.next().map_or(Some(0), |field| field.parse().ok())?;
        range.contains(&field).then_some(field)
    };
    let (Some(year), Some(month)) = (next(1..=9999), next(1..=12)) else { return Some(false) };
    let days = match month {
        2 if year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    };
    Some([1..=days, 0..=23, 0..=59, 0..=59].into_iter().all(|range| next(range).is_some()))
}

fn is_time(mut c: Cursor<'_>) -> bool {
    let has_time = (c.byte(b'T') || c.byte(b't') || c.spaces() > 0)
        && c.digits(1, 2)
        && (0..2).all(|_| c.byte(b':') && c.digits(2, 2));
    if c.byte(b'.') {
        c.digits(0, usize::MAX);
    }
    c.spaces();
    let has_zone = if c.byte(b'+') || c.byte(b'-') {
        c.digits(1, 2) && (!c.byte(b':') || c.digits(2, 2))
    } else {
        c.0.is_empty() || c.byte(b'Z')
    };
    has_time && has_zone && c.0.is_empty()
}

pub(super) fn capsule(type_name: &'static str, text: &str) -> Value {
    Value::capsule(Capsule { type_name, data: CapsuleData::Text(text.into()) })
}

/// Keeps a string from being a template.
pub(super) fn as_unsafe(value: Value) -> Value {
    value.as_str().map(|text| capsule(UNSAFE, text)).unwrap_or(value)
}

pub(super) fn tagged(tag: &Tag, text: &str, source: Source<'_>) -> Result<Value, ReadError> {
    // Ansible's tags ignore quotes, so `!unsafe "1"` is a number.
    let resolved = scalar(text).ok().map(Scalar::into_value);
    let kind = resolved.as_ref().map(Value::kind);
    let value = match (tag.yaml_name().unwrap_or(&tag.name), kind) {
        ("!unsafe", _) => resolved.map(as_unsafe),
        ("!vault" | "!vault-encrypted", Some(Kind::String(_))) => Some(capsule(VAULT, text)),
        ("str" | "python/unicode", _) => Some(Value::string(text)),
        ("binary", _) => Some(tags::binary(text)),
        ("null", _) => Some(Value::NULL),
        ("!", _)
        | ("bool", Some(Kind::Bool(_)))
        | ("int", Some(Kind::Int(_) | Kind::Big(_)))
        | ("float", Some(Kind::Float(_)))
        | ("timestamp", Some(Kind::Capsule(_))) => resolved,
        ("float", _) => text.parse().ok().map(Value::float),
        ("!vault" | "!vault-encrypted" | "bool" | "int" | "timestamp", _) => None,
        _ => return Err(tag.unknown(source)),
    };
    value.ok_or_else(|| tag.mismatch(source))
}

/// Replaces an error in a line whose value starts with `{{`, which YAML reads as two maps.
#[cold]
pub(super) fn explain_braces(error: ReadError, source: Source<'_>) -> ReadError {
    let Some(label) = &error.primary else { return error };
    let offset = label.span.start.saturating_sub(source.file().base());
    let line = source.file().line(source.file().line_at(offset)).unwrap_or_default();
    let entry = line.trim_start_matches([' ', '-']);
    let value = match entry.split_once(": ") {
        Some((_, value)) if !entry.starts_with("{{") => value.trim_start(),
        _ => entry,
    };
    if !value.starts_with("{{") {
        return error;
    }
    let at = value.as_ptr().addr() - source.text().as_ptr().addr();
    Diagnostic::error("yaml-syntax", "a value that starts with `{{` needs quotes")
        .at(source.span(at..at + 2), "YAML reads this as the start of a map")
        .hint("put the whole value in quotes")
        .into()
}
