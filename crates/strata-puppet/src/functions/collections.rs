//! Puppet's functions of arrays and hashes.

use std::cmp::Ordering;

use hashbrown::HashSet;
use strata_value::{Key, Origin, Value};

use super::Effect::{Digs, DigsDotted, JoinsLists, ReadsVariable};
use super::Flow::{Moves, Own, Reads};
use super::iteration::{items, results};
use super::{Builtin, Call, MANY, builtin};
use crate::ast::Variable;
use crate::eval::access::index;
use crate::eval::budget::check_length;
use crate::eval::stop::{Outcome, Stop};
use crate::opaque;
use crate::value::compare::ruby_order;
use crate::value::text::{Text, ruby};
use crate::value::{
    self, View, flattened, integer, is_undef, key_of, key_value, secrecy, type_phrase, view,
    without_secrecy,
};

pub(super) const ALL: &[Builtin] = &[
    builtin("keys", 1..=1, Moves, |call| Ok(value::array(call.hash(0)?.iter().map(key_value)))),
    builtin("values", 1..=1, Moves, |call| {
        Ok(value::array(call.hash(0)?.iter().map(|it| it.value.clone())))
    }),
    builtin("flatten", 0..=MANY, Own, flatten).with(JoinsLists),
    builtin("length", 1..=1, Moves, length).shallow(),
    builtin("size", 1..=1, Moves, length).shallow(),
    builtin("empty", 1..=1, Own, empty).shallow(),
    builtin("join", 1..=2, Own, join),
    builtin("sort", 1..=1, Reads, sort).with(JoinsLists),
    builtin("unique", 1..=1, Reads, unique).with(JoinsLists),
    builtin("dig", 1..=MANY, Own, |call| dig(call, call.get(0).clone(), &call.arguments[1..]))
        .with(Digs)
        .shallow(),
    builtin("get", 1..=3, Own, get).with(DigsDotted).shallow(),
    builtin("getvar", 1..=2, Own, getvar).with(ReadsVariable),
];

fn flatten(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let flat = flattened(call.arguments);
    if flat.iter().any(opaque::is_any) { Err(Stop::Unsupported) } else { Ok(Value::list(flat)) }
}

fn length(call: &mut Call<'_, '_>) -> Outcome<Value> {
    match call.view(0) {
        View::Array(list) => Ok(integer(list.len())),
        View::Hash(map) => Ok(integer(map.len())),
        View::String(text) => Ok(integer(text.chars().count())),
        _ => Err(call.wrong(0, "a collection or a String")),
    }
}

/// Like the result of a comparison, it is not a secret that a value is empty.
fn empty(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let subject = call.get(0).reveal(strata_value::Marks::SENSITIVE);
    Ok(Value::bool(match view(&subject) {
        View::Undef => true,
        View::Array(list) => list.is_empty(),
        View::Hash(map) => map.is_empty(),
        View::String(text) => text.is_empty(),
        View::Int(_) | View::Float(_) => false,
        View::Opaque if opaque::has_known_text(&subject) => false,
        _ => return Err(call.wrong(0, "a collection or a String")),
    }))
}

fn join(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let inputs = [call.get(0), call.get(1)];
    let checked = call.array(0).and_then(|_| call.string_or(1, ""));
    let separator = match checked {
        Err(Stop::Unsupported) => {
            return Ok(opaque::derived_string("join", &inputs).at(Origin::NONE));
        }
        checked => checked?,
    };
    let mut text = Text::default();
    join_into(call, inputs[0], separator, &mut text)?;
    let marks = secrecy(inputs[0].marks() | inputs[1].marks());
    if marks.is_empty() {
        return Ok(call.evaluator.texts.finish(&mut text));
    }
    Ok(text.into_value().marked(marks))
}

