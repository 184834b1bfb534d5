//! Loops and searches by position. They see the changes that their block makes.

use std::cmp::Ordering;

use crate::core::enumerable::looping;
use crate::core::enumerable::searching::{Test, count, find_index};
use crate::core::enumerable::walk::Element;
use crate::core::enumerator;
use crate::errors::TYPE_ERROR;
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    looping::CYCLE,
    method("each", 0..=0, looping::each),
    method("each_index", 0..=0, each_index),
    method("reverse_each", 0..=0, reverse_each),
    method("index", 0..=1, find_index),
    method("rindex", 0..=1, rindex),
    method("bsearch bsearch_index", 0..=0, bsearch),
    method("count", 0..=1, |vm, call| match (call.arguments, call.block) {
        ([], None) => Ok(vm.items(call.this)?.len().into()),
        _ => count(vm, call),
    }),
];

fn each_index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    vm.view(call.this)?;
    let mut at = 0;
    while vm.item(call.this, at)?.is_some() {
        vm.call_block(block, &[at.into()])?;
        at += 1;
    }
    Ok(call.this)
}

fn reverse_each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    last_position(vm, call.this, &|item| vm.call_block(block, &[item]).map(|_| false))?;
    Ok(call.this)
}

fn rindex(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(test) = Test::of(vm, call) else {
        return enumerator::without_size(vm, call);
    };
    Ok(last_position(vm, call.this, &|item| test.holds(vm, Element::of(vm, &[item])))?.into())
}

fn last_position(
    vm: &Vm<'_>,
    array: Value,
    is_wanted: &dyn Fn(Value) -> Result<bool>,
) -> Result<Option<usize>> {
    let length = vm.items(array)?.len();
    for at in (0..length).rev() {
        if let Some(item) = vm.item(array, at)?
            && is_wanted(item)?
        {
            return Ok(Some(at));
        }
    }
    Ok(None)
}

fn bsearch(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::without_size(vm, call) };
    let item = |at: i64| vm.item(call.this, at.unsigned_abs() as usize).map(Value::from);
    let last = i64::from(vm.items(call.this)?.len() as u32) - 1;
    match bisect(vm, 0..=last, false, &|at| vm.call_block(block, &[item(at)?]))? {
        Some(at) if call.word() == "bsearch" => item(at),
        found => Ok(found.into()),
    }
}

/// Finds the first number for which `ask` gives true, or any for which it gives zero.
///
/// With `defers_last`, it tries the last number only after it has ruled out all others, as a range does.
pub(crate) fn bisect(
    vm: &Vm<'_>,
    numbers: std::ops::RangeInclusive<i64>,
    defers_last: bool,
    ask: &dyn Fn(i64) -> Result,
) -> Result<Option<i64>> {
    let mut low = i128::from(*numbers.start());
    let end = i128::from(*numbers.end()) + 1;
    let mut high = end;
    let mut found = None;
    while low < high {
        let middle = low + (high - low - i128::from(defers_last && high == end)) / 2;
        let answer = ask(middle as i64)?;
        let side = match vm.type_of(answer)? {
            Type::Bool if vm.is_true(answer)? => {
                found = Some(middle as i64);
                Ordering::Less
            }
            Type::Bool | Type::Nil => Ordering::Greater,
            Type::Integer | Type::Float => vm.compare(answer, 0_i64.into())?,
            _ => {
                return Err(vm.error_in_own_words(
                    &TYPE_ERROR,
                    "the block must give a number, true, false or nil",
                ));
            }
        };
        match side {
            Ordering::Less => high = middle,
            Ordering::Equal => return Ok(Some(middle as i64)),
            Ordering::Greater => low = middle + 1,
        }
    }
    Ok(found)
}
