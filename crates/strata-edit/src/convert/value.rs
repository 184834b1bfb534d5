//! Writes values as HCL.

use strata_syntax::{MAX_DEPTH, is_identifier};
use strata_value::{CapsuleData, Kind, Map, Value, json};

use crate::edit::ValueError;
use crate::format::format;
use crate::quote::quote_into;

/// Writes a value as a formatted expression, with lists on one line and one object item per line.
///
/// Numbers, strings and key order are preserved exactly.
pub fn value_to_expression(value: &Value) -> Result<String, ValueError> {
    let mut out = String::new();
    write_source(value, &mut out)?;
    Ok(format(&out).into_owned())
}

/// An unquoted `for` would start a `for` expression.
fn is_bare_key(key: &str) -> bool {
    is_identifier(key) && key != "for"
}

/// Writes a map as a body with one attribute per line. Returns `None` if a key is not an
/// identifier.
pub fn map_to_body(map: &Map) -> Option<Result<String, ValueError>> {
    let names = map.iter().all(|entry| is_identifier(&entry.key.to_string()));
    names.then(|| {
        let mut out = String::new();
        for entry in map {
            out.extend([&*entry.key.to_string(), " = "]);
            write_source(&entry.value, &mut out)?;
            out.push('\n');
        }
        Ok(format(&out).into_owned())
    })
}

/// Writes unformatted source. Newlines only occur between tokens, so it is safe to indent.
pub(crate) fn write_source(value: &Value, out: &mut String) -> Result<(), ValueError> {
    if value.depth() >= MAX_DEPTH { Err(ValueError::TooDeep) } else { expression(value, out) }
}

fn expression(value: &Value, out: &mut String) -> Result<(), ValueError> {
    match value.kind() {
        Kind::Null => out.push_str("null"),
        Kind::String(text) => quote_into(text, out),
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => {
            out.push('[');
            for (at, element) in list.iter().enumerate() {
                if at > 0 {
                    out.push_str(", ");
                }
                expression(element, out)?;
            }
            out.push(']');
        }
        Kind::Map(map) | Kind::Object(map) if map.is_empty() => out.push_str("{}"),
        Kind::Map(map) | Kind::Object(map) => {
            out.push_str("{\n");
            for entry in map {
                out.extend([&*key(&entry.key.to_string()), " = "]);
                expression(&entry.value, out)?;
                out.push('\n');
            }
            out.push('}');
        }
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => quote_into(text, out),
            CapsuleData::Bytes(_) => return Err(ValueError::Bytes),
        },
        Kind::Unknown(_) => return Err(ValueError::Unknown),
        Kind::Marked(_) => return Err(ValueError::Marked),
        Kind::Bool(_) | Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            let text = json::write(value, &json::Options::default());
            out.push_str(&text.map_err(|_| ValueError::NotFinite)?);
        }
    }
    Ok(())
}

/// Quotes an object key if necessary.
pub(crate) fn key(text: &str) -> String {
    if is_bare_key(text) {
        return text.to_owned();
    }
    let mut quoted = String::new();
    quote_into(text, &mut quoted);
    quoted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(json: &str, expected: &str) {
        let value = json::parse(json).expect("JSON");
        assert_eq!(value_to_expression(&value).as_deref(), Ok(expected));
    }

    #[test]
    fn scalars_are_exact() {
        check("123456789012345678901234567890", "123456789012345678901234567890");
        check("-0.125", "-0.125");
        check("null", "null");
        check(r#""${a}""#, "\"$${a}\"");
    }

    #[test]
    fn objects_have_one_item_per_line() {
        check(
            r#"{"a b":1,"c":{"d":[{"e":1}]},"x":1,"long":[2,[3]],"for":{}}"#,
            "{\n  \"a b\" = 1\n  c = {\n    d = [{\n      e = 1\n    }]\n  }\n  x     = 1\n  \
             long  = [2, [3]]\n  \"for\" = {}\n}",
        );
    }

    #[test]
    fn lists_of_objects_are_formatted() {
        check(r#"[{"a":1},{"b":2}]"#, "[{\n  a = 1\n  }, {\n  b = 2\n}]");
    }

    #[test]
    fn unrepresentable_values_are_errors() {
        let marked = Value::string("s3cret").marked(strata_value::Marks::SENSITIVE);
        let error = value_to_expression(&Value::list(vec![marked])).expect_err("it is secret");
        assert_eq!(error, ValueError::Marked);
        assert!(!error.to_string().contains("s3cret"));
        assert_eq!(value_to_expression(&Value::float(f64::NAN)), Err(ValueError::NotFinite));
    }
}
