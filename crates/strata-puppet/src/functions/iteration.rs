//! Functions that call a lambda.
//!
//! Over an opaque value, the lambda runs once with opaque elements, as a branch that may be skipped.
//! What it declares then stands for all rounds, and has the identity of all that the lambda reads.

use strata_diagnostics::Span;
use strata_puppet_types::Type;
use strata_value::{Map, Value};

use super::Flow::Own;
use super::{Builtin, Call, MANY, builtin};
use crate::eval::budget::{KeptValues, check_count};
use crate::eval::stop::{Exit, Outcome, Stop};
use crate::opaque;
use crate::value::compare::{self, same};
use crate::value::{self, View, integer, is_undef, key_value, secrecy, truth, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("each", 1..=1, Own, each),
    builtin("map", 1..=1, Own, |call| {
        Ok(results(call)?.map_or_else(|it| it, |(_, all)| Value::list(all)))
    }),
    builtin("filter", 1..=1, Own, filter),
    builtin("partition", 1..=1, Own, partition),
    builtin("group_by", 1..=1, Own, group_by),
    builtin("reduce", 1..=2, Own, reduce),
    builtin("any", 1..=1, Own, |call| {
        first_with(call, true).map(|it| it.map_or_else(|it| it, |it| Value::bool(it.is_some())))
    }),
    builtin("all", 1..=1, Own, |call| {
        first_with(call, false).map(|it| it.map_or_else(|it| it, |it| Value::bool(it.is_none())))
    }),
    builtin("index", 1..=2, Own, index),
    builtin("slice", 2..=2, Own, slice),
    builtin("step", 2..=2, Own, step),
    builtin("reverse_each", 1..=1, Own, reverse_each),
    builtin("with", 0..=MANY, Own, |call| call.yield_to(call.arguments)),
    builtin("then", 1..=1, Own, |call| if_defined(call, true)),
    builtin("lest", 1..=1, Own, |call| if_defined(call, false)),
];

/// Each element with its position, or with its key.
pub(super) type Items = Vec<(Value, Value)>;

/// The `Err` is the opaque result of the whole call.
type OrOpaque<T> = Outcome<Result<T, Value>>;

/// Lists the elements of the first argument, unless it is opaque.
pub(super) fn items(call: &mut Call<'_, '_>) -> Outcome<Option<Items>> {
    let subject = call.get(0);
    let elements = match view(subject) {
        View::Opaque => return Ok(None),
        View::Hash(map) => {
            let marks = secrecy(subject.marks());
            let provenance = &mut call.evaluator.provenance;
            let item = |it: &strata_value::Entry| {
                (
                    provenance.part_of(key_value(it).marked(marks), subject),
                    provenance.part_of(it.value.clone().marked(marks), subject),
                )
            };
            return Ok(Some(map.iter().map(item).collect()));
        }
        View::Array(list) => list.to_vec(),
        View::String(text) => {
            check_count(text.len(), call.span)?;
            text.chars().map(|char| Value::string(char.to_string())).collect()
        }
        View::Int(count) if count >= 0 => numbers(call, 0, count - 1)?,
        View::Type(text) => match &call.evaluator.type_named(text, call.span)?.ty {
            Type::Integer(strata_puppet_types::Range { min: Some(min), max: Some(max) }) => {
                numbers(call, *min, *max)?
            }
            Type::Enum { values, .. } => values.iter().cloned().map(Value::string).collect(),
            _ => return Err(call.wrong(0, "something to iterate over")),
        },
        _ => return Err(call.wrong(0, "something to iterate over")),
    };
    call.spend(elements.len())?;
    let provenance = &mut call.evaluator.provenance;
    let item = |(at, it): (usize, Value)| {
        (integer(at), provenance.part_of(it.marked(secrecy(subject.marks())), subject))
    };
    Ok(Some(elements.into_iter().enumerate().map(item).collect()))
}

pub(super) fn numbers(call: &Call<'_, '_>, first: i64, last: i64) -> Outcome<Vec<Value>> {
    let count = (i128::from(last) - i128::from(first)).max(0);
    check_count(usize::try_from(count).unwrap_or(usize::MAX), call.span)?;
    Ok((first..=last).map(Value::int).collect())
}

/// Returns an item as one value: a hash gives `[key, value]`.
pub(super) fn single(call: &Call<'_, '_>, (key, value): &(Value, Value)) -> Value {
    if matches!(call.view(0), View::Hash(_)) {
        value::array([key.clone(), value.clone()])
    } else {
        value.clone()
    }
}

