//! Go's predefined functions, CCM's functions, and Sprig's functions for defaults.

use std::cmp::Ordering;

use strata_expr::missing::StandIn;
use strata_expr::value::string_bytes;
use strata_value::{Key, Kind, Type, Value};

use super::{Call, Function, MANY, function, length};
use crate::go_template::{Result, printf};

pub(super) static TABLE: &[Function] = &[
    // The renderer calls these two only if no earlier argument decides.
    function("and", 1..=MANY, last_argument),
    function("or", 1..=MANY, last_argument),
    function("not", 1..=1, is_empty),
    function("eq", 2..=MANY, |call| equals_any(call).map(Value::bool)),
    function("ne", 2..=2, |call| Ok(Value::bool(!equals_any(call)?))),
    function("lt", 2..=2, |call| Ok(Value::bool(order(call)?.is_lt()))),
    function("le", 2..=2, |call| Ok(Value::bool(order(call)?.is_le()))),
    function("gt", 2..=2, |call| Ok(Value::bool(order(call)?.is_gt()))),
    function("ge", 2..=2, |call| Ok(Value::bool(order(call)?.is_ge()))),
    function("len", 1..=1, len),
    function("index", 1..=MANY, index),
    function("call", 1..=MANY, |call| Err(call.mismatch(0, "a function"))),
    function("print", 0..=MANY, |call| print(call, call.arguments).map(Value::string)),
    function("println", 0..=MANY, println),
    function("printf", 1..=MANY, format),
    function("lookup", 1..=2, of_environment),
    function("readFile", 1..=1, of_environment),
    function("file", 1..=1, of_environment),
    function("kvGet", 2..=2, of_environment),
    function("registrations", 4..=4, of_environment),
    function("jet", 1..=3, of_environment),
    function("render", 2..=2, of_environment),
    function("write", 2..=2, write),
    function("env", 1..=1, env),
    function("fail", 1..=1, fail),
    function("empty", 1..=1, is_empty),
    function("default", 1..=MANY, default),
    function("coalesce", 0..=MANY, |call| Ok(first_true(call).unwrap_or(Value::NULL))),
    function("any", 0..=MANY, |call| Ok(Value::bool(first_true(call).is_some()))),
    function("all", 0..=MANY, |call| {
        Ok(Value::bool(call.arguments.iter().all(|value| call.is_true(value))))
    }),
    function("ternary", 3..=3, ternary),
    function("kindOf", 1..=1, |call| kind(call, 0).map(Value::text)),
    function("kindIs", 2..=2, kind_is),
];

#[expect(clippy::unnecessary_wraps, reason = "the signature of every function")]
fn last_argument(call: &Call<'_>) -> Result<Value> {
    Ok(call.arguments[call.arguments.len() - 1].clone())
}

#[expect(clippy::unnecessary_wraps, reason = "the signature of every function")]
fn is_empty(call: &Call<'_>) -> Result<Value> {
    Ok(Value::bool(!call.is_true(&call.arguments[0])))
}

fn equals_any(call: &Call<'_>) -> Result<bool> {
    let left = call.get(0);
    for at in 1..call.arguments.len() {
        let right = call.get(at);
        let is_equal = match (left.kind(), right.kind()) {
            (Kind::Null, _) | (_, Kind::Null) => left.is_null() && right.is_null(),
            (Kind::Bool(a), Kind::Bool(b)) => a == b,
            _ => compare(call, &left, &right)?.is_eq(),
        };
        if is_equal {
            return Ok(true);
        }
    }
    Ok(false)
}

fn order(call: &Call<'_>) -> Result<Ordering> {
    compare(call, &call.get(0), &call.get(1))
}

fn compare(call: &Call<'_>, left: &Value, right: &Value) -> Result<Ordering> {
    if let (Some(a), Some(b)) = (string_bytes(left), string_bytes(right)) {
        call.state.spend_bytes(a.len().min(b.len()))?;
        return Ok(a.cmp(b));
    }
    match (left.kind(), right.kind()) {
        (Kind::Int(a), Kind::Int(b)) => Ok(a.cmp(&b)),
        // Go's `gt` is "not less or equal", so NaN is greater than everything.
        (Kind::Float(a), Kind::Float(b)) => Ok(a.partial_cmp(&b).unwrap_or(Ordering::Greater)),
        (Kind::Int(_), Kind::Float(_)) | (Kind::Float(_), Kind::Int(_)) => {
            Err(call.error("cannot compare an integer with a float (convert one with `float64`)"))
        }
        _ => {
            let kinds = format!("{} with {}", left.kind_phrase(), right.kind_phrase());
            Err(call.error(&format!("cannot compare {kinds}")))
        }
    }
}

fn len(call: &Call<'_>) -> Result<Value> {
    let count = length(&call.get(0)).ok_or_else(|| call.mismatch(0, "a string, list or map"))?;
    Ok(Value::int(count.try_into().unwrap_or(i64::MAX)))
}

