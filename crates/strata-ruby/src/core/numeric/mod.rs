//! What integers and floats have in common. A rational or complex result is an obstacle.

mod arithmetic;
mod counting;
mod math;
mod number;
mod parse;
mod rounding;

use std::cmp::Ordering;

pub(crate) use number::Number;
pub(super) use parse::{FUNCTIONS, OF_STRING, radix};

use super::comparable::COMPARABLE;
use super::{float, integer, random};
use crate::{Builtin, Call, MANY, Method, OBJECT, Result, Ruby, Type, Value, Vm, method};

pub(crate) static NUMERIC: Builtin = Builtin::class("Numeric", &OBJECT).includes(&[&COMPARABLE]);

pub(super) static ALL: &[&Builtin] =
    &[&NUMERIC, &integer::INTEGER, &float::FLOAT, &math::MATH, &DOMAIN_ERROR, &random::RANDOM];

pub(super) use arithmetic::{METHODS as ARITHMETIC, power, zero_division};
pub(super) use counting::OF_INTEGER as COUNTING;
pub(super) use math::{DOMAIN_ERROR, out_of_domain};

pub(super) const METHODS: &[Method] = &[
    method("== ===", 1..=1, |vm, call| match Number::read(vm, call.get(0))? {
        Some(other) => Ok((Number::of(vm, call.this)? == other).into()),
        None => Ok(vm.is_true(vm.send(call.get(0), "==", &[call.this])?)?.into()),
    }),
    method("eql?", 1..=1, |vm, call| {
        let is_equal = Number::read(vm, call.get(0))? == Some(Number::of(vm, call.this)?);
        Ok((is_equal && vm.type_of(call.this)? == vm.type_of(call.get(0))?).into())
    }),
    method("<=>", 1..=1, |vm, call| {
        let this = Number::of(vm, call.this)?;
        let order = Number::operand(vm, call.get(0))?.and_then(|it| this.partial_cmp(&it));
        Ok(order.map(|it| it as i64).into())
    }),
    method("<", 1..=1, |vm, call| relation(vm, call, Ordering::is_lt)),
    method("<=", 1..=1, |vm, call| relation(vm, call, Ordering::is_le)),
    method(">", 1..=1, |vm, call| relation(vm, call, Ordering::is_gt)),
    method(">=", 1..=1, |vm, call| relation(vm, call, Ordering::is_ge)),
    method("zero?", 0..=0, |vm, call| Ok((float_of(vm, call)? == 0.0).into())),
    method("positive?", 0..=0, |vm, call| Ok((float_of(vm, call)? > 0.0).into())),
    method("negative?", 0..=0, |vm, call| Ok((float_of(vm, call)? < 0.0).into())),
    method("nonzero?", 0..=0, |vm, call| {
        Ok((float_of(vm, call)? != 0.0).then_some(call.this).into())
    }),
    method("integer?", 0..=0, |vm, call| Ok((vm.type_of(call.this)? != Type::Float).into())),
    method("to_f", 0..=0, |vm, call| Ok(float_of(vm, call)?.into())),
    method("to_i to_int", 0..=0, |vm, call| vm.big(Number::of(vm, call.this)?.whole(vm)?)),
    method("round", 0..=MANY, rounding::round),
    method("floor ceil truncate", 0..=1, rounding::cut),
    method("step", 0..=3, counting::step),
    method("coerce", 1..=1, coerce),
    method("+@ dup real conj conjugate", 0..=0, |_, call| Ok(call.this)),
    method("clone", 0..=MANY, super::object::clone),
    method("real?", 0..=0, |_, _| Ok(true.into())),
    method("imag imaginary", 0..=0, |_, _| Ok(0_i64.into())),
    method("rect rectangular", 0..=0, |vm, call| Ok(vm.array([call.this, 0_i64.into()]))),
    method("angle arg phase", 0..=0, angle),
    method("polar", 0..=0, |vm, call| {
        Ok(vm.array([vm.send(call.this, "abs", &[])?, angle(vm, call)?]))
    }),
];

/// Reads the receiver as a float.
pub(super) fn float_of(ruby: &Ruby, call: &Call<'_>) -> Result<f64> {
    Ok(Number::of(ruby, call.this)?.float())
}

fn relation(vm: &Vm<'_>, call: &Call<'_>, holds: fn(Ordering) -> bool) -> Result {
    let this = Number::of(vm, call.this)?;
    match Number::operand(vm, call.get(0))? {
        Some(other) => Ok(this.partial_cmp(&other).is_some_and(holds).into()),
        None => Err(vm.incomparable(call.this, call.get(0))?),
    }
}

fn coerce(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let other = call.get(0);
    if vm.type_of(call.this)? == Type::Integer && vm.type_of(other)? == Type::Integer {
        return Ok(vm.array([other, call.this]));
    }
    Ok(vm.array([parse::to_float(vm, other)?, float_of(vm, call)?.into()]))
}

fn angle(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(match float_of(vm, call)? {
        number if number.is_nan() => call.this,
        number if number.is_sign_negative() => std::f64::consts::PI.into(),
        _ => Value::from(0_i64),
    })
}
