//! What only `Integer` has.

use dashu_int::IBig;
use dashu_int::ops::{
    Abs as _, BitTest as _, DivRem as _, Gcd as _, SquareRoot as _, UnsignedAbs as _,
};

use super::numeric::{self, NUMERIC, Number};
use super::range::Range;
use crate::errors::{ARGUMENT_ERROR, RANGE_ERROR, TYPE_ERROR};
use crate::limits::MAX_INTEGER_BITS;
use crate::{Builtin, Call, Encoding, Method, Result, Ruby, Text, Type, Value, Vm, method};

pub(crate) static INTEGER: Builtin = Builtin::class("Integer", &NUMERIC)
    .methods(&[numeric::METHODS, numeric::ARITHMETIC, numeric::COUNTING, METHODS, BITS])
    .class_methods(&[&[
        method("sqrt", 1..=1, square_root),
        method("try_convert", 1..=1, try_convert),
    ]]);

const METHODS: &[Method] = &[
    method("to_s inspect", 0..=1, to_s),
    method("chr", 0..=1, chr),
    method("digits", 0..=1, digits),
    method("ord numerator", 0..=0, |_, call| Ok(call.this)),
    method("denominator", 0..=0, |_, _| Ok(1_i64.into())),
    method("finite?", 0..=0, |_, _| Ok(true.into())),
    method("infinite?", 0..=0, |_, _| Ok(Value::NIL)),
    method("succ next", 0..=0, |vm, call| vm.big(read(vm, call.this)? + 1)),
    method("pred", 0..=0, |vm, call| vm.big(read(vm, call.this)? - 1)),
    method("odd?", 0..=0, |vm, call| Ok(read(vm, call.this)?.bit(0).into())),
    method("even?", 0..=0, |vm, call| Ok((!read(vm, call.this)?.bit(0)).into())),
    method("gcd", 1..=1, |vm, call| vm.big(gcd_and_lcm(vm, call)?.0)),
    method("lcm", 1..=1, |vm, call| vm.big(gcd_and_lcm(vm, call)?.1)),
    method("gcdlcm", 1..=1, |vm, call| {
        let (divisor, multiple) = gcd_and_lcm(vm, call)?;
        Ok(vm.array([vm.big(divisor)?, vm.big(multiple)?]))
    }),
    method("pow", 1..=2, pow),
];

const BITS: &[Method] = &[
    method("&", 1..=1, |vm, call| bitwise(vm, call, |a, b| a & b)),
    method("|", 1..=1, |vm, call| bitwise(vm, call, |a, b| a | b)),
    method("^", 1..=1, |vm, call| bitwise(vm, call, |a, b| a ^ b)),
    method("~", 0..=0, |vm, call| vm.big(!read(vm, call.this)?)),
    method("<<", 1..=1, |vm, call| {
        vm.big(shifted(vm, read(vm, call.this)?, &read(vm, call.get(0))?)?)
    }),
    method(">>", 1..=1, |vm, call| {
        vm.big(shifted(vm, read(vm, call.this)?, &-read(vm, call.get(0))?)?)
    }),
    method("[]", 1..=2, bits_at),
    method("allbits?", 1..=1, |vm, call| Ok((masked(vm, call)? == read(vm, call.get(0))?).into())),
    method("anybits?", 1..=1, |vm, call| Ok((!masked(vm, call)?.is_zero()).into())),
    method("nobits?", 1..=1, |vm, call| Ok(masked(vm, call)?.is_zero().into())),
    method("bit_length", 0..=0, |vm, call| {
        let number = read(vm, call.this)?;
        Ok((!&number).max(number).bit_len().into())
    }),
    method("size", 0..=0, |vm, call| {
        Ok(read(vm, call.this)?.abs().bit_len().div_ceil(8).max(8).into())
    }),
];

/// Reads an integer of any size. A float loses its fraction.
pub(crate) fn read(ruby: &Ruby, value: Value) -> Result<IBig> {
    match Number::read(ruby, value)? {
        Some(number) => number.whole(ruby),
        None => Err(ruby.no_conversion(value, "Integer", "to_int")),
    }
}

/// Pays for building an integer, unless it would pass the limit.
pub(super) fn check_bits(ruby: &Ruby, bits: usize) -> Result<()> {
    if bits > MAX_INTEGER_BITS {
        return Err(ruby.limit("MAX_INTEGER_BITS"));
    }
    ruby.spend(Number::cost(bits))
}

fn to_s(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.string(match (Number::of(vm, call.this)?, call.optional(0)) {
        (Number::Small(number), None) => number.to_string(),
        (number, base) => {
            let radix = numeric::radix(vm, base.map_or(Ok(10), |it| vm.integer(it))?)?;
            number.whole(vm)?.in_radix(radix as _).to_string()
        }
    }))
}

fn chr(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let number = read(vm, call.this)?;
    let text = match call.optional(0) {
        None => u8::try_from(&number).ok().map(|byte| {
            // Ruby's US-ASCII shows the other control characters as a binary string does.
            let is_plain = matches!(byte, 0x07..=0x0d | 0x1b | b' '..=b'~');
            Text::new(vec![byte], if is_plain { Encoding::Utf8 } else { Encoding::Binary })
        }),
        Some(name)
            if vm.type_of(name)? != Type::Symbol
                && vm.str(vm.to_s(name)?)?.eq_ignore_ascii_case("UTF-8") =>
        {
            u32::try_from(&number).ok().and_then(char::from_u32).map(|it| it.to_string().into())
        }
        Some(_) => return Err(vm.unsupported("`chr` in this encoding")),
    };
    let Some(text) = text else {
        return Err(vm.error_in_own_words(&RANGE_ERROR, format!("{number} out of char range")));
    };
    Ok(vm.string(text))
}

