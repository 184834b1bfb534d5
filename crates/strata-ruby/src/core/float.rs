//! What only `Float` has.

use super::numeric::{self, NUMERIC, float_of};
use crate::{Builtin, Method, method};

pub(crate) static FLOAT: Builtin = Builtin::class("Float", &NUMERIC)
    .methods(&[numeric::METHODS, numeric::ARITHMETIC, METHODS])
    .constants(&[
        ("INFINITY", |_| Ok(f64::INFINITY.into())),
        ("NAN", |_| Ok(f64::NAN.into())),
        ("EPSILON", |_| Ok(f64::EPSILON.into())),
        ("MAX", |_| Ok(f64::MAX.into())),
        ("MIN", |_| Ok(f64::MIN_POSITIVE.into())),
        ("DIG", |_| Ok(i64::from(f64::DIGITS).into())),
        ("MANT_DIG", |_| Ok(i64::from(f64::MANTISSA_DIGITS).into())),
        ("RADIX", |_| Ok(i64::from(f64::RADIX).into())),
        ("MAX_EXP", |_| Ok(i64::from(f64::MAX_EXP).into())),
        ("MIN_EXP", |_| Ok(i64::from(f64::MIN_EXP).into())),
        ("MAX_10_EXP", |_| Ok(i64::from(f64::MAX_10_EXP).into())),
        ("MIN_10_EXP", |_| Ok(i64::from(f64::MIN_10_EXP).into())),
    ]);

const METHODS: &[Method] = &[
    method("to_s inspect", 0..=0, |vm, call| Ok(vm.string(text(float_of(vm, call)?)))),
    method("nan?", 0..=0, |vm, call| Ok(float_of(vm, call)?.is_nan().into())),
    method("finite?", 0..=0, |vm, call| Ok(float_of(vm, call)?.is_finite().into())),
    method("infinite?", 0..=0, |vm, call| {
        let number = float_of(vm, call)?;
        Ok(number.is_infinite().then_some(number.signum() as i64).into())
    }),
    method("next_float", 0..=0, |vm, call| Ok(float_of(vm, call)?.next_up().into())),
    method("prev_float", 0..=0, |vm, call| Ok(float_of(vm, call)?.next_down().into())),
];

pub(crate) fn text(number: f64) -> String {
    let mut text = String::new();
    strata_ruby_text::ruby_float(number, &mut text);
    text
}
