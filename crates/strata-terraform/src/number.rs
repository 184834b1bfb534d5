//! Prints numbers by HCL's rules.

use strata_value::{BigNumber, Kind, Value};

/// Converts numbers so that they print with all their digits. In HCL, `1` equals `1.0`, and
/// precision exceeds 64 bits.
pub fn exact_numbers(value: &Value) -> Value {
    value.map_leaves(exact)
}

fn exact(value: &Value) -> Option<Value> {
    match value.kind() {
        // HCL has one zero, and a whole number is written without a fraction.
        Kind::Float(0.0) => return Some(Value::int(0).at(value.origin())),
        Kind::Float(n) if n.is_finite() => {}
        Kind::Big(_) => {}
        _ => return None,
    }
    let number = BigNumber::from_decimal(&value.number_text()?)?;
    Some(Value::big(number).at(value.origin()))
}

#[cfg(test)]
mod tests {
    use strata_value::json;

    use super::*;

    #[track_caller]
    fn check(number: &str, expected: &str) {
        let value =
            exact_numbers(&Value::tuple(vec![Value::parse_number(number).expect("a number")]));
        let text = json::write(&value, &json::Options::default()).expect("JSON");
        assert_eq!(text, format!("[{expected}]"));
    }

    #[test]
    fn every_digit_is_printed() {
        check("1e20", "100000000000000000000");
        check("1180591620717411303424", "1180591620717411303424");
        check("0.1", "0.1");
        check("-0.5", "-0.5");
        check("1e-7", "0.0000001");
        check("3.0", "3");
        check("-0", "0");
    }
}
