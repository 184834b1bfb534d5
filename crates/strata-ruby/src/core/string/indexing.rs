//! Reads and replaces parts of a string.

use std::ops::Range;

use super::{counted, glance, operand, position};
use crate::core::range;
use crate::core::regexp::{Matcher, Regexp};
use crate::errors::{INDEX_ERROR, RANGE_ERROR};
use crate::{Call, Method, Result, Text, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("[] slice", 1..=2, |vm, call| {
        let text = counted(vm, call.this)?;
        Ok(select(vm, &text, call.arguments)?.map(|it| vm.string(text.part(it))).into())
    }),
    method("byteslice", 1..=2, |vm, call| {
        let text = glance(vm, call.this)?;
        Ok(positions(vm, text.size(), call.arguments)?.map(|it| vm.string(text.part(it))).into())
    }),
    method("slice!", 1..=2, remove),
    method("[]=", 2..=3, assign),
    method("insert", 2..=2, insert),
];

/// Returns the bytes that the arguments of `[]` select.
fn select(vm: &Vm<'_>, text: &Text, arguments: &[Value]) -> Result<Option<Range<usize>>> {
    let first = arguments[0];
    if vm.as_native::<Regexp>(first)?.is_some() {
        let Some(found) = Matcher::new(vm, first, text)?.first(0)? else { return Ok(None) };
        let number = arguments.get(1).map_or(Ok(0), |it| found.number(vm, *it))?;
        return Ok(found.group(number));
    }
    if arguments.len() == 1 && vm.type_of(first)? == Type::String {
        return super::searching::find(vm, text, &operand(vm, text, first)?, 0);
    }
    Ok(positions(vm, text.length(), arguments)?
        .map(|it| text.offset_of(it.start)..text.offset_of(it.end)))
}

/// Reads an index, a range, or a start and a count.
fn positions(vm: &Vm<'_>, length: usize, arguments: &[Value]) -> Result<Option<Range<usize>>> {
    if let [range] = arguments
        && let Some(range) = vm.as_native::<range::Range>(*range)?
    {
        return range.within(vm, length);
    }
    let start = position(vm.integer(arguments[0])?, length);
    let Some(count) = arguments.get(1) else {
        return Ok(start.filter(|at| *at < length).map(|at| at..at + 1));
    };
    let count = usize::try_from(vm.integer(*count)?).ok();
    Ok(start.zip(count).map(|(start, count)| start..start + count.min(length - start)))
}

fn remove(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    let text = counted(vm, call.this)?;
    let Some(range) = select(vm, &text, call.arguments)? else { return Ok(Value::NIL) };
    splice(vm, call.this, &text, range.clone(), vm.string(""))?;
    Ok(vm.string(text.part(range)))
}

fn assign(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (place, new) = call.arguments.split_at(call.arguments.len() - 1);
    let text = counted(vm, call.this)?;
    let is_index = matches!(vm.type_of(place[0])?, Type::Integer | Type::Float);
    // Unlike in `[]`, an index may be the end.
    let with_count = [place[0], place.get(1).copied().unwrap_or(1_i64.into())];
    let Some(range) = select(vm, &text, if is_index { &with_count } else { place })? else {
        if is_index && vm.integer(with_count[1])? >= 0 {
            operand(vm, &text, new[0])?;
        }
        let class = if vm.is_a(place[0], &range::RANGE)? { &RANGE_ERROR } else { &INDEX_ERROR };
        return Err(vm.error_in_own_words(class, "the string has no such part"));
    };
    splice(vm, call.this, &text, range, new[0]).map(|()| new[0])
}

fn insert(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = counted(vm, call.this)?;
    let index = vm.integer(call.get(0))?;
    let Some(at) = position(index, text.length() + usize::from(index < 0)) else {
        operand(vm, &text, call.get(1))?;
        return Err(
            vm.error(&INDEX_ERROR, format!("index {} out of string", index + i64::from(index < 0)))
        );
    };
    let offset = text.offset_of(at);
    splice(vm, call.this, &text, offset..offset, call.get(1)).map(|()| call.this)
}

fn splice(vm: &Vm<'_>, string: Value, text: &Text, range: Range<usize>, new: Value) -> Result<()> {
    let new = operand(vm, text, new)?;
    let bytes = [&text.bytes()[..range.start], new.bytes(), &text.bytes()[range.end..]].concat();
    vm.set_text(string, if new.is_ascii() { text } else { &new }.with_bytes(bytes))
}
