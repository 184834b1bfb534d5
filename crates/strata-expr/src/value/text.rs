//! Converts values to strings, for interpolation and `string()`.
//!
//! | value | string |
//! | --- | --- |
//! | null, booleans, integers | `<nil>`, `true`, `42` |
//! | float | shortest form, with an exponent below 1e-4 and from 1e6 up: `0.5`, `100000`, `1e+06` |
//! | string | unchanged |
//! | list; map | `[a b]`; `map[k:v k2:v2]`, sorted by key |
//! | bytes | `[104 105]` |
//! | duration; time | `1h30m0s`; `2024-02-29 00:00:00 +0000 UTC` |
//! | time zone; month, day of the week | `Europe/Vienna`; `August`, `Monday` |
//!
//! This is Go's `%v`, which the reference uses (`conformance/ccm/behaviour.md` §1).

use std::fmt;

use strata_go::calendar::{MONTHS, WEEKDAYS};
use strata_go::fmt::{NIL, write_list, write_map};
pub use strata_go::{fmt::float as float_text, time::format_duration as duration_text};
use strata_value::{Key, Kind, Marks, Value};

use super::{
    MONTH, Time, WEEKDAY, as_bytes, as_duration, as_location, as_named_number, as_time_text,
    layout, string_bytes,
};

/// The maximum length of a value's string form: 16 MiB. A longer one is an error.
///
/// Values share their parts, so a small value can expand to a string of any length.
pub const MAX_TEXT: usize = 16 << 20;

/// The limit exceeded while converting a value to a string.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextLimit {
    /// The string is longer than [`MAX_TEXT`].
    Length,
    /// The value is nested deeper than [`Value::MAX_DEPTH`].
    Depth,
}

impl fmt::Display for TextLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Length => write!(f, "the string is longer than {MAX_TEXT} bytes"),
            Self::Depth => {
                write!(f, "the value is nested more than {} levels deep", Value::MAX_DEPTH)
            }
        }
    }
}

impl std::error::Error for TextLimit {}

/// Appends a value's string form and returns all its marks, including nested ones.
///
/// The output includes marked content, so the caller must put the marks on anything derived from
/// it. Fails once `out` exceeds [`MAX_TEXT`] bytes in total.
pub fn write_text(value: &Value, out: &mut Vec<u8>) -> Result<Marks, TextLimit> {
    if value.depth() > Value::MAX_DEPTH {
        return Err(TextLimit::Depth);
    }
    let (bare, marks) = value.unmark_deep();
    write(&bare, out)?;
    Ok(marks)
}

/// Formats a time's [capsule data](crate::value) as Go does: `2024-02-29 00:00:00.5 +0100 CET`.
///
/// An unnamed zone repeats the offset. A zero offset is UTC.
pub fn time_text(rfc3339: &str) -> String {
    match Time::of_text(rfc3339) {
        Some(time) => layout::format(layout::DEFAULT, &time),
        None => rfc3339.to_owned(),
    }
}

/// Returns the English name of a month (1 to 12) or weekday (Sunday is 0). As in Go, an
/// out-of-range number prints as `%!Month(13)`.
pub fn named_number_text(type_name: &str, number: i64) -> String {
    let (names, first, short): (&[&str], i64, &str) = match type_name {
        MONTH => (&MONTHS, 1, "Month"),
        WEEKDAY => (&WEEKDAYS, 0, "Weekday"),
        other => (&[], 0, other),
    };
    let index = number.checked_sub(first).and_then(|index| usize::try_from(index).ok());
    match index.and_then(|index| names.get(index)) {
        Some(name) => (*name).to_owned(),
        None => format!("%!{short}({number})"),
    }
}

fn write(value: &Value, out: &mut Vec<u8>) -> Result<(), TextLimit> {
    match value.kind() {
        Kind::Null => out.extend(NIL.as_bytes()),
        Kind::Bool(true) => out.extend(b"true"),
        Kind::Bool(false) => out.extend(b"false"),
        Kind::Float(n) => out.extend(float_text(n).as_bytes()),
        Kind::String(text) => out.extend(text.as_bytes()),
        Kind::List(elements) | Kind::Tuple(elements) | Kind::Set(elements) => {
            write_list(elements.iter(), out, write)?;
        }
        Kind::Map(map) | Kind::Object(map) => {
            let entries = map.sorted().into_iter().map(|entry| (entry.key, &entry.value));
            write_map(entries, out, write_key, write)?;
        }
        Kind::Int(_) | Kind::Big(_) => out.extend(value.number_text().unwrap_or_default().bytes()),
        Kind::Capsule(_) => write_capsule(value, out),
        Kind::Unknown(_) | Kind::Marked(_) => out.extend(b"<unknown>"),
    }
    if out.len() > MAX_TEXT { Err(TextLimit::Length) } else { Ok(()) }
}

fn write_key(key: Key, out: &mut Vec<u8>) -> Result<(), TextLimit> {
    match key.as_str() {
        Some(text) => out.extend(text.as_bytes()),
        None => write(&key.to_value(), out)?,
    }
    Ok(())
}

