//! The variants of `each`.

use super::amount;
use super::walk::{Flow, elements, fold, gather, refuse_arguments};
use crate::core::enumerator;
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, MANY, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("each_entry", 0..=MANY, each),
    method("each_with_index", 0..=MANY, each_with_index),
    method("each_with_object", 1..=1, each_with_object),
    method("reverse_each", 0..=MANY, reverse_each),
    method("each_slice", 1..=1, each_slice),
    method("each_cons", 1..=1, each_cons),
    method("chain", 0..=MANY, |vm, call| Ok(enumerator::chain(vm, call))),
    CYCLE,
];

pub(crate) const CYCLE: Method = method("cycle", 0..=1, cycle);

pub(crate) fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    refuse_arguments(vm, call)?;
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    fold(vm, call.this, (), move |vm, (), element| {
        element.pass_whole(vm, block).map(|_| Flow::Next)
    })?;
    Ok(call.this)
}

fn each_with_index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    refuse_arguments(vm, call)?;
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    fold(vm, call.this, 0_usize, move |vm, index, element| {
        vm.call_block(block, &[element.value, (*index).into()])?;
        *index += 1;
        Ok(Flow::Next)
    })?;
    Ok(call.this)
}

fn each_with_object(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    fold(vm, call.this, call.get(0), move |vm, object, element| {
        vm.call_block(block, &[element.value, *object]).map(|_| Flow::Next)
    })
}

fn reverse_each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    refuse_arguments(vm, call)?;
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    for value in elements(vm, call.this)?.into_iter().rev() {
        vm.call_block(block, &[value])?;
    }
    Ok(call.this)
}

fn positive_size(vm: &Vm<'_>, call: &Call<'_>, message: &str) -> Result<usize> {
    match amount(vm, call.get(0), message)? {
        0 => Err(vm.error(&ARGUMENT_ERROR, message)),
        size => Ok(size),
    }
}

fn each_slice(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let size = positive_size(vm, call, "invalid slice size")?;
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let rest = gather(vm, call.this, move |vm, slice, element| {
        slice.push(element.value);
        if slice.len() == size {
            vm.call_block(block, &[vm.array(std::mem::take(slice))])?;
        }
        Ok(Flow::Next)
    })?;
    if !rest.is_empty() {
        vm.call_block(block, &[vm.array(rest)])?;
    }
    Ok(call.this)
}

fn each_cons(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let size = positive_size(vm, call, "invalid size")?;
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    gather(vm, call.this, move |vm, window, element| {
        window.push(element.value);
        if window.len() == size {
            let full = vm.array(window.clone());
            window.remove(0);
            vm.call_block(block, &[full])?;
        }
        Ok(Flow::Next)
    })?;
    Ok(call.this)
}

fn cycle(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let rounds = if vm.is_nil(call.get(0))? { i64::MAX } else { vm.integer(call.get(0))? };
    let mut source = call.this;
    for _ in 0..rounds {
        let seen = gather(vm, source, move |vm, seen, element| {
            seen.push(element.value);
            element.pass_whole(vm, block).map(|_| Flow::Next)
        })?;
        if seen.is_empty() {
            break;
        }
        // Only an array is read again in each round.
        if vm.type_of(source)? != Type::Array {
            source = vm.array(seen);
        }
    }
    Ok(Value::NIL)
}
