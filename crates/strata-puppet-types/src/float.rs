//! `Float.new` and `Numeric.new`.

use strata_value::Value;

use super::convert::{named, no_such_arguments, only_named};
use super::error::Reason;
use super::integer::absolute;
use super::numeral::{Numeral, is_digits};
use super::view::{View, view};
use super::{timespan, timestamp};

/// Converts a number, boolean, time or string. The argument `true` takes the absolute value. The
/// named form is a hash with `from` and `abs`.
pub(super) fn new_float(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    with_arguments(value, arguments, |from| match from {
        View::Float(n) => Ok(Value::float(*n)),
        View::Int(n) => {
            #[expect(
                clippy::cast_precision_loss,
                reason = "rounding to the nearest float is intended"
            )]
            let n = *n as f64;
            Ok(Value::float(n))
        }
        View::BigInt(n) => Ok(Value::float(n.to_f64().value())),
        View::Bool(b) => Ok(Value::float(f64::from(u8::from(*b)))),
        View::Timestamp(text) => seconds(timestamp::from_text(text)),
        View::Timespan(text) => seconds(timespan::from_text(text)),
        // A quirk of Puppet 7 and 8, kept so that the same data fails here.
        View::Text("0") => {
            Err("Puppet cannot convert the string `0`; write `0.0` or the number 0".into())
        }
        View::Text(text) => float_of_text(text).map(Value::float).ok_or_else(expected_text),
        _ => Err(expected_value()),
    })
}

/// Converts to an integer or a float, depending on the notation. Arguments are as for `Float`.
pub(super) fn new_numeric(value: &View<'_>, arguments: &[Value]) -> Result<Value, Reason> {
    with_arguments(value, arguments, |from| match from {
        View::Float(n) => Ok(Value::float(*n)),
        View::Int(n) => Ok(Value::int(*n)),
        View::BigInt(n) => Ok(Value::big(strata_value::BigNumber::Integer((*n).clone()))),
        View::Bool(b) => Ok(Value::int(i64::from(*b))),
        View::Timestamp(text) => seconds(timestamp::from_text(text)),
        View::Timespan(text) => seconds(timespan::from_text(text)),
        View::Text(text) => numeric_of_text(text).ok_or_else(expected_text),
        _ => Err(expected_value()),
    })
}

fn expected_text() -> Reason {
    "the string is not a number such as `1.5`, `42`, `1e-3` or `0x2a`".into()
}

fn expected_value() -> Reason {
    "expected a number, a boolean, a time or a numeric string".into()
}

fn with_arguments(
    value: &View<'_>,
    arguments: &[Value],
    number: impl Fn(&View<'_>) -> Result<Value, Reason>,
) -> Result<Value, Reason> {
    let (made, abs) = match (value, arguments) {
        (View::Hash(map), []) => {
            only_named(map, &["from", "abs"])?;
            let from = named(map, "from").ok_or("the argument hash needs the key `from`")?;
            (number(&view(from))?, named(map, "abs"))
        }
        (value, []) => (number(value)?, None),
        (value, [abs]) => (number(value)?, Some(abs)),
        _ => return Err(known_arguments()),
    };
    match abs.map(view) {
        None | Some(View::Bool(false)) => Ok(made),
        Some(View::Bool(true)) => Ok(absolute(&made)),
        Some(_) => Err(known_arguments()),
    }
}

fn known_arguments() -> Reason {
    no_such_arguments("a boolean (absolute value)")
}

/// Decimal digits without a leading zero.
fn is_plain(digits: &str) -> bool {
    is_digits(digits) && (digits.len() == 1 || !digits.starts_with('0'))
}

/// `0` and octal digits.
fn is_octal(digits: &str) -> bool {
    digits.len() > 1 && digits.starts_with('0') && digits.bytes().all(|b| matches!(b, b'0'..=b'7'))
}

fn is_hex(digits: &str) -> bool {
    !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_hexdigit())
}

fn float_of_text(text: &str) -> Option<f64> {
    let numeral = Numeral::new(text)?;
    if let Some(digits) = numeral.after("0x") {
        let value = numeral.integer(digits, 16).filter(|_| is_hex(digits))?;
        return to_float(&value);
    }
    if let Some(digits) = numeral.after("0b") {
        // Puppet only recognizes the prefix at the very start.
        let value = numeral.integer(digits, 2).filter(|_| text.starts_with('0'))?;
        return to_float(&value);
    }
    let valid = numeral.is_decimal(is_plain) || is_octal(numeral.digits);
    valid.then(|| numeral.float(numeral.digits))?
}

/// Parses a float-like string by Puppet's rules for number literals.
fn numeric_of_text(text: &str) -> Option<Value> {
    let numeral = Numeral::new(text)?;
    if let Some(digits) = numeral.after("0x") {
        return numeral.integer(digits, 16).filter(|_| is_hex(digits));
    }
    if let Some(digits) = numeral.after("0b") {
        return numeral.integer(digits, 2).filter(|_| text.starts_with('0'));
    }
    if is_octal(numeral.digits) {
        return numeral.integer(numeral.digits, 8);
    }
    if is_plain(numeral.digits) {
        return numeral.integer(numeral.digits, 10);
    }
    let float = numeral.is_decimal(is_plain).then(|| numeral.float(numeral.digits))??;
    // Puppet rejects infinity, and zero with an exponent.
    let mantissa = numeral.digits.split_once(['e', 'E']).map(|(mantissa, _)| mantissa);
    let zero = mantissa.is_some_and(|m| m.bytes().all(|b| matches!(b, b'0' | b'.')));
    (float.is_finite() && !zero).then(|| Value::float(float))
}

fn to_float(value: &Value) -> Option<f64> {
    match view(value) {
        #[expect(clippy::cast_precision_loss, reason = "rounding to the nearest float is intended")]
        View::Int(n) => Some(n as f64),
        View::BigInt(n) => Some(n.to_f64().value()),
        _ => None,
    }
}

fn seconds(nanoseconds: Option<i128>) -> Result<Value, Reason> {
    let nanoseconds = nanoseconds.ok_or("the time is invalid")?;
    #[expect(clippy::cast_precision_loss, reason = "rounding to the nearest float is intended")]
    let seconds = nanoseconds as f64 / 1e9;
    Ok(Value::float(seconds))
}
