//! How Helm reads an unquoted scalar that YAML 1.2 reads as a string or an integer.
//!
//! Helm uses go-yaml 2. That has the booleans of YAML 1.1 and the integers of Go, and ignores each
//! underscore in a number. Dates and `12:30` stay strings.

use strata_value::{BigNumber, Kind, Value};

/// Returns the value that Helm reads for a scalar, given its text in the file.
pub(crate) fn read(value: &Value, written: Option<&str>) -> Value {
    match written.and_then(unquoted) {
        Some(other) if may_differ(value) => other,
        _ => value.clone(),
    }
}

/// Whether the reading depends on the spelling. An integer may be written as `0644`.
pub(crate) fn may_differ(value: &Value) -> bool {
    matches!(value.kind(), Kind::Int(_) | Kind::Big(BigNumber::Integer(_)))
        || value.as_str().and_then(unquoted).is_some()
}

/// Whether a scalar is hexadecimal and exceeds 64 bits, as a hash or the address of a wallet does.
pub(super) fn is_long_hex(text: &str) -> bool {
    text.strip_prefix("0x").is_some_and(|digits| {
        digits.trim_start_matches('0').len() > 16 && digits.chars().all(|c| c.is_ascii_hexdigit())
    })
}

/// Returns what Helm reads, or `None` if that is the string that YAML 1.2 reads too.
fn unquoted(text: &str) -> Option<Value> {
    match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => Some(Value::bool(true)),
        "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => Some(Value::bool(false)),
        _ if is_long_hex(text) => Some(Value::string(text)),
        _ if text.starts_with(|c: char| c.is_ascii_digit() || c == '+' || c == '-') => {
            number(&text.replace('_', ""))
        }
        _ => None,
    }
}

fn number(text: &str) -> Option<Value> {
    // `089` is not octal, so it is decimal after all.
    if let Some(integer) = with_base(text).or_else(|| text.parse().ok()) {
        return Some(Value::int(integer));
    }
    // Rust would also take `-inf`.
    let float: f64 = text.parse().ok()?;
    float.is_finite().then(|| Value::float(float))
}

/// Parses an integer whose leading zero announces its base.
fn with_base(text: &str) -> Option<i64> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let after_zero = unsigned.strip_prefix('0')?;
    let (radix, digits) = match after_zero.split_at_checked(1)? {
        ("x" | "X", digits) => (16, digits),
        ("o" | "O", digits) => (8, digits),
        ("b" | "B", digits) => (2, digits),
        _ => (8, after_zero),
    };
    if digits.starts_with(['+', '-']) {
        return None;
    }
    let size = i64::from_str_radix(digits, radix).ok()?;
    Some(if text.starts_with('-') { -size } else { size })
}

#[cfg(test)]
mod tests {
    use strata_value::Value;

    use super::unquoted;

    #[test]
    fn helm_has_more_booleans_and_numbers() {
        assert_eq!(unquoted("Off"), Some(Value::bool(false)));
        assert_eq!(unquoted("1_0.5"), Some(Value::float(10.5)));
        for (text, number) in
            [("0644", 420), ("089", 89), ("0", 0), ("1_000", 1000), ("-0X1f", -31), ("0b11", 3)]
        {
            assert_eq!(unquoted(text), Some(Value::int(number)), "{text}");
        }
        for text in ["oFF", "12:30", "2026-01-01", "_1", "-inf", "0x", "0-1", "1.2.3", "0é"] {
            assert_eq!(unquoted(text), None, "{text}");
        }
    }
}
