//! Makes arrays from the elements of others.

use hashbrown::HashSet;

use crate::core::enumerable::amount;
use crate::core::enumerable::filtering::uniq;
use crate::core::enumerable::walk::elements;
use crate::core::enumerator;
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, MANY, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("+", 1..=1, |vm, call| Ok(vm.array(concatenated(vm, &[call.this, call.get(0)])?))),
    method("*", 1..=1, repeat),
    method("-", 1..=1, difference),
    method("difference", 0..=MANY, difference),
    method("&", 1..=1, intersection),
    method("intersection", 0..=MANY, intersection),
    method("intersect?", 1..=1, |vm, call| Ok((!sift(vm, call, true)?.is_empty()).into())),
    method("|", 1..=1, union),
    method("union", 0..=MANY, union),
    method("reverse", 0..=0, |vm, call| Ok(vm.array(reversed(vm, call)?))),
    method("rotate", 0..=1, |vm, call| Ok(vm.array(rotated(vm, call)?))),
    method("product", 0..=MANY, product),
    method("combination repeated_combination repeated_permutation", 1..=1, arrangements),
    method("permutation", 0..=1, arrangements),
];

pub(super) fn concatenated(vm: &Vm<'_>, arrays: &[Value]) -> Result<Vec<Value>> {
    let mut all = Vec::new();
    for array in arrays {
        all.extend(vm.moved_items(*array)?);
        vm.check_elements(all.len())?;
    }
    Ok(all)
}

fn repeat(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.type_of(call.get(0))? == Type::String || vm.has_written_method(call.get(0), "to_str") {
        return super::text::join(vm, call);
    }
    let times = amount(vm, call.get(0), "argument must be non-negative")?;
    let items = vm.items(call.this)?;
    super::check_length(vm, items.len().saturating_mul(times), &ARGUMENT_ERROR)?;
    Ok(vm.array(items.repeat(times)))
}

fn difference(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.array(sift(vm, call, false)?))
}

fn intersection(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.array(sift(vm, call, true)?))
}

/// Keeps the elements that no argument has or, with `is_common`, one of each that all have.
fn sift(vm: &Vm<'_>, call: &Call<'_>, is_common: bool) -> Result<Vec<Value>> {
    let mut kept = elements(vm, call.this)?;
    for other in call.arguments {
        let mut keys: HashSet<_> =
            vm.items(*other)?.iter().map(|it| vm.hash_key(*it)).collect::<Result<_>>()?;
        if keys.is_empty() && !is_common {
            continue;
        }
        for item in std::mem::take(&mut kept) {
            let key = vm.hash_key(item)?;
            let stays = if is_common { keys.remove(&key) } else { !keys.contains(&key) };
            if stays {
                kept.push(item);
            }
        }
    }
    Ok(kept)
}

fn union(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let all = concatenated(vm, &[&[call.this], call.arguments].concat())?;
    Ok(vm.array(uniq(vm, vm.array(all), None)?))
}

pub(super) fn reversed(vm: &Vm<'_>, call: &Call<'_>) -> Result<Vec<Value>> {
    let mut items = elements(vm, call.this)?;
    items.reverse();
    Ok(items)
}

pub(super) fn rotated(vm: &Vm<'_>, call: &Call<'_>) -> Result<Vec<Value>> {
    let count = call.optional(0).map_or(Ok(1), |it| vm.integer(it))?;
    let mut items = elements(vm, call.this)?;
    if let Some(count) = count.checked_rem_euclid(i64::from(items.len() as u32)) {
        items.rotate_left(count.unsigned_abs() as usize);
    }
    Ok(items)
}

fn product(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut columns = vec![vm.moved_items(call.this)?];
    for other in call.arguments {
        columns.push(vm.moved_items(*other)?);
    }
    let count = columns.iter().fold(1_usize, |count, it| count.saturating_mul(it.len()));
    if call.block.is_none() {
        super::check_length(vm, count, &crate::errors::RANGE_ERROR)?;
    }
    let mut rows = Vec::new();
    // The number of a row has one digit for each column, whose length is the base.
    for mut number in 0..count {
        vm.spend(columns.len())?;
        let mut row = Vec::with_capacity(columns.len());
        for column in columns.iter().rev() {
            row.push(column[number % column.len()]);
            number /= column.len();
        }
        row.reverse();
        if let Some(block) = call.block {
            vm.call_block(block, &[vm.array(row)])?;
        } else {
            rows.push(vm.array(row));
        }
    }
    Ok(if call.block.is_some() { call.this } else { vm.array(rows) })
}

/// Yields combinations or permutations, by backtracking over the positions.
///
/// For two out of three, `chosen` goes through `0`, `0 1`, `0 2`, `1` and `1 2`. A permutation also tries earlier positions.
fn arrangements(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let items = elements(vm, call.this)?;
    let is_plain_permutation = call.word() == "permutation";
    if !is_plain_permutation {
        vm.integer(call.get(0))?;
    }
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let size = if vm.is_nil(call.get(0))? { items.len().into() } else { call.get(0) };
    let Ok(size) = usize::try_from(vm.integer(size)?) else { return Ok(call.this) };
    let repeats = call.word().starts_with("repeated");
    let ascends = call.word().ends_with("combination");
    if size > items.len() && (!repeats || items.is_empty()) {
        return Ok(call.this);
    }
    vm.check_elements(size)?;

    let mut chosen: Vec<usize> = Vec::new();
    let mut is_taken = vec![false; items.len()];
    let mut next = 0;
    loop {
        vm.spend(1)?;
        let missing = size - chosen.len();
        let needed = if ascends && !repeats { missing } else { 1 };
        if missing == 0 {
            vm.call_block(
                block,
                &[vm.array(chosen.iter().map(|at| items[*at]).collect::<Vec<_>>())],
            )?;
        }
        if missing == 0 || next + needed > items.len() {
            let Some(last) = chosen.pop() else { return Ok(call.this) };
            is_taken[last] = false;
            next = last + 1;
        } else if is_taken[next] {
            next += 1;
        } else {
            chosen.push(next);
            is_taken[next] = !repeats;
            next = if ascends { next } else { 0 };
        }
    }
}
