//! JSON functions.

mod encode;

use strata_value::json::Reader;
use strata_value::{Kind, Type, Value};

use crate::functions::argument::source;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) use encode::encoded;

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "jsonencode",
        "Encodes a value as compact JSON.",
        &[Parameter::new("val", ParameterType::Any, "The value to encode.")
            .or_unknown()
            .or_dynamic()
            .or_null()],
        Body::Fixed(ParameterType::String, encode::encode),
    ),
    Builtin::new(
        "jsondecode",
        "Decodes JSON. Arrays become tuples.",
        &[Parameter::new("str", ParameterType::String, "The JSON string.")],
        Body::Computed { result: decoded_type, body: decode },
    )
    .nullable(),
];

/// For an unknown string, infers the type from its known prefix.
fn decoded_type(args: &[Value]) -> Result<Type, FunctionError> {
    let Some(value) = args.first() else { return Ok(Type::Dynamic) };
    if !matches!(value.kind(), Kind::Unknown(_)) {
        return Ok(decode(args)?.ty());
    }
    match value.known_prefix().trim_start().chars().next() {
        // The first character does not determine the type of a collection or null.
        None | Some('{' | '[' | 'n') => Ok(Type::Dynamic),
        Some('"') => Ok(Type::String),
        Some('t' | 'f') => Ok(Type::Bool),
        Some('-' | '.' | '0'..='9') => Ok(Type::Number),
        Some(_) => Err(FunctionError::argument(0, "invalid JSON: unexpected first character")
            .detail(format!("the string starts with {:?}", value.known_prefix()))),
    }
}

fn decode(args: &[Value]) -> Result<Value, FunctionError> {
    let read = Reader::default().hcl().read(source(args, 0)?);
    read.map(|read| read.value).map_err(|error| {
        FunctionError::new(format!("invalid JSON: {} (at byte {})", error.message, error.offset))
    })
}

#[cfg(test)]
mod tests;
