//! The value encoding of the CCM vectors: JSON that distinguishes integers from floats, plus
//! objects with a `$` key for types that JSON lacks.

use base64ct::{Base64, Encoding as _};
use serde_json::{Map as JsonMap, Value as Json};
use strata_expr::value::{
    MONTH, WEEKDAY, bytes, duration, location, named_number, string_of_bytes, time_of_text,
};
use strata_value::{BigNumber, Key, Kind, Map, Number, Value};

/// The keys that mark a special form. Any other object is a map.
const FORMS: &[&str] =
    &["$float", "$duration", "$time", "$location", "$bytes", "$str_b64", "$enum", "$pairs"];

pub(super) fn read(json: &Json) -> Result<Value, String> {
    Ok(match json {
        Json::Null => Value::NULL,
        Json::Bool(b) => Value::bool(*b),
        Json::Number(n) => match (n.as_i64(), n.as_u64(), n.as_f64()) {
            (Some(n), ..) => Value::int(n),
            (None, Some(n), _) => Value::big(BigNumber::Integer(n.into())),
            (None, None, Some(n)) => Value::float(n),
            _ => return Err(format!("invalid number {n}")),
        },
        Json::String(text) => Value::string(text.as_str()),
        Json::Array(elements) => {
            Value::list(elements.iter().map(read).collect::<Result<Vec<_>, _>>()?)
        }
        Json::Object(object) => match object.iter().next() {
            Some((name, of)) if FORMS.contains(&name.as_str()) => special(name, of, object)?,
            _ => {
                let entry = |(k, v): (&String, &Json)| Ok((Key::new(k), read(v)?));
                Value::map(object.iter().map(entry).collect::<Result<Map, String>>()?)
            }
        },
    })
}

pub(super) fn variables(json: &Json) -> Result<Map, String> {
    let map = read(json)?;
    map.as_map().cloned().ok_or_else(|| format!("{json} is not an object of variables"))
}

fn special(name: &str, of: &Json, object: &JsonMap<String, Json>) -> Result<Value, String> {
    let text = || of.as_str().ok_or_else(|| format!("{name} needs a string"));
    let decoded = || Base64::decode_vec(text()?).map_err(|e| format!("{name}: {e}"));
    Ok(match name {
        "$float" => match text()? {
            "NaN" => Value::float(f64::NAN),
            "+Inf" => Value::float(f64::INFINITY),
            "-Inf" => Value::float(f64::NEG_INFINITY),
            other => return Err(format!("unknown float {other}")),
        },
        "$duration" => duration(of.as_i64().ok_or("a duration needs an integer")?),
        "$time" => time_of_text(text()?),
        "$location" => location(text()?),
        "$bytes" => bytes(decoded()?),
        "$str_b64" => string_of_bytes(decoded()?),
        "$enum" => {
            let number = object.get("value").and_then(Json::as_i64).ok_or("$enum needs a value")?;
            match text()? {
                MONTH => named_number(MONTH, number),
                WEEKDAY => named_number(WEEKDAY, number),
                other => return Err(format!("unknown enum {other}")),
            }
        }
        "$pairs" => {
            let pairs = of.as_array().ok_or("$pairs needs a list")?;
            let entry = |pair: &Json| Ok((Key::of(&read(&pair[0])?), read(&pair[1])?));
            Value::map(pairs.iter().map(entry).collect::<Result<Map, String>>()?)
        }
        _ => return Err(format!("unknown form {name}")),
    })
}

/// Compares a value with a recorded one. Types must match, but map order is ignored.
pub(super) fn compare(actual: &Value, expected: &Json) -> Result<(), String> {
    let expected = read(expected)?;
    if same(actual, &expected) {
        Ok(())
    } else {
        Err(format!("got {actual:?}, recorded {expected:?}"))
    }
}

/// Whether two values are equal and have the same type.
pub(super) fn same(a: &Value, b: &Value) -> bool {
    match (a.kind(), b.kind()) {
        (Kind::List(_) | Kind::Tuple(_), Kind::List(_)) => {
            let (Some(a), Some(b)) = (a.as_seq(), b.as_seq()) else { return false };
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same(a, b))
        }
        (Kind::Map(a) | Kind::Object(a), Kind::Map(b)) => {
            a.len() == b.len() && a.iter().all(|e| b.get(e.key).is_some_and(|v| same(&e.value, v)))
        }
        // Here NaN equals itself, and 0.0 differs from -0.0.
        (Kind::Float(x), Kind::Float(y)) => x.to_bits() == y.to_bits() || x.is_nan() && y.is_nan(),
        _ => match (a.as_number(), b.as_number()) {
            (Some(Number::Int(a)), Some(Number::Int(b))) => a == b,
            _ => a == b,
        },
    }
}
