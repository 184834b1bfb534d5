//! Divides the elements into groups.

use std::mem::take;

use super::searching::Test;
use super::walk::{Flow, fold, gather};
use crate::call::word;
use crate::core::enumerator;
use crate::errors::{ARGUMENT_ERROR, RUNTIME_ERROR, TYPE_ERROR};
use crate::{Call, Method, Result, Type, Value, View, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("partition", 0..=0, partition),
    method("group_by", 0..=0, group_by),
    method("tally", 0..=1, tally),
    method("chunk", 0..=0, chunk),
    method("slice_when", 0..=0, |vm, call| slice_between(vm, call, true)),
    method("chunk_while", 0..=0, |vm, call| slice_between(vm, call, false)),
    method("slice_before slice_after", 0..=crate::MANY, slice_at),
];

fn partition(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let sides = fold(vm, call.this, [Vec::new(), Vec::new()], move |vm, [yes, no], element| {
        let side = if vm.is_true(element.pass_whole(vm, block)?)? { yes } else { no };
        side.push(element.value);
        vm.check_elements(side.len())?;
        Ok(Flow::Next)
    })?;
    Ok(vm.array(sides.map(|it| vm.array(it))))
}

pub(crate) fn group_by(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let groups = fold(vm, call.this, crate::Table::default(), move |vm, groups, element| {
        let (hashed, key) = vm.new_key(element.pass_whole(vm, block)?)?;
        let group = groups.entries.entry(hashed).or_insert_with(|| (key, vm.array([]))).1;
        vm.comparing(|| vm.change_array(group, |items| items.push(element.value)))?;
        vm.check_elements(groups.entries.len())?;
        Ok(Flow::Next)
    })?;
    Ok(vm.hash_of(groups))
}

fn tally(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let counts = call.optional(0).map_or_else(|| vm.hash([]), Ok)?;
    vm.table(counts)?;
    vm.check_unfrozen(counts)?;
    fold(vm, call.this, counts, |vm, counts, element| {
        let count = vm.table(*counts)?.get(vm, element.value)?.unwrap_or(0_i64.into());
        if vm.type_of(count)? != Type::Integer {
            return Err(vm.error_in_own_words(&TYPE_ERROR, "a count must be an integer"));
        }
        vm.store(*counts, element.value, vm.send(count, "succ", &[])?)?;
        Ok(Flow::Next)
    })
}

/// Yields a group unless it is empty, and starts the next.
fn flush(vm: &Vm<'_>, output: Value, key: Option<Value>, group: &mut Vec<Value>) -> Result {
    if !group.is_empty() {
        let group = vm.array(take(group));
        vm.call_block(output, &[key.map_or(group, |key| vm.array([key, group]))])?;
    }
    Ok(Value::NIL)
}

fn chunk(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let this = call.this;
    Ok(enumerator::computed(vm, move |vm, output| {
        let start = (Value::NIL, Vec::new());
        let (key, mut group) = fold(vm, this, start, move |vm, (last, group), element| {
            let key = vm.call_block(block, &[element.value])?;
            let symbol = match vm.comparing(|| vm.view(key))? {
                View::Nil => "_separator",
                View::Symbol(name) => word(name),
                _ => "",
            };
            let is_special = symbol.starts_with('_');
            if is_special && !matches!(symbol, "_separator" | "_alone") {
                return Err(
                    vm.error(&RUNTIME_ERROR, "symbols beginning with an underscore are reserved")
                );
            }
            if is_special || !vm.equal(*last, key)? {
                flush(vm, output, Some(*last), group)?;
                *last = key;
            }
            if symbol != "_separator" {
                group.push(element.value);
                vm.check_elements(group.len())?;
            }
            Ok(Flow::Next)
        })?;
        flush(vm, output, Some(key), &mut group)
    }))
}

fn slice_between(vm: &Vm<'_>, call: &Call<'_>, cuts_if: bool) -> Result {
    let Some(block) = call.block else {
        return Err(vm.error_in_own_words(&ARGUMENT_ERROR, "no block given"));
    };
    let this = call.this;
    Ok(enumerator::computed(vm, move |vm, output| {
        let mut rest = gather(vm, this, move |vm, group, element| {
            if let Some(&last) = group.last()
                && vm.is_true(vm.call_block(block, &[last, element.value])?)? == cuts_if
            {
                flush(vm, output, None, group)?;
            }
            group.push(element.value);
            Ok(Flow::Next)
        })?;
        flush(vm, output, None, &mut rest)
    }))
}

fn slice_at(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let test = match (call.arguments, call.block) {
        // `===` calls a block, with the element as one value.
        ([], Some(block)) => Test::Fits(block),
        ([pattern], None) if vm.is_nil(*pattern)? => return Err(vm.unsupported("slicing at nil")),
        ([_], None) => Test::pattern(vm, call, true)?,
        _ => {
            return Err(
                vm.error_in_own_words(&ARGUMENT_ERROR, "expected either a pattern or a block")
            );
        }
    };
    vm.note(call.get(0).trace);
    let this = call.this;
    let is_before = call.word() == "slice_before";
    Ok(enumerator::computed(vm, move |vm, output| {
        let mut rest = gather(vm, this, move |vm, group, element| {
            let cuts = test.holds(vm, element)?;
            if cuts && is_before {
                flush(vm, output, None, group)?;
            }
            group.push(element.value);
            if cuts && !is_before {
                flush(vm, output, None, group)?;
            }
            Ok(Flow::Next)
        })?;
        flush(vm, output, None, &mut rest)
    }))
}
