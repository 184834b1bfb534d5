//! OpenTofu's functions that state what an unknown value will be (OpenTofu, "The `assume...` family").
//!
//! They check a known value, and return it. An unknown value stays unknown, unless `assumeequal` gives it.

use strata_eval::{Body, Builtin, FunctionError, Parameter, ParameterType};
use strata_value::{Type, Value, convert};

use super::text;

type CallResult = Result<Value, FunctionError>;

const VALUE: Parameter<'static> =
    Parameter::new("value", ParameterType::Any, "The value.").or_null().or_unknown().or_dynamic();
const MIN: Parameter<'static> = Parameter::new("min", ParameterType::Number, "The least length.");
const MAX: Parameter<'static> = Parameter::new("max", ParameterType::Number, "The most.");
const PREFIX: Parameter<'static> = Parameter::new("prefix", ParameterType::String, "Its start.");

pub(super) const TABLE: &[Builtin] = &[
    assumption("assumeequal", &[VALUE, VALUE], equal),
    assumption("assumenotnull", &[VALUE], |it| upheld(it[0].clone(), !it[0].is_null())),
    assumption("assumestringprefix", &[VALUE, PREFIX], prefix),
    assumption("assumelistlength", &[VALUE, MIN, MAX], |it| length(list, it, Some(1), Some(2))),
    assumption("assumelistlengthmin", &[VALUE, MIN], |it| length(list, it, Some(1), None)),
    assumption("assumelistlengthmax", &[VALUE, MAX], |it| length(list, it, None, Some(1))),
    assumption("assumesetlength", &[VALUE, MIN, MAX], |it| length(set, it, Some(1), Some(2))),
    assumption("assumesetlengthmin", &[VALUE, MIN], |it| length(set, it, Some(1), None)),
    assumption("assumesetlengthmax", &[VALUE, MAX], |it| length(set, it, None, Some(1))),
    assumption("assumemaplength", &[VALUE, MIN, MAX], |it| length(map, it, Some(1), Some(2))),
    assumption("assumemaplengthmin", &[VALUE, MIN], |it| length(map, it, Some(1), None)),
    assumption("assumemaplengthmax", &[VALUE, MAX], |it| length(map, it, None, Some(1))),
];

const fn assumption(
    name: &'static str,
    parameters: &'static [Parameter<'static>],
    body: fn(&[Value]) -> CallResult,
) -> Builtin {
    let description = "Returns a value, and fails if it does not fit an assumption.";
    Builtin::new(name, description, parameters, Body::Fixed(ParameterType::Any, body)).nullable()
}

fn equal(arguments: &[Value]) -> CallResult {
    let assumed = &arguments[1];
    let actual = converted(&arguments[0], &assumed.ty())?;
    let is_open = actual.contains_unknown() || assumed.contains_unknown();
    upheld(assumed.clone(), is_open || actual == *assumed)
}

fn prefix(arguments: &[Value]) -> CallResult {
    let value = converted(&arguments[0], &Type::String)?;
    let holds = value.as_str().is_none_or(|string| string.starts_with(text(arguments, 1)));
    upheld(value, holds)
}

/// `min` and `max` are the positions of the bounds among the arguments.
fn length(
    ty: fn() -> Type,
    arguments: &[Value],
    min: Option<usize>,
    max: Option<usize>,
) -> CallResult {
    let value = converted(&arguments[0], &ty())?;
    let count = value.as_seq().map(|all| all.len()).or_else(|| Some(value.as_map()?.len()));
    // Unknown elements of a set may turn out to be equal.
    let Some(count) = count.filter(|_| !value.contains_unknown()) else { return Ok(value) };
    let bound = |position: Option<usize>| usize::try_from(arguments[position?].as_int()?).ok();
    let holds = (bound(min).unwrap_or(0)..=bound(max).unwrap_or(usize::MAX)).contains(&count);
    upheld(value, holds)
}

fn list() -> Type {
    Type::List(Type::Dynamic.into())
}

fn set() -> Type {
    Type::Set(Type::Dynamic.into())
}

fn map() -> Type {
    Type::Map(Type::Dynamic.into())
}

fn converted(value: &Value, ty: &Type) -> CallResult {
    convert(value, ty).map_err(|error| FunctionError::argument(0, error.problem().to_string()))
}

fn upheld(value: Value, holds: bool) -> CallResult {
    if holds {
        Ok(value)
    } else {
        Err(FunctionError::argument(0, "it does not fit the assumption"))
    }
}
