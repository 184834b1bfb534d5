//! The loops over numbers.

use dashu_int::IBig;

use super::Number;
use crate::core::enumerator;
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, Method, Result, Value, Vm, method};

pub(crate) const OF_INTEGER: &[Method] = &[
    method("times", 0..=0, |vm, call| {
        let Some(block) = call.block else { return enumerator::of(vm, call) };
        let last = Number::of(vm, call.this)?.whole(vm)? - 1;
        count(vm, IBig::ZERO, &Number::of(vm, vm.big(last)?)?, &IBig::ONE, block)?;
        Ok(call.this)
    }),
    method("upto", 1..=1, |vm, call| count_to(vm, call, &IBig::ONE)),
    method("downto", 1..=1, |vm, call| count_to(vm, call, &IBig::NEG_ONE)),
];

fn count_to(vm: &Vm<'_>, call: &Call<'_>, stride: &IBig) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let Some(last) = Number::operand(vm, call.get(0))? else {
        return Err(vm.incomparable(call.this, call.get(0))?);
    };
    count(vm, Number::of(vm, call.this)?.whole(vm)?, &last, stride, block)?;
    Ok(call.this)
}

fn count(vm: &Vm<'_>, mut next: IBig, last: &Number, stride: &IBig, block: Value) -> Result<()> {
    let beyond = Some(stride.cmp(&IBig::ZERO));
    loop {
        let value = vm.big(next.clone())?;
        if Number::of(vm, value)?.partial_cmp(last) == beyond {
            return Ok(());
        }
        vm.call_block(block, &[value])?;
        next += stride;
    }
}

pub(super) fn step(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (positional, [to, by]) = vm.keywords(call, ["to", "by"])?;
    let (last, stride) = match (positional, to, by) {
        ([], ..) => (to, by),
        ([last], None, _) => (Some(*last), by),
        ([last, stride], None, None) => (Some(*last), Some(*stride)),
        _ => return Err(vm.unsupported("this form of `step`")),
    };
    let first = Number::of(vm, call.this)?;
    let stride = stride.map_or(Ok(Number::Small(1)), |it| Number::of(vm, it))?;
    if stride.float() == 0.0 {
        return Err(vm.error(&ARGUMENT_ERROR, "step can't be 0"));
    }
    let last = if vm.is_nil(last.into())? { None } else { Some(Number::of(vm, last.into())?) };
    let Some(block) = call.block else { return enumerator::of(vm, call) };

    let has_float =
        first.is_float() || stride.is_float() || last.as_ref().is_some_and(Number::is_float);
    let last = last.unwrap_or(Number::Float(f64::INFINITY.copysign(stride.float())));
    if has_float {
        count_floats(vm, first.float(), last.float(), stride.float(), block)?;
    } else {
        count(vm, first.whole(vm)?, &last, &stride.whole(vm)?, block)?;
    }
    Ok(call.this)
}

/// Each value is a product, so errors do not add up. A value that misses `last` only by rounding counts as `last`:
/// steps of 0.1 reach 0.3, although 3 × 0.1 is slightly more.
fn count_floats(vm: &Vm<'_>, first: f64, last: f64, stride: f64, block: Value) -> Result<()> {
    if !first.is_finite() || !stride.is_finite() || last.is_nan() {
        return Err(vm.unsupported("steps that are not finite"));
    }
    let distance = last - first;
    let strides = distance / stride;
    let tolerance = (first.abs() + last.abs() + distance.abs()) / stride.abs() * f64::EPSILON;
    let mut taken = 0.0;
    while strides >= 0.0 && taken <= strides + tolerance.min(0.5) {
        let value = taken * stride + first;
        let is_beyond = if stride > 0.0 { value > last } else { value < last };
        vm.call_block(block, &[if is_beyond { last } else { value }.into()])?;
        taken += 1.0;
    }
    Ok(())
}