/// Whether the lambda gets an item as two arguments. If it takes either, the function's first signature decides.
fn passes_two(call: &Call<'_, '_>) -> Outcome<bool> {
    let block = call.required_block()?;
    match (block.takes(1), block.takes(2)) {
        (true, true) => {
            Ok(matches!(call.name, "each" | "map" | "filter" | "any" | "all" | "index"))
        }
        (false, false) => Err(call.error("needs a lambda with one or two parameters")),
        (_, takes_two) => Ok(takes_two),
    }
}

fn yield_item(call: &mut Call<'_, '_>, item: &(Value, Value)) -> Outcome<Value> {
    if passes_two(call)? {
        call.yield_to(&[item.0.clone(), item.1.clone()])
    } else if call.name == "index" {
        call.yield_to(std::slice::from_ref(&item.1))
    } else {
        call.yield_to(&[single(call, item)])
    }
}

/// Runs the lambda once for an opaque subject.
pub(super) fn opaque_round(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let block = call.required_block()?;
    let all = Value::list(call.arguments.to_vec());
    let element = |at| opaque::derived("element", &[&all, &integer(at)]);
    let count = if matches!(passes_two(call), Ok(true)) && call.name != "slice" {
        2
    } else {
        block.parameters().len()
    };
    let arguments: Vec<_> = (0..count).map(element).collect();
    if let ("each", [only]) = (call.name, &arguments[..])
        && opaque::is_any(call.get(0))
    {
        let subject = call.get(0);
        call.evaluator.log.bounds.add(only, &[subject]);
    }
    let span = call.span;
    let result = call.evaluator.perhaps(&element(0), span, &mut |evaluator| {
        evaluator.until(Exit::Break, |it| it.call_block(block, &arguments, span))
    })?;
    Ok(opaque::derived(call.name, &[&all, &result]))
}

/// Calls `round` for each item, until it returns false or the lambda calls `break`.
///
/// Returns an opaque value if it is not certain how far the loop has run.
pub(super) fn for_each(
    call: &mut Call<'_, '_>,
    items: &[(Value, Value)],
    mut round: impl FnMut(&mut Call<'_, '_>, &(Value, Value)) -> Outcome<bool>,
) -> Outcome<Option<Value>> {
    let Call { name, arguments, block, span, .. } = *call;
    let end = call.evaluator.until(Exit::Break, |evaluator| {
        let mut call = Call { evaluator, name, arguments, block, span };
        for item in items {
            if !round(&mut call, item)? {
                break;
            }
        }
        Ok(Value::NULL)
    })?;
    Ok(opaque::is(&end).then_some(end))
}

fn each(call: &mut Call<'_, '_>) -> Outcome<Value> {
    passes_two(call)?;
    if let Some(items) = items(call)? {
        for_each(call, &items, |call, item| yield_item(call, item).map(|_| true))?;
    } else {
        opaque_round(call)?;
    }
    Ok(call.get(0).clone())
}

/// The results of the rounds so far.
#[derive(Default)]
struct Results {
    values: Vec<Value>,
    kept: KeptValues,
}

impl Results {
    fn push(&mut self, value: Value, span: Span) -> Outcome<()> {
        self.kept.add(&value, span)?;
        self.values.push(value);
        Ok(())
    }
}

/// Returns the items, and the result of the lambda for each one before a `break`.
pub(super) fn results(call: &mut Call<'_, '_>) -> OrOpaque<(Items, Vec<Value>)> {
    passes_two(call)?;
    let Some(items) = items(call)? else { return opaque_round(call).map(Err) };
    let mut results = Results { values: Vec::with_capacity(items.len()), ..Results::default() };
    let doubt = for_each(call, &items, |call, item| {
        results.push(yield_item(call, item)?, call.span)?;
        Ok(true)
    })?;
    let results = results.values;
    Ok(match doubt {
        Some(doubt) => {
            Err(opaque::derived(call.name, &[&doubt, call.get(0), &Value::list(results)]))
        }
        None => Ok((items, results)),
    })
}

/// Returns the items for which the lambda is true, and the others.
fn sorted_by_truth(call: &mut Call<'_, '_>) -> OrOpaque<[Items; 2]> {
    let (items, results) = match results(call)? {
        Ok(known) => known,
        Err(opaque) => return Ok(Err(opaque)),
    };
    let mut sides = [Vec::new(), Vec::new()];
    for (item, result) in items.into_iter().zip(&results) {
        let Some(truth) = truth(result) else {
            return Ok(Err(opaque::derived(call.name, &[&Value::list(results), call.get(0)])));
        };
        sides[usize::from(!truth)].push(item);
    }
    Ok(Ok(sides))
}

