//! The operators. If either side is a float, both count as floats.

use dashu_int::IBig;
use dashu_int::ops::{Abs as _, BitTest as _, DivRem as _};

use super::Number::{self, Float, Small};
use super::math;
use crate::core::integer::check_bits;
use crate::errors::ZERO_DIVISION_ERROR;
use crate::{Call, Method, Result, Ruby, Stop, Vm, method};

pub(crate) const METHODS: &[Method] = &[
    method("+", 1..=1, |vm, call| apply(vm, call, i64::checked_add, |a, b| a + b, |a, b| a + b)),
    method("-", 1..=1, |vm, call| apply(vm, call, i64::checked_sub, |a, b| a - b, |a, b| a - b)),
    method("*", 1..=1, |vm, call| apply(vm, call, i64::checked_mul, |a, b| a * b, |a, b| a * b)),
    method("/", 1..=1, divide),
    method("div", 1..=1, whole_quotient),
    method("fdiv quo", 1..=1, float_quotient),
    method("% modulo", 1..=1, modulo),
    method("divmod", 1..=1, divmod),
    method("remainder", 1..=1, remainder),
    method("**", 1..=1, power),
    method("abs2", 0..=0, |vm, call| vm.send(call.this, "*", &[call.this])),
    method("-@", 0..=0, |vm, call| match Number::of(vm, call.this)? {
        Float(number) => Ok((-number).into()),
        number => vm.big(-number.whole(vm)?),
    }),
    method("abs magnitude", 0..=0, |vm, call| match Number::of(vm, call.this)? {
        Float(number) => Ok(number.abs().into()),
        number => vm.big(number.whole(vm)?.abs()),
    }),
];

/// Two numbers of one kind.
enum Operands {
    Integers(IBig, IBig),
    Floats(f64, f64),
}

use Operands::{Floats, Integers};

fn operands(vm: &Vm<'_>, call: &Call<'_>) -> Result<Operands> {
    let (one, other) = Number::pair(vm, call)?;
    alike(vm, &one, &other)
}

fn alike(ruby: &Ruby, one: &Number, other: &Number) -> Result<Operands> {
    if one.is_float() || other.is_float() {
        return Ok(Floats(one.float(), other.float()));
    }
    Ok(Integers(one.whole(ruby)?, other.whole(ruby)?))
}

#[inline]
fn apply(
    vm: &Vm<'_>,
    call: &Call<'_>,
    small: fn(i64, i64) -> Option<i64>,
    big: fn(IBig, IBig) -> IBig,
    float: fn(f64, f64) -> f64,
) -> Result {
    let (one, other) = Number::pair(vm, call)?;
    if let (Small(one), Small(other)) = (&one, &other)
        && let Some(result) = small(*one, *other)
    {
        return Ok(result.into());
    }
    match alike(vm, &one, &other)? {
        Integers(one, other) => vm.big(big(one, other)),
        Floats(one, other) => Ok(float(one, other).into()),
    }
}

pub(crate) fn zero_division(ruby: &Ruby) -> Stop {
    ruby.error(&ZERO_DIVISION_ERROR, "divided by 0")
}

/// The quotient rounds down, so the rest has the sign of the divisor: -7 and 2 give -4 and 1.
fn integer_division(ruby: &Ruby, number: IBig, divisor: &IBig) -> Result<(IBig, IBig)> {
    if divisor.is_zero() {
        return Err(zero_division(ruby));
    }
    let (quotient, rest) = number.div_rem(divisor);
    if rest.is_zero() || rest.sign() == divisor.sign() {
        return Ok((quotient, rest));
    }
    Ok((quotient - 1, rest + divisor))
}

/// Like [`integer_division`].
fn float_division(ruby: &Ruby, number: f64, divisor: f64) -> Result<(f64, f64)> {
    if divisor == 0.0 {
        return Err(zero_division(ruby));
    }
    let rest = number % divisor;
    if number.is_infinite() && divisor.is_finite() {
        return Ok((number, rest));
    }
    let quotient = ((number - rest) / divisor).round();
    Ok(if rest * divisor < 0.0 { (quotient - 1.0, rest + divisor) } else { (quotient, rest) })
}

fn divide(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match operands(vm, call)? {
        Integers(number, divisor) => vm.big(integer_division(vm, number, &divisor)?.0),
        Floats(number, divisor) => Ok((number / divisor).into()),
    }
}

fn whole_quotient(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match (Number::of(vm, call.this)?, operands(vm, call)?) {
        (_, Integers(..)) => divide(vm, call),
        (_, Floats(_, 0.0)) => Err(zero_division(vm)),
        // Ruby rounds towards zero for an integer that it keeps on the heap.
        (Small(_) | Number::Big(_), Floats(number, divisor)) if number.abs() >= 2_f64.powi(62) => {
            vm.big(Float(number / divisor).whole(vm)?)
        }
        (_, Floats(number, divisor)) => vm.big(Float((number / divisor).floor()).whole(vm)?),
    }
}

fn float_quotient(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let is_rational =
        |other: &Number| Ok(!other.is_float() && !Number::of(vm, call.this)?.is_float());
    if call.word() == "quo" && is_rational(&Number::of(vm, call.get(0))?)? {
        return Err(vm.unsupported("a rational number"));
    }
    let (number, divisor) = Number::pair(vm, call)?;
    // Releases differ in how they round the others.
    if [&number, &divisor].iter().any(|it| !it.is_float() && Float(it.float()) != **it) {
        return Err(vm.unsupported("`fdiv` of a huge integer"));
    }
    Ok((number.float() / divisor.float()).into())
}

fn modulo(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match operands(vm, call)? {
        Integers(number, divisor) => vm.big(integer_division(vm, number, &divisor)?.1),
        Floats(number, divisor) => Ok(float_division(vm, number, divisor)?.1.into()),
    }
}

fn divmod(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.array(match operands(vm, call)? {
        Integers(number, divisor) => {
            let (quotient, rest) = integer_division(vm, number, &divisor)?;
            [vm.big(quotient)?, vm.big(rest)?]
        }
        Floats(number, divisor) => {
            let (quotient, rest) = float_division(vm, number, divisor)?;
            [vm.big(Float(quotient).whole(vm)?)?, rest.into()]
        }
    }))
}

fn remainder(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match operands(vm, call)? {
        Integers(_, divisor) if divisor.is_zero() => Err(zero_division(vm)),
        Integers(number, divisor) => vm.big(number % divisor),
        Floats(_, divisor) if divisor.is_infinite() => Err(vm.unsupported("an infinite divisor")),
        Floats(number, divisor) => {
            // The detour through the modulus shows in the last digits.
            let rest = float_division(vm, number, divisor)?.1;
            let is_done = rest == 0.0 || (number < 0.0) == (divisor < 0.0);
            Ok(if is_done { rest } else { rest - divisor }.into())
        }
    }
}

pub(crate) fn power(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match operands(vm, call)? {
        Floats(base, exponent) => Ok(math::power(vm, base, exponent)?.into()),
        Integers(_, exponent) if exponent < IBig::ZERO => Err(vm.unsupported("a rational number")),
        Integers(_, exponent) if exponent.is_zero() => Ok(1_i64.into()),
        Integers(base, exponent) => {
            let doublings = base.clone().abs().bit_len().saturating_sub(1);
            if doublings == 0 {
                return vm.big(if exponent.bit(0) { base } else { base.abs() });
            }
            let exponent = usize::try_from(exponent).unwrap_or(usize::MAX);
            check_bits(vm, doublings.saturating_mul(exponent))?;
            vm.big(base.pow(exponent))
        }
    }
}
