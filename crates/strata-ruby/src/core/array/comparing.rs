//! Compares arrays.

use crate::core::comparable::three_way;
use crate::runtime::Visit;
use crate::{Call, Method, Result, Type, Value, View, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("== eql?", 1..=1, equal),
    method("<=>", 1..=1, |vm, call| match vm.as_array(call.get(0), "to_ary")? {
        Some(other) => compare(vm, call.this, other),
        None => Ok(Value::NIL),
    }),
];

/// Compares two elements for a call of `==` or `eql?` on their collections.
pub(crate) fn equal_elements(
    vm: &Vm<'_>,
    call: &Call<'_>,
    one: Value,
    other: Value,
) -> Result<bool> {
    if let (Type::Float, Type::Float) = (vm.type_of(one)?, vm.type_of(other)?)
        && !vm.equal(one, one)?
        && !vm.equal(other, other)?
    {
        // The answer depends on whether they are the same object.
        return Err(vm.unsupported("comparing collections with NaN"));
    }
    if call.word() == "eql?" && (one.id().is_none() || one.id() != other.id()) {
        return vm.is_true(vm.send(one, "eql?", &[other])?);
    }
    vm.equal(one, other)
}

/// Runs `==` or `eql?` for a collection. `contents` compares two different objects of the same class.
pub(crate) fn equal_collections(
    vm: &Vm<'_>,
    call: &Call<'_>,
    contents: &dyn Fn() -> Result<bool>,
) -> Result {
    let other = call.get(0);
    if crate::core::object::is_same(vm, call.this, other)? {
        return Ok(true.into());
    }
    if vm.class_of(call.this)? != vm.class_of(other)? {
        let hooks = ["to_ary", "to_hash", "respond_to?", "respond_to_missing?"];
        if vm.type_of(other)? == Type::Object
            && hooks.iter().any(|it| vm.has_written_method(other, it))
        {
            return Err(
                vm.unsupported("comparing a collection with an object that converts to one")
            );
        }
        return Ok(false.into());
    }
    vm.visit(Visit::Compare(other.address()), call.this, |is_again| {
        Ok((is_again || contents()?).into())
    })
}

fn equal(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    equal_collections(vm, call, &|| {
        equal_lists(vm, call, &vm.items(call.this)?, &vm.items(call.get(0))?)
    })
}

pub(crate) fn equal_lists(
    vm: &Vm<'_>,
    call: &Call<'_>,
    ones: &[Value],
    others: &[Value],
) -> Result<bool> {
    if ones.len() != others.len() {
        return Ok(false);
    }
    for (one, other) in ones.iter().zip(others) {
        if !equal_elements(vm, call, *one, *other)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// `<=>` reads no element after the first difference, so sorting the pairs of a hash reads only its keys.
pub(crate) fn compare(vm: &Vm<'_>, one: Value, other: Value) -> Result {
    let ones = vm.items(one)?;
    let others = vm.items(other)?;
    let by_length = Value::from(ones.len().cmp(&others.len()) as i64);
    if one.id() == other.id() {
        return Ok(by_length);
    }
    for (&left, &right) in ones.iter().zip(others.iter()) {
        let answer = if vm.type_of(left)? == Type::Array {
            vm.visit(Visit::Compare(other.address()), one, |is_again| {
                if is_again { Ok(by_length) } else { three_way(vm, left, right) }
            })?
        } else {
            three_way(vm, left, right)?
        };
        if !matches!(vm.view(answer)?, View::Integer(0)) {
            return Ok(answer);
        }
    }
    Ok(by_length)
}
