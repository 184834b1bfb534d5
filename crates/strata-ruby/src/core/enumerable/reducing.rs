//! Combines all elements into one value.

use super::walk::{Flow, fold, gather};
use crate::call::word;
use crate::core::range::Range;
use crate::{Call, Method, Result, Stop, Type, Value, View, Vm, changes_its_receiver, method};

pub(crate) const METHODS: &[Method] =
    &[method("inject reduce", 0..=2, inject), method("sum", 0..=1, sum)];

fn inject(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (start, name) = match (call.arguments, call.block) {
        (&[start, name], _) => (Some(start), name),
        (&[name], None) => (None, name),
        (_, Some(block)) => return reduce(vm, call.this, call.optional(0), block),
        _ => return Err(vm.unsupported("`inject` without a block or a name")),
    };
    if !matches!(vm.type_of(name)?, Type::Symbol | Type::String) {
        return Err(vm.unsupported("`inject` without a block or a name"));
    }
    let name = vm.name(name)?;
    match reduce(vm, call.this, start, vm.symbol_proc(name)) {
        // With an opaque input as the cause, this call would be skipped as one that only computes.
        Err(Stop::Opaque(_)) if changes_its_receiver(word(name)) => {
            Err(vm.unsupported(format!("`inject(:{name})` with an opaque value")))
        }
        result => result,
    }
}

fn reduce(vm: &Vm<'_>, collection: Value, start: Option<Value>, block: Value) -> Result {
    let total = fold(vm, collection, start, move |vm, total, element| {
        *total = Some(match *total {
            Some(total) => vm.call_block(block, &[total, element.value])?,
            None => element.value,
        });
        Ok(Flow::Next)
    })?;
    Ok(total.into())
}

/// Adds leading integers exactly, further numbers as floats, and the rest with `+`.
fn sum(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let start = call.optional(0).unwrap_or(0_i64.into());
    let kind = vm.type_of(start)?;
    let block = call.block;
    if block.is_none()
        && kind == Type::Integer
        && let Some(range) = vm.as_native::<Range>(call.this)?
        && let Some((first, count)) = range.first_and_count(vm)?
    {
        return add(vm, start, &[vm.big((first * 2 + &count - 1) * count / 2)?]);
    }
    let terms = gather(vm, call.this, move |vm, terms, element| {
        terms.push(block.map_or(Ok(element.value), |it| vm.call_block(it, &[element.value]))?);
        Ok(Flow::Next)
    })?;
    let count_leading = |kinds: &[Type]| {
        terms.iter().take_while(|it| vm.type_of(**it).is_ok_and(|it| kinds.contains(&it))).count()
    };
    let numbers = count_leading(&[Type::Integer, Type::Float]);
    let integers = match kind {
        Type::Float if vm.type_of(call.this)? != Type::Array => 0,
        Type::Float | Type::Integer => count_leading(&[Type::Integer]),
        _ if numbers > 0 => {
            return Err(vm.unsupported("a sum of numbers that starts with another value"));
        }
        _ => 0,
    };
    let mut total = start;
    if integers > 0 {
        total = add(vm, total, &[add(vm, terms[0], &terms[1..integers])?])?;
    }
    if numbers > integers {
        total = add_floats(vm, total, &terms[integers..numbers])?;
    }
    add(vm, total, &terms[numbers..])
}

fn add(vm: &Vm<'_>, start: Value, terms: &[Value]) -> Result {
    terms.iter().try_fold(start, |total, term| vm.send(total, "+", &[*term]))
}

/// Kahan-Babuška summation collects what each addition rounds away, so `[0.1] * 10` adds up to exactly 1.0.
fn add_floats(vm: &Vm<'_>, start: Value, terms: &[Value]) -> Result {
    let float = |number| match vm.view(vm.send(number, "to_f", &[])?)? {
        View::Float(number) => Ok(number),
        _ => Err(vm.unsupported("this number in a sum")),
    };
    let mut total = float(start)?;
    let mut lost = 0.0;
    for term in terms {
        let term = float(*term)?;
        let next = total + term;
        if total.is_finite() && term.is_finite() {
            let (large, small) =
                if total.abs() >= term.abs() { (total, term) } else { (term, total) };
            lost += large - next + small;
        }
        total = next;
    }
    Ok((total + lost).into())
}
