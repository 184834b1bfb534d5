//! Rounding to `f64`.

use dashu_float::Repr;
use dashu_int::ops::BitTest;
use dashu_int::{Sign, UBig};

use super::magnitude;

/// The exponent of the smallest subnormal.
const LEAST: isize = -1074;

/// Rounds to the nearest `f64`, ties to even.
///
/// The conversion in `dashu` loses numbers just above half the smallest subnormal.
pub(super) fn nearest(repr: &Repr<2>) -> f64 {
    let unsigned = if repr.is_infinite() { f64::INFINITY } else { nearest_unsigned(repr) };
    if repr.sign() == Sign::Negative { -unsigned } else { unsigned }
}

fn nearest_unsigned(repr: &Repr<2>) -> f64 {
    let magnitude = magnitude(repr);
    if repr.significand().is_zero() || magnitude < LEAST {
        return 0.0;
    }
    if magnitude > 1024 {
        return f64::INFINITY;
    }
    let (_, significand) = repr.significand().clone().into_parts();
    let last = (magnitude - 53).max(LEAST);
    let shift = last - repr.exponent();
    let mantissa = if shift <= 0 {
        significand << shift.unsigned_abs()
    } else {
        round_off(&significand, shift.unsigned_abs())
    };
    // At most 2⁵³, so neither this nor the product is rounded again.
    #[expect(clippy::cast_precision_loss, reason = "53 bits are exact")]
    let mantissa = u64::try_from(mantissa).unwrap_or(u64::MAX) as f64;
    mantissa * power_of_two(last)
}

/// Computes `significand · 2^exponent` for at most 53 bits and an exponent from -1074 to 1023.
#[expect(clippy::cast_precision_loss, reason = "53 bits are exact")]
pub(super) fn exact(significand: i64, exponent: isize) -> f64 {
    significand as f64 * power_of_two(exponent)
}

/// Drops the low bits, rounding to nearest, ties to even.
fn round_off(n: &UBig, bits: usize) -> UBig {
    let kept = n >> bits;
    let half = n.bit(bits - 1);
    let above_half = half && n.trailing_zeros().is_some_and(|zeros| zeros < bits - 1);
    if above_half || half && kept.bit(0) { kept + UBig::ONE } else { kept }
}

/// `2^exponent`, from [`LEAST`] to 1023.
fn power_of_two(exponent: isize) -> f64 {
    let above = |least: isize| exponent.abs_diff(least) as u64;
    f64::from_bits(if exponent >= -1022 { above(-1023) << 52 } else { 1 << above(LEAST) })
}
