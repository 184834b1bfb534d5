//! `Array`

mod changing;
mod combining;
mod comparing;
mod indexing;
mod nesting;
mod scanning;
mod text;

pub(super) use comparing::{compare, equal_collections, equal_elements, equal_lists};
pub(super) use indexing::{dig_further, position, values_at};
pub(super) use nesting::flattened;
pub(super) use scanning::bisect;
pub(super) use text::{inspect_list, put, put_inspected};

use super::enumerable::{ENUMERABLE, amount, filtering, mapping, ordering, reducing, searching};
use crate::errors::ARGUMENT_ERROR;
use crate::{Builtin, Call, MANY, OBJECT, Result, Ruby, Value, Vm, library, method};

pub(crate) static ARRAY: Builtin = Builtin::class("Array", &OBJECT)
    .includes(&[&ENUMERABLE])
    .methods(&[
        filtering::METHODS,
        mapping::METHODS,
        ordering::METHODS,
        reducing::METHODS,
        searching::METHODS,
        changing::METHODS,
        combining::METHODS,
        comparing::METHODS,
        indexing::METHODS,
        nesting::METHODS,
        scanning::METHODS,
        text::METHODS,
        super::string::PACKING,
        library::OF_ARRAY,
        super::random::OF_ARRAY,
        &[
            method("to_a to_ary deconstruct", 0..=0, |_, call| Ok(call.this)),
            method("length size", 0..=0, |vm, call| Ok(vm.items(call.this)?.len().into())),
            method("empty?", 0..=0, |vm, call| Ok(vm.items(call.this)?.is_empty().into())),
        ],
    ])
    .class_methods(&[&[
        method("new", 0..=2, new),
        method("[]", 0..=MANY, |vm, call| Ok(vm.array(call.arguments))),
        method("try_convert", 1..=1, |vm, call| Ok(vm.as_array(call.get(0), "to_ary")?.into())),
    ]]);

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(first) = call.optional(0) else { return Ok(vm.array([])) };
    if call.arguments.len() == 1
        && let Some(array) = vm.as_array(first, "to_ary")?
    {
        return super::object::dup(vm, array);
    }
    let length = size(vm, first)?;
    check_length(vm, length, &ARGUMENT_ERROR)?;
    let mut items = vec![call.get(1); length];
    vm.spend(length / 2)?;
    if let Some(block) = call.block {
        for (at, item) in items.iter_mut().enumerate() {
            *item = vm.call_block(block, &[at.into()])?;
        }
    }
    Ok(vm.array(items))
}

fn size(ruby: &Ruby, value: Value) -> Result<usize> {
    amount(ruby, value, "negative array size")
}

/// Raises for a length that Ruby refuses too, and otherwise checks Strata's limit.
fn check_length(ruby: &Ruby, length: usize, error: &'static Builtin) -> Result<()> {
    if length as u64 >= 1 << 60 {
        return Err(ruby.error_in_own_words(error, "array size too big"));
    }
    ruby.check_elements(length)
}
