//! The functions of stdlib for arrays and hashes.

use arcstr::ArcStr;
use strata_value::{Entry, Map, Value};

use crate::eval::access::index;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::Effect::JoinsLists;
use crate::functions::Flow::{Moves, Own, Reads};
use crate::functions::collections::{distinct, like_subject, merge_sort};
use crate::functions::iteration::{
    for_each, items, numbers, opaque_round, results, single, without,
};
use crate::functions::patterns::search;
use crate::functions::{Builtin, Call, MANY, builtin};
use crate::opaque;
use crate::value::compare::{ruby_equals, ruby_order, same};
use crate::value::text::ruby;
use crate::value::{self, View, flattened, integer, is_undef, key_value, secrecy, text_of, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("pick", 0..=MANY, Own, |call| pick(call, false)).legacy(),
    builtin("pick_default", 1..=MANY, Own, |call| pick(call, true)).legacy(),
    builtin("merge", 0..=MANY, Own, merge),
    builtin("deep_merge", 2..=MANY, Moves, deep_merge).legacy(),
    builtin("concat", 2..=MANY, Own, concat).with(JoinsLists).legacy(),
    builtin("any2array", 0..=MANY, Own, any2array).legacy(),
    builtin("member", 2..=2, Reads, member).legacy(),
    builtin("count", 1..=2, Reads, count).legacy(),
    builtin("delete", 2..=2, Moves, delete).legacy(),
    builtin("delete_at", 2..=MANY, Moves, delete_at).legacy(),
    builtin("delete_regex", 2..=2, Reads, delete_regex).legacy(),
    builtin("delete_values", 2..=2, Reads, |call| {
        Ok(without(call.hash(0)?, |it| ruby_equals(&it.value, call.get(1))))
    })
    .legacy(),
    builtin("delete_undef_values", 1..=MANY, Moves, delete_undef_values).legacy(),
    builtin("union", 2..=MANY, Reads, union).with(JoinsLists).legacy(),
    builtin("intersection", 2..=2, Reads, |call| {
        shared(call, true).map(|it| Value::list(distinct(it)))
    })
    .legacy(),
    builtin("difference", 2..=2, Reads, |call| shared(call, false).map(Value::list)).legacy(),
    builtin("grep", 2..=2, Reads, |call| grep(call, true)).legacy(),
    builtin("reject", 2..=2, Reads, |call| grep(call, false)).legacy(),
    builtin("prefix", 1..=MANY, Reads, |call| affixed(call, |text, affix| [affix, text].concat()))
        .legacy(),
    builtin("suffix", 1..=MANY, Reads, |call| affixed(call, |text, affix| [text, affix].concat()))
        .legacy(),
    builtin("reverse", 1..=MANY, Moves, reverse).legacy(),
    builtin("zip", 2..=MANY, Moves, zip).legacy(),
    builtin("values_at", 2..=MANY, Moves, values_at).legacy(),
    builtin("nested_values", 1..=1, Moves, nested_values),
    builtin("range", 1..=MANY, Reads, range).legacy(),
    builtin("sort_by", 1..=1, Moves, sort_by),
];

/// Returns the first argument that is neither undef nor empty.
fn pick(call: &Call<'_, '_>, has_default: bool) -> Outcome<Value> {
    let mut candidates = call.arguments.iter().filter(|it| !is_blank(it));
    match (candidates.next(), candidates.next()) {
        // An opaque value may be blank. If nothing comes after it, a host that compiles has it.
        (Some(first), next)
            if opaque::is(first)
                && !opaque::has_known_text(first)
                && (next.is_some() || has_default) =>
        {
            Err(Stop::Unsupported)
        }
        (Some(first), _) => Ok(first.clone()),
        (None, _) if has_default => Ok(call.get(call.arguments.len() - 1).clone()),
        (None, _) => Err(call.error("needs at least one value that is not empty")),
    }
}

/// Returns the entries of the hashes among the arguments, with the secrecy of each.
fn hashes(call: &Call<'_, '_>) -> Outcome<Vec<Map>> {
    let mut maps = Vec::new();
    for (at, argument) in call.arguments.iter().enumerate() {
        if !is_blank(argument) {
            maps.push(
                call.hash(at)?
                    .map_values(|_, it| it.value.clone().marked(secrecy(argument.marks()))),
            );
        }
    }
    Ok(maps)
}

