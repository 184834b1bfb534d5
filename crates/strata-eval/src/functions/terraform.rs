//! Terraform's versions of functions that behave differently in go-cty.
//!
//! They follow Terraform 1.16: "Built-in Functions", `internal/lang/funcs/collection.go` and
//! `string.go`.

use strata_value::{Kind, Type, Value};

use super::access::element_count;
use super::argument::text;
use super::choice::{CONVERT_PARAMETERS, VALUES, common_type, first_value};
use super::elements::{not_a_sequence, sequence};
use super::lookup::{lookup, lookup_type};
use super::regex::regex_replace;
use super::{join, string::strlen};
use crate::function::Special;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const LIST: Parameter<'static> =
    Parameter::new("list", ParameterType::Any, "The list or tuple to search.");
const VALUE: Parameter<'static> =
    Parameter::new("value", ParameterType::Any, "The value to search for.");

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "coalesce",
        "Returns the first value that is neither null nor an empty string.",
        &[],
        Body::Computed { result: common_type, body: coalesce },
    )
    .variadic(VALUES),
    Builtin::new(
        "convert",
        "Converts a value to a type, for example `convert(\"5\", number)`.",
        CONVERT_PARAMETERS,
        Body::Special(Special::ConvertWithDefaults),
    )
    .nullable(),
    Builtin::new(
        "index",
        "Returns the index of the first element equal to a value.",
        &[LIST, VALUE],
        Body::Fixed(ParameterType::Number, index),
    ),
    Builtin::new(
        "length",
        "Counts the elements of a collection, the attributes of an object or the characters of a string.",
        &[Parameter::new("value", ParameterType::Any, "The collection, object or string.")
            .or_dynamic()
            .or_unknown()
            .or_marked()],
        Body::Fixed(ParameterType::Number, length),
    ),
    Builtin::new(
        "lookup",
        "Returns the element of a map or object under a key, or the default if there is none.",
        &[
            Parameter::new("inputMap", ParameterType::Any, "The map or object.").or_marked(),
            Parameter::new("key", ParameterType::String, "The key.").or_marked(),
        ],
        Body::Computed { result: lookup_type, body: lookup },
    )
    .variadic(
        Parameter::new("default", ParameterType::Any, "The value to return if the key is missing.")
            .or_null()
            .or_unknown()
            .or_dynamic()
            .or_marked(),
    )
    .nullable(),
    Builtin::new(
        "replace",
        "Replaces every occurrence of a substring, or every match of a regular expression between slashes.",
        &[
            Parameter::new("str", ParameterType::String, "The string to search."),
            Parameter::new(
                "substr",
                ParameterType::String,
                "The substring to replace, or `/pattern/` in RE2 syntax.",
            ),
            Parameter::new(
                "replace",
                ParameterType::String,
                "The replacement. With a pattern, `$1` and `${name}` are groups of the match.",
            ),
        ],
        Body::Fixed(ParameterType::String, replace),
    ),
];

fn coalesce(args: &[Value]) -> Result<Value, FunctionError> {
    first_value(args, |value| value.as_str() != Some(""))?.ok_or_else(|| {
        FunctionError::new("all values are null or empty strings")
            .hint("add a default as the last argument, or use `try(…, null)`")
    })
}

fn index(args: &[Value]) -> Result<Value, FunctionError> {
    let elements = sequence(&args[0]).ok_or_else(|| not_a_sequence(0, &args[0].ty()))?;
    for (at, element) in elements.iter().enumerate() {
        match element.equals(&args[1]).as_bool() {
            Some(true) => return Ok(Value::count(i64::try_from(at).unwrap_or(i64::MAX))),
            Some(false) => {}
            None => return Ok(Value::unknown_of(Type::Number)),
        }
    }
    Err(FunctionError::new("the value was not found")
        .hint("check with `contains` first; to get the element at an index, write `list[0]`"))
}

fn length(args: &[Value]) -> Result<Value, FunctionError> {
    let (value, marks) = args[0].unmark();
    let attributes = match value.kind() {
        Kind::Object(attributes) => Some(attributes.len()),
        Kind::Unknown(unknown) => match &unknown.ty {
            Type::Object(attributes) => Some(attributes.len()),
            _ => None,
        },
        _ => None,
    };
    let is_string = value.as_str().is_some()
        || matches!(value.kind(), Kind::Unknown(unknown) if unknown.ty == Type::String);
    let length = match attributes {
        Some(attributes) => Value::count(i64::try_from(attributes).unwrap_or(i64::MAX)),
        None if is_string => strlen(&[value])?,
        None => element_count(&value).ok_or_else(|| {
            FunctionError::argument(0, "a collection, an object or a string is required")
        })?,
    };
    Ok(length.marked(marks))
}

/// A substring between slashes, such as `/[0-9]+/`, is a pattern.
fn replace(args: &[Value]) -> Result<Value, FunctionError> {
    let pattern = text(args, 1)?.strip_circumfix('/', '/');
    match pattern {
        Some(pattern) => regex_replace(&[args[0].clone(), Value::string(pattern), args[2].clone()]),
        None => join::replace(args),
    }
}
