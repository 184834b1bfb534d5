//! `round`, `floor`, `ceil` and `truncate`.
//!
//! Each rounds the magnitude, and then restores the sign. A float is scaled, rounded and scaled back. Scaling
//! may itself round, so the result is checked against the original: 5.015 × 100 is below 501.5, but 501.5 ÷ 100
//! is 5.015, and therefore `5.015.round(2)` is 5.02.

use std::cmp::Ordering;

use dashu_int::IBig;
use dashu_int::ops::{BitTest as _, DivRem as _};

use super::Number;
use crate::call::word;
use crate::{Call, Result, Ruby, Stop, Type, Value, Version, Vm};

/// With more decimal places, releases of Ruby differ.
const MAX_PLACES: i32 = 14;

/// "Up" is away from zero.
#[derive(Clone, Copy)]
enum Mode {
    Up,
    Down,
    HalfUp,
    HalfDown,
    HalfEven,
}

impl Mode {
    fn is_ceiling(self, number: f64) -> bool {
        matches!((self, number > 0.0), (Self::Up, true) | (Self::Down, false))
    }
}

pub(super) fn round(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (positional, [half]) = vm.keywords(call, ["half"])?;
    vm.check_arity(positional.len(), &(0..=1))?;
    let name = match vm.type_of(half.into())? {
        Type::Nil => "up",
        Type::String | Type::Symbol => word(vm.name(half.into())?),
        _ => "",
    };
    let mode = match name {
        "up" => Mode::HalfUp,
        "down" => Mode::HalfDown,
        "even" => Mode::HalfEven,
        _ => return Err(vm.unsupported("this mode of rounding")),
    };
    rounded(vm, &Number::of(vm, call.this)?, positional.first().copied(), mode)
}

pub(super) fn cut(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let number = Number::of(vm, call.this)?;
    let outwards = if number.float() < 0.0 { "floor" } else { "ceil" };
    let mode = if call.word() == outwards { Mode::Up } else { Mode::Down };
    rounded(vm, &number, call.optional(0), mode)
}

fn rounded(ruby: &Ruby, number: &Number, places: Option<Value>, mode: Mode) -> Result {
    let places = places.map_or(Ok(0), |it| ruby.integer(it))?;
    let places = i32::from(i16::try_from(places).map_err(|_| too_many_places(ruby))?);
    let whole = match (number, mode) {
        (Number::Float(number), _) if places > 0 => {
            return to_places(ruby, *number, places, mode).map(Value::from);
        }
        (_, Mode::HalfUp | Mode::HalfDown | Mode::HalfEven) if places < 0 => number.whole(ruby)?,
        (Number::Float(number), _) => Number::Float(to_whole(*number, mode)).whole(ruby)?,
        _ => number.whole(ruby)?,
    };
    if places >= 0 {
        return ruby.big(whole);
    }
    let zeros = places.unsigned_abs() as usize;
    // Some releases give 0 for a unit that is far larger than the number.
    if matches!(mode, Mode::Up) && zeros > whole.bit_len().max(62) * 3 / 10 {
        return Err(too_many_places(ruby));
    }
    // Ruby 3.1 raises a big integer by a unit even if it is a multiple already.
    if mode.is_ceiling(number.float()) && whole.bit_len() >= 62 {
        return Err(ruby.unsupported("`ceil` of a huge integer"));
    }
    ruby.spend(Number::cost(zeros * 4))?;
    ruby.big(to_multiple(whole, zeros, mode))
}

fn too_many_places(ruby: &Ruby) -> Stop {
    ruby.unsupported("rounding to so many places")
}

fn to_multiple(number: IBig, zeros: usize, mode: Mode) -> IBig {
    let unit = dashu_int::UBig::from(10_u8).pow(zeros);
    let (sign, magnitude) = number.into_parts();
    let (units, rest) = magnitude.div_rem(&unit);
    let goes_up = match (mode, (&rest << 1).cmp(&unit)) {
        (Mode::Up, _) => !rest.is_zero(),
        (Mode::Down, _) => false,
        (Mode::HalfUp, Ordering::Equal) => true,
        (Mode::HalfEven, Ordering::Equal) => units.bit(0),
        (_, to_half) => to_half.is_gt(),
    };
    IBig::from_parts(sign, (units + u8::from(goes_up)) * unit)
}

fn to_whole(number: f64, mode: Mode) -> f64 {
    match mode {
        Mode::Up => number.abs().ceil().copysign(number),
        Mode::Down => number.trunc(),
        Mode::HalfDown if number.fract().abs() <= 0.5 => number.trunc(),
        Mode::HalfUp | Mode::HalfDown => number.round(),
        Mode::HalfEven => number.round_ties_even(),
    }
}

fn to_places(ruby: &Ruby, number: f64, places: i32, mode: Mode) -> Result<f64> {
    let magnitude = number.abs();
    // Ruby's bounds on the position of the first decimal digit. A digit has between 3 and 4 bits.
    let bits = (magnitude.to_bits() >> 52) as i32 - 1022;
    let (lowest, highest) =
        if bits > 0 { (bits / 4, bits / 3 + 1) } else { (bits / 3 - 1, bits / 4) };
    if number == 0.0 || places + lowest >= 17 {
        return Ok(number);
    }
    if places + highest < 0 && !matches!(mode, Mode::Up) {
        return Ok(0.0);
    }
    if places > MAX_PLACES {
        return Err(too_many_places(ruby));
    }
    let scale = 10_f64.powi(places);
    let scaled = magnitude * scale;
    let units = to_whole(scaled, if matches!(mode, Mode::HalfDown) { Mode::HalfUp } else { mode });
    let unscaled = |offset: f64| (units + offset) / scale;
    let correction = match mode {
        Mode::Down if unscaled(1.0) <= magnitude => 1.0,
        Mode::Up if unscaled(-1.0) >= magnitude => -1.0,
        Mode::HalfUp if unscaled(0.5) <= magnitude => 1.0,
        Mode::HalfDown if unscaled(-0.5) >= magnitude => -1.0,
        Mode::HalfEven if unscaled(0.5) <= magnitude => units % 2.0,
        _ => 0.0,
    };
    // Ruby 3.1 does not check a ceiling, so `1.1.ceil(2)` is 1.11. Some later releases do.
    let is_ceiling = mode.is_ceiling(number);
    if correction == 0.0 || is_ceiling && ruby.options.version == Version::Ruby31 {
        return Ok(unscaled(0.0).copysign(number));
    }
    if is_ceiling {
        return Err(ruby.unsupported("a `ceil` on which releases of Ruby differ"));
    }
    Ok((units.copysign(number) + correction * number.signum()) / scale)
}