fn merge(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let Some(block) = call.block else {
        return Ok(Value::map(Map::new(hashes(call)?.iter().flatten().cloned().collect())));
    };
    let Some(items) = items(call)? else { return opaque_round(call) };
    let mut merged = value::hash([]);
    let doubt = for_each(call, &items, |call, item| {
        let more = match block.parameters().len() {
            3 => call.yield_to(&[merged.clone(), item.0.clone(), item.1.clone()])?,
            _ => call.yield_to(&[merged.clone(), single(call, item)])?,
        };
        call.spend(merged.content_len() as usize / 16)?;
        merged = match (view(&merged), view(&more)) {
            (View::Hash(old), View::Hash(new)) => {
                Value::map(Map::new(old.iter().chain(new).cloned().collect()))
                    .marked(merged.marks() | more.marks())
            }
            (View::Opaque, _) | (_, View::Opaque) => opaque::derived("merge", &[&merged, &more]),
            _ => merged.clone(),
        };
        Ok(true)
    })?;
    Ok(doubt.map_or_else(|| merged.clone(), |doubt| opaque::derived("merge", &[&doubt, &merged])))
}

fn deep_merge(call: &mut Call<'_, '_>) -> Outcome<Value> {
    fn merged(low: &Map, high: &Map) -> Map {
        let high = high.map_values(|_, entry| {
            let Some(old) = low.get(entry.key) else { return entry.value.clone() };
            match (view(old), view(&entry.value)) {
                (View::Hash(low), View::Hash(high)) => {
                    Value::map(merged(low, high)).marked(old.marks() | entry.value.marks())
                }
                (View::Hash(_) | View::Opaque, View::Hash(_) | View::Opaque)
                    if opaque::is_any(old) || opaque::is_any(&entry.value) =>
                {
                    opaque::derived("deep_merge", &[old, &entry.value])
                }
                _ => entry.value.clone(),
            }
        });
        Map::new(low.iter().chain(&high).cloned().collect())
    }
    Ok(Value::map(hashes(call)?.iter().fold(Map::default(), |all, next| merged(&all, next))))
}

fn concat(call: &mut Call<'_, '_>) -> Outcome<Value> {
    call.array(0)?;
    let mut all = Vec::new();
    for argument in call.arguments {
        match view(argument) {
            View::Array(list) => {
                all.extend(list.iter().map(|it| it.clone().marked(secrecy(argument.marks()))));
            }
            _ if opaque::is_any(argument) => return Err(Stop::Unsupported),
            _ => all.push(argument.clone()),
        }
    }
    Ok(Value::list(all))
}

fn any2array(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let [only] = call.arguments else { return Ok(Value::list(call.arguments.to_vec())) };
    Ok(match view(only) {
        View::Array(_) => only.clone(),
        View::Hash(map) => {
            value::array(map.iter().flat_map(|it| [key_value(it), it.value.clone()]))
                .marked(only.marks())
        }
        View::String(text) if text.is_empty() => value::array([]),
        View::Opaque if !opaque::has_known_text(only) => return Err(Stop::Unsupported),
        _ => value::array([only.clone()]),
    })
}

fn member(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let list = call.array(0)?;
    let wanted = match call.view(1) {
        View::Array(wanted) if !wanted.is_empty() => &wanted[..],
        View::String(_) | View::Int(_) => &call.arguments[1..],
        _ => return Err(call.error("expects a String, an Integer or an Array that is not empty")),
    };
    call.spend(list.len().saturating_mul(wanted.len()) / 16)?;
    Ok(Value::bool(wanted.iter().all(|wanted| list.iter().any(|it| same(it, wanted)))))
}

fn count(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let is_counted = |it: &&Value| match call.arguments.get(1).filter(|wanted| !is_undef(wanted)) {
        Some(wanted) => ruby_equals(it, wanted),
        None => !is_blank(it),
    };
    match call.view(0) {
        View::Array(list) => Ok(integer(list.iter().filter(is_counted).count())),
        View::Hash(map) if !call.has(1) => Ok(integer(map.len())),
        _ => Err(Stop::Unsupported),
    }
}

