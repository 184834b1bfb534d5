//! `Set`, whose elements are the keys of a hash.

use std::cmp::Ordering;

use super::array::{inspect_list, put_inspected};
use super::comparable::cited;
use super::enumerable::walk::{Flow, elements, fold};
use super::enumerable::{ENUMERABLE, filtering, grouping, mapping};
use super::{enumerator, hash, object};
use crate::errors::ARGUMENT_ERROR;
use crate::runtime::Visit;
use crate::{Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Value, Vm, method};

pub(crate) static SET: Builtin = Builtin::class("Set", &OBJECT)
    .includes(&[&ENUMERABLE])
    .methods(&[READING, CHANGING, COMBINING])
    .class_methods(&[&[
        method("[]", 0..=MANY, |vm, call| of(vm, call.arguments)),
        method("new", 0..=1, |vm, call| {
            if vm.is_nil(call.get(0))? { of(vm, &[]) } else { from(vm, call.get(0), call.block) }
        }),
    ]]);

pub(super) const TO_SET: Method = method("to_set", 0..=MANY, |vm, call| {
    super::enumerable::walk::refuse_arguments(vm, call)?;
    if call.block.is_none() && vm.is_a(call.this, &SET)? {
        Ok(call.this)
    } else {
        from(vm, call.this, call.block)
    }
});

const READING: &[Method] = &[
    TO_SET,
    method("each", 0..=0, each),
    method("to_a", 0..=0, |vm, call| Ok(vm.array(members(vm, call.this)?))),
    method("size length", 0..=0, |vm, call| Ok(size(vm, call.this)?.into())),
    method("empty?", 0..=0, |vm, call| Ok((size(vm, call.this)? == 0).into())),
    method("include? member? ===", 1..=1, |vm, call| {
        Ok(has(vm, call.this, cited(vm, call.get(0)))?.into())
    }),
    method("join", 0..=1, |vm, call| {
        vm.send(vm.send(call.this, "to_a", &[])?, "join", call.arguments)
    }),
    method("inspect to_s", 0..=0, |vm, call| {
        inspect_list(
            vm,
            call.this,
            ["#<Set: {", "}>"],
            members(vm, call.this)?.into_iter(),
            |out, it| put_inspected(vm, out, it),
        )
    }),
    method("compare_by_identity?", 0..=0, |_, _| Ok(false.into())),
    method("== eql?", 1..=1, |vm, call| {
        Ok(inclusion(vm, call)?.is_some_and(Ordering::is_eq).into())
    }),
    method("<=>", 1..=1, |vm, call| Ok(inclusion(vm, call)?.map(|it| it as i64).into())),
    method("<= subset?", 1..=1, |vm, call| relation(vm, call, Ordering::is_le)),
    method("< proper_subset?", 1..=1, |vm, call| relation(vm, call, Ordering::is_lt)),
    method(">= superset?", 1..=1, |vm, call| relation(vm, call, Ordering::is_ge)),
    method("> proper_superset?", 1..=1, |vm, call| relation(vm, call, Ordering::is_gt)),
    method("intersect?", 1..=1, |vm, call| Ok(intersects(vm, call)?.into())),
    method("disjoint?", 1..=1, |vm, call| Ok((!intersects(vm, call)?).into())),
];

