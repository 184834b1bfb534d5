//! Changes an array in place.

use super::indexing::{first, last, position, reach, select};
use super::{check_length, combining, size};
use crate::core::enumerable::{filtering, ordering};
use crate::core::enumerator;
use crate::errors::{ARGUMENT_ERROR, INDEX_ERROR};
use crate::{Call, MANY, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("<<", 1..=1, |vm, call| push(vm, call.this, call.arguments)),
    method("push append", 0..=MANY, |vm, call| push(vm, call.this, call.arguments)),
    method("concat", 0..=MANY, |vm, call| {
        push(vm, receiver(vm, call)?, &combining::concatenated(vm, call.arguments)?)
    }),
    method("unshift prepend", 0..=MANY, |vm, call| {
        vm.splice(call.this, 0, 0, call.arguments).map(|()| call.this)
    }),
    method("insert", 1..=MANY, insert),
    method("[]=", 2..=3, assign),
    method("fill", 0..=MANY, fill),
    method("pop", 0..=MANY, pop),
    method("shift", 0..=MANY, shift),
    method("slice!", 0..=MANY, |vm, call| {
        vm.check_unfrozen(call.this)?;
        vm.check_arity(call.arguments.len(), &(1..=2))?;
        cut(vm, call)
    }),
    method("delete_at", 1..=1, |vm, call| vm.integer(call.get(0)).and_then(|_| cut(vm, call))),
    method("delete", 1..=1, delete),
    method("select! filter! keep_if", 0..=0, |vm, call| filter(vm, call, true)),
    method("reject! delete_if", 0..=0, |vm, call| filter(vm, call, false)),
    method("map! collect!", 0..=0, map),
    method("clear", 0..=0, |vm, call| replace(vm, call.this, &[])),
    method("replace initialize_copy", 1..=1, |vm, call| {
        replace(vm, receiver(vm, call)?, &vm.items(call.get(0))?)
    }),
    method("reverse!", 0..=0, |vm, call| replace(vm, call.this, &combining::reversed(vm, call)?)),
    method("rotate!", 0..=1, |vm, call| replace(vm, call.this, &combining::rotated(vm, call)?)),
    method("sort!", 0..=0, sort),
    method("sort_by!", 0..=0, |vm, call| {
        if call.block.is_some() { sort(vm, call) } else { enumerator::of(vm, call) }
    }),
    method("compact!", 0..=0, |vm, call| {
        shrink(vm, receiver(vm, call)?, &filtering::compact(vm, call.this)?)
    }),
    method("uniq!", 0..=0, |vm, call| {
        shrink(vm, receiver(vm, call)?, &filtering::uniq(vm, call.this, call.block)?)
    }),
];

/// Raises for a frozen receiver, which Ruby does before it looks at arguments or runs a block.
fn receiver(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this).map(|()| call.this)
}

fn push(vm: &Vm<'_>, array: Value, more: &[Value]) -> Result {
    if more.is_empty() {
        vm.check_unfrozen(array)?;
    } else {
        vm.change_array(array, |items| items.extend_from_slice(more))?;
    }
    Ok(array)
}

pub(super) fn replace(vm: &Vm<'_>, array: Value, items: &[Value]) -> Result {
    vm.splice(array, 0, usize::MAX, items).map(|()| array)
}

/// Returns nil if all elements are kept.
fn shrink(vm: &Vm<'_>, array: Value, kept: &[Value]) -> Result {
    if vm.items(array)?.len() == kept.len() { Ok(Value::NIL) } else { replace(vm, array, kept) }
}

fn sort(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    replace(vm, receiver(vm, call)?, &ordering::sorted(vm, call)?)
}

/// Returns a position to write at.
fn target(vm: &Vm<'_>, index: i64, length: usize) -> Result<usize> {
    let Some(at) = position(index, length) else {
        let minimum = -i128::from(length as u64);
        return Err(vm.error(
            &INDEX_ERROR,
            format!("index {index} too small for array; minimum: {minimum}"),
        ));
    };
    check_length(vm, at, &INDEX_ERROR).map(|()| at)
}

fn insert(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let length = vm.items(receiver(vm, call)?)?.len();
    let index = vm.integer(call.get(0))?;
    if call.arguments.len() > 1 {
        vm.splice(call.this, target(vm, index, length + 1)?, 0, &call.arguments[1..])?;
    }
    Ok(call.this)
}

fn assign(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let length = vm.items(receiver(vm, call)?)?.len();
    let value = call.get(call.arguments.len() - 1);
    let (start, count) = if let [index, count, _] = *call.arguments {
        let index = vm.integer(index)?;
        let count = vm.integer(count)?;
        let count = usize::try_from(count)
            .map_err(|_| vm.error(&INDEX_ERROR, format!("negative length ({count})")))?;
        (target(vm, index, length)?, count)
    } else if let Some(positions) = reach(vm, call.get(0), length)? {
        (positions.start, positions.len())
    } else {
        vm.splice(call.this, target(vm, vm.integer(call.get(0))?, length)?, 1, &[value])?;
        return Ok(value);
    };
    vm.splice(call.this, start, count, &vm.spread(value, "to_ary")?)?;
    Ok(value)
}