fn index(call: &Call<'_>) -> Result<Value> {
    if call.get(0).is_null() {
        return Err(call.mismatch(0, "a string, list or map"));
    }
    let out_of_range = || call.error("got an index that is out of range");
    let mut found = call.arguments[0].clone();
    for at in 1..call.arguments.len() {
        let outer = call.open(&found);
        let position = || usize::try_from(call.integer(at)?).map_err(|_| out_of_range());
        found = if let Some(map) = outer.as_map() {
            let key = Key::known(&call.text(at)?);
            // A missing key gives the zero value of the map's element type.
            let has_strings = map.element_type() == Some(&Type::String);
            let stand_in = if has_strings { StandIn::Empty } else { StandIn::Nil };
            let value = key.and_then(|key| map.get(key)).cloned();
            value.unwrap_or_else(|| call.absent(map, key, stand_in))
        } else if let Some(list) = outer.as_seq() {
            list.get(position()?).ok_or_else(out_of_range)?.clone()
        } else if let Some(bytes) = string_bytes(&outer) {
            Value::int((*bytes.get(position()?).ok_or_else(out_of_range)?).into())
        } else {
            return Err(call.error(&format!("cannot look into {}", outer.kind_phrase())));
        };
    }
    Ok(found)
}

/// Joins values as `fmt.Sprint` does: with a space where neither neighbor is a string.
pub(super) fn print(call: &Call<'_>, values: &[Value]) -> Result<String> {
    let mut out = String::new();
    let mut follows_string = true;
    for value in values {
        let is_string = call.open(value).as_str().is_some();
        if !is_string && !follows_string {
            out.push(' ');
        }
        out.push_str(&call.display(value)?);
        follows_string = is_string;
    }
    Ok(out)
}

fn println(call: &Call<'_>) -> Result<Value> {
    let mut words = Vec::new();
    for argument in call.arguments {
        words.push(call.display(argument)?);
    }
    Ok(Value::string(words.join(" ") + "\n"))
}

fn format(call: &Call<'_>) -> Result<Value> {
    let mut values = Vec::new();
    for argument in &call.arguments[1..] {
        values.push(call.open_deep(argument)?);
    }
    printf::printf(&call.text(0)?, &values, call.state).map(Value::string)
}

/// The environment gets the arguments with their marks, so that its errors can hide them.
fn of_environment(call: &Call<'_>) -> Result<Value> {
    let result = call.environment.call(call.name, call.arguments);
    result.unwrap_or_else(|| Err(call.error("is not available here")))
}

fn write(call: &Call<'_>) -> Result<Value> {
    // Opening the content here would mark the calling file, which does not contain it.
    let (content, _) = call.state.open(&call.arguments[1]);
    let bytes = string_bytes(&content).ok_or_else(|| call.mismatch(1, "a string"))?;
    call.state.spend_bytes(bytes.len())?;
    of_environment(call)
}

fn env(call: &Call<'_>) -> Result<Value> {
    let environ = call.open(call.environment.variable(Key::new("Environ")).unwrap_or(&Value::NULL));
    let environ = environ.as_map().cloned().unwrap_or_default();
    let key = Key::known(&call.text(0)?);
    let value = key.and_then(|key| environ.get(key)).cloned();
    Ok(value.unwrap_or_else(|| call.absent(&environ, key, StandIn::Empty)))
}

fn fail(call: &Call<'_>) -> Result<Value> {
    let message = call.text(0)?;
    if call.marks().is_empty() {
        return Err(message);
    }
    Err(call.error("was called; its message is hidden because it contains a secret"))
}

#[expect(clippy::unnecessary_wraps, reason = "the signature of every function")]
fn default(call: &Call<'_>) -> Result<Value> {
    let given = call.arguments.get(1).filter(|given| call.is_true(given));
    Ok(given.unwrap_or(&call.arguments[0]).clone())
}

fn first_true(call: &Call<'_>) -> Option<Value> {
    call.arguments.iter().find(|value| call.is_true(value)).cloned()
}

fn ternary(call: &Call<'_>) -> Result<Value> {
    let condition = call.get(2).as_bool().ok_or_else(|| call.mismatch(2, "a boolean"))?;
    Ok(call.arguments[usize::from(!condition)].clone())
}

/// Go has several kinds of integers, and which one a number gets depends on where it came from.
fn kind(call: &Call<'_>, at: usize) -> Result<&'static str> {
    Ok(match call.get(at).kind() {
        Kind::Null => "invalid",
        Kind::Bool(_) => "bool",
        Kind::Float(_) => "float64",
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => "slice",
        Kind::Map(_) | Kind::Object(_) => "map",
        Kind::Int(_) | Kind::Big(_) => {
            return Err(call.error("cannot tell Go's integer types apart"));
        }
        _ => "string",
    })
}

fn kind_is(call: &Call<'_>) -> Result<Value> {
    let expected = call.text(0)?;
    if call.get(1).as_int().is_some() && !expected.contains("int") {
        return Ok(Value::bool(false));
    }
    Ok(Value::bool(kind(call, 1)? == expected))
}