const CHANGING: &[Method] = &[
    method("add <<", 1..=1, |vm, call| add(vm, call.this, call.arguments)),
    method("delete", 1..=1, |vm, call| delete(vm, call.this, call.arguments)),
    method("add?", 1..=1, |vm, call| {
        if has(vm, call.this, call.get(0))? {
            Ok(Value::NIL)
        } else {
            add(vm, call.this, call.arguments)
        }
    }),
    method("delete?", 1..=1, |vm, call| {
        if has(vm, call.this, call.get(0))? {
            delete(vm, call.this, call.arguments)
        } else {
            Ok(Value::NIL)
        }
    }),
    method("merge", 1..=1, |vm, call| add(vm, call.this, &members(vm, call.get(0))?)),
    method("subtract", 1..=1, |vm, call| delete(vm, call.this, &members(vm, call.get(0))?)),
    method("clear", 0..=0, |vm, call| replace(vm, call.this, &[])),
    method("replace", 1..=1, |vm, call| replace(vm, call.this, &members(vm, call.get(0))?)),
    method("reset", 0..=0, |vm, call| {
        vm.send(changeable(vm, call.this)?, "rehash", &[]).map(|_| call.this)
    }),
    method("select! filter! keep_if", 0..=0, |vm, call| delete_where(vm, call, false)),
    method("reject! delete_if", 0..=0, |vm, call| delete_where(vm, call, true)),
    method("map! collect!", 0..=0, |vm, call| match call.block {
        Some(_) => replace(vm, call.this, &vm.items(mapping::map(vm, call)?)?),
        None => enumerator::of(vm, call),
    }),
    method("flatten flatten!", 0..=0, flatten),
    method("freeze", 0..=0, |vm, call| Ok(vm.freeze(call.this))),
    method("initialize_copy", 1..=1, |vm, call| {
        vm.set_native(call.this, Set { hash: object::dup(vm, keys(vm, call.get(0))?)? })
            .map(|()| call.this)
    }),
];

const COMBINING: &[Method] = &[
    method("| + union", 1..=1, |vm, call| {
        add(vm, object::dup(vm, call.this)?, &members(vm, call.get(0))?)
    }),
    method("- difference", 1..=1, |vm, call| {
        delete(vm, object::dup(vm, call.this)?, &members(vm, call.get(0))?)
    }),
    method("& intersection", 1..=1, intersection),
    method("^", 1..=1, |vm, call| {
        let other = vm.send((&SET).into(), "new", call.arguments)?;
        let common = common(vm, call.this, other)?;
        delete(vm, add(vm, other, &members(vm, call.this)?)?, &common)
    }),
    method("classify divide", 0..=0, classify),
];

struct Set {
    hash: Value,
}

impl Native for Set {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![self.hash]))
    }
}

fn is_set(vm: &Vm<'_>, value: Value) -> Result<bool> {
    if vm.has_written_method(value, "is_a?") {
        return Err(vm.unsupported("an object with its own `is_a?`"));
    }
    vm.is_a(value, &SET)
}

fn keys(vm: &Vm<'_>, set: Value) -> Result {
    Ok(vm.native::<Set>(set)?.hash)
}

fn changeable(vm: &Vm<'_>, set: Value) -> Result {
    vm.check_unfrozen(set)?;
    keys(vm, set)
}

fn size(vm: &Vm<'_>, set: Value) -> Result<usize> {
    Ok(vm.table(keys(vm, set)?)?.entries.len())
}

fn has(vm: &Vm<'_>, set: Value, value: Value) -> Result<bool> {
    Ok(vm.table(keys(vm, set)?)?.get(vm, value)?.is_some())
}

fn enumerable(vm: &Vm<'_>, value: Value) -> Result {
    if vm.has_written_method(value, "each_entry") {
        return Err(vm.unsupported("a collection with its own `each_entry`"));
    }
    if vm.responds_to(value, "each")? {
        Ok(value)
    } else {
        Err(vm.error(&ARGUMENT_ERROR, "value must be enumerable"))
    }
}

/// Lists the elements of a set or of any other collection.
fn members(vm: &Vm<'_>, collection: Value) -> Result<Vec<Value>> {
    elements(vm, enumerable(vm, collection)?)
}

fn of(vm: &Vm<'_>, values: &[Value]) -> Result {
    Ok(vm.wrap(&SET, Set { hash: vm.hash(values.iter().map(|it| (*it, Value::NIL)))? }))
}

fn from(vm: &Vm<'_>, collection: Value, block: Option<Value>) -> Result {
    let mut values = members(vm, collection)?;
    if let Some(block) = block {
        for value in &mut values {
            *value = vm.new_key(vm.call_block(block, &[*value])?)?.1;
        }
    }
    of(vm, &values)
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    hash::each_pair(vm, keys(vm, call.this)?, &mut |key, _| {
        vm.call_block(block, &[key]).map(|_| Flow::Next)
    })?;
    Ok(call.this)
}

fn add(vm: &Vm<'_>, set: Value, values: &[Value]) -> Result {
    for value in values {
        vm.store(changeable(vm, set)?, *value, Value::NIL)?;
    }
    Ok(set)
}

