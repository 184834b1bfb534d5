//! Sprig's functions for strings and paths. Lengths and offsets count bytes, as in Go.

use strata_expr::value::string_of_bytes;
use strata_go::{path, unicode};
use strata_value::{Key, Map, Type, Value};

use super::{Call, Function, MANY, function};
use crate::go_template::{Result, printf};

pub(super) static TABLE: &[Function] = &[
    function("toString", 1..=1, |call| call.display(&call.arguments[0]).map(Value::string)),
    function("upper", 1..=1, |call| map_characters(call, unicode::to_upper)),
    function("lower", 1..=1, |call| map_characters(call, unicode::to_lower)),
    function("title", 1..=1, title),
    function("trim", 1..=1, |call| Ok(Value::text(call.text(0)?.trim()))),
    function("trimAll", 2..=2, |call| {
        with_two(call, |set, text| Value::text(text.trim_matches(|c| set.contains(c))))
    }),
    function("trimPrefix", 2..=2, |call| {
        with_two(call, |prefix, text| Value::text(text.trim_prefix(prefix)))
    }),
    function("trimSuffix", 2..=2, |call| {
        with_two(call, |suffix, text| Value::text(text.trim_suffix(suffix)))
    }),
    function("contains", 2..=2, |call| {
        with_two(call, |part, text| Value::bool(text.contains(part)))
    }),
    function("hasPrefix", 2..=2, |call| {
        with_two(call, |prefix, text| Value::bool(text.starts_with(prefix)))
    }),
    function("hasSuffix", 2..=2, |call| {
        with_two(call, |suffix, text| Value::bool(text.ends_with(suffix)))
    }),
    function("nospace", 1..=1, nospace),
    function("repeat", 2..=2, |call| repeat(call, &call.text(1)?).map(Value::string)),
    function("replace", 3..=3, |call| {
        replace(call, &call.text(2)?, &call.text(0)?, &call.text(1)?).map(Value::string)
    }),
    function("indent", 2..=2, |call| indent(call).map(Value::string)),
    function("nindent", 2..=2, |call| Ok(Value::string(format!("\n{}", indent(call)?)))),
    function("trunc", 2..=2, trunc),
    function("substr", 3..=3, substr),
    function("plural", 3..=3, |call| {
        let (one, many) = (call.text(0)?, call.text(1)?);
        Ok(Value::string(if call.integer(2)? == 1 { one } else { many }))
    }),
    function("cat", 0..=MANY, |call| words(call, str::to_owned)),
    function("quote", 0..=MANY, |call| words(call, printf::quote)),
    function("squote", 0..=MANY, |call| words(call, |word| format!("'{word}'"))),
    function("splitList", 2..=2, |call| split(call, usize::MAX)),
    function("split", 2..=2, |call| Ok(numbered(&split(call, usize::MAX)?))),
    function("splitn", 3..=3, |call| {
        let most = call.integer(1)?.try_into().unwrap_or(usize::MAX);
        Ok(numbered(&split(call, most)?))
    }),
    function("base", 1..=1, |call| Ok(Value::text(path::base(&call.text(0)?)))),
    function("dir", 1..=1, |call| Ok(Value::string(path::dir(&call.text(0)?)))),
    function("clean", 1..=1, |call| Ok(Value::string(path::clean(&call.text(0)?)))),
    function("isAbs", 1..=1, |call| Ok(Value::bool(call.text(0)?.starts_with('/')))),
    function("ext", 1..=1, |call| {
        let path = call.text(0)?;
        let last = &path[path.rfind(['.', '/']).unwrap_or(path.len())..];
        Ok(Value::text(if last.starts_with('.') { last } else { "" }))
    }),
];

fn with_two(call: &Call<'_>, apply: fn(&str, &str) -> Value) -> Result<Value> {
    Ok(apply(&call.text(0)?, &call.text(1)?))
}

