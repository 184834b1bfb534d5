//! Looks up, lists and compares the entries of a hash.

use crate::core::array::{
    dig_further, equal_collections, equal_elements, flattened, inspect_list, put, put_inspected,
};
use crate::core::comparable::cited;
use crate::core::enumerable::mapping::{to_a, to_h};
use crate::errors::KEY_ERROR;
use crate::{Call, MANY, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("[]", 1..=1, |vm, call| get(vm, call.this, call.get(0))),
    method("dig", 1..=MANY, |vm, call| dig_further(vm, get(vm, call.this, call.get(0))?, call)),
    method("fetch", 1..=2, |vm, call| fetch(vm, call, call.get(0), call.optional(1))),
    method("values_at", 0..=MANY, |vm, call| {
        for_each_key(vm, call, &|key| get(vm, call.this, key))
    }),
    method("fetch_values", 0..=MANY, |vm, call| {
        for_each_key(vm, call, &|key| fetch(vm, call, key, None))
    }),
    method("key? has_key? include? member?", 1..=1, |vm, call| {
        Ok(find(vm, call.this, call.get(0))?.is_some().into())
    }),
    method("value? has_value?", 1..=1, |vm, call| Ok(search(vm, call, 1)?.is_some().into())),
    method("key", 1..=1, |vm, call| Ok(search(vm, call, 1)?.map(|pair| pair[0]).into())),
    method("assoc", 1..=1, assoc),
    method("rassoc", 1..=1, |vm, call| Ok(search(vm, call, 1)?.map(|pair| vm.array(pair)).into())),
    method("length size", 0..=0, |vm, call| Ok(vm.table(call.this)?.entries.len().into())),
    method("empty?", 0..=0, |vm, call| Ok(vm.table(call.this)?.entries.is_empty().into())),
    method("keys", 0..=0, |vm, call| {
        Ok(vm.array(vm.table(call.this)?.pairs().map(|it| it.0).collect::<Vec<_>>()))
    }),
    method("values", 0..=0, |vm, call| {
        Ok(vm.array(vm.table(call.this)?.pairs().map(|it| it.1).collect::<Vec<_>>()))
    }),
    method("invert", 0..=0, |vm, call| {
        vm.hash(vm.table(call.this)?.pairs().map(|(key, value)| (value, key)))
    }),
    method("slice", 0..=MANY, slice),
    method("flatten", 0..=1, |vm, call| {
        flattened(vm, to_a(vm, call)?, call.optional(0).map_or(Ok(1), |it| vm.integer(it))?)
    }),
    method("to_a", 0..=0, to_a),
    method(
        "to_h",
        0..=0,
        |vm, call| if call.block.is_some() { to_h(vm, call) } else { Ok(call.this) },
    ),
    method("to_hash", 0..=0, |_, call| Ok(call.this)),
    method("deconstruct_keys", 1..=1, |_, call| Ok(call.this)),
    method("compare_by_identity?", 0..=0, |_, _| Ok(false.into())),
    method("to_proc", 0..=0, |vm, call| Ok(to_proc(vm, call.this))),
    method("inspect to_s", 0..=0, inspect),
    method("== eql?", 1..=1, |vm, call| {
        equal_collections(vm, call, &|| is_within(vm, call, call.this, call.get(0)))
    }),
    method("< <=", 1..=1, |vm, call| Ok(is_within(vm, call, call.this, call.get(0))?.into())),
    method("> >=", 1..=1, |vm, call| Ok(is_within(vm, call, call.get(0), call.this)?.into())),
];

/// Ruby shortens a longer key in the message of a `KeyError`.
const MAX_SHOWN_KEY: usize = 65;

fn find(vm: &Vm<'_>, hash: Value, key: Value) -> Result<Option<Value>> {
    vm.table(hash)?.get(vm, cited(vm, key))
}

fn get(vm: &Vm<'_>, hash: Value, key: Value) -> Result {
    match find(vm, hash, key)? {
        Some(value) => Ok(value),
        None if vm.has_singleton(hash) && vm.has_written_method(hash, "default") => {
            vm.send(hash, "default", &[key])
        }
        None => super::default_for(vm, hash, key),
    }
}

fn fetch(vm: &Vm<'_>, call: &Call<'_>, key: Value, default: Option<Value>) -> Result {
    match (find(vm, call.this, key)?, call.block, default) {
        (Some(value), ..) | (None, None, Some(value)) => Ok(value),
        (None, Some(block), _) => vm.call_block(block, &[key]),
        (None, None, None) => {
            let mut shown = vm.shown(key)?;
            if shown.chars().count() > MAX_SHOWN_KEY {
                shown = shown.chars().take(MAX_SHOWN_KEY - 3).chain("...".chars()).collect();
            }
            Err(vm.error(&KEY_ERROR, format!("key not found: {shown}")))
        }
    }
}

fn for_each_key(vm: &Vm<'_>, call: &Call<'_>, look_up: &dyn Fn(Value) -> Result) -> Result {
    let values = call.arguments.iter().map(|key| vm.traced(|| look_up(*key)));
    Ok(vm.array(values.collect::<Result<Vec<_>>>()?))
}

/// Finds the first pair that equals the argument on one side.
fn search(vm: &Vm<'_>, call: &Call<'_>, side: usize) -> Result<Option<[Value; 2]>> {
    let wanted = cited(vm, call.get(0));
    for pair in vm.table(call.this)?.pairs().map(<[Value; 2]>::from) {
        if vm.equal(pair[side], wanted)? {
            return Ok(Some(pair));
        }
    }
    Ok(None)
}

fn assoc(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(match find(vm, call.this, call.get(0))? {
        Some(value) => vm.array([call.get(0), value]),
        None => search(vm, call, 0)?.map(|pair| vm.array(pair)).into(),
    })
}

fn slice(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let table = vm.table(call.this)?;
    let mut pairs = Vec::new();
    for &key in call.arguments {
        if let Some(value) = table.get(vm, key)? {
            pairs.push((key, value));
        }
    }
    vm.hash(pairs)
}

fn to_proc(vm: &Vm<'_>, hash: Value) -> Value {
    vm.native_proc(1, move |vm, call| {
        vm.check_arity(call.arguments.len(), &(1..=1))?;
        get(vm, hash, call.get(0))
    })
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    inspect_list(vm, call.this, ["{", "}"], vm.table(call.this)?.pairs(), |out, (key, value)| {
        put_inspected(vm, out, key)?;
        put(vm, out, "=>")?;
        put_inspected(vm, out, value)
    })
}

/// Whether `whole` has each entry of `part`, and as many more as the operator allows.
fn is_within(vm: &Vm<'_>, call: &Call<'_>, part: Value, whole: Value) -> Result<bool> {
    let part = vm.table(part)?;
    let whole = vm.table(whole)?;
    let sizes = part.entries.len().cmp(&whole.entries.len());
    let fits = match call.word() {
        "<" | ">" => sizes.is_lt(),
        "<=" | ">=" => sizes.is_le(),
        _ => sizes.is_eq(),
    };
    if !fits {
        return Ok(false);
    }
    for (key, value) in part.pairs() {
        match whole.get(vm, key)? {
            Some(other) if equal_elements(vm, call, value, other)? => {}
            _ => return Ok(false),
        }
    }
    Ok(true)
}
