//! JSON functions.

use serde_json::Value as Json;
use strata_value::{Key, Map, Value};

use super::check::{Check, Param};
use super::{Access, Builtin, Context, Outcome, text};
use crate::value::json_within;

pub(super) const TABLE: &[Builtin] = &[
    Builtin {
        name: "toJSON",
        access: Access::Deep,
        check: Check::Lists(&[&[Param::Any]], Param::Text),
        call: |cx, arguments| json_within(&arguments[0], Some(2), cx.budget).map(Value::string),
    },
    Builtin {
        name: "fromJSON",
        access: Access::Deep,
        check: Check::Lists(&[&[Param::Text]], Param::Any),
        call: from_json,
    },
];

fn from_json(cx: &mut Context<'_>, arguments: &[Value]) -> Outcome {
    let text = text("fromJSON", &arguments[0])?;
    cx.budget.text(text.len())?;
    let json = serde_json::from_str(text).map_err(|error: serde_json::Error| {
        // Report only the location: the string may be a secret.
        format!("invalid JSON at line {}, column {}", error.line(), error.column())
    })?;
    value(json, cx)
}

/// Converts parsed JSON, which is at most 128 levels deep. All numbers become floats.
fn value(json: Json, cx: &mut Context<'_>) -> Outcome {
    cx.budget.elements(1)?;
    Ok(match json {
        Json::Null => Value::NULL,
        Json::Bool(truth) => Value::bool(truth),
        Json::Number(n) => {
            Value::float(n.as_f64().ok_or("a number does not fit in a 64-bit float")?)
        }
        Json::String(text) => Value::string(text),
        Json::Array(elements) => {
            let elements: Result<Vec<_>, _> =
                elements.into_iter().map(|element| value(element, cx)).collect();
            Value::list(elements?)
        }
        Json::Object(entries) => {
            let entry = |(name, json): (String, Json)| Ok((Key::new(&name), value(json, cx)?));
            Value::map(entries.into_iter().map(entry).collect::<Result<Map, String>>()?)
        }
    })
}
