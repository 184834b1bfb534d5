//! Durations in nanoseconds, as in Go's [`time`](https://pkg.go.dev/time#Duration) package.
//!
//! See [`calendar`](crate::calendar) for dates.

use std::fmt::{self, Write as _};

const MICROSECOND: u64 = 1000;
const MILLISECOND: u64 = 1000 * MICROSECOND;
const SECOND: u64 = 1000 * MILLISECOND;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const MAX_MAGNITUDE: u64 = i64::MIN.unsigned_abs();

/// Why a string is not a valid duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DurationError {
    /// The string is empty, or a unit has no number.
    MissingNumber,
    /// A number has no unit.
    MissingUnit,
    /// A unit is not `ns`, `us`, `µs`, `ms`, `s`, `m` or `h`.
    UnknownUnit,
    /// The nanoseconds do not fit in an `i64`.
    Overflow,
}

impl fmt::Display for DurationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::MissingNumber => "expected a number followed by a unit",
            Self::MissingUnit => "expected a unit after the number",
            Self::UnknownUnit => "unknown unit",
            Self::Overflow => "it is longer than 292 years",
        })
    }
}

impl std::error::Error for DurationError {}

/// Parses a duration such as `1h30m`, `-1.5s` or `0` into nanoseconds (`time.ParseDuration`).
pub fn parse_duration(text: &str) -> Result<i64, DurationError> {
    let mut rest = text.trim_prefix(['+', '-']);
    if rest == "0" {
        return Ok(0);
    }
    let mut total = take_term(&mut rest)?;
    while !rest.is_empty() {
        total = total.saturating_add(take_term(&mut rest)?);
    }
    let signed = if text.starts_with('-') { -i128::from(total) } else { i128::from(total) };
    i64::try_from(signed).map_err(|_| DurationError::Overflow)
}

/// Formats nanoseconds as `1h30m0s`, `1.5s`, `20ms`, `3µs`, `7ns` or `0s` (`Duration.String`).
pub fn format_duration(nanoseconds: i64) -> String {
    let mut out = String::from(if nanoseconds < 0 { "-" } else { "" });
    let n = nanoseconds.unsigned_abs();
    if n >= HOUR {
        _ = write!(out, "{}h", n / HOUR);
    }
    if n >= MINUTE {
        _ = write!(out, "{}m", n % HOUR / MINUTE);
    }
    let (unit, name) = match n {
        1..MICROSECOND => (1, "ns"),
        MICROSECOND..MILLISECOND => (MICROSECOND, "µs"),
        MILLISECOND..SECOND => (MILLISECOND, "ms"),
        _ => (SECOND, "s"),
    };
    let places = unit.ilog10() as usize;
    _ = write!(out, "{}.{:0places$}", n % MINUTE / unit, n % unit);
    out.truncate(out.trim_end_matches('0').trim_end_matches('.').len());
    out + name
}

/// Consumes one number with its unit and returns its nanoseconds, saturating on overflow.
fn take_term(rest: &mut &str) -> Result<u64, DurationError> {
    let (whole, after) = split_digits(rest);
    let (fraction, after) = after.strip_prefix('.').map_or(("", after), split_digits);
    if whole.is_empty() && fraction.is_empty() {
        return Err(DurationError::MissingNumber);
    }
    let end = after.find(|c: char| c == '.' || c.is_ascii_digit()).unwrap_or(after.len());
    let unit = match &after[..end] {
        "ns" => 1,
        // The micro sign and the Greek letter mu.
        "us" | "\u{b5}s" | "\u{3bc}s" => MICROSECOND,
        "ms" => MILLISECOND,
        "s" => SECOND,
        "m" => MINUTE,
        "h" => HOUR,
        "" => return Err(DurationError::MissingUnit),
        _ => return Err(DurationError::UnknownUnit),
    };
    *rest = &after[end..];
    let whole = if whole.is_empty() { 0 } else { whole.parse().unwrap_or(u64::MAX) };
    Ok(unit.saturating_mul(whole).saturating_add(fraction_of(unit, fraction)))
}

fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

/// Go computes this in floating point, from the digits that fit in 63 bits. Exact arithmetic would
/// sometimes differ by a nanosecond.
#[expect(
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "rounds as Go does; the product is between zero and the unit"
)]
fn fraction_of(unit: u64, digits: &str) -> u64 {
    let (mut numerator, mut denominator) = (0u64, 1.0);
    for digit in digits.bytes() {
        let next = numerator.saturating_mul(10).saturating_add(u64::from(digit - b'0'));
        if next > MAX_MAGNITUDE {
            break;
        }
        (numerator, denominator) = (next, denominator * 10.0);
    }
    (numerator as f64 * (unit as f64 / denominator)) as u64
}
