//! `Math`, and the powers of floats.
//!
//! Ruby asks the C library, and those differ in the last bit. For powers, `exp`, `log` and `log2`, glibc and musl
//! give the nearest float unless the true value is almost halfway between two. So Strata computes more bits,
//! and gives up near the middle. The other functions are less accurate, and known only where the result is exact.

use std::f64::consts::{E, PI};

use dashu_float::FBig;
use dashu_float::round::mode::HalfEven;

use super::Number;
use crate::errors::{ARGUMENT_ERROR, error};
use crate::{Builtin, Call, Result, Ruby, Stop, Type, Value, Vm, method};

type Precise = FBig<HalfEven>;

const PRECISION: usize = 96;

/// A result must round alike if it changes by one part in 2 to this power.
const MARGIN: isize = 59;

const STEPS_OF_A_SERIES: usize = 2000;

pub(crate) static DOMAIN_ERROR: Builtin = error("Math::DomainError", &ARGUMENT_ERROR);

pub(super) static MATH: Builtin = Builtin::module("Math")
    .constants(&[("PI", |_| Ok(PI.into())), ("E", |_| Ok(E.into()))])
    .functions(&[&[
        method("sqrt", 1..=1, |vm, call| Ok(not_negative(vm, call, 0)?.abs().sqrt().into())),
        method("exp", 1..=1, |vm, call| {
            let number = argument(vm, call.get(0))?;
            Ok(nearest(vm, number.exp(), || Some(precise(number)?.exp()))?.into())
        }),
        method("log", 1..=2, log),
        method("log2", 1..=1, |vm, call| {
            let number = not_negative(vm, call, 0)?;
            let compute = || Some(precise(number)?.ln() / precise(2.0)?.ln());
            Ok(nearest(vm, number.log2(), compute)?.into())
        }),
        method("log10", 1..=1, |vm, call| {
            let number = not_negative(vm, call, 0)?;
            whole_solution(vm, number.log10(), |it| 10_f64.powi(it as i32), number)
        }),
        method("cbrt", 1..=1, |vm, call| {
            let number = argument(vm, call.get(0))?;
            whole_solution(vm, number.cbrt(), |it| it * it * it, number)
        }),
        method("hypot", 2..=2, |vm, call| {
            let sides = [argument(vm, call.get(0))?, argument(vm, call.get(1))?];
            if sides.iter().any(|it| it.fract() != 0.0) {
                return Err(inexact(vm));
            }
            let square = sides[0] * sides[0] + sides[1] * sides[1];
            whole_solution(vm, square.sqrt(), |it| it * it, square)
        }),
        method("sin tan asin atan sinh tanh asinh atanh erf", 1..=1, |vm, call| {
            Ok(zero(vm, call)?.into())
        }),
        method("cos cosh erfc", 1..=1, |vm, call| zero(vm, call).map(|_| 1.0.into())),
    ]]);

fn inexact(ruby: &Ruby) -> Stop {
    ruby.unsupported("a float that depends on the C library")
}

fn argument(ruby: &Ruby, value: Value) -> Result<f64> {
    match Number::read(ruby, value)? {
        Some(number) if number.is_float() || number.float().abs() < 1e300 => Ok(number.float()),
        None if ruby.type_of(value)? != Type::Object => {
            Err(super::parse::cannot_convert(ruby, value, "Float")?)
        }
        _ => Err(ruby.unsupported("this argument for `Math`")),
    }
}

fn not_negative(ruby: &Ruby, call: &Call<'_>, at: usize) -> Result<f64> {
    let number = argument(ruby, call.get(at))?;
    if number < 0.0 { Err(out_of_domain(ruby, call.word())) } else { Ok(number) }
}

pub(crate) fn out_of_domain(ruby: &Ruby, function: &str) -> Stop {
    ruby.error_in_own_words(&DOMAIN_ERROR, format!("`{function}` of a negative number"))
}

fn zero(ruby: &Ruby, call: &Call<'_>) -> Result<f64> {
    let number = argument(ruby, call.get(0))?;
    if number == 0.0 { Ok(number) } else { Err(inexact(ruby)) }
}

/// Returns the whole number near `estimate` for which `inverse` gives exactly `goal`.
#[expect(clippy::float_cmp, reason = "it tests for exactness")]
fn whole_solution(ruby: &Ruby, estimate: f64, inverse: fn(f64) -> f64, goal: f64) -> Result {
    let is_exact = goal.fract() == 0.0 && goal.abs() <= 1e15 && inverse(estimate.round()) == goal;
    if is_exact { Ok(estimate.round().into()) } else { Err(inexact(ruby)) }
}

fn log(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let natural = |at| {
        let number = not_negative(vm, call, at)?;
        nearest(vm, number.ln(), || Some(precise(number)?.ln()))
    };
    Ok(if call.arguments.len() == 1 { natural(0)? } else { natural(0)? / natural(1)? }.into())
}

pub(super) fn power(ruby: &Ruby, base: f64, exponent: f64) -> Result<f64> {
    if exponent.is_nan() || base < 0.0 && exponent.fract() != 0.0 {
        return Err(ruby.unsupported("a power that is not a real number"));
    }
    match exponent {
        0.0 => return Ok(1.0),
        2.0 => return Ok(base * base),
        _ => {}
    }
    let estimate = base.powf(exponent);
    let compute = || Some((precise(base.abs())?.ln() * precise(exponent)?).exp());
    Ok(nearest(ruby, estimate, compute)?.copysign(estimate))
}

fn precise(number: f64) -> Option<Precise> {
    if !number.is_finite() {
        return None;
    }
    Some(Precise::try_from(number).ok()?.with_precision(PRECISION).value())
}

/// `estimate` is this machine's answer, which settles only zero, the infinities and NaN.
#[expect(clippy::float_cmp, reason = "it tests for exactness")]
fn nearest(ruby: &Ruby, estimate: f64, compute: impl FnOnce() -> Option<Precise>) -> Result<f64> {
    if estimate == 0.0 || !estimate.is_finite() {
        return Ok(estimate);
    }
    ruby.spend(STEPS_OF_A_SERIES)?;
    let result = compute().ok_or_else(|| inexact(ruby))?;
    let margin = result.clone() >> MARGIN;
    let [one, other] = [&result - &margin, &result + &margin].map(|it| it.to_f64().value());
    if one == other && one.is_normal() { Ok(one) } else { Err(inexact(ruby)) }
}
