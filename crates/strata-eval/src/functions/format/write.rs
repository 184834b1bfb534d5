//! Formatting one argument.

use strata_value::{ConvertError, Kind, Type, Value, convert};

use super::number;
use super::verb::Verb;
use crate::FunctionError;
use crate::evaluate::spend_in_function;
use crate::functions::json;
use crate::functions::string::{cluster_offset, clusters};

/// A float is rounded from its exact value, which has hundreds of digits.
const STEPS_PER_FLOAT: u64 = 40;

pub(super) fn verb(verb: &Verb<'_>, args: &[Value], out: &mut String) -> Result<(), FunctionError> {
    let Some(value) = args.get(verb.argument - 1) else {
        return Err(problem(verb, "not enough arguments").hint("pass one value for each verb"));
    };
    if verb.letter != 'v' && value.is_null() {
        return Err(problem(verb, "the value is null").hint("use `%v` to print `null`"));
    }
    match verb.letter {
        'v' => as_is(verb, value, out)?,
        't' => out.push_str(match converted(verb, value, &Type::Bool)?.as_bool() {
            Some(true) => "true",
            _ => "false",
        }),
        'b' | 'd' | 'o' | 'x' | 'X' => {
            number::integer(verb, &converted(verb, value, &Type::Number)?, out)?;
        }
        'e' | 'E' | 'f' | 'g' | 'G' => {
            spend_in_function(STEPS_PER_FLOAT)?;
            number::float(verb, &converted(verb, value, &Type::Number)?, out);
        }
        's' | 'q' => string(verb, &converted(verb, value, &Type::String)?, out),
        _ => {
            return Err(problem(verb, "unknown verb").hint(
                "use `%v`, `%t`, `%s`, `%q`, `%d`, `%b`, `%o`, `%x`, `%X`, `%e`, `%E`, `%f`, `%g` or `%G`",
            ));
        }
    }
    Ok(())
}

pub(super) fn problem(verb: &Verb<'_>, message: &str) -> FunctionError {
    let position = verb.argument.saturating_add(1);
    FunctionError::new(format!("cannot format argument {position}: {message}"))
        .detail(format!("the verb is `{}`", verb.written))
}

fn converted(verb: &Verb<'_>, value: &Value, ty: &Type) -> Result<Value, FunctionError> {
    convert(value, ty).map_err(|error: ConvertError| {
        let needed =
            format!("a {} is required, not {}", ty.friendly_name(), value.ty().friendly_name());
        let problem = problem(verb, &needed);
        match error.problem().hint() {
            Some(hint) => problem.hint(hint),
            None => problem,
        }
    })
}

/// Implements `%v`: strings verbatim, numbers in their shortest form, and anything else as JSON.
fn as_is(verb: &Verb<'_>, value: &Value, out: &mut String) -> Result<(), FunctionError> {
    match value.kind() {
        Kind::String(text) if !verb.sharp => padded(verb, text, out),
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) if !verb.sharp => {
            padded(verb, &number::shortest(value), out);
        }
        _ => {
            let text = json::encoded(value).map_err(|e| problem(verb, &e.message))?;
            padded(verb, &text, out);
        }
    }
    Ok(())
}

fn string(verb: &Verb<'_>, value: &Value, out: &mut String) {
    let mut text = value.as_str().unwrap_or_default();
    // As in go-cty, a precision of 0 does not truncate.
    if let Some(most @ 1..) = verb.precision {
        text = &text[..cluster_offset(text, most).unwrap_or(text.len())];
    }
    if verb.letter == 'q' {
        let mut quoted = String::with_capacity(text.len() + 2);
        strata_go::json::write_string(text, &mut quoted);
        padded(verb, &quoted, out);
    } else {
        padded(verb, text, out);
    }
}

fn padded(verb: &Verb<'_>, text: &str, out: &mut String) {
    let missing = verb.width.map_or(0, |width| width.saturating_sub(clusters(text)));
    let padding = std::iter::repeat_n(if verb.zero { '0' } else { ' ' }, missing);
    if verb.minus {
        out.push_str(text);
        out.extend(padding);
    } else {
        out.extend(padding);
        out.push_str(text);
    }
}