fn delete(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let removed = match call.view(1) {
        View::Array(list) => &list[..],
        View::Undef => &[],
        View::Hash(_) => return Err(Stop::Unsupported),
        _ => &call.arguments[1..],
    };
    call.spend(removed.len().saturating_mul(call.get(0).content_len() as usize) / 16)?;
    let is_removed = |value: &Value| removed.iter().any(|it| ruby_equals(it, value));
    match call.view(0) {
        _ if removed.iter().any(opaque::is_in) => Err(Stop::Unsupported),
        View::Hash(map) => Ok(without(map, |entry| is_removed(&key_value(entry)))),
        View::Array(list) if !opaque::is_in(call.get(0)) => {
            Ok(value::array(list.iter().filter(|it| !is_removed(it)).cloned()))
        }
        View::Array(_) => Err(Stop::Unsupported),
        View::String(text) => Ok(Value::string(
            removed.iter().fold(text.to_string(), |text, it| text.replace(&ruby(it), "")),
        )),
        _ => Err(call.wrong(0, "an Array, a Hash or a String")),
    }
}

fn delete_at(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut list = call.array(0)?.to_vec();
    let at = ruby(call.get(1)).parse().map_err(|_| Stop::Unsupported)?;
    match index(at, list.len()) {
        Some(at) => drop(list.remove(at)),
        None if at > 0 && at.unsigned_abs() > list.len() as u64 => {
            return Err(call.error("has an index past the end"));
        }
        None => return Err(Stop::Unsupported),
    }
    Ok(Value::list(list))
}

fn delete_regex(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut kept = items(call)?
        .filter(|_| matches!(call.view(0), View::Array(_) | View::Hash(_)))
        .ok_or(Stop::Unsupported)?;
    let is_hash = matches!(call.view(0), View::Hash(_));
    for pattern in flattened([call.get(1)]) {
        let source = format!("\\A{}\\Z", ruby(&pattern));
        for item in std::mem::take(&mut kept) {
            let text = text_of(if is_hash { &item.0 } else { &item.1 }).ok_or(Stop::Unsupported)?;
            if search(call, &source, text, 0)?.is_none() {
                kept.push(item);
            }
        }
    }
    Ok(if is_hash { value::hash(kept) } else { value::array(kept.into_iter().map(|(_, it)| it)) })
}

fn delete_undef_values(call: &mut Call<'_, '_>) -> Outcome<Value> {
    match call.view(0) {
        View::Array(list) if !list.iter().any(opaque::is_any) => {
            Ok(value::array(list.iter().filter(|it| !is_undef(it)).cloned()))
        }
        View::Hash(map) if !map.iter().any(|it| opaque::is_any(&it.value)) => {
            Ok(without(map, |it| is_undef(&it.value)))
        }
        View::Array(_) | View::Hash(_) => Err(Stop::Unsupported),
        _ => Err(call.wrong(0, "an Array or a Hash")),
    }
}

fn union(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let lists = (0..call.arguments.len()).map(|at| call.array(at)).collect::<Outcome<Vec<_>>>()?;
    Ok(Value::list(distinct(lists.into_iter().flatten().cloned())))
}

/// Returns the elements of the first array that the second has, or lacks.
fn shared(call: &Call<'_, '_>, is_wanted: bool) -> Outcome<Vec<Value>> {
    let other: hashbrown::HashSet<_> = call.array(1)?.iter().map(value::without_secrecy).collect();
    Ok(call
        .array(0)?
        .iter()
        .filter(|it| other.contains(&value::without_secrecy(it)) == is_wanted)
        .cloned()
        .collect())
}

fn grep(call: &mut Call<'_, '_>, keeps_matches: bool) -> Outcome<Value> {
    let (View::String(source) | View::Regexp(source)) = call.view(1) else {
        return Err(call.wrong(1, "a pattern"));
    };
    let mut kept = Vec::new();
    for element in call.array(0)? {
        let is_match = match text_of(element) {
            Some(text) => search(call, source, text, 0)?.is_some(),
            None => false,
        };
        if is_match == keeps_matches {
            kept.push(element.clone());
        }
    }
    Ok(Value::list(kept))
}

fn affixed(call: &Call<'_, '_>, join: fn(&str, &str) -> String) -> Outcome<Value> {
    let affix = call.string_or(1, "")?;
    let changed = |value: &Value| Value::string(join(&ruby(value), affix));
    match call.view(0) {
        View::Array(list) => Ok(value::array(list.iter().map(changed))),
        View::Hash(map) => {
            Ok(value::hash(map.iter().map(|it| (changed(&key_value(it)), it.value.clone()))))
        }
        _ => Err(call.wrong(0, "an Array or a Hash")),
    }
}

fn reverse(call: &mut Call<'_, '_>) -> Outcome<Value> {
    match call.view(0) {
        View::String(text) => Ok(Value::string(text.chars().rev().collect::<String>())),
        _ => Ok(value::array(call.array(0)?.iter().rev().cloned())),
    }
}

