//! YAML functions.

mod encode;

use strata_codec::Limits;
use strata_codec::yaml::{Flavor, read};
use strata_diagnostics::SourceFile;
use strata_value::{Kind, Type, Value};

use crate::functions::argument::{MAX_ELEMENTS, source};
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType, data};

pub(super) const TERRAFORM: &[Builtin] = &[
    Builtin::new(
        "yamlencode",
        "Encodes a value as block-style YAML with quoted strings.",
        &[Parameter::new("value", ParameterType::Any, "The value to encode.")
            .or_null()
            .or_dynamic()],
        Body::Fixed(ParameterType::String, encode::encode),
    ),
    Builtin::new(
        "yamldecode",
        "Decodes YAML as Terraform does: `yes`, `no`, `on` and `off` are bools, and timestamps become RFC 3339 strings.",
        &[Parameter::new("src", ParameterType::String, "A string with one YAML document.")],
        Body::Computed { result: decoded_type, body: decode },
    )
    .nullable(),
];

fn decoded_type(args: &[Value]) -> Result<Type, FunctionError> {
    if matches!(args.first().map(Value::kind), Some(Kind::Unknown(_))) {
        return Ok(Type::Dynamic);
    }
    Ok(decode(args)?.ty())
}

fn decode(args: &[Value]) -> Result<Value, FunctionError> {
    let limits = Limits { nodes: MAX_ELEMENTS as u32, ..Limits::default() };
    let file = SourceFile::without_place("yamldecode", source(args, 0)?.into());
    let document = read(&file, Flavor::Cty, &limits).map_err(|problems| {
        let error = FunctionError::argument(0, "invalid YAML");
        match problems.iter().next() {
            Some(problem) => error.detail(problem.message.clone()),
            None => error,
        }
    })?;
    if document.documents == 0 {
        return Err(FunctionError::argument(0, "the string contains no YAML document")
            .hint("to allow an empty file, use `try(yamldecode(…), {})`"));
    }
    if document.documents > 1 {
        return Err(FunctionError::argument(0, "the string contains more than one YAML document")
            .hint("use `split` to separate the documents at `---`"));
    }
    data::of_data(&document.value).map_err(|error| {
        FunctionError::argument(0, "the YAML contains a value that HCL cannot represent")
            .detail(error.to_string())
    })
}

#[cfg(test)]
mod tests;
