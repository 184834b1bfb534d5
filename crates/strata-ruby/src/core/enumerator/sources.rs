//! Enumerators whose elements come from code.

use super::{ENUMERATOR, Enumerator, each};
use crate::core::enumerable::walk::call_each;
use crate::core::kernel::block_of;
use crate::errors::STOP_ITERATION;
use crate::{Builtin, Call, MANY, Method, Native, OBJECT, Result, Stop, Type, Value, Vm, method};

pub(super) const CLASS_METHODS: &[Method] =
    &[method("new", 0..=MANY, new), method("produce", 0..=1, produce)];

pub(crate) static CHAIN: Builtin = Builtin::class("Enumerator::Chain", &ENUMERATOR).methods(&[&[
    method("each", 0..=MANY, |vm, call| match call.block {
        Some(_) => Ok(vm.tainted(call.this, each(vm, call)?.trace)),
        None => super::of(vm, call),
    }),
    method("+", 1..=1, |vm, call| Ok(chain(vm, call))),
]]);

pub(crate) static YIELDER: Builtin = Builtin::class("Enumerator::Yielder", &OBJECT).methods(&[&[
    method("yield", 0..=MANY, yield_values),
    method("<<", 1..=1, |vm, call| yield_values(vm, call).map(|_| call.this)),
    method("to_proc", 0..=0, |vm, call| Ok(vm.native::<Yielder>(call.this)?.block)),
]]);

struct Yielder {
    block: Value,
}

impl Native for Yielder {}

fn yield_values(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.call_proc(vm.native::<Yielder>(call.this)?.block, call)
}

/// Makes an enumerator whose `each` passes its block to `run`.
pub(crate) fn computed(vm: &Vm<'_>, run: impl Fn(&Vm<'_>, Value) -> Result + 'static) -> Value {
    vm.wrap(&ENUMERATOR, generator(vm, Value::NIL, run))
}

fn generator(
    vm: &Vm<'_>,
    size: Value,
    run: impl Fn(&Vm<'_>, Value) -> Result + 'static,
) -> Enumerator {
    let code = vm.native_proc(0, move |vm, call| {
        // This has the marks of the enumerator.
        vm.view(call.this)?;
        run(vm, block_of(vm, call)?)
    });
    Enumerator::new(&Call::new(code, "call".into(), &[]), Some(size))
}

/// Joins the receiver and the arguments.
pub(crate) fn chain(vm: &Vm<'_>, call: &Call<'_>) -> Value {
    let parts = [&[call.this], call.arguments].concat();
    let run = move |vm: &Vm<'_>, block| {
        let mut results = vm.array([]);
        for part in &parts {
            results = vm.tainted(results, call_each(vm, *part, block)?.trace);
        }
        Ok(results)
    };
    vm.wrap(&CHAIN, generator(vm, Value::NIL, run))
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let code = block_of(vm, call)?;
    let is_plain = call.this.as_class() == Some((&ENUMERATOR).into()) && call.arguments.len() < 2;
    if !is_plain || !matches!(vm.type_of(call.get(0))?, Type::Nil | Type::Integer) {
        return Err(vm.unsupported("this form of `Enumerator.new`"));
    }
    let run =
        move |vm: &Vm<'_>, block| vm.call_block(code, &[vm.wrap(&YIELDER, Yielder { block })]);
    Ok(vm.wrap(&ENUMERATOR, generator(vm, call.get(0), run)))
}

fn produce(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let successor = block_of(vm, call)?;
    let start = call.optional(0);
    let repeat = move |vm: &Vm<'_>, block| -> Result {
        let mut value = start.map_or_else(|| vm.call_block(successor, &[Value::NIL]), Ok)?;
        loop {
            vm.call_block(block, &[value])?;
            value = vm.call_block(successor, &[value])?;
        }
    };
    let run = move |vm: &Vm<'_>, block| match repeat(vm, block) {
        Err(Stop::Raise(error)) if vm.is_a(error, &STOP_ITERATION)? => {
            Ok(vm.instance_variable(error, "result".into(), &[])?.into())
        }
        result => result,
    };
    Ok(vm.wrap(&ENUMERATOR, generator(vm, f64::INFINITY.into(), run)))
}
