//! How Python tests, compares, iterates and prints data.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt::Write;

use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::limits::{MAX_BYTES, MAX_ELEMENTS};
use super::special;
use crate::tagged;

/// A float holds every integer up to this one.
const MAX_EXACT: i64 = 1 << 53;

pub(super) fn string(text: &str) -> Value {
    Value::string(text)
}

pub(super) fn character(c: char) -> Value {
    string(c.encode_utf8(&mut [0; 4]))
}

pub(super) fn count(count: usize) -> Value {
    Value::int(i64::try_from(count).unwrap_or(i64::MAX))
}

pub(super) fn strings<'t>(parts: impl Iterator<Item = &'t str>) -> Value {
    Value::list(parts.map(string).collect::<Vec<_>>())
}

pub(super) fn is_listed(name: &str, names: &str) -> bool {
    names.match_indices(name).any(|(at, _)| {
        let is_whole = (at == 0 || names[..at].ends_with(' '))
            && matches!(names.as_bytes().get(at + name.len()), None | Some(b' '));
        is_whole && !name.contains(' ')
    })
}

pub(super) fn is_space(c: char) -> bool {
    c.is_whitespace() || matches!(c, '\x1c'..='\x1f')
}

/// Whether it is plain data without elements or characters.
pub(super) fn is_atom(value: &Value) -> bool {
    matches!(value.kind(), Kind::Null | Kind::Bool(_) | Kind::Int(_) | Kind::Float(_))
}

pub(super) fn is_scalar(value: &Value) -> bool {
    is_atom(value) || value.as_str().is_some()
}

/// Whether the operators of Python's own types apply to it.
pub(super) fn is_data(value: &Value) -> bool {
    is_scalar(value) || matches!(value.kind(), Kind::List(_) | Kind::Tuple(_) | Kind::Map(_))
}

pub(super) fn integer(value: &Value) -> Option<i64> {
    value.as_int().or(value.as_bool().map(i64::from))
}

/// Converts a number, unless that loses digits or it is not finite.
#[expect(clippy::cast_precision_loss, reason = "the range is checked")]
pub(super) fn float(value: &Value) -> Option<f64> {
    match value.kind() {
        Kind::Float(number) => number.is_finite().then_some(number),
        _ => integer(value)
            .filter(|number| (-MAX_EXACT..=MAX_EXACT).contains(number))
            .map(|number| number as f64),
    }
}

pub(super) fn truncate(number: f64) -> Option<i64> {
    (number.abs() < 9e18).then_some(number as i64)
}

pub(super) fn truth(value: &Value) -> Option<bool> {
    match value.kind() {
        Kind::Null => Some(false),
        Kind::Float(number) => Some(number != 0.0),
        Kind::Bool(_) | Kind::Int(_) => Some(integer(value)? != 0),
        Kind::String(text) => Some(!text.is_empty()),
        _ => Some(length(value)? > 0),
    }
}

pub(super) fn length(value: &Value) -> Option<usize> {
    match value.kind() {
        Kind::String(text) => Some(text.chars().count()),
        Kind::List(elements) | Kind::Tuple(elements) | Kind::Set(elements) => Some(elements.len()),
        Kind::Map(map) => Some(map.len()),
        _ => None,
    }
}

/// Unlike [`Value::as_seq`], this refuses a list of unknown order.
pub(super) fn sequence(value: &Value) -> Option<&[Value]> {
    match value.kind() {
        Kind::List(elements) | Kind::Tuple(elements) => Some(elements),
        _ => None,
    }
}

pub(super) fn elements(value: &Value) -> Option<Vec<Value>> {
    match value.kind() {
        Kind::String(text) if text.len() <= MAX_ELEMENTS => {
            Some(text.chars().map(character).collect())
        }
        Kind::Map(map) => Some(map.iter().map(|entry| entry.key.to_value()).collect()),
        Kind::Capsule(_) => {
            let mut bounds =
                tagged::text_of(special::RANGE, value)?.split(' ').flat_map(str::parse);
            Some(
                range(bounds.next()?, bounds.next()?, bounds.next()?)?
                    .into_iter()
                    .map(Value::int)
                    .collect(),
            )
        }
        _ => sequence(value).map(<[Value]>::to_vec),
    }
}

pub(super) fn range(start: i64, end: i64, step: i64) -> Option<Vec<i64>> {
    let distance = if step < 0 { start.checked_sub(end)? } else { end.checked_sub(start)? };
    let count = distance.max(0).unsigned_abs().div_ceil(step.unsigned_abs().max(1));
    let count = i64::try_from(count).ok().filter(|_| count <= MAX_ELEMENTS as u64)?;
    Some((0..count).map(|index| start + index * step).collect())
}

/// Returns a form that is equal for exactly the resolved values that are equal in Python, such as `1`, `1.0` and `True`.
pub(super) fn identity(value: &Value) -> Option<Value> {
    Some(match value.kind() {
        Kind::Null | Kind::Int(_) | Kind::String(_) => value.clone(),
        Kind::Bool(flag) => Value::int(i64::from(flag)),
        Kind::Float(number) if number.fract() == 0.0 => Value::int(truncate(number)?),
        Kind::Float(number) if number.is_finite() => value.clone(),
        Kind::List(elements) => Value::list(identities(elements)?),
        Kind::Tuple(elements) => Value::tuple(identities(elements)?),
        Kind::Map(map) => {
            let mut entries = Vec::with_capacity(map.len());
            for entry in map {
                let key = if entry.key.is_text() {
                    entry.key
                } else {
                    Key::of(&identity(&entry.key.to_value())?)
                };
                entries.push(Entry { key, value: identity(&entry.value)?, ..*entry });
            }
            Value::map(entries)
        }
        _ if special::is(special::OMIT, value) => value.clone(),
        _ => return None,
    })
}

