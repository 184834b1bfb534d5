//! Prints values.
//!
//! Actions print like Go's `%v`, with two exceptions. A top-level float has no exponent
//! (`10000000`, not `1e+07`), and bytes print as a string.

use strata_expr::value::{TextLimit, as_bytes, write_text};
use strata_go::strconv::{FloatFormat, format_float};
use strata_value::{Kind, Value};

#[derive(Debug)]
pub(super) enum Unprintable {
    TooLong,
    /// Describes the value that cannot be printed.
    Kind(&'static str),
}

/// Appends a value as an action prints it. The value must be unmarked at the top level.
pub(super) fn print(value: &Value, out: &mut String, limit: usize) -> Result<(), Unprintable> {
    if let Some(bytes) = as_bytes(value) {
        let text = std::str::from_utf8(bytes);
        return push(
            text.map_err(|_| Unprintable::Kind("bytes that are not valid UTF-8"))?,
            out,
            limit,
        );
    }
    match value.kind() {
        Kind::Float(number) => push(&format_float(number, FloatFormat::Fixed), out, limit),
        _ => write(value, out, limit),
    }
}

/// Appends a value as `%v` formats it.
pub(super) fn write(value: &Value, out: &mut String, limit: usize) -> Result<(), Unprintable> {
    if let Kind::String(text) = value.kind() {
        return push(text, out, limit);
    }
    let mut bytes = Vec::new();
    write_text(value, &mut bytes).map_err(|no| match no {
        TextLimit::Length => Unprintable::TooLong,
        TextLimit::Depth => Unprintable::Kind("a value that is nested too deeply"),
    })?;
    let text = String::from_utf8(bytes);
    push(&text.map_err(|_| Unprintable::Kind("a string that is not valid UTF-8"))?, out, limit)
}

fn push(text: &str, out: &mut String, limit: usize) -> Result<(), Unprintable> {
    if out.len() + text.len() > limit {
        return Err(Unprintable::TooLong);
    }
    out.push_str(text);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn floats_have_an_exponent_only_within_text() {
        for (number, printed, within) in [
            (1_000_000.0, "1000000", "1e+06"),
            (0.000_01, "0.00001", "1e-05"),
            (4.0, "4", "4"),
            (-0.0, "-0", "-0"),
            (f64::NEG_INFINITY, "-Inf", "-Inf"),
            (9_223_372_036_854_775_807.0, "9223372036854776000", "9.223372036854776e+18"),
        ] {
            let mut text = String::new();
            print(&Value::float(number), &mut text, 100).expect("floats are printable");
            assert_eq!(text, printed);
            text.clear();
            write(&Value::float(number), &mut text, 100).expect("floats are printable");
            assert_eq!(text, within);
        }
    }

    #[test]
    fn text_beyond_the_limit_is_refused() {
        let list = Value::list(vec![Value::string("abc"); 10]);
        assert!(matches!(write(&list, &mut String::new(), 20), Err(Unprintable::TooLong)));
    }
}
