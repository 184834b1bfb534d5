//! Writes collections as strings, in which each element is a piece with its own marks.

use crate::errors::ARGUMENT_ERROR;
use crate::runtime::{Trace, Visit};
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("join", 0..=1, join),
    method("inspect to_s", 0..=0, |vm, call| {
        inspect_list(vm, call.this, ["[", "]"], vm.items(call.this)?.iter(), |out, item| {
            put_inspected(vm, out, *item)
        })
    }),
];

/// Appends punctuation to the result of the running method.
pub(crate) fn put(vm: &Vm<'_>, out: Value, text: &str) -> Result<()> {
    vm.append_text(out, text, Trace::NONE)
}

pub(crate) fn put_inspected(vm: &Vm<'_>, out: Value, value: Value) -> Result<()> {
    vm.append_as_it_is(out, vm.inspect(value)?)
}

/// Writes entries with commas between two brackets. A collection within itself has dots for its entries.
pub(crate) fn inspect_list<T>(
    vm: &Vm<'_>,
    collection: Value,
    [open, close]: [&str; 2],
    entries: impl Iterator<Item = T>,
    write: impl Fn(Value, T) -> Result<()>,
) -> Result {
    let out = vm.string(open);
    vm.visit(Visit::Inspect, collection, |is_again| {
        if is_again {
            return put(vm, out, "...");
        }
        for (at, entry) in entries.enumerate() {
            if at > 0 {
                put(vm, out, ", ")?;
            }
            write(out, entry)?;
        }
        Ok(())
    })?;
    put(vm, out, close).map(|()| out)
}

pub(super) fn join(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let items = vm.items(call.this)?;
    let out = vm.string(String::new());
    match *items {
        [] => return Ok(out),
        // An opaque element stops here, and the evaluator makes an opaque string of this call.
        [only] => vm.type_of(only).map(drop)?,
        _ => {}
    }
    let separator = match vm.type_of(call.get(0))? {
        Type::Nil => None,
        Type::String => call.optional(0),
        _ => return Err(vm.no_conversion(call.get(0), "String", "to_str")),
    };
    vm.spend(items.len())?;
    for (at, item) in items.iter().enumerate() {
        if at > 0
            && let Some(separator) = separator
        {
            vm.append_as_it_is(out, separator)?;
        }
        vm.append_as_it_is(out, piece(vm, *item, call)?)?;
    }
    Ok(out)
}

fn piece(vm: &Vm<'_>, item: Value, call: &Call<'_>) -> Result {
    // An opaque element may be an array, so its piece depends on the separator too.
    if item.is_opaque() {
        return vm.send(vm.array([item]), "join", call.arguments);
    }
    match vm.type_of(item)? {
        Type::String => return Ok(item),
        Type::Object if vm.find_method(item, "to_str".into())?.is_some() => {
            let text = vm.send(item, "to_str", &[])?;
            if !vm.is_nil(text)? {
                return Ok(text);
            }
        }
        _ => {}
    }
    let Some(inner) = vm.as_array(item, "to_ary")? else { return vm.to_s(item) };
    vm.visit(Visit::Join, item, |is_again| {
        if is_again {
            return Err(vm.error(&ARGUMENT_ERROR, "recursive array join"));
        }
        vm.send(inner, "join", call.arguments)
    })
}
