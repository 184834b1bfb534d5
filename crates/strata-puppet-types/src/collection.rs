//! `Array.new`, `Hash.new` and `Sensitive.new`; `Tuple` and `Struct` use the first two.

use strata_value::{Entry, Key, Marks, Origin, Seq, Value};

use super::binary;
use super::convert::no_such_arguments;
use super::error::Reason;
use super::tree::tree;
use super::view::{View, view, visible};

/// The largest integer that expands to an array. A larger one is an error.
const MAX_ELEMENTS: i64 = 1_000_000;

/// Converts an iterable: a hash gives pairs, a string its characters, an integer the numbers below
/// it, and a Binary its bytes. The argument `true` wraps a non-array in an array instead.
pub(super) fn new_array(
    value: &View<'_>,
    original: &Value,
    arguments: &[Value],
) -> Result<Value, Reason> {
    let wrap = match arguments {
        [] => false,
        [flag] => match view(flag) {
            View::Bool(wrap) => wrap,
            _ => return Err(no_such_arguments("a boolean (wrap)")),
        },
        _ => return Err(no_such_arguments("a boolean (wrap)")),
    };
    match value {
        View::Array(_) => Ok(original.clone()),
        _ if wrap => Ok(Value::list(vec![original.clone()])),
        value => elements(value).map(Value::list),
    }
}

/// Collects the elements of an iterable.
fn elements(value: &View<'_>) -> Result<Vec<Value>, Reason> {
    match value {
        View::Array(elements) => Ok(elements.to_vec()),
        View::Hash(map) => {
            let pair = |entry: &Entry| Value::list(vec![entry.key.to_value(), entry.value.clone()]);
            Ok(map.iter().map(pair).collect())
        }
        View::Text(text) => {
            let mut buffer = [0; 4];
            Ok(text.chars().map(|c| Value::string(&*c.encode_utf8(&mut buffer))).collect())
        }
        View::Int(n @ 0..=MAX_ELEMENTS) => Ok((0..*n).map(Value::int).collect()),
        View::Int(0..) | View::BigInt(_) => {
            Err(format!("cannot iterate over an integer greater than {MAX_ELEMENTS}").into())
        }
        View::Binary(text) => {
            let bytes = binary::decode(text).ok_or("the binary value is not valid Base64")?;
            Ok(bytes.into_iter().map(|byte| Value::int(byte.into())).collect())
        }
        _ => Err("expected an array, a hash, a string or a non-negative integer; use `[Array, true]` to wrap any value"
            .into()),
    }
}

/// Converts pairs, or alternating keys and values. The argument `tree` or `hash_tree` builds nested
/// hashes from path-value pairs.
pub(super) fn new_hash(
    value: &View<'_>,
    original: &Value,
    arguments: &[Value],
) -> Result<Value, Reason> {
    let list = match value {
        View::Hash(_) if arguments.is_empty() => return Ok(original.clone()),
        View::Array(list) => Some(*list),
        _ => None,
    };
    let pairs = list.and_then(pairs).filter(|pairs| !pairs.is_empty());
    match arguments {
        [] => match pairs {
            Some(pairs) => Ok(hash_of(pairs)),
            None => alternating(&elements(value)?),
        },
        [option] => {
            let leaves = match view(option) {
                View::Text("tree") => false,
                View::Text("hash_tree") => true,
                _ => return Err(no_such_arguments("`tree` or `hash_tree`")),
            };
            tree(pairs.ok_or_else(not_a_tree)?, leaves)
        }
        _ => Err(no_such_arguments("`tree` or `hash_tree`")),
    }
}

pub(super) fn not_a_tree() -> Reason {
    "a tree needs `[path, value]` pairs, where each path is an array".into()
}

/// Returns `None` unless every element is a two-element array.
fn pairs(list: &Seq) -> Option<Vec<(Value, Value)>> {
    let pair = |element: &Value| match view(element) {
        View::Array(pair) => match &**pair {
            [key, value] => Some((key.clone(), value.clone())),
            _ => None,
        },
        _ => None,
    };
    list.iter().map(pair).collect()
}

fn hash_of(pairs: Vec<(Value, Value)>) -> Value {
    let entry =
        |(key, value)| Entry { key: Key::of(&visible(&key)), key_origin: Origin::NONE, value };
    Value::map(pairs.into_iter().map(entry).collect::<Vec<_>>())
}

fn alternating(elements: &[Value]) -> Result<Value, Reason> {
    if !elements.len().is_multiple_of(2) {
        return Err("alternating keys and values need an even number of elements".into());
    }
    Ok(hash_of(elements.chunks(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect()))
}

/// Wraps the value in a Sensitive, unless it already is one.
pub(super) fn new_sensitive(
    value: &View<'_>,
    original: &Value,
    arguments: &[Value],
) -> Result<Value, Reason> {
    match (value, arguments) {
        (_, [_, ..]) => Err(no_such_arguments("none")),
        (View::Sensitive(_), []) => Ok(original.clone()),
        (_, []) => Ok(original.clone().marked(Marks::SENSITIVE)),
    }
}