fn fill(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let skipped = usize::from(call.block.is_none());
    vm.check_arity(call.arguments.len(), &(skipped..=skipped + 2))?;
    let positions = positions_to_fill(
        vm,
        call.get(skipped),
        call.get(skipped + 1),
        vm.items(call.this)?.len(),
    )?;
    let length = vm.items(receiver(vm, call)?)?.len();
    if positions.start > length && positions.start == positions.end {
        return Err(vm.unsupported("an empty `fill` past the end"));
    }
    if positions.is_empty() {
        return Ok(call.this);
    }
    check_length(vm, positions.end, &ARGUMENT_ERROR)?;
    let Some(block) = call.block else {
        vm.splice(
            call.this,
            positions.start,
            positions.len(),
            &vec![call.get(0); positions.len()],
        )?;
        return Ok(call.this);
    };
    vm.splice(call.this, positions.end.max(length), 0, &[])?;
    for at in positions {
        let value = vm.call_block(block, &[at.into()])?;
        if vm.item(call.this, at)?.is_none() {
            break;
        }
        put(vm, call.this, at, value)?;
    }
    Ok(call.this)
}

fn positions_to_fill(
    vm: &Vm<'_>,
    start: Value,
    count: Value,
    length: usize,
) -> Result<std::ops::Range<usize>> {
    if vm.is_nil(count)?
        && let Some(positions) = reach(vm, start, length)?
    {
        return Ok(positions);
    }
    let start =
        if vm.is_nil(start)? { 0 } else { position(vm.integer(start)?, length).unwrap_or(0) };
    if vm.is_nil(count)? {
        return Ok(start..length);
    }
    Ok(start..start.saturating_add(usize::try_from(vm.integer(count)?).unwrap_or(0)))
}

/// Stores an element in a loop, whose origins must not grow with each turn.
fn put(vm: &Vm<'_>, array: Value, at: usize, value: Value) -> Result<()> {
    let value = if vm.read_so_far().is_secret() { vm.derived(value) } else { value };
    vm.comparing(|| vm.splice(array, at, 1, &[value]))
}

fn count_to_remove(vm: &Vm<'_>, call: &Call<'_>) -> Result<usize> {
    vm.check_unfrozen(call.this)?;
    vm.check_arity(call.arguments.len(), &(0..=1))?;
    call.optional(0).map_or(Ok(1), |it| size(vm, it))
}

fn pop(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let count = count_to_remove(vm, call)?;
    let removed = last(vm, call)?;
    let start = vm.items(call.this)?.len().saturating_sub(count);
    vm.splice(call.this, start, count, &[]).map(|()| removed)
}

fn shift(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let count = count_to_remove(vm, call)?;
    let removed = first(vm, call)?;
    vm.splice(call.this, 0, count, &[]).map(|()| removed)
}

fn cut(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (removed, positions) = select(vm, call)?;
    if !positions.is_empty() {
        vm.splice(call.this, positions.start, positions.len(), &[])?;
    }
    Ok(removed)
}

fn delete(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let removed = retain(vm, call.this, &|item| Ok(!vm.equal(item, call.get(0))?))?;
    match (removed, call.block) {
        (None, Some(block)) => vm.call_block(block, call.arguments),
        _ => Ok(removed.into()),
    }
}

fn filter(vm: &Vm<'_>, call: &Call<'_>, wanted: bool) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let keeps = |item| Ok(vm.is_true(vm.call_block(block, &[item])?)? == wanted);
    let removed = retain(vm, receiver(vm, call)?, &keeps)?;
    Ok(if removed.is_none() && call.word().ends_with('!') { Value::NIL } else { call.this })
}

/// Removes elements, and returns the last of them.
///
/// A block sees what it sees in Ruby: kept elements move forward at once, and the gap closes when the loop ends in any way.
fn retain(
    vm: &Vm<'_>,
    array: Value,
    keeps: &dyn Fn(Value) -> Result<bool>,
) -> Result<Option<Value>> {
    vm.view(array)?;
    let mut kept = 0;
    let mut tested = 0;
    let mut test_all = || {
        let mut removed = None;
        while let Some(item) = vm.item(array, tested)? {
            if keeps(item)? {
                if kept < tested {
                    put(vm, array, kept, item)?;
                }
                kept += 1;
            } else {
                removed = Some(item);
            }
            tested += 1;
        }
        Ok(removed)
    };
    let result = test_all();
    if kept < tested && vm.item(array, kept)?.is_some() {
        let closed = vm.splice(array, kept, tested - kept, &[]);
        // An obstacle must not turn into an error that code can rescue.
        if !matches!(result, Err(crate::Stop::Opaque(_) | crate::Stop::Host)) {
            closed?;
        }
    }
    result
}

fn map(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    vm.view(receiver(vm, call)?)?;
    let mut at = 0;
    while let Some(item) = vm.item(call.this, at)? {
        put(vm, call.this, at, vm.call_block(block, &[item])?)?;
        at += 1;
    }
    Ok(call.this)
}
