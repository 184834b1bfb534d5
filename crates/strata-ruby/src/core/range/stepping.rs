//! Iterates over a range.

use std::cmp::Ordering;

use super::{Range, is_number, receiver};
use crate::core::comparable::partial_order;
use crate::core::enumerable::walk::{Flow, fold, leading};
use crate::core::enumerable::{amount, looping, mapping};
use crate::core::enumerator::{self, ENUMERATOR, Enumerator};
use crate::errors::{ARGUMENT_ERROR, TYPE_ERROR};
use crate::{Builtin, Call, Method, Result, Type, Value, Vm, method};

pub(super) const METHODS: &[Method] =
    &[method("each", 0..=0, each), method("step", 0..=1, step), method("%", 1..=1, step)];

/// The result of `step` without a block, for numbers.
pub(crate) static SEQUENCE: Builtin = Builtin::class("Enumerator::ArithmeticSequence", &ENUMERATOR)
    .methods(&[&[
        method("each", 0..=0, each_of_sequence),
        method("to_a", 0..=0, mapping::to_a),
        method("first", 0..=1, first_of_sequence),
        method("last", 0..=1, |vm, call| {
            vm.send(short_sequence(vm, call)?, "last", call.arguments)
        }),
        method("size", 0..=0, |vm, call| vm.send(short_sequence(vm, call)?, "size", &[])),
    ]]);

/// Ruby computes the end of a sequence, and Strata counts up to it.
const MAX_COUNTED: usize = 1 << 16;

/// Whether the enumerator for a call is a [`SEQUENCE`].
pub(crate) fn is_sequence(vm: &Vm<'_>, call: &Call<'_>) -> Result<bool> {
    if !matches!(call.word(), "step" | "%") {
        return Ok(false);
    }
    match vm.as_native::<Range>(call.this)? {
        Some(range) => Ok(is_number(vm, range.start)? || is_number(vm, range.end)?),
        None => is_number(vm, call.this),
    }
}

pub(super) fn check_iterable(vm: &Vm<'_>, start: Value) -> Result<()> {
    if vm.responds_to(start, "succ")? {
        return Ok(());
    }
    Err(vm.error(&TYPE_ERROR, format!("can't iterate from {}", vm.class_name(vm.class_of(start)?))))
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let range = receiver(vm, call)?;
    if range.integers(vm)?.is_some() {
        return looping::each(vm, call);
    }
    let upto = |block| {
        let arguments = [vm.to_s(range.end)?, range.excludes_end.into()];
        let result = vm.call(&Call {
            block: Some(block),
            ..Call::new(vm.to_s(range.start)?, "upto".into(), &arguments)
        })?;
        Ok(vm.tainted(call.this, result.trace))
    };
    match (vm.type_of(range.start)?, vm.type_of(range.end)?) {
        (Type::String, Type::String) => upto(block),
        (Type::Symbol, Type::Symbol) => upto(vm.native_proc(1, move |vm, call| {
            vm.call_block(block, &[vm.send(call.get(0), "to_sym", &[])?])
        })),
        _ => each_successor(vm, range, block).map(|()| call.this),
    }
}

fn each_successor(vm: &Vm<'_>, range: Range, block: Value) -> Result<()> {
    check_iterable(vm, range.start)?;
    let mut value = range.start;
    loop {
        let order = if vm.is_nil(range.end)? {
            Some(Ordering::Less)
        } else {
            partial_order(vm, value, range.end)?
        };
        let is_before_end = order == Some(Ordering::Less);
        if is_before_end || order == Some(Ordering::Equal) && !range.excludes_end {
            let is_text = vm.type_of(value)? == Type::String;
            vm.call_block(block, &[if is_text { vm.copy_string(value)? } else { value }])?;
        }
        if !is_before_end {
            return Ok(());
        }
        value = vm.send(value, "succ", &[])?;
    }
}

fn stride(call: &Call<'_>) -> Value {
    call.optional(0).unwrap_or(1_i64.into())
}

fn step(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let range = receiver(vm, call)?;
    let stride = stride(call);
    if !is_number(vm, stride)? || vm.type_of(stride)? == Type::Float && !is_number(vm, range.start)?
    {
        return Err(vm.unsupported("this kind of step"));
    }
    let block = match (partial_order(vm, stride, 0_i64.into())?, call.block) {
        (None, _) => return Err(vm.unsupported("this kind of step")),
        (Some(Ordering::Equal), _) => return Err(vm.error(&ARGUMENT_ERROR, "step can't be 0")),
        (_, None) => return enumerator::of(vm, call),
        (Some(Ordering::Less), _) => {
            return Err(vm.error(&ARGUMENT_ERROR, "step can't be negative"));
        }
        (Some(Ordering::Greater), Some(block)) => block,
    };
    if is_sequence(vm, call)? {
        return step_numbers(vm, call, block).map(|_| call.this);
    }
    let crate::View::Integer(stride) = vm.view(stride)? else {
        return Err(vm.unsupported("this kind of step"));
    };
    fold(vm, call.this, 0, move |vm, count, element| {
        if *count % stride == 0 {
            element.pass(vm, block)?;
        }
        *count += 1;
        Ok(Flow::Next)
    })?;
    Ok(call.this)
}

fn step_numbers(vm: &Vm<'_>, call: &Call<'_>, block: Value) -> Result {
    let Range { start, end, excludes_end } = receiver(vm, call)?;
    if !is_number(vm, start)? {
        return Err(vm.unsupported("steps without a start"));
    }
    let inner = vm.native_proc(1, move |vm, call| {
        if excludes_end && vm.equal(call.get(0), end)? {
            Ok(Value::NIL)
        } else {
            vm.call_block(block, call.arguments)
        }
    });
    vm.call(&Call { block: Some(inner), ..Call::new(start, "step".into(), &[end, stride(call)]) })
}

fn each_of_sequence(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return Ok(call.this) };
    let enumerator = vm.native::<Enumerator>(call.this)?;
    let source = enumerator.call(block);
    // A sequence may count down, which `Range#step` with a block refuses.
    let result = if is_number(vm, source.this)? {
        vm.call(&source)?
    } else {
        step_numbers(vm, &source, block)?
    };
    Ok(vm.tainted(call.this, result.trace))
}

fn first_of_sequence(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let count =
        call.optional(0).map_or(Ok(1), |it| amount(vm, it, "attempt to take negative size"))?;
    let numbers = leading(vm, call.this, count.saturating_add(1))?;
    let has_floats = vm.type_of(numbers.first().copied().into())? == Type::Float;
    // At its bounds, `first` does not round and convert as `each` does.
    if has_floats && numbers.len() <= count
        || call.arguments.is_empty() && (has_floats || numbers.is_empty())
    {
        return Err(vm.unsupported("`first` for this sequence"));
    }
    vm.send(vm.array(numbers), "first", call.arguments)
}

fn short_sequence(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let numbers = leading(vm, call.this, MAX_COUNTED)?;
    if numbers.len() == MAX_COUNTED || vm.type_of(numbers.first().copied().into())? != Type::Integer
    {
        return Err(vm.unsupported(format!("`{}` for this sequence", call.word())));
    }
    Ok(vm.array(numbers))
}
