//! `Comparable`

use std::cmp::Ordering;

use super::range::Range;
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::runtime::Visit;
use crate::{Builtin, Call, Result, Ruby, Type, Value, Vm, method};

pub(crate) static COMPARABLE: Builtin = Builtin::module("Comparable").methods(&[&[
    method("<", 1..=1, |vm, call| Ok(against(vm, call, 0)?.is_lt().into())),
    method("<=", 1..=1, |vm, call| Ok(against(vm, call, 0)?.is_le().into())),
    method(">", 1..=1, |vm, call| Ok(against(vm, call, 0)?.is_gt().into())),
    method(">=", 1..=1, |vm, call| Ok(against(vm, call, 0)?.is_ge().into())),
    method("==", 1..=1, equal),
    method("between?", 2..=2, |vm, call| {
        Ok((against(vm, call, 0)?.is_ge() && against(vm, call, 1)?.is_le()).into())
    }),
    method("clamp", 1..=2, clamp),
]]);

/// Gives the running method the origins of a value that it compares or looks up, which comparing alone does not.
pub(super) fn cited(ruby: &Ruby, value: Value) -> Value {
    ruby.note(value.trace.only_origins());
    value
}

/// `<=>`, without a call for the classes that most lists are sorted by.
pub(super) fn three_way(vm: &Vm<'_>, one: Value, other: Value) -> Result {
    match (vm.type_of(one)?, vm.type_of(other)?) {
        (Type::String, Type::String) | (Type::Integer, Type::Integer) => {
            Ok((vm.compare(one, other)? as i64).into())
        }
        (Type::Array, Type::Array) => vm.comparing(|| super::array::compare(vm, one, other)),
        _ => vm.send(one, "<=>", &[other]),
    }
}

/// Returns `None` if two values have no order.
pub(super) fn partial_order(vm: &Vm<'_>, one: Value, other: Value) -> Result<Option<Ordering>> {
    let answer = three_way(vm, one, other)?;
    if vm.is_nil(answer)? { Ok(None) } else { vm.ordering(answer, one, other).map(Some) }
}

fn against(vm: &Vm<'_>, call: &Call<'_>, argument: usize) -> Result<Ordering> {
    vm.compare(cited(vm, call.this), cited(vm, call.get(argument)))
}

fn equal(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let other = call.get(0);
    if super::object::is_same(vm, call.this, other)? {
        return Ok(true.into());
    }
    // The `<=>` of `Object` calls `==` in turn.
    vm.visit(Visit::Compare(other.address()), call.this, |is_again| {
        Ok((!is_again && partial_order(vm, call.this, other)? == Some(Ordering::Equal)).into())
    })
}

fn clamp(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (least, most) = bounds(vm, call)?;
    let this = cited(vm, call.this);
    if !vm.is_nil(least)? {
        if !vm.is_nil(most)? && vm.compare(least, most)?.is_gt() {
            return Err(vm.error(&ARGUMENT_ERROR, "min argument must be smaller than max argument"));
        }
        match vm.compare(this, least)? {
            Ordering::Less => return Ok(least),
            Ordering::Equal => return Ok(this),
            Ordering::Greater => {}
        }
    }
    Ok(if !vm.is_nil(most)? && vm.compare(this, most)?.is_gt() { most } else { this })
}

fn bounds(vm: &Vm<'_>, call: &Call<'_>) -> Result<(Value, Value)> {
    if let [least, most] = *call.arguments {
        return Ok((least, most));
    }
    let Some(range) = vm.as_native::<Range>(call.get(0))? else {
        return Err(vm.error_in_own_words(&TYPE_ERROR, "`clamp` takes two bounds or a range"));
    };
    if range.excludes_end && !vm.is_nil(range.end)? {
        return Err(vm.error(&ARGUMENT_ERROR, "cannot clamp with an exclusive range"));
    }
    Ok((range.start, range.end))
}