fn delete(vm: &Vm<'_>, set: Value, values: &[Value]) -> Result {
    // From the end, fewer entries have to move.
    for value in values.iter().rev() {
        vm.remove(changeable(vm, set)?, *value)?;
    }
    Ok(set)
}

fn replace(vm: &Vm<'_>, set: Value, values: &[Value]) -> Result {
    vm.send(changeable(vm, set)?, "clear", &[])?;
    add(vm, set, values)
}

fn delete_where(vm: &Vm<'_>, call: &Call<'_>, answer: bool) -> Result {
    if call.block.is_none() {
        return enumerator::of(vm, call);
    }
    let unwanted = vm.items(filtering::select(vm, call, answer)?)?;
    if unwanted.is_empty() && call.word().ends_with('!') {
        Ok(Value::NIL)
    } else {
        delete(vm, call.this, &unwanted)
    }
}

/// Lists the elements of a collection that a set has too.
fn common(vm: &Vm<'_>, collection: Value, set: Value) -> Result<Vec<Value>> {
    let table = vm.table(keys(vm, set)?)?;
    let mut common = Vec::new();
    for value in members(vm, collection)? {
        if table.get(vm, value)?.is_some() {
            common.push(value);
        }
    }
    Ok(common)
}

/// The result has the order of the argument, unless that is a larger set.
fn intersection(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let other = call.get(0);
    let is_larger = is_set(vm, other)? && size(vm, other)? > size(vm, call.this)?;
    of(vm, &if is_larger { common(vm, call.this, other)? } else { common(vm, other, call.this)? })
}

fn intersects(vm: &Vm<'_>, call: &Call<'_>) -> Result<bool> {
    let this = call.this;
    fold(vm, enumerable(vm, call.get(0))?, false, move |vm, is_found, element| {
        *is_found = has(vm, this, element.value)?;
        Ok(Flow::until(*is_found))
    })
}

/// Returns `None` unless the argument is a set, and one of the two contains the other.
fn inclusion(vm: &Vm<'_>, call: &Call<'_>) -> Result<Option<Ordering>> {
    if !is_set(vm, call.get(0))? {
        return Ok(None);
    }
    let own = size(vm, call.this)?;
    let other = size(vm, call.get(0))?;
    Ok((common(vm, call.this, call.get(0))?.len() == own.min(other)).then_some(own.cmp(&other)))
}

fn relation(vm: &Vm<'_>, call: &Call<'_>, holds: fn(Ordering) -> bool) -> Result {
    if !is_set(vm, call.get(0))? {
        return Err(vm.error(&ARGUMENT_ERROR, "value must be a set"));
    }
    Ok(inclusion(vm, call)?.is_some_and(holds).into())
}

fn flatten(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let flat = of(vm, &[])?;
    let was_nested = flatten_into(vm, flat, call.this)?;
    match call.word() {
        "flatten" => Ok(flat),
        _ if was_nested => replace(vm, call.this, &members(vm, flat)?),
        _ => Ok(Value::NIL),
    }
}

fn flatten_into(vm: &Vm<'_>, flat: Value, set: Value) -> Result<bool> {
    vm.visit(Visit::Flatten, set, |is_again| {
        if is_again {
            return Err(vm.error(&ARGUMENT_ERROR, "tried to flatten recursive Set"));
        }
        let mut was_nested = false;
        for value in members(vm, set)? {
            if is_set(vm, value)? {
                was_nested = true;
                flatten_into(vm, flat, value)?;
            } else {
                add(vm, flat, &[value])?;
            }
        }
        Ok(was_nested)
    })
}

fn classify(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let divides = call.word() == "divide";
    if divides && vm.block_arity(block)? == 2 {
        return Err(vm.unsupported("`divide` by a relation"));
    }
    let mut classes = Vec::new();
    for (key, group) in vm.table(grouping::group_by(vm, call)?)?.pairs() {
        classes.push((key, from(vm, group, None)?));
    }
    if divides {
        of(vm, &classes.iter().map(|it| it.1).collect::<Vec<_>>())
    } else {
        vm.hash(classes)
    }
}