fn map_characters(call: &Call<'_>, map: fn(char) -> char) -> Result<Value> {
    Ok(Value::string(call.text(0)?.chars().map(map).collect::<String>()))
}

/// Follows `strings.Title`, for which `_` and punctuation outside ASCII do not start a word.
fn title(call: &Call<'_>) -> Result<Value> {
    let mut out = String::new();
    let mut starts_word = true;
    for c in call.text(0)?.chars() {
        out.push(if starts_word { unicode::to_title(c) } else { c });
        starts_word = c.is_whitespace() || c.is_ascii() && !c.is_ascii_alphanumeric() && c != '_';
    }
    Ok(Value::string(out))
}

fn nospace(call: &Call<'_>) -> Result<Value> {
    let text = call.text(0)?;
    if !text.is_ascii() {
        // Sprig reads the bytes as characters, which garbles them.
        return Err(call.error("only supports ASCII (use `replace`)"));
    }
    Ok(Value::string(text.replace(char::is_whitespace, "")))
}

/// The count is the first argument.
fn repeat(call: &Call<'_>, text: &str) -> Result<String> {
    let count = call.count(0)?;
    call.state.spend_bytes(text.len().saturating_mul(count))?;
    Ok(text.repeat(count))
}

fn replace(call: &Call<'_>, text: &str, old: &str, new: &str) -> Result<String> {
    call.state.check_length(text.matches(old).count().saturating_mul(new.len()))?;
    Ok(text.replace(old, new))
}

fn indent(call: &Call<'_>) -> Result<String> {
    let margin = repeat(call, " ")?;
    let lines = replace(call, &call.text(1)?, "\n", &format!("\n{margin}"))?;
    Ok(margin + &lines)
}

/// A negative length keeps the end.
fn trunc(call: &Call<'_>) -> Result<Value> {
    let (length, bytes) = (call.integer(0)?, call.bytes(1)?);
    let kept = bytes.len().min(length.unsigned_abs().try_into().unwrap_or(usize::MAX));
    let start = if length < 0 { bytes.len() - kept } else { 0 };
    Ok(string_of_bytes(bytes[start..start + kept].to_vec()))
}

fn substr(call: &Call<'_>) -> Result<Value> {
    let bytes = call.bytes(2)?;
    let start = usize::try_from(call.integer(0)?).ok();
    let end = usize::try_from(call.integer(1)?).ok();
    // Sprig limits the end to the string only if the start is not negative.
    let part = match start {
        Some(start) => bytes.get(start..end.unwrap_or(usize::MAX).min(bytes.len())),
        None => end.and_then(|end| bytes.get(..end)),
    };
    Ok(string_of_bytes(part.ok_or_else(|| call.error("got a range outside the string"))?.to_vec()))
}

fn words(call: &Call<'_>, wrap: fn(&str) -> String) -> Result<Value> {
    let mut words = call.display_each(call.arguments)?;
    for word in &mut words {
        *word = wrap(word);
    }
    Ok(Value::string(words.join(" ")))
}

/// Splits the last argument at the first, into at most `most` parts (`strings.SplitN`).
fn split(call: &Call<'_>, most: usize) -> Result<Value> {
    let (separator, text) = (call.text(0)?, call.text(call.arguments.len() - 1)?);
    if !separator.is_empty() {
        return call.strings(&mut text.splitn(most, &separator));
    }
    // Rust also splits before the first character and after the last one.
    let parts = text.splitn(most.saturating_add(1), "").skip(1);
    call.strings(&mut parts.filter(|part| !part.is_empty()))
}

/// Converts `[a b]` to `map[_0:a _1:b]`.
fn numbered(parts: &Value) -> Value {
    let mut entries = Vec::new();
    for (at, part) in parts.as_seq().into_iter().flat_map(|parts| parts.iter()).enumerate() {
        entries.push((Key::new(&format!("_{at}")), part.clone()));
    }
    Value::map(Map::from_iter(entries).with_element_type(Type::String))
}
