//! `Marshal.load(Marshal.dump(x))`, the idiom for a deep copy. The dump is a snapshot, and any other use of it is an obstacle.

use hashbrown::HashMap;

use crate::errors::TYPE_ERROR;
use crate::{Builtin, Result, Type, Value, Vm, method};

pub(super) static MARSHAL: Builtin = Builtin::module("Marshal").functions(&[&[
    method("dump", 1..=3, |vm, call| match call.arguments {
        [value] => dump(vm, *value),
        _ => Err(vm.unsupported("this form of `Marshal.dump`")),
    }),
    method("load restore", 1..=3, |vm, call| {
        match (call.arguments, vm.table(snapshots(vm))?.get(vm, key(call.get(0)))?) {
            ([_], Some(snapshot)) => copy(vm, snapshot, &mut HashMap::new()),
            _ => Err(vm.unsupported("`Marshal.load` of other data than a dump")),
        }
    }),
]]);

fn snapshots(vm: &Vm<'_>) -> Value {
    vm.kept("snapshots", || vm.hash_of(crate::Table::default()))
}

fn key(dump: Value) -> Value {
    dump.address().map(i64::from).into()
}

fn dump(vm: &Vm<'_>, value: Value) -> Result {
    let snapshot = copy(vm, value, &mut HashMap::new())?;
    let dump = vm.traced(|| vm.unknown_text("the bytes of `Marshal.dump`", snapshot))?;
    let key = vm.new_key(key(dump))?;
    vm.change_hash(snapshots(vm), |table| table.insert(key, snapshot))?;
    Ok(dump)
}

/// An object that occurs twice has one copy, so `copies` has them by the address of the original.
fn copy(vm: &Vm<'_>, value: Value, copies: &mut HashMap<u32, Value>) -> Result {
    vm.spend(1)?;
    let Some(address) = value.address() else { return Ok(value) };
    if let Some(known) = copies.get(&address) {
        return Ok(vm.tainted(*known, value.trace));
    }
    if value.is_opaque() {
        return Ok(value);
    }
    let new = vm.nested(|| {
        vm.traced(|| match vm.type_of(value)? {
            Type::Integer => Ok(value),
            Type::String => vm.copy_string(value),
            Type::Array => {
                let items = vm.items(value)?;
                Ok(vm.array(
                    items.iter().map(|it| copy(vm, *it, copies)).collect::<Result<Vec<_>>>()?,
                ))
            }
            Type::Hash => {
                let mut table = (*vm.table(value)?).clone();
                if table.default_proc.is_some() {
                    return Err(vm.error(&TYPE_ERROR, "can't dump hash with default proc"));
                }
                for element in
                    table.entries.values_mut().map(|it| &mut it.1).chain(&mut table.default)
                {
                    *element = copy(vm, *element, copies)?;
                }
                Ok(vm.hash_of(table))
            }
            _ => Err(vm.unsupported("`Marshal.dump` of an object")),
        })
    })?;
    copies.insert(address, new);
    Ok(new)
}