fn filter(call: &mut Call<'_, '_>) -> Outcome<Value> {
    Ok(match sorted_by_truth(call)? {
        Ok([kept, _]) if matches!(call.view(0), View::Hash(_)) => value::hash(kept),
        Ok([kept, _]) => value::array(kept.into_iter().map(|(_, value)| value)),
        Err(opaque) => opaque,
    })
}

fn partition(call: &mut Call<'_, '_>) -> Outcome<Value> {
    check_collection(call)?;
    let sides = sorted_by_truth(call)?;
    let side = |items: Items| value::array(items.iter().map(|item| single(call, item)));
    Ok(sides.map_or_else(|opaque| opaque, |sides| value::array(sides.map(side))))
}

fn check_collection(call: &Call<'_, '_>) -> Outcome<()> {
    match call.view(0) {
        View::Array(_) | View::Hash(_) | View::Opaque => Ok(()),
        _ => Err(call.wrong(0, "an Array or a Hash")),
    }
}

fn group_by(call: &mut Call<'_, '_>) -> Outcome<Value> {
    check_collection(call)?;
    let (items, keys) = match results(call)? {
        Ok(known) => known,
        Err(opaque) => return Ok(opaque),
    };
    let mut groups: Vec<(Value, Vec<Value>)> = Vec::new();
    for (item, key) in items.iter().zip(keys) {
        call.spend(groups.len() / 16)?;
        match groups.iter_mut().find(|(own, _)| same(own, &key)) {
            Some((_, members)) => members.push(single(call, item)),
            None => groups.push((key, vec![single(call, item)])),
        }
    }
    Ok(value::hash(groups.into_iter().map(|(key, members)| (key, Value::list(members)))))
}

/// A shorter `reduce` gains nothing from [`super::growing`].
const MIN_ROUNDS_TO_SPLIT: usize = 32;

fn reduce(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if !call.required_block()?.takes(2) {
        return Err(call.error("needs a lambda with two parameters"));
    }
    let Some(items) = items(call)? else { return opaque_round(call) };
    let (mut memo, rest) = match (call.arguments.get(1), &items[..]) {
        (Some(start), all) => (start.clone(), all),
        (None, [first, rest @ ..]) => (single(call, first), rest),
        (None, []) => return Ok(Value::NULL),
    };
    let mut empty = None;
    if rest.len() >= MIN_ROUNDS_TO_SPLIT {
        empty = call.evaluator.empty_memo(call.required_block()?, &memo);
    }
    let doubt = if let Some(empty) = empty {
        let mut parts = Results::default();
        parts.push(memo, call.span)?;
        let doubt = for_each(call, rest, |call, item| {
            parts.push(call.yield_to(&[empty.clone(), single(call, item)])?, call.span)?;
            Ok(true)
        })?;
        memo = call.evaluator.sum(&parts.values, call.span)?;
        doubt
    } else {
        for_each(call, rest, |call, item| {
            memo = call.yield_to(&[memo.clone(), single(call, item)])?;
            Ok(true)
        })?
    };
    Ok(doubt.map_or_else(
        || memo.clone(),
        |doubt| opaque::derived("reduce", &[&doubt, &memo, call.get(0)]),
    ))
}

/// Returns the position or the key of the first item for which the lambda has this truth.
fn first_with(call: &mut Call<'_, '_>, wanted: bool) -> OrOpaque<Option<Value>> {
    passes_two(call)?;
    let Some(items) = items(call)? else { return opaque_round(call).map(Err) };
    let mut found = None;
    let mut doubts = Vec::new();
    let end = for_each(call, &items, |call, item| {
        let result = yield_item(call, item)?;
        match truth(&result) {
            Some(truth) if truth == wanted => found = Some(item.0.clone()),
            Some(_) => {}
            None => doubts.push(result),
        }
        Ok(found.is_none())
    })?;
    doubts.extend(end);
    if doubts.is_empty() {
        return Ok(Ok(found));
    }
    Ok(Err(opaque::derived(call.name, &[&Value::list(doubts), &found.unwrap_or(Value::NULL)])))
}

