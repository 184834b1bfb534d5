//! Changes a hash, or makes a changed copy.

use hashbrown::HashSet;

use super::{each_pair, plain_copy};
use crate::core::enumerable::walk::Flow;
use crate::core::enumerator;
use crate::errors::RUNTIME_ERROR;
use crate::runtime::Visit;
use crate::{Call, MANY, Method, Result, Table, Value, Version, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("[]= store", 2..=2, |vm, call| {
        vm.store(call.this, call.get(0), call.get(1)).map(|()| call.get(1))
    }),
    method("delete", 1..=1, delete),
    method("shift", 0..=0, shift),
    method("clear", 0..=0, clear),
    method("replace initialize_copy", 1..=1, replace),
    method("rehash", 0..=0, rehash),
    method("except", 0..=MANY, except),
    method("merge", 0..=MANY, |vm, call| merge(vm, vm.hash_of(moved_table(vm, call.this)?), call)),
    method("merge! update", 0..=MANY, |vm, call| merge(vm, call.this, call)),
    method("select filter select! filter! keep_if", 0..=0, |vm, call| select(vm, call, true)),
    method("reject reject! delete_if", 0..=0, |vm, call| select(vm, call, false)),
    method("compact compact!", 0..=0, |vm, call| {
        filter(vm, call, &|_, value| Ok(!vm.is_nil(value)?))
    }),
    method("transform_values transform_values!", 0..=0, transform_values),
    method("transform_keys transform_keys!", 0..=1, transform_keys),
];

fn delete(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let removed = vm.remove(call.this, call.get(0))?;
    vm.view(call.this)?;
    match (removed, call.block) {
        (None, Some(block)) => vm.call_block(block, call.arguments),
        (removed, _) => Ok(removed.into()),
    }
}

fn shift(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    let first = vm.table(call.this)?.pairs().next();
    match first {
        Some((key, value)) => remove_present(vm, call.this, key).map(|()| vm.array([key, value])),
        None if vm.options.version < Version::Ruby32 => {
            vm.send(call.this, "default", &[Value::NIL])
        }
        None => Ok(Value::NIL),
    }
}

fn remove_present(vm: &Vm<'_>, hash: Value, key: Value) -> Result<()> {
    let removed = vm.comparing(|| vm.remove(hash, key))?;
    removed.map(drop).ok_or_else(|| vm.unsupported("a hash whose key has changed"))
}

fn clear(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    if !vm.table(call.this)?.entries.is_empty() {
        vm.change_hash(call.this, |table| std::mem::take(&mut table.entries))?;
    }
    Ok(call.this)
}

fn replace(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_unfrozen(call.this)?;
    if call.this.id() != call.get(0).id() {
        let new = moved_table(vm, call.get(0))?;
        if vm.is_visited(Visit::Iterate, call.this) {
            return Err(vm.unsupported("replacing a hash during an iteration"));
        }
        vm.change_hash(call.this, |table| *table = new)?;
    }
    Ok(call.this)
}

fn rehash(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.is_visited(Visit::Iterate, call.this) {
        return Err(vm.error(&RUNTIME_ERROR, "rehash during iteration"));
    }
    vm.check_unfrozen(call.this)?;
    let new = vm.table(vm.hash(vm.table(call.this)?.pairs())?)?;
    if !new.entries.keys().eq(vm.table(call.this)?.entries.keys()) {
        vm.change_hash(call.this, |table| table.entries.clone_from(&new.entries))?;
    }
    Ok(call.this)
}

fn except(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let copy = plain_copy(vm, call.this)?;
    for key in call.arguments {
        vm.remove(copy, *key)?;
    }
    Ok(copy)
}

/// Copies the content of a hash for another. Its entries get its origins, and the running method does not.
fn moved_table(vm: &Vm<'_>, hash: Value) -> Result<Table> {
    vm.comparing(|| {
        let mut table = (*vm.table(hash)?).clone();
        vm.spend(table.entries.len())?;
        for pair in table.entries.values_mut() {
            *pair = (vm.derived(pair.0), vm.derived(pair.1));
        }
        Ok(table)
    })
}

/// Stores an entry in a loop, whose origins must not spread to the other entries.
fn put(vm: &Vm<'_>, hash: Value, key: Value, value: Value) -> Result<()> {
    let key = vm.derived(key);
    vm.comparing(|| vm.store(hash, key, value))
}

fn merge(vm: &Vm<'_>, target: Value, call: &Call<'_>) -> Result {
    vm.check_unfrozen(target)?;
    for other in call.arguments {
        for (key, mut value) in moved_table(vm, *other)?.pairs() {
            if let Some(block) = call.block {
                let old = vm.comparing(|| vm.table(target))?.get(vm, key)?;
                if let Some(old) = old {
                    value = vm.call_block(block, &[key, old, value])?;
                }
            }
            put(vm, target, key, value)?;
        }
    }
    Ok(target)
}

fn select(vm: &Vm<'_>, call: &Call<'_>, wanted: bool) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    filter(vm, call, &|key, value| Ok(vm.is_true(vm.call_block(block, &[key, value])?)? == wanted))
}

fn filter(vm: &Vm<'_>, call: &Call<'_>, keeps: &dyn Fn(Value, Value) -> Result<bool>) -> Result {
    let reports_change = call.word().ends_with('!');
    if !reports_change && !call.word().ends_with("_if") {
        let mut kept = Vec::new();
        for (key, value) in vm.table(call.this)?.pairs() {
            vm.spend(1)?;
            if keeps(key, value)? {
                kept.push((key, value));
            }
        }
        return vm.hash(kept);
    }
    vm.check_unfrozen(call.this)?;
    let before = vm.table(call.this)?.entries.len();
    each_pair(vm, call.this, &mut |key, value| {
        if !keeps(key, value)? {
            remove_present(vm, call.this, key)?;
        }
        Ok(Flow::Next)
    })?;
    let is_same = vm.table(call.this)?.entries.len() == before;
    Ok(if reports_change && is_same { Value::NIL } else { call.this })
}

fn transform_values(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let target = if call.word().ends_with('!') { call.this } else { plain_copy(vm, call.this)? };
    vm.check_unfrozen(target)?;
    each_pair(vm, target, &mut |key, value| {
        put(vm, target, key, vm.call_block(block, &[value])?).map(|()| Flow::Next)
    })?;
    Ok(target)
}

fn transform_keys(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.arguments.is_empty() && call.block.is_none() {
        return enumerator::of(vm, call);
    }
    let names = call.optional(0).map(|it| vm.table(it)).transpose()?.unwrap_or_default();
    let rename = |key| match (names.get(vm, key)?, call.block) {
        (None, Some(block)) => vm.call_block(block, &[key]),
        (name, _) => Ok(name.unwrap_or(key)),
    };
    if !call.word().ends_with('!') {
        let copy = vm.hash([])?;
        each_pair(vm, call.this, &mut |key, value| {
            put(vm, copy, rename(key)?, value).map(|()| Flow::Next)
        })?;
        return Ok(copy);
    }
    vm.check_unfrozen(call.this)?;
    let mut renamed = HashSet::new();
    for (key, value) in vm.table(call.this)?.pairs() {
        let new = rename(key)?;
        // An earlier entry may have taken this key.
        if !renamed.contains(&vm.hash_key(key)?) {
            vm.comparing(|| vm.remove(call.this, key))?;
        }
        renamed.insert(vm.hash_key(new)?);
        put(vm, call.this, new, value)?;
    }
    Ok(call.this)
}
