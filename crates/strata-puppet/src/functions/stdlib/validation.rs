//! The tests that stdlib 9 has removed. Most modules that are still in use call them.

use std::net::IpAddr;

use strata_value::Value;

use crate::eval::stop::{Outcome, Stop};
use crate::functions::Flow::{Moves, Reads};
use crate::functions::patterns::search;
use crate::functions::{Builtin, Call, MANY, builtin};
use crate::value::text::{ruby, shown};
use crate::value::{View, flattened, key_of, text_of, view};

pub(super) const REMOVED_IN_9: &[Builtin] = &[
    builtin("has_key", 2..=2, Moves, |call| {
        Ok(Value::bool(call.hash(0)?.get(key_of(call.get(1))).is_some()))
    })
    .shallow(),
    builtin("is_array", 1..=MANY, Moves, |call| is(call, is_array)),
    builtin("is_hash", 1..=1, Moves, |call| is(call, is_hash)),
    builtin("is_bool", 1..=1, Moves, |call| is(call, is_bool)),
    builtin("is_string", 1..=MANY, Moves, |call| {
        is(call, |it| text_of(it).is_some() && !is_canonical_number(it))
    })
    .legacy(),
    builtin("is_integer", 1..=1, Moves, |call| is_on_one_line(call, is_integer)),
    builtin("is_float", 1..=1, Moves, |call| {
        is(call, |it| is_canonical_number(it) && !is_integer(it))
    }),
    builtin("is_numeric", 1..=1, Moves, |call| is_on_one_line(call, is_numeric)),
    builtin("is_ip_address", 1..=1, Moves, |call| is(call, is_ip_address)),
    builtin("is_domain_name", 1..=1, Moves, |call| is(call, is_domain_name)),
    builtin("is_absolute_path", 1..=1, Moves, |call| is(call, is_absolute_path)),
    builtin("validate_array", 1..=MANY, Moves, |call| {
        validate(call, call.arguments, is_array, "an Array")
    }),
    builtin("validate_hash", 1..=MANY, Moves, |call| {
        validate(call, call.arguments, is_hash, "a Hash")
    }),
    builtin("validate_bool", 1..=MANY, Moves, |call| {
        validate(call, call.arguments, is_bool, "a Boolean")
    }),
    builtin("validate_string", 1..=MANY, Moves, |call| {
        validate(
            call,
            call.arguments,
            |it| matches!(view(it), View::String(_) | View::Undef),
            "a String",
        )
    }),
    builtin("validate_absolute_path", 1..=MANY, Reads, |call| {
        validate(call, &flattened(call.arguments), is_absolute_path, "an absolute path")
    }),
    builtin("validate_ip_address", 1..=MANY, Reads, |call| {
        validate(call, call.arguments, is_ip_address, "an IP address")
    }),
    builtin("validate_integer", 1..=3, Reads, |call| {
        in_range(call, |it| ruby(it).parse::<i32>().ok().map(f64::from))
    }),
    builtin("validate_numeric", 1..=3, Reads, |call| in_range(call, |it| ruby(it).parse().ok())),
    builtin("validate_slength", 2..=3, Reads, |call| {
        in_range(call, |it| u32::try_from(text_of(it)?.chars().count()).ok().map(f64::from))
    }),
    builtin("validate_re", 2..=3, Reads, validate_re),
];

/// They are deprecated, which Puppet 8 makes an error.
pub(super) fn check_allowed(call: &Call<'_, '_>) -> Outcome<()> {
    call.evaluator.refuse_if_strict(|| {
        call.error("is deprecated").hint("test the value against a type instead")
    })
}

fn is(call: &Call<'_, '_>, test: fn(&Value) -> bool) -> Outcome<Value> {
    check_allowed(call)?;
    Ok(Value::bool(test(call.get(0))))
}

/// For a test whose pattern in stdlib may match any one of several lines.
fn is_on_one_line(call: &Call<'_, '_>, test: fn(&Value) -> bool) -> Outcome<Value> {
    let answer = is(call, test)?;
    if text_of(call.get(0)).is_some_and(|it| it.contains('\n')) {
        return Err(Stop::Unsupported);
    }
    Ok(answer)
}