fn digits(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut rest = read(vm, call.this)?;
    if rest < IBig::ZERO {
        return Err(vm.error(&numeric::DOMAIN_ERROR, "out of domain"));
    }
    let base = call.optional(0).map_or(Ok(10.into()), |it| read(vm, it))?;
    if base <= IBig::ONE {
        return Err(vm.error_in_own_words(&ARGUMENT_ERROR, format!("invalid radix {base}")));
    }
    let mut digits = Vec::new();
    while digits.is_empty() || !rest.is_zero() {
        vm.spend(1 + rest.bit_len() / 512)?;
        let (higher, digit) = rest.div_rem(&base);
        digits.push(vm.big(digit)?);
        rest = higher;
    }
    Ok(vm.array(digits))
}

fn gcd_and_lcm(ruby: &Ruby, call: &Call<'_>) -> Result<(IBig, IBig)> {
    if !ruby.is_a(call.get(0), &INTEGER)? {
        return Err(ruby.error(&TYPE_ERROR, "not an integer"));
    }
    let one = read(ruby, call.this)?.abs();
    let other = read(ruby, call.get(0))?.abs();
    if one.is_zero() {
        return Ok((other, one));
    }
    let divisor = IBig::from((&one).gcd(&other));
    let multiple = one / &divisor * other;
    Ok((divisor, multiple))
}

fn pow(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let &[exponent, modulus] = call.arguments else { return numeric::power(vm, call) };
    let integer = |value| {
        if vm.is_a(value, &INTEGER)? {
            return read(vm, value);
        }
        Err(vm.error_in_own_words(&TYPE_ERROR, "`pow` with a modulus needs integers"))
    };
    let exponent = integer(exponent)?;
    if exponent < IBig::ZERO {
        return Err(vm.error_in_own_words(&RANGE_ERROR, "the exponent must not be negative"));
    }
    let divisor = integer(modulus)?;
    if divisor.is_zero() {
        return Err(numeric::zero_division(vm));
    }
    let base = read(vm, call.this)? % &divisor;
    let mut result = IBig::ONE;
    for bit in (0..exponent.bit_len()).rev() {
        vm.spend(2 * Number::cost(divisor.bit_len()))?;
        result = &result * &result % &divisor;
        if exponent.bit(bit) {
            result = result * &base % &divisor;
        }
    }
    vm.send(vm.big(result)?, "%", &[modulus])
}

fn square_root(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let number = read(vm, call.get(0))?;
    if number < IBig::ZERO {
        return Err(numeric::out_of_domain(vm, "isqrt"));
    }
    vm.big(number.unsigned_abs().sqrt().into())
}

fn try_convert(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.responds_to(call.get(0), "to_int")? {
        vm.big(read(vm, call.get(0))?)
    } else {
        Ok(Value::NIL)
    }
}

fn bitwise(vm: &Vm<'_>, call: &Call<'_>, combine: fn(IBig, IBig) -> IBig) -> Result {
    let (one, other) = Number::pair(vm, call)?;
    if other.is_float() {
        return Err(vm.unsupported("the bits of a float"));
    }
    vm.big(combine(one.whole(vm)?, other.whole(vm)?))
}

fn masked(ruby: &Ruby, call: &Call<'_>) -> Result<IBig> {
    Ok(read(ruby, call.this)? & read(ruby, call.get(0))?)
}

fn shifted(ruby: &Ruby, number: IBig, left: &IBig) -> Result<IBig> {
    let distance = usize::try_from(left.unsigned_abs()).unwrap_or(usize::MAX);
    if *left < IBig::ZERO || number.is_zero() {
        return Ok(number >> distance.min(MAX_INTEGER_BITS));
    }
    check_bits(ruby, distance)?;
    Ok(number << distance)
}

/// `number[bit]`, `number[first, count]` and `number[first..last]`.
fn bits_at(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let position = |value| match Number::of(vm, value)? {
        Number::Small(number @ 0..) => Ok(IBig::from(number)),
        _ => Err(vm.unsupported("this range of bits")),
    };
    let number = read(vm, call.this)?;
    let (first, count) = match (vm.as_native::<Range>(call.get(0))?, call.optional(1)) {
        (_, Some(count)) => (position(call.get(0))?, Some(position(count)?)),
        (Some(range), _) if vm.is_nil(range.end)? => (position(range.start)?, None),
        (Some(range), _) => {
            let first = position(range.start)?;
            let span = position(range.end)? - &first;
            (first, (span >= IBig::ZERO).then(|| span + u8::from(!range.excludes_end)))
        }
        (None, None) => match read(vm, call.get(0))? {
            bit if bit < IBig::ZERO => return Ok(0_i64.into()),
            bit => (bit, Some(IBig::ONE)),
        },
    };
    let mask = match count {
        Some(count) => shifted(vm, IBig::ONE, &count)? - 1,
        None => IBig::NEG_ONE,
    };
    vm.big(shifted(vm, number, &-first)? & mask)
}
