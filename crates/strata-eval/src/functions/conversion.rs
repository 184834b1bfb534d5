//! Converting types, and adding or removing the sensitive mark.

use strata_value::{Marks, Type, Value, conversion, convert};

use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const VALUE: &[Parameter<'static>] =
    &[Parameter::new("v", ParameterType::Any, "The value to convert.").or_null().or_dynamic()];

macro_rules! row {
    ($name:literal, $description:literal, $ty:expr) => {
        Builtin::new(
            $name,
            $description,
            VALUE,
            Body::Computed {
                result: |args| convertible(&args[0].ty(), &$ty.to_type()),
                body: |args| converted(&args[0], &$ty.to_type()),
            },
        )
        .nullable()
    };
}

pub(super) const TABLE: &[Builtin] = &[
    row!("tostring", "Converts a value to a string.", ParameterType::String),
    row!("tonumber", "Converts a value to a number.", ParameterType::Number),
    row!("tobool", "Converts a value to a bool.", ParameterType::Bool),
    row!(
        "tolist",
        "Converts a value to a list, unifying the element types.",
        ParameterType::List(&ParameterType::Any)
    ),
    row!(
        "toset",
        "Converts a value to a set, unifying the element types.",
        ParameterType::Set(&ParameterType::Any)
    ),
    row!(
        "tomap",
        "Converts a value to a map, unifying the element types.",
        ParameterType::Map(&ParameterType::Any)
    ),
];

fn convertible(from: &Type, to: &Type) -> Result<Type, FunctionError> {
    if from == to || conversion(from, to).is_some() {
        return Ok(to.clone());
    }
    Err(FunctionError::argument(
        0,
        format!("cannot convert {} to {}", from.friendly_name(), to.constraint_name()),
    ))
}

fn converted(value: &Value, to: &Type) -> Result<Value, FunctionError> {
    convert(value, to).map_err(|why| {
        let error = FunctionError::argument(0, why.problem().to_string());
        let error = why.path().steps().iter().fold(error, |error, step| error.at(*step));
        match why.problem().hint() {
            Some(hint) => error.hint(hint),
            None => error,
        }
    })
}

const ANY_VALUE: &[Parameter<'static>] =
    &[Parameter::new("value", ParameterType::Any, "Any value.")
        .or_null()
        .or_unknown()
        .or_dynamic()
        .or_marked()];

const fn same_type(
    name: &'static str,
    description: &'static str,
    body: fn(&[Value]) -> Result<Value, FunctionError>,
) -> Builtin {
    let result = |args: &[Value]| Ok(args[0].ty());
    Builtin::new(name, description, ANY_VALUE, Body::Computed { result, body }).nullable()
}

pub(super) const TERRAFORM: &[Builtin] = &[
    same_type("sensitive", "Marks a value as sensitive, which hides it in output.", |args| {
        Ok(args[0].clone().marked(Marks::SENSITIVE))
    }),
    same_type(
        "nonsensitive",
        "Removes the sensitive mark from a value, but not from its elements.",
        |args| Ok(args[0].reveal(Marks::SENSITIVE)),
    ),
    Builtin::new(
        "issensitive",
        "Returns whether a value is marked as sensitive.",
        ANY_VALUE,
        Body::Fixed(ParameterType::Bool, |args| {
            let is_sensitive = args[0].marks().contains(Marks::SENSITIVE);
            // An unknown value may still turn out to be marked.
            let is_open = !is_sensitive && !args[0].is_known();
            Ok(if is_open { Value::unknown_of(Type::Bool) } else { Value::bool(is_sensitive) })
        }),
    ),
];