fn validate(
    call: &Call<'_, '_>,
    values: &[Value],
    test: fn(&Value) -> bool,
    wanted: &str,
) -> Outcome<Value> {
    check_allowed(call)?;
    if values.iter().all(test) {
        Ok(Value::NULL)
    } else {
        Err(call.error(&format!("expects {wanted}")))
    }
}

/// The second argument is the maximum, and the third the minimum.
fn in_range(call: &Call<'_, '_>, measure: fn(&Value) -> Option<f64>) -> Outcome<Value> {
    check_allowed(call)?;
    let [max, min] = [1, 2].map(|at| ruby(call.get(at)).parse::<f64>().ok());
    let has_plain_bounds = match call.arguments.len() {
        _ if call.name == "validate_slength"
            && (max <= Some(0.0) || min.is_some_and(|it| it < 0.0)) =>
        {
            false
        }
        2 => max.is_some(),
        3 => min.is_some(),
        _ => true,
    };
    if !has_plain_bounds {
        return Err(Stop::Unsupported);
    }
    for value in flattened([call.get(0)]) {
        // Ruby reads more forms of numbers.
        let size = measure(&value).ok_or(Stop::Unsupported)?;
        if max.is_some_and(|max| size > max) || min.is_some_and(|min| size < min) {
            return Err(call.error("finds a value outside its range"));
        }
    }
    Ok(Value::NULL)
}

fn validate_re(call: &mut Call<'_, '_>) -> Outcome<Value> {
    check_allowed(call)?;
    let text = call.string(0)?;
    for pattern in flattened([call.get(1)]) {
        let (View::String(source) | View::Regexp(source)) = view(&pattern) else {
            return Err(Stop::Unsupported);
        };
        if search(call, source, text, 0)?.is_some() {
            return Ok(Value::NULL);
        }
    }
    Err(if call.has(2) {
        Stop::error(call.span, shown(call.get(2)))
    } else {
        call.error("finds no pattern that matches")
    })
}

fn is_array(value: &Value) -> bool {
    matches!(view(value), View::Array(_))
}

fn is_hash(value: &Value) -> bool {
    matches!(view(value), View::Hash(_))
}

fn is_bool(value: &Value) -> bool {
    matches!(view(value), View::Bool(_))
}

fn is_integer(value: &Value) -> bool {
    let text = ruby(value);
    let digits = text.trim_prefix('-');
    !digits.is_empty()
        && digits.bytes().all(|it| it.is_ascii_digit())
        && (digits == "0" || !digits.starts_with('0'))
}

fn is_numeric(value: &Value) -> bool {
    let text = ruby(value);
    let whole = text.split(['.', 'e', 'E']).next().unwrap_or_default();
    is_integer(&Value::string(whole)) && !text.ends_with('.') && text.parse::<f64>().is_ok()
}

/// Whether a value is a number, or a string that Ruby would print for one.
fn is_canonical_number(value: &Value) -> bool {
    let text = ruby(value);
    is_integer(value) || text.parse().is_ok_and(|number| ruby(&Value::float(number)) == text)
}

fn is_ip_address(value: &Value) -> bool {
    let text = ruby(value);
    text.split_once('/').map_or(&*text, |(address, _)| address).parse::<IpAddr>().is_ok()
}

fn is_domain_name(value: &Value) -> bool {
    let Some(name) = text_of(value) else { return false };
    if name == "." {
        return true;
    }
    let name = name.trim_suffix('.');
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.trim_matches('-') == label
            && label.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
    };
    let has_numeric_top = name
        .rsplit_once('.')
        .is_some_and(|(_, top)| !top.starts_with(|it: char| it.is_ascii_alphabetic()));
    name.len() <= 255 && !has_numeric_top && name.split('.').all(is_label)
}

/// On POSIX or on Windows.
fn is_absolute_path(value: &Value) -> bool {
    text_of(value).is_some_and(|path| match path.as_bytes() {
        [drive, b':', b'/' | b'\\', ..] => drive.is_ascii_alphabetic(),
        bytes => matches!(bytes, [b'/', ..] | [b'\\', b'\\', ..]),
    })
}