fn index(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if call.block.is_some() {
        return Ok(first_with(call, true)?
            .map_or_else(|opaque| opaque, |found| found.unwrap_or(Value::NULL)));
    }
    if call.arguments.iter().any(opaque::is_in) {
        return Err(Stop::Unsupported);
    }
    if let View::String(text) = call.view(0) {
        let start = match call.view(1) {
            View::Regexp(source) => {
                let found = super::patterns::search(call, source, text, 0)?;
                found.and_then(|groups| Some(groups[0].as_ref()?.start))
            }
            _ => text.find(call.string(1)?),
        };
        let marks = secrecy(call.get(0).marks() | call.get(1).marks());
        return Ok(start
            .map_or(Value::NULL, |at| integer(text[..at].chars().count()))
            .marked(marks));
    }
    let items = items(call)?.unwrap_or_default();
    Ok(items
        .into_iter()
        .find(|(_, it)| compare::ruby_equals(it, call.get(1)))
        .map_or(Value::NULL, |(key, _)| key))
}

fn singles(call: &mut Call<'_, '_>) -> Outcome<Option<Vec<Value>>> {
    let items = if call.arguments.iter().any(opaque::is) { None } else { items(call)? };
    Ok(items.map(|items| items.iter().map(|item| single(call, item)).collect()))
}

fn count_in(call: &Call<'_, '_>) -> Outcome<usize> {
    usize::try_from(call.int(1)?)
        .ok()
        .filter(|count| *count > 0)
        .ok_or_else(|| call.error("needs a positive count"))
}

/// Returns the values, or with a lambda, passes each to it.
fn returned_or_passed(call: &mut Call<'_, '_>, values: Option<Vec<Value>>) -> Outcome<Value> {
    match (values, call.block) {
        (Some(values), None) => Ok(Value::list(values)),
        (None, None) => Err(Stop::Unsupported),
        (None, Some(_)) => opaque_round(call).map(|_| Value::NULL),
        (Some(values), Some(_)) => {
            let items: Vec<_> = values.into_iter().map(|value| (Value::NULL, value)).collect();
            for_each(call, &items, |call, (_, value)| {
                call.yield_to(std::slice::from_ref(value)).map(|_| true)
            })?;
            Ok(Value::NULL)
        }
    }
}

fn step(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let Some(values) = singles(call)? else { return returned_or_passed(call, None) };
    let values = values.into_iter().step_by(count_in(call)?).collect();
    returned_or_passed(call, Some(values))
}

fn reverse_each(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let values = singles(call)?.map(|values| values.into_iter().rev().collect());
    returned_or_passed(call, values)
}

fn slice(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let Some(values) = singles(call)? else {
        return returned_or_passed(call, None).map(|_| call.get(0).clone());
    };
    let size = count_in(call)?;
    let slices = values.chunks(size);
    let Some(block) = call.block else {
        return Ok(value::array(slices.map(|it| Value::list(it.to_vec()))));
    };
    let filler = if matches!(call.view(0), View::Hash(_)) { value::array([]) } else { Value::NULL };
    let is_flexible = block.parameters().iter().any(|it| it.is_rest || it.default.is_some());
    let count = if is_flexible { size } else { block.parameters().len() };
    check_count(count, call.span)?;
    for slice in slices {
        let mut arguments = slice.to_vec();
        match count {
            1 => arguments = vec![Value::list(arguments)],
            _ if count == size => arguments.resize(size, filler.clone()),
            _ => {
                return Err(
                    call.error("needs a lambda with one parameter, or with one for each element")
                );
            }
        }
        call.yield_to(&arguments)?;
    }
    Ok(call.get(0).clone())
}

/// `then` runs its lambda for a value that is defined, and `lest` for one that is not.
fn if_defined(call: &mut Call<'_, '_>, runs_if_defined: bool) -> Outcome<Value> {
    let (subject, block, span) = (call.get(0), call.required_block()?, call.span);
    let arguments = if runs_if_defined { call.arguments } else { &[] };
    if !block.takes(arguments.len()) {
        let wanted = if runs_if_defined { "with one parameter" } else { "without parameters" };
        return Err(call.error(&format!("needs a lambda {wanted}")));
    }
    if opaque::is_any(subject) {
        let result = call
            .evaluator
            .perhaps(subject, span, &mut |it| it.call_block(block, arguments, span))?;
        return Ok(opaque::derived(call.name, &[subject, &result]));
    }
    if is_undef(subject) == runs_if_defined {
        Ok(subject.clone())
    } else {
        call.yield_to(arguments)
    }
}

/// Returns a hash without some of its entries.
pub(super) fn without(map: &Map, is_dropped: impl Fn(&strata_value::Entry) -> bool) -> Value {
    Value::map(Map::new(map.iter().filter(|entry| !is_dropped(entry)).cloned().collect()))
}
