//! Regular expression functions, using Go's RE2 syntax.
//!
//! Patterns are [translated](strata_go::regexp) for the `regex` crate, whose syntax differs
//! slightly. Each match takes time linear in the string.

mod expand;
mod pattern;

use std::rc::Rc;

use strata_go::regexp::PatternError;
use strata_value::{Kind, Seq, Type, Value};

use self::pattern::{Pattern, Shape, Size};
use super::argument::{check_size, collected, text};
use crate::evaluate::spend_in_function;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const PATTERN: Parameter<'static> =
    Parameter::new("pattern", ParameterType::String, "A regular expression in RE2 syntax.");
const TEXT: Parameter<'static> =
    Parameter::new("string", ParameterType::String, "The string to search.");

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "regex",
        "Returns the first match of a regular expression, or fails if there is none. Unnamed groups produce a tuple, and named groups an object.",
        &[PATTERN, TEXT],
        Body::Computed { result: regex_type, body: regex },
    ),
    Builtin::new(
        "regexall",
        "Returns all matches of a regular expression, each in the same form as `regex`.",
        &[PATTERN, TEXT],
        Body::Computed { result: regex_all_type, body: regex_all },
    ),
    Builtin::new(
        "regexreplace",
        "Replaces all matches of a regular expression.",
        &[
            Parameter::new("str", ParameterType::String, "The string to search."),
            PATTERN,
            Parameter::new(
                "replace",
                ParameterType::String,
                "The replacement. `$1`, `${1}` and `${name}` insert groups, and `$$` inserts `$`.",
            ),
        ],
        Body::Fixed(ParameterType::String, regex_replace),
    ),
];

fn pattern(args: &[Value], at: usize) -> Result<Rc<Pattern>, FunctionError> {
    let text = text(args, at)?;
    if let Some(pattern) = pattern::cached(text) {
        return Ok(pattern);
    }
    for size in [Size::Usual, Size::Large] {
        spend_in_function(size.steps())?;
        let compiled =
            pattern::compiled(text, size).map_err(|error| pattern_error(at, text, &error))?;
        if let Some(pattern) = compiled {
            return Ok(pattern);
        }
    }
    Err(pattern_error(at, text, &PatternError::new("the pattern is too large")))
}

fn pattern_and_shape(args: &[Value]) -> Result<(Rc<Pattern>, Shape), FunctionError> {
    let pattern = pattern(args, 0)?;
    let shape = pattern
        .shape()
        .map_err(|error| pattern_error(0, text(args, 0).unwrap_or_default(), &error))?;
    Ok((pattern, shape))
}

fn pattern_error(at: usize, pattern: &str, error: &PatternError) -> FunctionError {
    FunctionError::argument(at, format!("invalid regular expression: {error}"))
        .detail(format!("the pattern is {pattern:?}"))
}

fn regex_type(args: &[Value]) -> Result<Type, FunctionError> {
    if matches!(args.first().map(Value::kind), Some(Kind::Unknown(_))) {
        return Ok(Type::Dynamic);
    }
    Ok(pattern_and_shape(args)?.1.ty())
}

fn regex(args: &[Value]) -> Result<Value, FunctionError> {
    let (pattern, shape) = pattern_and_shape(args)?;
    let text = text(args, 1)?;
    let found = pattern.regex.captures(text).ok_or_else(|| {
        FunctionError::new("the pattern does not match the string").hint(
            "test for a match with `length(regexall(…)) > 0`, or provide a fallback with `try`",
        )
    })?;
    Ok(shape.result(&found))
}

fn regex_all_type(args: &[Value]) -> Result<Type, FunctionError> {
    regex_type(args).map(Type::list)
}

fn regex_all(args: &[Value]) -> Result<Value, FunctionError> {
    let (pattern, shape) = pattern_and_shape(args)?;
    let text = text(args, 1)?;
    let found = collected(pattern.regex.captures_iter(text).map(|found| shape.result(&found)))?;
    let element = found.is_empty().then(|| shape.ty());
    Ok(Value::list(Seq::typed(found, element)))
}

pub(super) fn regex_replace(args: &[Value]) -> Result<Value, FunctionError> {
    let (text, replacement) = (text(args, 0)?, text(args, 2)?);
    // As in go-cty, the error points at the whole call.
    let pattern = pattern(args, 1).map_err(|error| FunctionError { argument: None, ..error })?;
    let pieces = expand::pieces(replacement, &pattern);
    let mut replaced = String::new();
    let mut end = 0;
    for found in pattern.regex.captures_iter(text) {
        let whole = found.get_match();
        replaced.push_str(&text[end..whole.start()]);
        expand::expand(&pieces, &found, &mut replaced);
        end = whole.end();
        check_size(Some(replaced.len()))?;
    }
    replaced.push_str(&text[end..]);
    Ok(Value::text(&replaced))
}

#[cfg(test)]
mod tests;
