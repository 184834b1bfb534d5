//! Map lookup and list membership.

use strata_value::{Key, Kind, Type, Value, convert};

use super::elements::element_type;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "lookup",
        "Returns the value for a key in a map or object, or a default if the key is missing.",
        &[
            Parameter::new("inputMap", ParameterType::Any, "The map or object.").or_marked(),
            Parameter::new("key", ParameterType::String, "The key or attribute name.").or_marked(),
            Parameter::new(
                "default",
                ParameterType::Any,
                "The value to return if the key is missing.",
            )
            .or_marked(),
        ],
        Body::Computed { result: lookup_type, body: cautious_lookup },
    )
    .nullable(),
    Builtin::new(
        "contains",
        "Returns whether a list, tuple or set contains a value.",
        &[
            Parameter::new("list", ParameterType::Any, "The list, tuple or set."),
            Parameter::new("value", ParameterType::Any, "The value to search for.").or_null(),
        ],
        Body::Fixed(ParameterType::Bool, contains),
    ),
];

pub(super) fn lookup_type(args: &[Value]) -> Result<Type, FunctionError> {
    match args[0].ty() {
        Type::Object(object) => {
            let key = args[1].reveal(args[1].marks());
            let Some(name) = key.as_str() else { return Ok(Type::Dynamic) };
            let attribute = Key::known(name).and_then(|name| object.get(name));
            let ty = attribute.map(|attribute| attribute.ty.clone());
            ty.or_else(|| args.get(2).map(Value::ty)).ok_or_else(no_key)
        }
        Type::Map(element) => {
            args.get(2).map(|default| default_of(default, &element)).transpose()?;
            Ok((*element).clone())
        }
        _ => Err(not_a_map()),
    }
}

/// In go-cty, any unknown element makes the result unknown.
fn cautious_lookup(args: &[Value]) -> Result<Value, FunctionError> {
    let value = lookup(args)?;
    Ok(if args[0].contains_unknown() {
        Value::unknown_of(value.ty()).marked(args[0].marks() | args[1].marks())
    } else {
        value
    })
}

pub(super) fn lookup(args: &[Value]) -> Result<Value, FunctionError> {
    let (input, key, default) = match args {
        [input, key] => (input, key, None),
        [input, key, default] => (input, key, Some(default)),
        _ => return Err(FunctionError::new("a map, a key and at most one default are required")),
    };
    let (input, marks) = input.unmark();
    let (key, key_marks) = key.unmark();
    let (entries, element) = match input.kind() {
        Kind::Map(entries) => (entries, element_type(&input)),
        Kind::Object(attributes) => (attributes, None),
        _ => return Err(not_a_map()),
    };
    let found = key.as_str().and_then(Key::known).and_then(|key| entries.get(key));
    let default = match (&element, default) {
        (Some(element), Some(default)) => Some(default_of(default, element)?),
        (_, default) => default.cloned(),
    };
    let value = found.cloned().or(default).ok_or_else(no_key)?;
    Ok(value.marked(marks | key_marks))
}

/// Converts the default to the map's element type.
fn default_of(default: &Value, element: &Type) -> Result<Value, FunctionError> {
    convert(default, element).map_err(|why| {
        FunctionError::argument(2, "the default must have the same type as the map's elements")
            .detail(format!("the elements are {}: {why}", element.friendly_name()))
            .hint("convert the default, or convert the map with `tomap`")
    })
}

fn no_key() -> FunctionError {
    FunctionError::argument(1, "the key was not found")
        .hint("pass a default as the third argument, for example `null`")
}

fn not_a_map() -> FunctionError {
    FunctionError::argument(0, "a map or object is required")
}

pub(super) fn contains(args: &[Value]) -> Result<Value, FunctionError> {
    let [collection, value] = args else { return Err(FunctionError::new("a value is required")) };
    let Some(elements) = collection.as_seq() else {
        return Err(FunctionError::new("a list, tuple or set is required")
            .hint("to check for a key in a map or object, use `contains(keys(…), …)`"));
    };
    let mut may_be = false;
    for element in elements {
        match value.equals(element).as_bool() {
            Some(true) => return Ok(Value::bool(true)),
            Some(false) => {}
            None => may_be = true,
        }
    }
    Ok(if may_be { Value::unknown_of(Type::Bool) } else { Value::bool(false) })
}
