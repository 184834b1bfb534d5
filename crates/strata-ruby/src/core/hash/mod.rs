//! `Hash`

mod changing;
mod looping;
mod reading;

pub(super) use looping::each_pair;

use super::enumerable::ENUMERABLE;
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::eval::Proc;
use crate::{Builtin, Call, MANY, Method, OBJECT, Result, Table, Type, Value, Vm, method};

pub(crate) static HASH: Builtin = Builtin::class("Hash", &OBJECT)
    .includes(&[&ENUMERABLE])
    .methods(&[reading::METHODS, looping::METHODS, changing::METHODS, DEFAULTS])
    .class_methods(&[&[
        method("new", 0..=MANY, new),
        method("[]", 0..=MANY, from_arguments),
        method("try_convert", 1..=1, |vm, call| {
            Ok(is_hash(vm, call.get(0))?.then_some(call.get(0)).into())
        }),
    ]]);

const DEFAULTS: &[Method] = &[
    method("default", 0..=1, |vm, call| match call.optional(0) {
        Some(key) => default_for(vm, call.this, key),
        None => Ok(vm.table(call.this)?.default.into()),
    }),
    method("default_proc", 0..=0, |vm, call| Ok(vm.table(call.this)?.default_proc.into())),
    method("default=", 1..=1, |vm, call| {
        set_default(vm, call.this, call.optional(0), None).map(|()| call.get(0))
    }),
    method("default_proc=", 1..=1, |vm, call| {
        let block = if vm.is_nil(call.get(0))? { None } else { call.optional(0) };
        set_default(vm, call.this, None, block).map(|()| call.get(0))
    }),
];

fn default_for(vm: &Vm<'_>, hash: Value, key: Value) -> Result {
    let Table { default, default_proc, .. } = *vm.table(hash)?;
    default_proc.map_or(Ok(default.into()), |block| vm.call_block(block, &[hash, key]))
}

fn set_default(vm: &Vm<'_>, hash: Value, value: Option<Value>, block: Option<Value>) -> Result<()> {
    if let Some(block) = block {
        let block = vm.native::<Proc>(block)?;
        if block.is_lambda && !matches!(block.arity(), 2 | -3..=-1) {
            return Err(vm.error_in_own_words(&TYPE_ERROR, "default_proc takes two arguments"));
        }
    }
    vm.change_hash(hash, |table| {
        table.default = value;
        table.default_proc = block;
    })
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.check_arity(call.arguments.len(), &(0..=usize::from(call.block.is_none())))?;
    let hash = vm.hash([])?;
    set_default(vm, hash, call.optional(0), call.block).map(|()| hash)
}

fn is_hash(vm: &Vm<'_>, value: Value) -> Result<bool> {
    let is_hash = vm.type_of(value)? == Type::Hash;
    if !is_hash
        && (vm.responds_to(value, "to_hash")? || vm.has_written_method(value, "method_missing"))
    {
        return Err(vm.unsupported("an implicit `to_hash`"));
    }
    Ok(is_hash)
}

/// Copies a hash without its default.
fn plain_copy(vm: &Vm<'_>, hash: Value) -> Result {
    Ok(vm.hash_of(Table { entries: vm.table(hash)?.entries.clone(), ..Table::default() }))
}

fn from_arguments(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if let [only] = *call.arguments {
        if is_hash(vm, only)? {
            return plain_copy(vm, only);
        }
        if let Some(rows) = vm.as_array(only, "to_ary")? {
            return from_rows(vm, &vm.items(rows)?);
        }
    }
    if call.arguments.len() % 2 == 1 {
        return Err(vm.error(&ARGUMENT_ERROR, "odd number of arguments for Hash"));
    }
    vm.hash(call.arguments.as_chunks::<2>().0.iter().map(|pair| (pair[0], pair[1])))
}

fn from_rows(vm: &Vm<'_>, rows: &[Value]) -> Result {
    vm.spend(rows.len())?;
    let mut pairs = Vec::new();
    for (at, row) in rows.iter().enumerate() {
        let Some(row) = vm.as_array(*row, "to_ary")? else {
            let class = vm.class_name(vm.class_of(*row)?);
            return Err(vm.error_in_own_words(
                &ARGUMENT_ERROR,
                format!("wrong element type {class} at {at} (expected array)"),
            ));
        };
        let row = vm.moved_items(row)?;
        if !matches!(row.len(), 1 | 2) {
            return Err(vm.error(
                &ARGUMENT_ERROR,
                format!("invalid number of elements ({} for 1..2)", row.len()),
            ));
        }
        pairs.push((row[0], row.get(1).copied().into()));
    }
    vm.hash(pairs)
}
