//! Parsing integers in bases 2 to 62.

use dashu_int::IBig;
use strata_value::{Type, Value};

use super::argument::{text, whole_number};
use super::number::failed;
use crate::evaluate::spend_in_function;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) const TABLE: &[Builtin] = &[Builtin::new(
    "parseint",
    "Parses a whole number in the given base.",
    &[
        Parameter::new("number", ParameterType::Any, "A string of digits with an optional sign."),
        Parameter::new(
            "base",
            ParameterType::Number,
            "The base, from 2 to 62; above 36, upper-case letters follow the lower-case ones.",
        ),
    ],
    Body::Computed { result: parse_int_type, body: parse_int },
)];

fn parse_int_type(args: &[Value]) -> Result<Type, FunctionError> {
    let ty = args.first().map_or(Type::Dynamic, Value::ty);
    if ty != Type::String {
        let message = format!("a string is required, not {}", ty.friendly_name());
        return Err(FunctionError::argument(0, message));
    }
    Ok(Type::Number)
}

/// More digits are an error. Even in base 2, this many exceed the range of numbers.
const MAX_DIGITS: usize = 50_000;

fn parse_int(args: &[Value]) -> Result<Value, FunctionError> {
    parse_int_type(args)?;
    let digits = text(args, 0)?;
    let base = args.get(1).and_then(whole_number).and_then(|base| u32::try_from(base).ok());
    let Some(base @ 2..=62) = base else {
        return Err(FunctionError::argument(1, "the base must be a whole number from 2 to 62"));
    };
    if base <= 36
        && let Ok(small) = i64::from_str_radix(digits, base)
    {
        return Ok(Value::count(small));
    }
    if digits.len() > MAX_DIGITS {
        return Err(FunctionError::argument(0, format!("more than {MAX_DIGITS} digits")));
    }
    // Parsing is quadratic, because each digit multiplies the whole number so far.
    spend_in_function((digits.len() as u64).pow(2) / 4000)?;
    let number = integer(digits, base).ok_or_else(|| {
        FunctionError::argument(0, format!("not a valid whole number in base {base}"))
            .detail(format!("the string is {digits:?}"))
    })?;
    Value::from_integer(number).map_err(|e| FunctionError { argument: Some(0), ..failed(&e) })
}

fn integer(text: &str, base: u32) -> Option<IBig> {
    let digits = text.trim_prefix(['-', '+']);
    if digits.is_empty() {
        return None;
    }
    let mut number = IBig::ZERO;
    for byte in digits.bytes() {
        let digit = match byte {
            b'0'..=b'9' => byte - b'0',
            b'a'..=b'z' => byte - b'a' + 10,
            b'A'..=b'Z' if base <= 36 => byte - b'A' + 10,
            b'A'..=b'Z' => byte - b'A' + 36,
            _ => return None,
        };
        if u32::from(digit) >= base {
            return None;
        }
        number = number * base + digit;
    }
    Some(if text.starts_with('-') { -number } else { number })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(digits: &str, base: i64) -> Result<String, FunctionError> {
        let number = parse_int(&[Value::string(digits), Value::int(base)])?;
        Ok(number.number_text().expect("a number"))
    }

    #[test]
    fn integers_are_read_in_every_base() {
        assert_eq!(parsed("zZ", 62).as_deref(), Ok("2231"));
        assert_eq!(parsed("-FF", 16).as_deref(), Ok("-255"));
        assert_eq!(
            parsed("ffffffffffffffffffffffff", 16).as_deref(),
            Ok("79228162514264337593543950335")
        );
        assert_eq!(parsed("+007", 8).as_deref(), Ok("7"));
        for (digits, base) in [("", 10), ("-", 10), ("2", 2), ("1_0", 10), ("0x1f", 16), ("٣", 10)]
        {
            assert_eq!(
                parsed(digits, base).expect_err("not a number").argument,
                Some(0),
                "{digits}"
            );
        }
        assert_eq!(parsed("1", 63).expect_err("invalid base").argument, Some(1));
        assert!(parsed(&"1".repeat(60_000), 2).is_err());
    }
}
