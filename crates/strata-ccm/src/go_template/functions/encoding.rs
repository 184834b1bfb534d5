//! Functions that escape, encode and hash.

use std::fmt::Write as _;

use base64ct::{Base64, Encoding as _};
use sha2::{Digest as _, Sha256};
use strata_expr::value::{json, string_of_bytes};
use strata_go::{unicode, url};
use strata_value::{Kind, Value};

use super::builtin::print;
use super::{Call, Function, MANY, function};
use crate::go_template::Result;
use crate::jet::Writer;

pub(super) static TABLE: &[Function] = &[
    function("html", 0..=MANY, |call| escape(call, |text| Writer::SafeHtml.escape(text))),
    function("js", 0..=MANY, |call| escape(call, javascript)),
    function("urlquery", 0..=MANY, |call| escape(call, url::query_escape)),
    function("b64enc", 1..=1, |call| Ok(Value::string(Base64::encode_string(&call.bytes(0)?)))),
    function("b64dec", 1..=1, |call| {
        let bytes = Base64::decode_vec(&call.text(0)?.replace(['\r', '\n'], ""));
        bytes.map(string_of_bytes).map_err(|_| call.error("got a string that is not base64"))
    }),
    function("sha256sum", 1..=1, |call| {
        Ok(Value::string(hex::encode(Sha256::digest(call.bytes(0)?))))
    }),
    function("toJson", 1..=1, |call| to_json(call, None).map(Value::string)),
    function("toPrettyJson", 1..=1, |call| to_json(call, Some(2)).map(Value::string)),
    function("toRawJson", 1..=1, to_raw_json),
    function("fromJson", 1..=1, |call| Ok(from_json(call)?.unwrap_or(Value::NULL))),
    function("mustFromJson", 1..=1, |call| {
        from_json(call)?.ok_or_else(|| call.error("got a string that is not JSON"))
    }),
];

fn escape(call: &Call<'_>, escape: fn(&str) -> String) -> Result<Value> {
    let mut values = call.arguments.to_vec();
    for value in &mut values {
        if call.open(value).is_null() {
            *value = Value::text("<no value>");
        }
    }
    Ok(Value::string(escape(&print(call, &values)?)))
}

/// Follows `template.JSEscapeString`, which escapes other characters than Jet's `safeJs`.
fn javascript(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        if "\\'\"".contains(c) {
            out.extend(['\\', c]);
        } else if "<>&=".contains(c) || c != '\x7f' && !unicode::is_print(c) {
            _ = write!(out, "\\u{:04X}", u32::from(c));
        } else {
            out.push(c);
        }
    }
    out
}

fn to_json(call: &Call<'_>, indent: Option<usize>) -> Result<String> {
    json(&call.open_deep(&call.arguments[0])?, indent)
}

/// Writes JSON that leaves `<`, `>` and `&` as they are.
fn to_raw_json(call: &Call<'_>) -> Result<Value> {
    // Splitting at escaped backslashes keeps a literal `\u003c` in the data intact.
    let mut pieces = Vec::new();
    for piece in to_json(call, None)?.split(r"\\") {
        pieces.push(piece.replace(r"\u003c", "<").replace(r"\u003e", ">").replace(r"\u0026", "&"));
    }
    Ok(Value::string(pieces.join(r"\\")))
}

fn from_json(call: &Call<'_>) -> Result<Option<Value>> {
    match strata_value::json::parse(&call.text(0)?) {
        Ok(value) => decoded(call, &value).map(Some),
        Err(_) => Ok(None),
    }
}

/// Go decodes every number as a float, and every object as a map that `set` can change.
fn decoded(call: &Call<'_>, value: &Value) -> Result<Value> {
    call.state.enter()?;
    let result = match value.kind() {
        Kind::Int(_) | Kind::Big(_) => Value::float(value.as_f64().unwrap_or_default()),
        Kind::List(list) | Kind::Tuple(list) => {
            let mut elements = Vec::new();
            for element in list {
                elements.push(decoded(call, element)?);
            }
            Value::list(elements)
        }
        Kind::Map(map) | Kind::Object(map) => {
            let mut entries = Vec::new();
            for entry in map {
                entries.push((entry.key, decoded(call, &entry.value)?));
            }
            call.state.dictionary(entries.into_iter().collect())
        }
        _ => value.clone(),
    };
    call.state.leave();
    Ok(result)
}
