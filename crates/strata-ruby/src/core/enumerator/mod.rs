//! `Enumerator`: a call that waits for its block.

mod external;
mod sources;

use std::cell::Cell;

pub(super) use sources::{CHAIN, YIELDER, chain, computed};
use strata_value::Key;

use super::array::{put, put_inspected};
use super::enumerable::ENUMERABLE;
use super::enumerable::walk::{Element, call_each};
use super::range;
use crate::call::word;
use crate::runtime::Visit;
use crate::{Builtin, Call, MANY, Method, Native, OBJECT, Result, Type, Value, Vm, method};

pub(crate) static ENUMERATOR: Builtin = Builtin::class("Enumerator", &OBJECT)
    .includes(&[&ENUMERABLE])
    .methods(&[METHODS, external::METHODS])
    .class_methods(&[sources::CLASS_METHODS]);

const METHODS: &[Method] = &[
    method("each", 0..=MANY, each),
    method("with_index", 0..=1, with_index),
    method("each_with_index", 0..=0, with_index),
    method("with_object each_with_object", 1..=1, with_object),
    method("+", 1..=1, |vm, call| Ok(chain(vm, call))),
    method("size", 0..=0, size),
    method("inspect", 0..=0, inspect),
];

/// The methods that yield once for each element of their receiver.
const ONCE_FOR_EACH: &str = "chunk collect collect! collect_concat delete_if each each_char each_codepoint each_entry \
    each_index each_key each_pair each_value each_with_index each_with_object filter filter! filter_map find_all \
    flat_map group_by keep_if map map! max_by min_by minmax_by partition reject reject! reverse_each select select! \
    sort_by sort_by! transform_keys transform_keys! transform_values transform_values! with_index with_object";

#[derive(Clone)]
pub(super) struct Enumerator {
    receiver: Value,
    name: Key,
    arguments: Vec<Value>,
    has_keywords: bool,
    /// `None` if it follows from the call.
    size: Option<Value>,
    progress: Option<external::Progress>,
}

impl Native for Enumerator {}

impl Enumerator {
    fn new(call: &Call<'_>, size: Option<Value>) -> Self {
        let Call { this: receiver, name, has_keywords, .. } = *call;
        Self {
            receiver,
            name,
            arguments: call.arguments.to_vec(),
            has_keywords,
            size,
            progress: None,
        }
    }

    pub(super) fn call(&self, block: Value) -> Call<'_> {
        Call {
            block: Some(block),
            has_keywords: self.has_keywords,
            ..Call::new(self.receiver, self.name, &self.arguments)
        }
    }
}

/// The result of a call that iterates, but has no block.
pub(crate) fn of(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let class = if range::is_sequence(vm, call)? { &range::SEQUENCE } else { &ENUMERATOR };
    Ok(vm.wrap(class, Enumerator::new(call, None)))
}

/// Like [`of`], where `size` is nil.
pub(crate) fn without_size(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.spend(call.arguments.len())?;
    Ok(vm.wrap(&ENUMERATOR, Enumerator::new(call, Some(Value::NIL))))
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    super::enumerable::walk::refuse_arguments(vm, call)?;
    let Some(block) = call.block else { return Ok(call.this) };
    let enumerator = vm.native::<Enumerator>(call.this)?;
    vm.spend(enumerator.arguments.len())?;
    vm.call(&enumerator.call(block))
}

/// The results of the block go back to the first method, so `map.with_index` maps.
fn with_index(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return of(vm, call) };
    let offset = match vm.view(call.get(0))? {
        crate::View::Nil => 0,
        crate::View::Big(_) => return Err(vm.unsupported("a huge offset")),
        _ => vm.integer(call.get(0))?,
    };
    let next = Cell::new(i128::from(offset));
    let trace = vm.read_so_far();
    let counting = vm.native_proc(-1, move |vm, call| {
        let index = vm.big(next.replace(next.get() + 1).into())?;
        vm.call_block(block, &[Element::of(vm, call.arguments).value, vm.tainted(index, trace)])
    });
    call_each(vm, call.this, counting)
}

fn with_object(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return of(vm, call) };
    let object = call.get(0);
    let adding = vm.native_proc(-1, move |vm, call| {
        vm.call_block(block, &[Element::of(vm, call.arguments).value, object])
    });
    call_each(vm, call.this, adding).map(|_| object)
}

fn size(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let enumerator = vm.native::<Enumerator>(call.this)?;
    if let Some(size) = enumerator.size {
        return Ok(size);
    }
    let receiver = enumerator.receiver;
    let name = word(enumerator.name);
    if ONCE_FOR_EACH.split(' ').any(|it| it == name) {
        return if vm.responds_to(receiver, "size")? {
            vm.send(receiver, "size", &[])
        } else {
            Ok(Value::NIL)
        };
    }
    let is_finite = match vm.as_native::<range::Range>(receiver)? {
        Some(range) => range.integers(vm)?.is_some(),
        None => vm.type_of(receiver)? != Type::Object,
    };
    match name {
        "times" => vm.send(receiver, "clamp", &[0_i64.into(), Value::NIL]),
        "each_slice"
        | "each_cons"
        | "each_byte"
        | "combination"
        | "permutation"
        | "repeated_combination"
        | "repeated_permutation"
            if is_finite =>
        {
            vm.send(call.this, "count", &[])
        }
        _ => Err(vm.unsupported(format!("the size of an enumerator for `{name}`"))),
    }
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let enumerator = vm.native::<Enumerator>(call.this)?;
    let arguments = &enumerator.arguments;
    vm.visit(Visit::Inspect, call.this, |is_again| {
        if is_again || vm.type_of(arguments.last().copied().into())? == Type::Hash {
            return Err(vm.unsupported("`inspect` for this enumerator"));
        }
        let out = vm.string("#<Enumerator: ");
        put_inspected(vm, out, enumerator.receiver)?;
        put(vm, out, &format!(":{}", enumerator.name))?;
        for (at, argument) in arguments.iter().enumerate() {
            put(vm, out, if at == 0 { "(" } else { ", " })?;
            put_inspected(vm, out, *argument)?;
        }
        put(vm, out, if arguments.is_empty() { ">" } else { ")>" }).map(|()| out)
    })
}