pub(super) fn identities(values: &[Value]) -> Option<Vec<Value>> {
    values.iter().map(identity).collect()
}

pub(super) fn equal(left: &Value, right: &Value) -> Option<bool> {
    if let (Some(left), Some(right)) = (left.as_str(), right.as_str()) {
        return Some(left == right);
    }
    Some(identity(left)? == identity(right)?)
}

pub(super) fn order(left: &Value, right: &Value) -> Option<Ordering> {
    match (left.kind(), right.kind()) {
        (Kind::String(left), Kind::String(right)) => Some(left.as_str().cmp(right)),
        (Kind::Int(left), Kind::Int(right)) => Some(left.cmp(&right)),
        (Kind::List(left), Kind::List(right)) | (Kind::Tuple(left), Kind::Tuple(right)) => {
            for (left, right) in left.iter().zip(right) {
                if !equal(left, right)? {
                    return order(left, right);
                }
            }
            Some(left.len().cmp(&right.len()))
        }
        _ => float(left)?.partial_cmp(&float(right)?),
    }
}

/// Finds a scalar key.
pub(super) fn get<'m>(map: &'m Map, key: &Value) -> Option<&'m Value> {
    if let Some(text) = key.as_str() {
        return map.get(Key::known(text)?);
    }
    let found = map
        .iter()
        .find(|entry| !entry.key.is_text() && equal(&entry.key.to_value(), key) == Some(true));
    Some(&found?.value)
}

/// A repeated key keeps its first place and its last value.
pub(super) fn map(pairs: impl IntoIterator<Item = (Value, Value)>) -> Option<Value> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut places = hashbrown::HashMap::new();
    for (key, value) in pairs {
        // Keys are never freed, so a long one is refused.
        if !is_scalar(&key) || key.text_len() > 1000 {
            return None;
        }
        let place = *places.entry(identity(&key)?).or_insert(entries.len());
        match entries.get_mut(place) {
            Some(entry) => entry.value = value,
            None => entries.push(Entry { key: Key::of(&key), key_origin: Origin::NONE, value }),
        }
    }
    Some(Value::map(entries))
}

pub(super) fn pairs(map: &Map) -> impl Iterator<Item = (Value, Value)> {
    map.iter().map(|entry| (entry.key.to_value(), entry.value.clone()))
}

/// Python's `str`.
pub(super) fn text(value: &Value) -> Option<Cow<'_, str>> {
    if let Some(text) = value.as_str().or(special::text(value)) {
        return Some(Cow::Borrowed(text));
    }
    let mut out = String::new();
    represent(value, &mut out)?;
    Some(Cow::Owned(out))
}

/// Python's `repr`.
fn represent(value: &Value, out: &mut String) -> Option<()> {
    match value.kind() {
        Kind::Null => out.push_str("None"),
        Kind::Bool(flag) => out.push_str(if flag { "True" } else { "False" }),
        Kind::Int(number) => write!(out, "{number}").ok()?,
        Kind::Float(number) => out.push_str(&float_text(number)?),
        Kind::String(text) => quote(text, out)?,
        Kind::List(elements) | Kind::Tuple(elements) => {
            let is_list = matches!(value.kind(), Kind::List(_));
            out.push(if is_list { '[' } else { '(' });
            for (index, element) in elements.iter().enumerate() {
                out.push_str(if index == 0 { "" } else { ", " });
                represent(element, out)?;
            }
            out.push_str(if is_list {
                "]"
            } else if elements.len() == 1 {
                ",)"
            } else {
                ")"
            });
        }
        Kind::Map(map) => {
            out.push('{');
            for (index, (key, value)) in pairs(map).enumerate() {
                out.push_str(if index == 0 { "" } else { ", " });
                represent(&key, out)?;
                out.push_str(": ");
                represent(&value, out)?;
            }
            out.push('}');
        }
        _ => return None,
    }
    (out.len() <= MAX_BYTES).then_some(())
}

fn quote(text: &str, out: &mut String) -> Option<()> {
    let mark = if text.contains('\'') && !text.contains('"') { '"' } else { '\'' };
    out.push(mark);
    for c in text.chars() {
        match c {
            '\n' | '\r' | '\t' | '\\' => out.extend(c.escape_default()),
            _ if c == mark => out.extend(['\\', c]),
            ' '..='~' | '¡'..='¬' | '®'..='ÿ' => out.push(c),
            '\0'..='\u{ad}' => write!(out, "\\x{:02x}", u32::from(c)).ok()?,
            _ if c.is_alphanumeric() => out.push(c),
            // Whether Python escapes the others depends on its tables of Unicode.
            _ => return None,
        }
    }
    out.push(mark);
    Some(())
}

pub(super) fn float_text(number: f64) -> Option<String> {
    let scientific = format!("{number:e}");
    let (digits, exponent) = scientific.split_once('e')?;
    let exponent: i32 = exponent.parse().ok()?;
    Some(if (-4..16).contains(&exponent) {
        format!("{number:?}")
    } else {
        format!("{digits}e{exponent:+03}")
    })
}