fn zip(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let other = call.array(1)?;
    let pair = |(at, it): (usize, &Value)| {
        value::array([it.clone(), other.get(at).cloned().unwrap_or(Value::NULL)])
    };
    let pairs = value::array(call.array(0)?.iter().enumerate().map(pair));
    match call.view(2) {
        View::Undef | View::Bool(false) => Ok(pairs),
        View::Bool(true) if !opaque::is_in(&pairs) => Ok(Value::list(flattened([&pairs]))),
        _ => Err(Stop::Unsupported),
    }
}

/// Takes positions, and ranges such as `2-3`.
fn values_at(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let list = call.array(0)?;
    let mut values = Vec::new();
    let positions = flattened(&call.arguments[1..]);
    if positions.is_empty() {
        return Err(call.error("needs at least one position"));
    }
    for position in positions.iter().map(ruby) {
        let (from, to) = position.split_once('-').unwrap_or((&position, &position));
        let bounds = from.parse().ok().zip(to.parse().ok());
        let found = bounds
            .and_then(|(from, to): (usize, usize)| list.get(from..=to))
            .ok_or(Stop::Unsupported)?;
        if found.is_empty() {
            return Err(call.error("has a range that ends before its start"));
        }
        call.spend(found.len())?;
        values.extend(found.iter().filter(|it| !is_undef(it)).cloned());
    }
    Ok(Value::list(values))
}

fn nested_values(call: &mut Call<'_, '_>) -> Outcome<Value> {
    fn collect(entry: &Entry, values: &mut Vec<Value>) {
        match entry.value.as_map() {
            Some(map) => map.iter().for_each(|inner| collect(inner, values)),
            None => values.push(entry.value.clone()),
        }
    }
    let mut values = Vec::new();
    call.hash(0)?.iter().for_each(|entry| collect(entry, &mut values));
    let is_hidden_hash = |it: &Value| opaque::is_any(it) || matches!(view(it), View::Hash(_));
    if values.iter().any(is_hidden_hash) { Err(Stop::Unsupported) } else { Ok(Value::list(values)) }
}

/// Counts numbers, letters, or names that end in digits such as `host01`.
fn range(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let [first, last] = [0, 1].map(|at| ruby(call.get(at)));
    let step = if call.has(2) {
        ruby(call.get(2)).parse().ok().filter(|it| *it > 0).ok_or(Stop::Unsupported)?
    } else {
        1
    };
    let is_digit = |char: char| char.is_ascii_digit();
    let prefix = first.trim_end_matches(is_digit);
    let digits = first.len() - prefix.len();
    let number =
        |text: &str| text.strip_prefix(prefix).filter(|it| it.chars().all(is_digit))?.parse().ok();
    let all = match (number(&first), number(&last), first.as_bytes(), last.as_bytes()) {
        (Some(from), Some(to), ..) if prefix.is_empty() => numbers(call, from, to)?,
        (Some(from), Some(to), ..) if first.len() == last.len() => numbers(call, from, to)?
            .iter()
            .map(|it| Value::string(format!("{prefix}{:0>digits$}", ruby(it))))
            .collect(),
        (None, None, [from], [to]) => {
            (*from..=*to).map(|it| Value::string(char::from(it).to_string())).collect()
        }
        _ => return Err(Stop::Unsupported),
    };
    Ok(value::array(all.into_iter().step_by(step)))
}

fn sort_by(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let (items, keys) = results(call)?.map_err(|_| Stop::Unsupported)?;
    let sorted = merge_sort(keys.into_iter().zip(items).collect(), &mut |left, right| {
        call.spend(1)?;
        // Ruby's order of equal keys is not specified.
        let is_known = !opaque::is_in(&left.0) && !opaque::is_in(&right.0);
        ruby_order(&left.0, &right.0)
            .filter(|it| is_known && (it.is_ne() || same(&left.1.1, &right.1.1)))
            .ok_or(Stop::Unsupported)
    })?;
    let items = sorted.into_iter().map(|(_, item)| item);
    Ok(if matches!(call.view(0), View::Hash(_)) {
        value::hash(items)
    } else {
        like_subject(call, items.map(|(_, it)| it).collect())
    })
}

fn is_blank(value: &Value) -> bool {
    is_undef(value) || text_of(value).is_some_and(ArcStr::is_empty)
}
