//! Reads elements by their positions.

use super::size;
use crate::core::enumerable::walk::leading;
use crate::core::range::{Range, SEQUENCE};
use crate::errors::{ARGUMENT_ERROR, INDEX_ERROR, RANGE_ERROR, TYPE_ERROR};
use crate::{Call, MANY, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("[] slice", 1..=2, |vm, call| Ok(select(vm, call)?.0)),
    method("at", 1..=1, |vm, call| Ok(at(vm, call.this, call.get(0))?.into())),
    method("dig", 1..=MANY, |vm, call| {
        dig_further(vm, at(vm, call.this, call.get(0))?.into(), call)
    }),
    method("fetch", 1..=2, fetch),
    method("first", 0..=1, first),
    method("last", 0..=1, last),
    method("values_at", 0..=MANY, values_at),
];

type Positions = std::ops::Range<usize>;

/// Counts a negative index from the end. The result may be past the end, but not before the start.
pub(crate) fn position(index: i64, length: usize) -> Option<usize> {
    let distance = usize::try_from(index.unsigned_abs()).unwrap_or(usize::MAX);
    if index < 0 { length.checked_sub(distance) } else { Some(distance) }
}

fn at(vm: &Vm<'_>, array: Value, index: Value) -> Result<Option<Value>> {
    let items = vm.items(array)?;
    Ok(position(vm.integer(index)?, items.len()).and_then(|at| items.get(at).copied()))
}

/// Returns the result of `[]`, and the positions that it comes from.
pub(super) fn select(vm: &Vm<'_>, call: &Call<'_>) -> Result<(Value, Positions)> {
    let items = vm.items(call.this)?;
    let length = items.len();
    let index = call.get(0);
    let positions = if let Some(count) = call.optional(1) {
        match (position(vm.integer(index)?, length), usize::try_from(vm.integer(count)?)) {
            (Some(start), Ok(count)) if start <= length => {
                Some(start..start + count.min(length - start))
            }
            _ => None,
        }
    } else if let Some(range) = vm.as_native::<Range>(index)? {
        range.within(vm, length)?
    } else if vm.class_of(index)? == (&SEQUENCE).into() {
        return Err(vm.unsupported("an arithmetic sequence as an index"));
    } else {
        match position(vm.integer(index)?, length) {
            Some(at) if at < length => return Ok((items[at], at..at + 1)),
            _ => None,
        }
    };
    Ok(positions.map_or((Value::NIL, 0..0), |it| (vm.array(&items[it.clone()]), it)))
}

/// Returns the positions of a range, which may be past the end. For any other value, it returns `None`.
pub(super) fn reach(vm: &Vm<'_>, value: Value, length: usize) -> Result<Option<Positions>> {
    let Some(range) = vm.as_native::<Range>(value)? else { return Ok(None) };
    match range.positions(vm, length)? {
        None => Err(vm.error(&RANGE_ERROR, format!("{} out of range", vm.shown(value)?))),
        positions => Ok(positions),
    }
}

/// Finishes a call of `dig` whose first argument has led to `value`.
pub(crate) fn dig_further(vm: &Vm<'_>, value: Value, call: &Call<'_>) -> Result {
    let rest = &call.arguments[1..];
    if rest.is_empty() {
        return Ok(value);
    }
    match vm.type_of(value)? {
        Type::Nil => return Ok(value),
        Type::Array | Type::Hash => {}
        _ if vm.responds_to(value, "dig")? || vm.has_written_method(value, "method_missing") => {}
        _ => {
            let class = vm.class_name(vm.class_of(value)?);
            return Err(vm.error(&TYPE_ERROR, format!("{class} does not have #dig method")));
        }
    }
    vm.spend(rest.len() / 2)?;
    vm.call(&Call::new(value, call.name, rest))
}

fn fetch(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match (at(vm, call.this, call.get(0))?, call.block, call.optional(1)) {
        (Some(value), ..) | (None, None, Some(value)) => Ok(value),
        (None, Some(block), _) => vm.call_block(block, &[call.get(0)]),
        (None, None, None) => {
            let index = vm.integer(call.get(0))?;
            let length = i128::from(vm.items(call.this)?.len() as u64);
            Err(vm.error(
                &INDEX_ERROR,
                format!("index {index} outside of array bounds: {}...{length}", -length),
            ))
        }
    }
}

pub(super) fn first(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(match call.optional(0) {
        Some(count) => vm.array(leading(vm, call.this, size(vm, count)?)?),
        None => vm.items(call.this)?.first().copied().into(),
    })
}

pub(super) fn last(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let items = vm.items(call.this)?;
    Ok(match call.optional(0) {
        Some(count) => vm.array(&items[items.len().saturating_sub(size(vm, count)?)..]),
        None => items.last().copied().into(),
    })
}

pub(crate) fn values_at(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let items = vm.items(call.this)?;
    let mut values: Vec<Value> = Vec::new();
    for &index in call.arguments {
        if let Some(positions) = reach(vm, index, items.len())? {
            super::check_length(vm, values.len().saturating_add(positions.len()), &ARGUMENT_ERROR)?;
            vm.spend(positions.len() / 2)?;
            values.extend(positions.map(|at| Value::from(items.get(at).copied())));
        } else {
            values.push(at(vm, call.this, index)?.into());
        }
    }
    Ok(vm.array(values))
}
