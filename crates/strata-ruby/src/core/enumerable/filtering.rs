//! Selects some of the elements.

use hashbrown::HashSet;

use super::amount;
use super::searching::Test;
use super::walk::{Flow, elements, fold, gather, leading};
use crate::core::enumerator;
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    method("select filter find_all", 0..=0, |vm, call| select(vm, call, true)),
    method("reject", 0..=0, |vm, call| select(vm, call, false)),
    method("grep", 1..=1, |vm, call| grep(vm, call, true)),
    method("grep_v", 1..=1, |vm, call| grep(vm, call, false)),
    method("compact", 0..=0, |vm, call| Ok(vm.array(compact(vm, call.this)?))),
    method("uniq", 0..=0, |vm, call| Ok(vm.array(uniq(vm, call.this, call.block)?))),
    method("first", 0..=1, first),
    method("take", 1..=1, first),
    method("take_while", 0..=0, take_while),
    method("drop", 1..=1, drop_first),
    method("drop_while", 0..=0, drop_while),
];

pub(crate) fn select(vm: &Vm<'_>, call: &Call<'_>, wanted: bool) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let kept = gather(vm, call.this, move |vm, kept, element| {
        if vm.is_true(element.pass_whole(vm, block)?)? == wanted {
            kept.push(element.value);
        }
        Ok(Flow::Next)
    })?;
    Ok(vm.array(kept))
}

fn grep(vm: &Vm<'_>, call: &Call<'_>, wanted: bool) -> Result {
    let block = call.block;
    let test = Test::pattern(vm, call, block.is_some())?;
    let kept = gather(vm, call.this, move |vm, kept, element| {
        if test.holds(vm, element)? == wanted {
            kept.push(block.map_or(Ok(element.value), |it| element.pass_whole(vm, it))?);
        }
        Ok(Flow::Next)
    })?;
    // The elements that fit a secret say what it is.
    vm.note(call.get(0).trace);
    Ok(vm.array(kept))
}

pub(crate) fn compact(vm: &Vm<'_>, collection: Value) -> Result<Vec<Value>> {
    gather(vm, collection, |vm, kept, element| {
        if !vm.is_nil(element.value)? {
            kept.push(element.value);
        }
        Ok(Flow::Next)
    })
}

pub(crate) fn uniq(vm: &Vm<'_>, collection: Value, block: Option<Value>) -> Result<Vec<Value>> {
    if vm.type_of(collection)? == Type::Array && vm.items(collection)?.len() < 2 {
        return elements(vm, collection);
    }
    let start = (Vec::new(), HashSet::new());
    let (kept, _) = fold(vm, collection, start, move |vm, (kept, seen), element| {
        let key = block.map_or(Ok(element.value), |it| element.pass(vm, it))?;
        if seen.insert(vm.hash_key(key)?) {
            kept.push(element.value);
            vm.check_elements(kept.len())?;
        }
        Ok(Flow::Next)
    })?;
    Ok(kept)
}

pub(crate) fn first(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(count) = call.optional(0) else { return Ok(leading(vm, call.this, 1)?.pop().into()) };
    Ok(vm.array(leading(vm, call.this, amount(vm, count, "attempt to take negative size")?)?))
}

fn take_while(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::without_size(vm, call) };
    let kept = gather(vm, call.this, move |vm, kept, element| {
        if !vm.is_true(element.pass(vm, block)?)? {
            return Ok(Flow::Done);
        }
        kept.push(element.value);
        Ok(Flow::Next)
    })?;
    Ok(vm.array(kept))
}

fn drop_first(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let count = amount(vm, call.get(0), "attempt to drop negative size")?;
    Ok(vm.array(elements(vm, call.this)?.get(count..).unwrap_or_default()))
}

fn drop_while(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::without_size(vm, call) };
    let kept = gather(vm, call.this, move |vm, kept, element| {
        if !kept.is_empty() || !vm.is_true(element.pass_whole(vm, block)?)? {
            kept.push(element.value);
        }
        Ok(Flow::Next)
    })?;
    Ok(vm.array(kept))
}
