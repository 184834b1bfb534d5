//! Expr's own value types, represented as capsules.
//!
//! | type | capsule | data |
//! | --- | --- | --- |
//! | time | `time` | RFC 3339 with nanoseconds, then the zone in brackets if it has a name other than UTC |
//! | duration | `duration` | nanoseconds in decimal |
//! | time zone | `location` | its name |
//! | bytes | `bytes` | the bytes |
//! | string that is not UTF-8 | `text` | the bytes |
//! | month, day of the week | `time.Month`, `time.Weekday` | the number in decimal |

mod json;
pub(crate) mod layout;
pub(crate) mod methods;
mod text;
mod time;
mod zone;

pub(crate) use json::json_within;
pub use json::{json, plain};
pub(crate) use methods::{as_zone, zone};
pub(crate) use time::{Time, as_time, time};
pub(crate) use zone::Zone;

use strata_value::{Capsule, CapsuleData, Kind, Value};

pub use text::{
    MAX_TEXT, TextLimit, duration_text, float_text, named_number_text, time_text, write_text,
};

/// The type name of times.
pub const TIME: &str = "time";
/// The type name of durations.
pub const DURATION: &str = "duration";
/// The type name of time zones.
pub const LOCATION: &str = "location";
/// The type name of bytes.
pub const BYTES: &str = "bytes";
/// The type name of strings that are not valid UTF-8.
pub const RAW_TEXT: &str = "text";
/// The type name of months.
pub const MONTH: &str = "time.Month";
/// The type name of weekdays. Sunday is 0.
pub const WEEKDAY: &str = "time.Weekday";

/// Creates a byte string.
pub fn bytes(bytes: impl Into<Box<[u8]>>) -> Value {
    Value::capsule(Capsule { type_name: BYTES, data: CapsuleData::Bytes(bytes.into()) })
}

/// Returns the content of an unmarked byte string.
pub fn as_bytes(value: &Value) -> Option<&[u8]> {
    data(value, BYTES).and_then(|data| match data {
        CapsuleData::Bytes(bytes) => Some(&**bytes),
        CapsuleData::Text(_) => None,
    })
}

/// Creates a string, or a [`RAW_TEXT`] capsule if the bytes are not valid UTF-8.
pub fn string_of_bytes(bytes: Vec<u8>) -> Value {
    match String::from_utf8(bytes) {
        Ok(text) => Value::string(text),
        Err(error) => Value::capsule(Capsule {
            type_name: RAW_TEXT,
            data: CapsuleData::Bytes(error.into_bytes().into()),
        }),
    }
}

/// Returns the bytes of an unmarked string, whether or not it is valid UTF-8.
pub fn string_bytes(value: &Value) -> Option<&[u8]> {
    match value.kind() {
        Kind::String(text) => Some(text.as_bytes()),
        _ => match data(value, RAW_TEXT)? {
            CapsuleData::Bytes(bytes) => Some(bytes),
            CapsuleData::Text(_) => None,
        },
    }
}

/// Creates a duration.
pub fn duration(nanoseconds: i64) -> Value {
    text_capsule(DURATION, nanoseconds.to_string())
}

/// Returns an unmarked duration in nanoseconds.
pub fn as_duration(value: &Value) -> Option<i64> {
    text_of(value, DURATION)?.parse().ok()
}

/// Creates a time zone without checking that it exists.
pub fn location(name: &str) -> Value {
    text_capsule(LOCATION, name.to_owned())
}

/// Returns the name of an unmarked time zone.
pub fn as_location(value: &Value) -> Option<&str> {
    text_of(value, LOCATION)
}

/// Creates a time from its [capsule data](self), without validating it.
pub fn time_of_text(text: &str) -> Value {
    text_capsule(TIME, text.to_owned())
}

/// Returns the [capsule data](self) of an unmarked time.
pub fn as_time_text(value: &Value) -> Option<&str> {
    text_of(value, TIME)
}

/// Creates a [`MONTH`] (1 to 12) or a [`WEEKDAY`] (Sunday is 0).
pub fn named_number(type_name: &'static str, number: i64) -> Value {
    text_capsule(type_name, number.to_string())
}

/// Returns the type name and number of an unmarked month or weekday.
pub fn as_named_number(value: &Value) -> Option<(&'static str, i64)> {
    let Kind::Capsule(capsule) = value.kind() else { return None };
    let name = capsule.type_name;
    (name == MONTH || name == WEEKDAY).then(|| Some((name, text_of(value, name)?.parse().ok()?)))?
}

fn text_capsule(type_name: &'static str, text: String) -> Value {
    Value::capsule(Capsule { type_name, data: CapsuleData::Text(text.into()) })
}

fn text_of<'a>(value: &'a Value, type_name: &str) -> Option<&'a str> {
    match data(value, type_name)? {
        CapsuleData::Text(text) => Some(text),
        CapsuleData::Bytes(_) => None,
    }
}

fn data<'a>(value: &'a Value, type_name: &str) -> Option<&'a CapsuleData> {
    match value.kind() {
        Kind::Capsule(capsule) if capsule.type_name == type_name => Some(&capsule.data),
        _ => None,
    }
}
