//! The functions of stdlib that convert between booleans, numbers and strings.

use strata_puppet_types::Inference;
use strata_value::Value;

use crate::eval::stop::{Outcome, Stop};
use crate::functions::Flow::{Own, Reads, Writes};
use crate::functions::numbers::whole;
use crate::functions::types::type_of;
use crate::functions::{Builtin, Call, MANY, builtin};
use crate::value::text::ruby;
use crate::value::{View, flattened};

pub(super) const ALL: &[Builtin] = &[
    builtin("str2bool", 1..=MANY, Reads, |call| str2bool(call).map(Value::bool)).legacy(),
    builtin("bool2num", 1..=MANY, Reads, |call| str2bool(call).map(|it| Value::int(it.into())))
        .legacy(),
    builtin("num2bool", 1..=1, Reads, |call| {
        if matches!(call.view(0), View::Array(_) | View::Hash(_)) {
            return Ok(Value::bool(false));
        }
        num2bool(call).map(Value::bool).ok_or_else(|| call.wrong(0, "a number"))
    })
    .legacy(),
    builtin("any2bool", 1..=MANY, Reads, any2bool).legacy(),
    builtin("bool2str", 1..=3, Writes, bool2str).legacy(),
    builtin("to_bytes", 1..=1, Reads, to_bytes).legacy(),
    builtin("clamp", 1..=3, Reads, clamp).legacy(),
    builtin("convert_base", 2..=2, Writes, convert_base).legacy(),
    builtin("is_a", 2..=2, Own, is_a),
    builtin("type_of", 1..=1, Reads, |call| type_of(call.get(0), Inference::Detailed)),
    builtin("validate_legacy", 3..=MANY, Own, validate_legacy),
];

fn str2bool(call: &Call<'_, '_>) -> Outcome<bool> {
    if let View::Bool(bool) = call.view(0) {
        return Ok(bool);
    }
    let text = call.string_or(0, "")?;
    match text.to_ascii_lowercase().as_str() {
        "1" | "t" | "y" | "true" | "yes" => Ok(true),
        "" | "0" | "f" | "n" | "false" | "no" | "undef" | "undefined" => Ok(false),
        _ if text.contains('\n') => Err(Stop::Unsupported),
        _ => Err(call.error("cannot read its argument as a Boolean")),
    }
}

/// A number is true from one on.
fn num2bool(call: &Call<'_, '_>) -> Option<bool> {
    let text = ruby(call.get(0));
    text.trim().parse::<f64>().ok().filter(|number| number.is_finite()).map(|number| number >= 1.0)
}

fn any2bool(call: &mut Call<'_, '_>) -> Outcome<Value> {
    Ok(Value::bool(match call.view(0) {
        View::Int(_) | View::Float(_) | View::String(_) => {
            num2bool(call).map_or_else(|| str2bool(call), Ok)?
        }
        View::Undef | View::Bool(false) => false,
        _ => true,
    }))
}

fn bool2str(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let View::Bool(bool) = call.view(0) else { return Err(call.wrong(0, "a Boolean")) };
    match call.arguments.len() {
        1 => Ok(Value::string(bool.to_string())),
        _ => Ok(Value::string([call.string(2)?, call.string(1)?][usize::from(bool)])),
    }
}

fn to_bytes(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let View::String(text) = call.view(0) else {
        return call.int(0).map(Value::int).map_err(|_| Stop::Unsupported);
    };
    let (number, unit) =
        text.split_at(text.find(|it| !"0123456789.e+-".contains(it)).unwrap_or(text.len()));
    let power = match unit.trim_start().chars().next() {
        None | Some('b' | 'B') => 0,
        Some(prefix) => {
            1 + "kMGTPE".find(prefix).ok_or_else(|| call.error("does not know this unit"))?
        }
    };
    let number: f64 = number.parse().map_err(|_| Stop::Unsupported)?;
    whole((0..power).fold(number, |bytes, _| bytes * 1024.0))
}

/// Returns the middle one of three integers.
fn clamp(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let numbers: Option<Vec<i64>> =
        flattened(call.arguments).iter().map(|it| ruby(it).parse().ok()).collect();
    let mut numbers: [i64; 3] =
        numbers.and_then(|it| it.try_into().ok()).ok_or(Stop::Unsupported)?;
    numbers.sort_unstable();
    Ok(Value::int(numbers[1]))
}

fn convert_base(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let [number, base] = [0, 1].map(|at| ruby(call.get(at)).parse::<u64>().ok());
    let (mut rest, base) =
        number.zip(base.filter(|it| (2..=36).contains(it))).ok_or(Stop::Unsupported)?;
    let mut digits = Vec::new();
    while digits.is_empty() || rest > 0 {
        digits.push(char::from_digit((rest % base) as u32, 36).unwrap_or('0'));
        rest /= base;
    }
    Ok(Value::string(digits.into_iter().rev().collect::<String>()))
}

fn is_a(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let View::Type(_) = call.view(1) else { return Err(call.wrong(1, "a type")) };
    call.evaluator
        .matches(call.get(0), call.get(1), call.span)?
        .map(Value::bool)
        .ok_or(Stop::Unsupported)
}

/// Before stdlib 9, it passes if either the type or the old function takes the value.
fn validate_legacy(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let (View::Type(text) | View::String(text)) = call.view(0) else {
        return Err(call.wrong(0, "a type"));
    };
    let is_modern = call.evaluator.stdlib_version().is_some_and(|version| version >= 9);
    if is_modern {
        super::validation::check_allowed(call)?;
    }
    if call.evaluator.type_named(text, call.span)?.test(call.get(2)) != Some(false) {
        return Ok(Value::NULL);
    }
    if is_modern {
        return Err(call.error("finds a value of another type"));
    }
    let old = call.string(1)?.into();
    call.evaluator.call_function(old, &call.arguments[2..], None, call.span).map(|_| Value::NULL)
}
