//! Puppet's functions of numbers, and those that compare.

use std::cmp::Ordering;

use strata_value::Value;

use super::Flow::Reads;
use super::{Builtin, Call, MANY, builtin};
use crate::eval::arithmetic::parse_number;
use crate::eval::stop::{Outcome, Stop};
use crate::value::compare::{order, ruby_order};
use crate::value::text::ruby;
use crate::value::{View, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("abs", 1..=1, Reads, abs),
    builtin("ceiling", 1..=1, Reads, |call| rounded(call, f64::ceil)),
    builtin("floor", 1..=1, Reads, |call| rounded(call, f64::floor)),
    builtin("round", 1..=1, Reads, |call| rounded(call, |it| it + 0.5_f64.copysign(it))),
    builtin("max", 1..=MANY, Reads, |call| extreme(call, Ordering::Greater)),
    builtin("min", 1..=MANY, Reads, |call| extreme(call, Ordering::Less)),
    builtin("compare", 2..=3, Reads, compare),
    builtin("versioncmp", 2..=3, Reads, versioncmp),
];

fn number(call: &Call<'_, '_>) -> Outcome<Value> {
    match call.view(0) {
        View::Int(_) | View::Float(_) => Ok(call.get(0).clone()),
        // Unlike in arithmetic, a leading zero does not make these octal.
        View::String(text) if call.name == "abs" => {
            // Any one of several lines may be a number.
            if !is_decimal(text, &['.']) && !text.contains('\n') {
                return Err(call.wrong(0, "a decimal number"));
            }
            let number = if text.contains('.') {
                text.parse().ok().map(Value::float)
            } else {
                text.parse().ok().map(Value::int)
            };
            number.ok_or(Stop::Unsupported)
        }
        View::String(text) if call.name != "round" => match plain_number(text.trim()) {
            Some(number) => Ok(Value::float(number)),
            None if text.contains(['x', 'X', '.']) => parse_number(text).ok_or(Stop::Unsupported),
            None => Err(Stop::Unsupported),
        },
        _ => Err(call.wrong(0, "a number")),
    }
}

/// Whether a string is like `20` or `-1.5`, with at most one of the separators.
fn is_decimal(text: &str, separators: &[char]) -> bool {
    let mut parts = text.trim_prefix('-').splitn(2, separators);
    parts.all(|part| !part.is_empty() && part.bytes().all(|it| it.is_ascii_digit()))
}

/// Reads the strings that `min` and `max` take for numbers: `-1`, `1.5`, `1_000` and `1e3`.
fn plain_number(text: &str) -> Option<f64> {
    if is_decimal(text, &['.', '_', 'e', 'E']) { text.replace('_', "").parse().ok() } else { None }
}

fn abs(call: &mut Call<'_, '_>) -> Outcome<Value> {
    match view(&number(call)?) {
        View::Float(number) => Ok(Value::float(number.abs())),
        View::Int(number) => number.checked_abs().map(Value::int).ok_or(Stop::Unsupported),
        _ => Err(Stop::Unsupported),
    }
}

fn rounded(call: &Call<'_, '_>, round: fn(f64) -> f64) -> Outcome<Value> {
    let number = number(call)?;
    if let View::Float(float) = view(&number) { whole(round(float)) } else { Ok(number) }
}

/// Cuts off the fraction.
pub(super) fn whole(number: f64) -> Outcome<Value> {
    const LARGEST: f64 = 9e18;
    if number.abs() < LARGEST { Ok(Value::int(number as i64)) } else { Err(Stop::Unsupported) }
}

fn extreme(call: &mut Call<'_, '_>, wanted: Ordering) -> Outcome<Value> {
    let values = match call.arguments {
        [only] if matches!(view(only), View::Array(_)) => &call.array(0)?[..],
        all => all,
    };
    let (mut best, rest) = values.split_first().ok_or(Stop::Unsupported)?;
    for value in rest {
        let ordering = match call.block {
            Some(_) => {
                call.yield_to(&[value.clone(), best.clone()])?.as_int().map(|sign| sign.cmp(&0))
            }
            None => loose_order(value, best),
        };
        if ordering.ok_or(Stop::Unsupported)? == wanted {
            best = value;
        }
    }
    Ok(best.clone())
}

/// Values that look like numbers compare as such, and all others by their text.
fn loose_order(left: &Value, right: &Value) -> Option<Ordering> {
    let texts = [left, right].map(ruby);
    let by_text = texts[0].cmp(&texts[1]);
    match (view(left), view(right), plain_number(&texts[0]).zip(plain_number(&texts[1]))) {
        (View::Int(_) | View::Float(_), View::Int(_) | View::Float(_), _) => order(left, right),
        // Puppet 7.23 compares even versions by their text, which other releases need not do.
        (View::Other(..), ..) => order(left, right).filter(|it| *it == by_text),
        (.., Some((left, right))) => left.partial_cmp(&right),
        _ => Some(by_text),
    }
}

fn compare(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if call.arguments.len() > 2 && !matches!(call.view(0), View::String(_)) {
        return Err(call.error("takes a third argument only for strings"));
    }
    let keeps_case = matches!(call.view(2), View::Bool(false));
    let compare = if keeps_case { ruby_order } else { order };
    compare(call.get(0), call.get(1)).map(|it| Value::int(it as i64)).ok_or(Stop::Unsupported)
}

fn versioncmp(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let [left, right] = [call.string(0)?, call.string(1)?];
    if !matches!(call.view(2), View::Undef | View::Bool(_)) {
        return Err(call.wrong(2, "a Boolean"));
    }
    let ordering = if call.flag(2) {
        version_order(&without_zeros(left), &without_zeros(right))
    } else {
        version_order(left, right)
    };
    Ok(Value::int(ordering as i64))
}

fn without_zeros(version: &str) -> String {
    let (first, rest) = version.split_at(version.find('-').unwrap_or(version.len()));
    [first.trim_end_matches(['.', '0']), rest.trim_end_matches('-')].concat()
}

/// Compares piece by piece. A piece is `-`, `.`, a run of digits, or a run of anything else, and they rank in that order.
pub(crate) fn version_order(left: &str, right: &str) -> Ordering {
    let is_separator = |byte: &u8| matches!(byte, b'-' | b'.');
    let is_one_piece = |a: &u8, b: &u8| {
        !is_separator(a) && !is_separator(b) && a.is_ascii_digit() == b.is_ascii_digit()
    };
    let mut pairs =
        left.as_bytes().chunk_by(is_one_piece).zip(right.as_bytes().chunk_by(is_one_piece));
    let Some((a, b)) = pairs.find(|(a, b)| a != b) else { return left.cmp(right) };
    match (a[0], b[0]) {
        (b'-', _) => Ordering::Less,
        (_, b'-') => Ordering::Greater,
        (b'.', _) => Ordering::Less,
        (_, b'.') => Ordering::Greater,
        (b'1'..=b'9', b'1'..=b'9') => a.len().cmp(&b.len()).then(a.cmp(b)),
        _ => a.to_ascii_uppercase().cmp(&b.to_ascii_uppercase()),
    }
}
