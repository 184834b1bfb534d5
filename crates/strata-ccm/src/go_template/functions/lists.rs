//! Sprig's functions for lists.

use strata_value::{Kind, Value};

use super::numbers::to_int;
use super::{Call, Function, MANY, function};
use crate::go_template::Result;

pub(super) static TABLE: &[Function] = &[
    function("list", 0..=MANY, |call| Ok(Value::list(call.arguments.to_vec()))),
    function("tuple", 0..=MANY, |call| Ok(Value::list(call.arguments.to_vec()))),
    function("first", 1..=1, |call| Ok(call.list(0)?.first().cloned().unwrap_or(Value::NULL))),
    function("last", 1..=1, |call| Ok(call.list(0)?.pop().unwrap_or(Value::NULL))),
    function("rest", 1..=1, |call| edit(call, |list, _| _ = list.drain(..list.len().min(1)))),
    function("initial", 1..=1, |call| edit(call, |list, _| _ = list.pop())),
    function("reverse", 1..=1, |call| edit(call, |list, _| list.reverse())),
    function("append", 2..=2, append),
    function("push", 2..=2, append),
    function("prepend", 2..=2, |call| {
        edit(call, |list, call| list.insert(0, call.arguments[1].clone()))
    }),
    function("compact", 1..=1, |call| {
        edit(call, |list, call| list.retain(|element| call.is_true(element)))
    }),
    function("concat", 0..=MANY, concat),
    function("slice", 1..=MANY, slice),
    function("chunk", 2..=2, chunk),
    function("has", 2..=2, has),
    function("uniq", 1..=1, uniq),
    function("without", 1..=MANY, without),
    function("deepEqual", 2..=2, |call| {
        contains(call, &call.arguments[1..], &call.arguments[0]).map(Value::bool)
    }),
    function("join", 2..=2, join),
    function("toStrings", 1..=1, |call| {
        call.strings(&mut texts(call, 0)?.iter().map(String::as_str))
    }),
    function("sortAlpha", 1..=1, sort_alpha),
];

fn edit(call: &Call<'_>, change: fn(&mut Vec<Value>, &Call<'_>)) -> Result<Value> {
    let mut list = call.list(0)?;
    change(&mut list, call);
    Ok(Value::list(list))
}

fn append(call: &Call<'_>) -> Result<Value> {
    edit(call, |list, call| list.push(call.arguments[1].clone()))
}

fn concat(call: &Call<'_>) -> Result<Value> {
    let mut all = Vec::new();
    for at in 0..call.arguments.len() {
        all.append(&mut call.list(at)?);
    }
    Ok(Value::list(all))
}

/// Sprig's `slice` replaces Go's, and takes no strings.
fn slice(call: &Call<'_>) -> Result<Value> {
    let list = call.list(0)?;
    if list.is_empty() {
        return Ok(Value::NULL);
    }
    let mut bounds = [0, list.len()];
    for (bound, given) in bounds.iter_mut().zip(&call.arguments[1..]) {
        *bound = to_int(call, given)?.try_into().unwrap_or(usize::MAX);
    }
    let part = list.get(bounds[0]..bounds[1]);
    Ok(Value::list(part.ok_or_else(|| call.error("got a range outside the list"))?.to_vec()))
}

fn chunk(call: &Call<'_>) -> Result<Value> {
    let size = call.count(0)?;
    if size == 0 {
        return Err(call.error("needs a size of at least 1"));
    }
    let mut chunks = Vec::new();
    for chunk in call.list(1)?.chunks(size) {
        chunks.push(Value::list(chunk.to_vec()));
    }
    Ok(Value::list(chunks))
}

fn has(call: &Call<'_>) -> Result<Value> {
    if call.get(1).is_null() {
        return Ok(Value::bool(false));
    }
    contains(call, &call.list(1)?, &call.arguments[0]).map(Value::bool)
}

fn uniq(call: &Call<'_>) -> Result<Value> {
    let mut kept = Vec::new();
    for element in call.list(0)? {
        if !contains(call, &kept, &element)? {
            kept.push(element);
        }
    }
    Ok(Value::list(kept))
}

fn without(call: &Call<'_>) -> Result<Value> {
    let mut kept = Vec::new();
    for element in call.list(0)? {
        if !contains(call, &call.arguments[1..], &element)? {
            kept.push(element);
        }
    }
    Ok(Value::list(kept))
}

fn contains(call: &Call<'_>, list: &[Value], wanted: &Value) -> Result<bool> {
    let wanted = call.open_deep(wanted)?;
    for element in list {
        if is_same(&call.open_deep(element)?, &wanted) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Follows `reflect.DeepEqual`, for which an integer never equals a float.
fn is_same(left: &Value, right: &Value) -> bool {
    match (left.kind(), right.kind()) {
        (Kind::List(a), Kind::List(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| is_same(a, b))
        }
        (Kind::Map(a), Kind::Map(b)) => {
            a.len() == b.len()
                && a.iter().all(|own| b.get(own.key).is_some_and(|b| is_same(&own.value, b)))
        }
        (Kind::Float(a), Kind::Float(b)) => a.eq(&b),
        (Kind::Float(_), _) | (_, Kind::Float(_)) => false,
        _ => left == right,
    }
}

/// Formats the elements of a list. Any other value counts as a list of one.
fn texts(call: &Call<'_>, at: usize) -> Result<Vec<String>> {
    if call.get(at).as_seq().is_some() {
        return call.display_each(&call.list(at)?);
    }
    call.display_each(&call.arguments[at..=at])
}

fn join(call: &Call<'_>) -> Result<Value> {
    let (separator, texts) = (call.text(0)?, texts(call, 1)?);
    call.state.check_length(separator.len().saturating_mul(texts.len()))?;
    Ok(Value::string(texts.join(&separator)))
}

fn sort_alpha(call: &Call<'_>) -> Result<Value> {
    let mut texts = if call.get(0).is_null() { vec!["<nil>".to_owned()] } else { texts(call, 0)? };
    texts.sort();
    call.strings(&mut texts.iter().map(String::as_str))
}
