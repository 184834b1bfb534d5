//! The filters that give numbers and booleans.

use strata_value::{Kind, Value};

use crate::jinja::arguments::Arguments;
use crate::jinja::python;

pub(super) fn apply(name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    if !python::is_data(subject) {
        return None;
    }
    match (name, subject.kind()) {
        ("int", _) => int(subject, arguments),
        ("float", _) => {
            let [default] = arguments.bind(["default"])?;
            let default = default.0.cloned().unwrap_or(Value::float(0.0));
            match subject.kind() {
                Kind::String(text) => {
                    Some(numeral(text)?.parse().map_or(default, Value::float)).filter(is_finite)
                }
                Kind::Bool(_) | Kind::Int(_) | Kind::Float(_) => {
                    python::float(subject).map(Value::float)
                }
                _ => Some(default),
            }
        }
        ("round", _) => round(subject, arguments),
        _ if !arguments.is_empty() => None,
        ("bool", Kind::String(text)) => {
            Some(Value::bool(matches!(text.to_lowercase().as_str(), "yes" | "on" | "true" | "1")))
        }
        ("bool", _) => python::equal(subject, &Value::int(1)).map(Value::bool),
        ("abs", Kind::Float(number)) => Some(Value::float(number.abs())),
        ("abs", _) => python::integer(subject)?.checked_abs().map(Value::int),
        ("human_to_bytes", _) => bytes(&python::text(subject)?),
        _ => None,
    }
}

fn is_finite(value: &Value) -> bool {
    !matches!(value.kind(), Kind::Float(number) if !number.is_finite())
}

/// Trims a string, unless it has characters that only Python may accept in a number.
fn numeral(text: &str) -> Option<&str> {
    let has_separator = text.contains('_') && text.contains(|c: char| c.is_ascii_digit());
    let is_usual = text.chars().all(|c| matches!(c, ' '..='~' | '\t' | '\n' | '\r'));
    (is_usual && !has_separator).then(|| text.trim())
}

fn int(subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [default, base] = arguments.bind(["default", "base"])?;
    let default = default.0.cloned().unwrap_or(Value::int(0));
    match subject.kind() {
        Kind::String(text) => {
            let text = numeral(text)?;
            let base = u32::try_from(base.int_or(10)?)
                .ok()
                .filter(|base| matches!(base, 2 | 8 | 10 | 16))?;
            match i64::from_str_radix(text, base) {
                Ok(number) => Some(Value::int(number)),
                Err(_) if base != 10 => None,
                Err(_) => text
                    .parse()
                    .map_or(Some(default), |number| python::truncate(number).map(Value::int)),
            }
        }
        Kind::Float(number) => python::truncate(number).map(Value::int),
        _ => Some(python::integer(subject).map_or(default, Value::int)),
    }
}

fn round(subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [precision, method] = arguments.bind(["precision", "method"])?;
    let precision = u8::try_from(precision.int_or(0)?).ok().filter(|precision| *precision <= 9)?;
    let number = python::float(subject)?;
    let scale = f64::from(10_u32.pow(precision.into()));
    let scaled = match method.text_or("common")? {
        "common" if python::integer(subject).is_some() => {
            return python::integer(subject).map(Value::int);
        }
        "common" => {
            return format!("{number:.0$}", precision.into()).parse().ok().map(Value::float);
        }
        "ceil" => (number * scale).ceil(),
        "floor" => (number * scale).floor(),
        _ => return None,
    };
    // Python rounds to an integer, which has no negative zero.
    Some(Value::float(python::float(&Value::int(python::truncate(scaled)?))? / scale))
}

fn bytes(size: &str) -> Option<Value> {
    let (number, unit) =
        size.split_at(size.find(|c| !matches!(c, '0'..='9' | '.')).unwrap_or(size.len()));
    let factor = match unit.trim_start_matches(' ') {
        "" | "B" => 1,
        "K" | "k" | "KB" => 1 << 10,
        "M" | "m" | "MB" => 1 << 20,
        "G" | "g" | "GB" => 1 << 30,
        "T" | "t" | "TB" => 1 << 40,
        _ => return None,
    };
    let number: f64 = number.parse().ok().filter(|_| !number.ends_with('.'))?;
    let factor = python::float(&Value::int(factor))?;
    python::truncate((number * factor).round_ties_even()).map(Value::int)
}