/// As in Ruby, an inner array is joined too, and an empty one leaves an empty place.
fn join_into(
    call: &mut Call<'_, '_>,
    value: &Value,
    separator: &str,
    text: &mut Text,
) -> Outcome<()> {
    let has_lines = call.evaluator.provenance.is_kept() && separator.contains('\n');
    let around: &[_] = if has_lines { &[Origin::at(call.span.start)] } else { &[] };
    let start = text.text.len();
    match view(value) {
        View::Array(list) => {
            for (at, element) in list.iter().enumerate() {
                if at > 0 {
                    let start = text.text.len();
                    text.text.push_str(separator);
                    call.evaluator.texts.note(text, start, &Value::NULL, around);
                }
                let element = element.clone().marked(secrecy(value.marks()));
                let element = call.evaluator.provenance.part_of(element, value);
                join_into(call, &element, separator, text)?;
                check_length(text.text.len(), call.span)?;
            }
            return Ok(());
        }
        View::String(_) => text.push(value),
        View::Opaque if value.unmark().0.as_str().is_some() => text.push(value),
        _ if opaque::is_in(value) => {
            text.push(&opaque::derived_string("join", &[value, call.get(1)]));
        }
        _ => text.push(&Value::string(ruby(value)).marked(secrecy(value::marks_in(value)))),
    }
    call.evaluator.texts.note(text, start, value, around);
    Ok(())
}

/// Returns the elements of an array, or the characters of a string.
pub(super) fn elements(call: &mut Call<'_, '_>) -> Outcome<Vec<Value>> {
    Ok(items(call)?.unwrap_or_default().into_iter().map(|(_, value)| value).collect())
}

/// Turns characters back into a string, if they came from one.
pub(super) fn like_subject(call: &Call<'_, '_>, elements: Vec<Value>) -> Value {
    if matches!(call.view(0), View::String(_)) {
        Value::string(elements.iter().map(ruby).collect::<String>())
    } else {
        Value::list(elements)
    }
}

fn sort(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if !matches!(call.view(0), View::Array(_) | View::String(_)) {
        return Err(call.wrong(0, "an Array or a String"));
    }
    let elements = elements(call)?;
    let sorted = merge_sort(elements, &mut |left, right| {
        call.spend(1)?;
        if call.block.is_none() {
            let refusal = || {
                call.error(&format!(
                    "cannot compare {} with {}",
                    type_phrase(left),
                    type_phrase(right)
                ))
            };
            return ruby_order(left, right).ok_or_else(refusal);
        }
        match view(&call.yield_to(&[left.clone(), right.clone()])?) {
            View::Int(sign) => Ok(sign.cmp(&0)),
            _ => Err(Stop::Unsupported),
        }
    })?;
    Ok(like_subject(call, sorted))
}

/// The order comes from code, so it may fail or contradict itself. The standard sort allows neither.
pub(super) fn merge_sort<T>(
    mut values: Vec<T>,
    order: &mut dyn FnMut(&T, &T) -> Outcome<Ordering>,
) -> Outcome<Vec<T>> {
    if values.len() < 2 {
        return Ok(values);
    }
    let second_half = values.split_off(values.len() / 2);
    let mut left = merge_sort(values, order)?.into_iter().peekable();
    let mut right = merge_sort(second_half, order)?.into_iter().peekable();
    let mut merged = Vec::new();
    while let (Some(first), Some(second)) = (left.peek(), right.peek()) {
        merged.extend(if order(first, second)? == Ordering::Greater {
            right.next()
        } else {
            left.next()
        });
    }
    merged.extend(left.chain(right));
    Ok(merged)
}

pub(super) fn distinct(values: impl IntoIterator<Item = Value>) -> Vec<Value> {
    let mut seen = HashSet::new();
    values.into_iter().filter(|value| seen.insert(without_secrecy(value))).collect()
}

fn unique(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if let View::Hash(map) = call.view(0) {
        if call.block.is_some() || map.iter().any(|entry| entry.value.contains_marks()) {
            return Err(Stop::Unsupported);
        }
        call.spend(map.len().saturating_mul(map.len()) / 16)?;
        // Each distinct value gets the list of its keys as its key.
        let entry = |wanted: Value| {
            let keys = map.iter().filter(|it| it.value == wanted).map(value::key_value);
            (value::array(keys), value::array([wanted.clone()]))
        };
        return Ok(value::hash(
            distinct(map.iter().map(|it| it.value.clone())).into_iter().map(entry),
        ));
    }
    if call.block.is_none() {
        let elements = distinct(elements(call)?);
        return Ok(like_subject(call, elements));
    }
    let (items, keys) = results(call)?.map_err(|_| Stop::Unsupported)?;
    if keys.iter().any(opaque::is_in) {
        return Ok(opaque::derived("unique", &[&Value::list(keys), call.get(0)]));
    }
    let mut seen = HashSet::new();
    let kept = items.into_iter().zip(&keys).filter(|(_, key)| seen.insert(without_secrecy(key)));
    Ok(like_subject(call, kept.map(|((_, value), _)| value).collect()))
}