fn write_capsule(value: &Value, out: &mut Vec<u8>) {
    let text = if let Some(bytes) = as_bytes(value) {
        let numbers: Vec<String> = bytes.iter().map(u8::to_string).collect();
        format!("[{}]", numbers.join(" "))
    } else if let Some(nanoseconds) = as_duration(value) {
        duration_text(nanoseconds)
    } else if let Some(text) = as_time_text(value) {
        time_text(text)
    } else if let Some((type_name, number)) = as_named_number(value) {
        named_number_text(type_name, number)
    } else if let Some(name) = as_location(value) {
        name.to_owned()
    } else {
        out.extend(string_bytes(value).unwrap_or_default());
        return;
    };
    out.extend(text.bytes());
}

#[cfg(test)]
mod tests {
    use super::super::{
        MONTH, WEEKDAY, bytes, duration, named_number, string_of_bytes, time_of_text,
    };
    use super::*;

    #[track_caller]
    fn check(value: &Value, expected: &str) {
        let mut out = Vec::new();
        assert_eq!(write_text(value, &mut out), Ok(Marks::NONE));
        assert_eq!(String::from_utf8_lossy(&out), expected);
    }

    fn json(text: &str) -> Value {
        strata_value::json::parse(text).expect("JSON")
    }

    #[test]
    fn formats_plain_data() {
        check(&json(r#"[1, null, "a", 1.5, true]"#), "[1 <nil> a 1.5 true]");
        check(&json(r#"{"n": {"deep": [1]}, "k": "v"}"#), "map[k:v n:map[deep:[1]]]");
        check(&json("[[], {}]"), "[[] map[]]");
        check(&json("18446744073709551615"), "18446744073709551615");
    }

    #[test]
    fn formats_capsules() {
        check(&bytes(*b"hi"), "[104 105]");
        check(&duration(5_400_000_000_000), "1h30m0s");
        check(&time_of_text("2024-02-29T00:00:00Z"), "2024-02-29 00:00:00 +0000 UTC");
        check(&named_number(MONTH, 8), "August");
        check(&named_number(WEEKDAY, 0), "Sunday");
        check(&string_of_bytes(vec![b'a']), "a");
    }

    #[test]
    fn returns_the_marks_of_secrets() {
        let secret = Value::list(vec![Value::string("hunter2").marked(Marks::SENSITIVE)]);
        let mut out = Vec::new();
        assert_eq!(write_text(&secret, &mut out), Ok(Marks::SENSITIVE));
        assert_eq!(out, b"[hunter2]");
    }

    #[test]
    fn rejects_huge_and_deep_values() {
        let doubled = |v: Value, _| Value::list(vec![v.clone(), v]);
        let wide = (0..60).fold(Value::string("x".repeat(1 << 20)), doubled);
        assert_eq!(write_text(&wide, &mut Vec::new()), Err(TextLimit::Length));
        let deep = (0..100_000).fold(Value::int(1), |v, _| Value::list(vec![v]));
        assert_eq!(write_text(&deep, &mut Vec::new()), Err(TextLimit::Depth));
    }

    #[test]
    fn formats_times() {
        let texts = [
            ("2024-02-29T00:00:00Z", "2024-02-29 00:00:00 +0000 UTC"),
            ("2024-02-29T12:30:01.500Z", "2024-02-29 12:30:01.5 +0000 UTC"),
            ("2024-02-29T00:00:00.000000000+02:00", "2024-02-29 00:00:00 +0200 +0200"),
            ("2024-02-29T00:00:00+01:00[Europe/Vienna]", "2024-02-29 00:00:00 +0100 CET"),
        ];
        for (time, text) in texts {
            assert_eq!(time_text(time), text);
        }
    }

    #[test]
    fn formats_floats() {
        let texts = [
            (4.0, "4"),
            (-0.0, "-0"),
            (0.1, "0.1"),
            (0.0001, "0.0001"),
            (0.000_012_34, "1.234e-05"),
            (100_000.0, "100000"),
            (999_999.5, "999999.5"),
            (1_000_000.0, "1e+06"),
            (1_234_567.5, "1.2345675e+06"),
            (1e300, "1e+300"),
            (f64::INFINITY, "+Inf"),
            (f64::NEG_INFINITY, "-Inf"),
            (f64::NAN, "NaN"),
        ];
        for (number, text) in texts {
            assert_eq!(float_text(number), text);
        }
    }

    #[test]
    fn formats_durations() {
        let texts = [
            (0, "0s"),
            (7, "7ns"),
            (3_000, "3µs"),
            (1_500, "1.5µs"),
            (20_000_000, "20ms"),
            (1_500_000_000, "1.5s"),
            (60_000_000_000, "1m0s"),
            (5_400_000_000_000, "1h30m0s"),
            (-90_000_000_000, "-1m30s"),
            (i64::MIN, "-2562047h47m16.854775808s"),
        ];
        for (nanoseconds, text) in texts {
            assert_eq!(duration_text(nanoseconds), text);
        }
    }
}
