//! Plain scalars as read by zclconf/go-cty-yaml 1.2, which implements Terraform's `yamldecode`.
//!
//! Numbers follow the core schema and booleans follow YAML 1.1 (type repository, `bool`).
//! Timestamps become RFC 3339 strings. Sources: that library's `resolve.go`, and
//! `terraform console` 1.11.

use strata_go::calendar::days_of_month;
use strata_value::Value;

use super::core;
use super::scalar::{Scalar, ScalarError};
use super::tags::Tag;

pub(super) fn scalar(text: &str) -> Result<Scalar<'_>, ScalarError> {
    Ok(match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => Scalar::Bool(true),
        "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => Scalar::Bool(false),
        _ => match core::scalar(text)? {
            Scalar::Text(text) => match timestamp(text) {
                Some(time) => Scalar::Time(time),
                None => Scalar::Text(text),
            },
            scalar => scalar,
        },
    })
}

/// Whether the tag is allowed on a scalar.
pub(super) fn has(tag: &Tag) -> bool {
    let name = tag.yaml_name();
    matches!(name, Some("str" | "binary" | "null" | "timestamp" | "bool" | "int" | "float"))
}

/// Returns `None` if the scalar does not match its tag.
pub(super) fn tagged(tag: &Tag, text: &str, is_plain: bool) -> Option<Value> {
    let name = tag.yaml_name().unwrap_or_default();
    // Bytes stay Base64, since there is no type for them.
    if matches!(name, "str" | "binary") || !is_plain {
        return Some(Value::string(text));
    }
    match name {
        "null" => Some(Value::NULL),
        "timestamp" => timestamp(text).map(Value::string),
        "bool" => resolved(text).filter(|value| value.as_bool().is_some()),
        // Underscores between digits are only allowed with a tag.
        _ => resolved(&text.replace('_', "")).filter(|value| value.as_number().is_some()),
    }
}

fn resolved(text: &str) -> Option<Value> {
    scalar(text).ok().map(Scalar::into_value)
}

/// Converts a timestamp (<https://yaml.org/type/timestamp.html>) to RFC 3339, dropping fractional
/// seconds. As in the reference, a time after a space cannot have a zone.
fn timestamp(text: &str) -> Option<String> {
    let (year, rest) = text.split_once('-')?;
    let (month, rest) = rest.split_once('-')?;
    let (day, time) = rest.split_at(rest.find(['T', 't', ' ']).unwrap_or(rest.len()));
    if year.len() != 4 || !year.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    let month = field(month, 1..=12)?;
    let day = field(day, 1..=days_of_month(year.parse().ok()?, month))?;
    let date = format!("{year}-{month:02}-{day:02}");
    if time.is_empty() {
        return Some(format!("{date}T00:00:00Z"));
    }
    let (time, zone) = if let Some(time) = time.strip_prefix(' ') {
        (time, "Z".to_owned())
    } else {
        let (time, offset) = time[1..].split_at(time[1..].find(['Z', '+', '-'])?);
        (time, zone(offset)?)
    };
    let (hour, rest) = time.split_once(':')?;
    let (minute, rest) = rest.split_once(':')?;
    let (second, fraction) = rest.split_once(['.', ',']).unwrap_or((rest, "0"));
    if fraction.is_empty() || !fraction.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    let (hour, minute, second) =
        (field(hour, 0..=23)?, field(minute, 0..=59)?, field(second, 0..=59)?);
    Some(format!("{date}T{hour:02}:{minute:02}:{second:02}{zone}"))
}

/// Parses `Z` or `±HH:MM`.
fn zone(offset: &str) -> Option<String> {
    if offset == "Z" {
        return Some(offset.to_owned());
    }
    let (hours, minutes) = offset.get(1..)?.split_once(':')?;
    let is_valid = hours.len() == 2 && minutes.len() == 2;
    let offset_minutes = field(hours, 0..=24)? * 60 + field(minutes, 0..=59)?;
    let zone = if offset_minutes == 0 { "Z" } else { offset };
    is_valid.then(|| zone.to_owned())
}

/// Parses one or two digits.
fn field(digits: &str, range: std::ops::RangeInclusive<i64>) -> Option<i64> {
    let is_number = matches!(digits.len(), 1 | 2) && digits.bytes().all(|b| b.is_ascii_digit());
    let number = digits.parse().ok().filter(|_| is_number)?;
    range.contains(&number).then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values come from `terraform console` 1.11.
    #[test]
    fn scalars_match_terraform() {
        for (text, expected) in [
            ("", Value::NULL),
            ("Null", Value::NULL),
            ("yes", Value::bool(true)),
            ("On", Value::bool(true)),
            ("N", Value::bool(false)),
            ("yEs", Value::string("yEs")),
            ("007", Value::int(7)),
            ("0x1F", Value::int(31)),
            ("-0x1F", Value::string("-0x1F")),
            ("1_000", Value::string("1_000")),
            ("12:30:45", Value::string("12:30:45")),
            ("2019-01-01", Value::string("2019-01-01T00:00:00Z")),
            ("2019-1-1T1:2:3.5+01:00", Value::string("2019-01-01T01:02:03+01:00")),
            ("2019-01-01 10:00:00.5", Value::string("2019-01-01T10:00:00Z")),
            ("2019-01-01 10:00:00 +02:00", Value::string("2019-01-01 10:00:00 +02:00")),
            ("2001-02-30", Value::string("2001-02-30")),
            ("2019-01-01T10:00", Value::string("2019-01-01T10:00")),
            ("2019-01-01T10:00:60Z", Value::string("2019-01-01T10:00:60Z")),
        ] {
            assert_eq!(resolved(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn tags_decide_what_plain_scalars_are() {
        let tagged = |name: &str, text: &str, is_plain| {
            let tag = Tag { name: format!("{}{name}", super::super::tags::YAML), at: 0..0 };
            tagged(&tag, text, is_plain)
        };
        assert_eq!(tagged("int", "1_000", true), Some(Value::int(1000)));
        assert_eq!(tagged("int", "5", false), Some(Value::string("5")));
        assert_eq!(tagged("str", "yes", true), Some(Value::string("yes")));
        assert_eq!(tagged("binary", "aGk=", true), Some(Value::string("aGk=")));
        assert_eq!(tagged("bool", "maybe", true), None);
    }
}