/// Follows keys and indexes into a value. It ends with undef at the first that is missing.
pub(super) fn dig(call: &mut Call<'_, '_>, mut value: Value, path: &[Value]) -> Outcome<Value> {
    for (at, key) in path.iter().enumerate() {
        let next = match (view(&value), view(key)) {
            (View::Undef, _) | (_, View::Undef) => return Ok(Value::NULL),
            (View::Opaque, _) | (_, View::Opaque) => {
                return Ok(opaque::derived("dig", &[&value, &Value::list(path[at..].to_vec())]));
            }
            (View::Hash(map), _) => map.get(key_of(key)),
            (View::Array(list), View::Int(at)) => index(at, list.len()).map(|at| &list[at]),
            _ => {
                return Err(call.error(&format!(
                    "cannot use {} as a key of {}",
                    type_phrase(key),
                    type_phrase(&value)
                )));
            }
        };
        let next = next.cloned().unwrap_or(Value::NULL).marked(secrecy(value.marks()));
        value = call.evaluator.provenance.part_of(next, &value);
    }
    Ok(value)
}

/// Splits `a.0.'b.c'` into its keys and indexes.
pub(super) fn dotted(call: &Call<'_, '_>, mut text: &str) -> Outcome<Vec<Value>> {
    let mut path = Vec::new();
    while !text.is_empty() {
        let (key, rest) =
            if let Some(quote) = text.chars().next().filter(|it| matches!(it, '"' | '\'')) {
                let (key, rest) = text[1..]
                    .split_once(quote)
                    .ok_or_else(|| call.error("has an unclosed quote in its path"))?;
                (Value::string(key), rest)
            } else {
                let (key, rest) = text.split_at(text.find('.').unwrap_or(text.len()));
                (key.trim().parse().map_or_else(|_| Value::string(key.trim()), Value::int), rest)
            };
        path.push(key);
        text = rest.trim_prefix('.');
    }
    Ok(path)
}

fn get(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let path = if call.has(1) { dotted(call, call.string(1)?)? } else { Vec::new() };
    dig_or(call, call.get(0).clone(), &path, call.get(2))
}

fn getvar(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if call.get(0).marks().contains(crate::SECRET) {
        // The catalog would list it among the facts that were looked for.
        return Err(Stop::Unsupported);
    }
    let text = call.string(0)?;
    let (name, path) = text.split_once('.').unwrap_or((text, ""));
    let bare = name.trim_prefix("::");
    if !crate::validate::is_variable_name(bare) {
        return Err(call.error("expects a string that starts with the name of a variable"));
    }
    let path = dotted(call, path)?;
    let value = variable_along(call, name, &path);
    dig_or(call, value, &path, call.get(1))
}

/// Reads a variable. Of a fact, it reads only the part that a path leads to.
pub(super) fn variable_along(call: &mut Call<'_, '_>, name: &str, path: &[Value]) -> Value {
    let mut variable = Variable::named(name);
    for key in path.iter().map_while(value::text_of) {
        variable.follow(key);
    }
    call.evaluator.find_variable(&variable).unwrap_or(Value::NULL)
}

fn dig_or(
    call: &mut Call<'_, '_>,
    value: Value,
    path: &[Value],
    default: &Value,
) -> Outcome<Value> {
    match dig(call, value, path) {
        Ok(found) if is_undef(&found) => Ok(default.clone()),
        Ok(found) if opaque::is_any(&found) => Ok(opaque::derived("default", &[&found, default])),
        // The lambda would get an `Error`, which Strata does not have.
        Err(Stop::Error(_)) if call.block.is_some() => call.yield_to(&[opaque::value(
            "Strata has no `Error` values",
            &[&Value::list(call.arguments.to_vec())],
        )]),
        other => other,
    }
}

/// Returns an entry of an optional hash of options.
pub(super) fn option<'v>(options: &'v Value, name: &str) -> Option<&'v Value> {
    if let View::Hash(map) = view(options) { map.get(Key::new(name)) } else { None }
}
