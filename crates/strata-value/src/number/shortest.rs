//! Shortest decimal formatting of binary floats.

use std::fmt;

use dashu_float::Repr;
use dashu_int::UBig;
use dashu_int::ops::BitTest;

use super::decimal::scaled;
use super::{BigNumber, magnitude};

/// The assumed distance from a power of two to its neighbors.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Neighbors {
    /// The lower neighbor is half as far away as the upper one.
    Actual,
    /// Both are as far away as the upper one, as the reference assumes. A power of two may then
    /// read back as the number below it.
    Even,
}

/// Writes the shortest unsigned decimal that round-trips at this precision. The number must be
/// finite and nonzero.
pub(super) fn write_shortest(
    repr: &Repr<2>,
    precision: usize,
    neighbors: Neighbors,
    f: &mut impl fmt::Write,
) -> fmt::Result {
    let (digits, point) =
        few_digits(repr, precision).unwrap_or_else(|| shortest(repr, precision, neighbors));
    match usize::try_from(point) {
        Err(_) | Ok(0) => {
            write!(f, "0.{:0>width$}", digits, width = digits.len() + point.unsigned_abs())
        }
        Ok(point) if point >= digits.len() => write!(f, "{digits:0<point$}"),
        Ok(point) => write!(f, "{}.{}", &digits[..point], &digits[point..]),
    }
}

/// The fast path for numbers written with few digits. Returns the digits and the position of the
/// point.
///
/// At full precision, no two decimals this short give the same number, so one that round-trips is
/// the shortest.
fn few_digits(repr: &Repr<2>, precision: usize) -> Option<(String, isize)> {
    const DIGITS: isize = 30;
    // Beyond this, the powers of ten cost more than they save.
    const MAX_PLACES: isize = 60;
    // A digit is a little more than three bits.
    let places = DIGITS - magnitude(repr) * 3 / 10;
    if precision != BigNumber::PRECISION || places.abs() > MAX_PLACES {
        return None;
    }
    let (_, significand) = repr.significand().clone().into_parts();
    let power = UBig::from(10u8).pow(places.unsigned_abs());
    let shift = repr.exponent().unsigned_abs();
    // Twice the value in units of the last place, truncated.
    let doubled = match (places >= 0, repr.exponent() >= 0) {
        (true, true) => (significand * power) << (shift + 1),
        (true, false) => ((significand * power) << 1) >> shift,
        (false, true) => (significand << (shift + 1)) / power,
        (false, false) => ((significand << 1) / power) >> shift,
    };
    let units = (doubled + UBig::ONE) >> 1;
    let text = units.to_string();
    let again = scaled(repr.sign(), units, -(places as i64));
    let point = text.len().cast_signed() - places;
    (again.repr() == repr).then(|| (text.trim_end_matches('0').to_owned(), point))
}

/// Returns the shortest digits that round to this finite nonzero number, and the position of the
/// point (0 is before the first digit).
///
/// `precision` must cover all bits of the number. The exact digits are truncated or rounded up at
/// the first position where the result stays within half the gap to the next number. The reference
/// compares each position on its own, forgetting earlier differences. This does the same to match
/// its output.
fn shortest(repr: &Repr<2>, precision: usize, neighbors: Neighbors) -> (String, isize) {
    let (_, significand) = repr.significand().clone().into_parts();
    // With two extra bits, half the gap to the next number is two units.
    let widen = (precision + 2).saturating_sub(significand.bit_len());
    let is_power_of_two = significand.bit_len() == 1;
    let significand = significand << widen;
    let exponent = repr.exponent() - widen.cast_signed();
    // The interval's endpoints round to this number only if its mantissa is even.
    let inclusive = !significand.bit(2);
    // Since 1/2 = 5/10, a binary fraction has equally many decimal places.
    let (unit, places) = if exponent >= 0 {
        (UBig::ONE << exponent.unsigned_abs(), 0)
    } else {
        (UBig::from(5u8).pow(exponent.unsigned_abs()), exponent)
    };
    let middle = significand * &unit;
    let nearer = is_power_of_two && neighbors == Neighbors::Actual;
    let lower = digits_of(&(&middle - (&unit << usize::from(!nearer)))).0;
    let upper = digits_of(&(&middle + (unit << 1))).0;
    let (mut digits, len) = digits_of(&middle);
    let mut point = len.cast_signed() + places;

    let at = |digits: &[u8], place: usize| digits.get(place).copied().unwrap_or(b'0');
    for (place, &digit) in digits.iter().enumerate() {
        let (low, high) = (at(&lower, place), at(&upper, place));
        let down = low != digit || inclusive && place + 1 == lower.len();
        let up = digit != high && (inclusive || digit + 1 < high || place + 1 < upper.len());
        if down || up {
            let nearest_is_up = || match at(&digits, place + 1) {
                b'5' if place + 2 == digits.len() => digit % 2 == 1,
                next => next >= b'5',
            };
            let up = up && (!down || nearest_is_up());
            digits.truncate(place + 1);
            if up {
                point += isize::from(increment(&mut digits));
            }
            break;
        }
    }
    let text = digits.iter().map(|digit| char::from(*digit)).collect::<String>();
    (text.trim_end_matches('0').to_owned(), point)
}

/// Returns the digits without trailing zeros, and the length including them.
fn digits_of(n: &UBig) -> (Vec<u8>, usize) {
    let mut digits = n.to_string().into_bytes();
    let len = digits.len();
    digits.truncate(digits.iter().rposition(|digit| *digit != b'0').map_or(0, |last| last + 1));
    (digits, len)
}

/// Adds one to the last digit. Returns `true` if the carry adds a leading digit.
fn increment(digits: &mut Vec<u8>) -> bool {
    while let Some(last) = digits.last_mut() {
        if *last < b'9' {
            *last += 1;
            return false;
        }
        digits.pop();
    }
    digits.push(b'1');
    true
}
