//! Sprig's functions for numbers. Integers wrap around, and anything that is not a number is 0.

use strata_go::strconv::parse_float;
use strata_value::{Kind, Value};

use super::{Call, Function, MANY, function};
use crate::go_template::{Result, literal};

pub(super) static TABLE: &[Function] = &[
    function("int", 1..=1, |call| to_int(call, &call.arguments[0]).map(Value::int)),
    function("int64", 1..=1, |call| to_int(call, &call.arguments[0]).map(Value::int)),
    function("float64", 1..=1, |call| to_float(call, 0).map(Value::float)),
    function("atoi", 1..=1, atoi),
    function("add1", 1..=1, |call| {
        Ok(Value::int(to_int(call, &call.arguments[0])?.wrapping_add(1)))
    }),
    function("add", 0..=MANY, |call| fold(call, |a, b| Some(a.wrapping_add(b)))),
    function("sub", 2..=2, |call| fold(call, |a, b| Some(a.wrapping_sub(b)))),
    function("mul", 1..=MANY, |call| fold(call, |a, b| Some(a.wrapping_mul(b)))),
    function("div", 2..=2, |call| fold(call, |a, b| (b != 0).then(|| a.wrapping_div(b)))),
    function("mod", 2..=2, |call| fold(call, |a, b| (b != 0).then(|| a.wrapping_rem(b)))),
    function("max", 1..=MANY, |call| fold(call, |a, b| Some(a.max(b)))),
    function("min", 1..=MANY, |call| fold(call, |a, b| Some(a.min(b)))),
    function("floor", 1..=1, |call| Ok(Value::float(to_float(call, 0)?.floor()))),
    function("ceil", 1..=1, |call| Ok(Value::float(to_float(call, 0)?.ceil()))),
    function("round", 2..=3, round),
    function("until", 1..=1, |call| {
        let stop = call.integer(0)?;
        steps(call, 0, stop, stop.signum()).map(Value::list)
    }),
    function("untilStep", 3..=3, |call| {
        steps(call, call.integer(0)?, call.integer(1)?, call.integer(2)?).map(Value::list)
    }),
    function("seq", 1..=3, seq),
];

/// Converts as `cast.ToInt64` does.
pub(super) fn to_int(call: &Call<'_>, value: &Value) -> Result<i64> {
    Ok(match call.open(value).kind() {
        Kind::Int(n) => n,
        Kind::Float(n) => strata_go::int64(n),
        Kind::Bool(truth) => truth.into(),
        Kind::String(text) => {
            call.state.spend_bytes(text.len())?;
            let is_decimal = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
            match text.split_once('.') {
                None => literal::parse_int(text).unwrap_or(0),
                Some((whole, fraction))
                    if is_decimal(whole.trim_start_matches(['+', '-'])) && is_decimal(fraction) =>
                {
                    literal::parse_int(whole).unwrap_or(0)
                }
                Some(_) => 0,
            }
        }
        Kind::Big(_) => return Err(call.error("needs a number that fits 64 bits")),
        _ => 0,
    })
}

/// Converts an argument as `cast.ToFloat64` does.
pub(super) fn to_float(call: &Call<'_>, at: usize) -> Result<f64> {
    let value = call.get(at);
    Ok(match value.kind() {
        Kind::Float(n) => n,
        Kind::Bool(truth) => u8::from(truth).into(),
        Kind::String(_) => parse_float(&call.text(at)?).unwrap_or(0.0),
        _ => value.as_f64().unwrap_or(0.0),
    })
}

fn atoi(call: &Call<'_>) -> Result<Value> {
    use std::num::IntErrorKind::{NegOverflow, PosOverflow};
    Ok(Value::int(match call.text(0)?.parse::<i64>() {
        Ok(n) => n,
        Err(error) if *error.kind() == PosOverflow => i64::MAX,
        Err(error) if *error.kind() == NegOverflow => i64::MIN,
        Err(_) => 0,
    }))
}

/// `combine` returns `None` for a division by zero.
fn fold(call: &Call<'_>, combine: fn(i64, i64) -> Option<i64>) -> Result<Value> {
    let Some((first, rest)) = call.arguments.split_first() else { return Ok(Value::int(0)) };
    let mut result = to_int(call, first)?;
    for argument in rest {
        let combined = combine(result, to_int(call, argument)?);
        result = combined.ok_or_else(|| call.error("cannot divide by zero"))?;
    }
    Ok(Value::int(result))
}

/// `round NUMBER PLACES [THRESHOLD]`. As in Sprig, a negative number always rounds down.
fn round(call: &Call<'_>) -> Result<Value> {
    // Up to 10²², a power of ten is exact, so it is the same in Go.
    let Ok(places @ -22..=22) = i32::try_from(call.integer(1)?) else {
        return Err(call.error("supports at most 22 places"));
    };
    let threshold = match call.arguments.len() {
        2 => 0.5,
        _ => call.get(2).as_f64().ok_or_else(|| call.mismatch(2, "a number"))?,
    };
    let scale = 10_f64.powi(places);
    let scaled = scale * to_float(call, 0)?;
    let rounded = if scaled.fract() >= threshold { scaled.ceil() } else { scaled.floor() };
    Ok(Value::float(rounded / scale))
}

/// Counts from `start` to just before `end`. A step in the wrong direction gives an empty list.
fn steps(call: &Call<'_>, start: i64, end: i64, step: i64) -> Result<Vec<Value>> {
    let distance = i128::from(end) - i128::from(start);
    if step == 0 || distance.signum() != i128::from(step.signum()) {
        return Ok(Vec::new());
    }
    let count = distance.unsigned_abs().div_ceil(step.unsigned_abs().into());
    let count = count.try_into().unwrap_or(usize::MAX);
    call.state.spend(count)?;
    let numbers = std::iter::successors(Some(start), |n| n.checked_add(step));
    Ok(numbers.take(count).map(Value::int).collect())
}

/// `seq [FIRST [STEP]] LAST`, like the command, but on one line.
fn seq(call: &Call<'_>) -> Result<Value> {
    let count = call.arguments.len();
    let first = if count > 1 { call.integer(0)? } else { 1 };
    let last = call.integer(count - 1)?;
    let direction = if last < first { -1 } else { 1 };
    let step = if count > 2 { call.integer(1)? } else { direction };
    let numbers = steps(call, first, last.wrapping_add(direction), step)?;
    Ok(Value::string(call.display_each(&numbers)?.join(" ")))
}
