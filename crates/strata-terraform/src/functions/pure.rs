//! Functions whose results depend only on their arguments.

use std::io::{Read as _, Write as _};

use base64ct::{Base64, Encoding as _};
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use strata_diagnostics::SourceMap;
use strata_edit::convert::{map_to_body, value_to_expression};
use strata_eval::type_expression::type_string;
use strata_eval::{Body, Builtin, FunctionError, Parameter, ParameterType};
use strata_value::{Kind, Map, Seq, Type, Value};

use super::text;
use crate::EPHEMERAL;
use crate::limits::MAX_UNZIPPED;
use crate::variable_files::values_in;

const TEXT: &[Parameter<'static>] = &[Parameter::new("str", ParameterType::String, "The string.")];
const KNOWN: Parameter<'static> =
    Parameter::new("value", ParameterType::Any, "The value.").or_null().or_dynamic();
const ANY: Parameter<'static> = KNOWN.or_unknown().or_marked();

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "base64gzip",
        "Compresses a string with gzip, then encodes it as Base64.",
        TEXT,
        Body::Fixed(ParameterType::String, gzip),
    ),
    Builtin::new(
        "base64gunzip",
        "Decodes Base64, then decompresses it with gzip.",
        TEXT,
        Body::Fixed(ParameterType::String, gunzip),
    ),
    Builtin::new(
        "ephemeralasnull",
        "Replaces the ephemeral parts of a value with null.",
        &[ANY],
        Body::Fixed(ParameterType::Any, |arguments| Ok(without_ephemeral(&arguments[0]))),
    )
    .nullable(),
    Builtin::new(
        "type",
        "Describes the type of a value.",
        &[KNOWN.or_unknown()],
        Body::Fixed(ParameterType::String, |it| Ok(Value::string(type_string(&it[0].ty())))),
    ),
    Builtin::new(
        "provider::terraform::encode_expr",
        "Writes a value as an expression.",
        &[KNOWN],
        Body::Fixed(ParameterType::String, |it| {
            encoded(&it[0], |it| Some(value_to_expression(it)))
        }),
    ),
    Builtin::new(
        "provider::terraform::encode_tfvars",
        "Writes an object as the text of a `.tfvars` file.",
        &[KNOWN],
        Body::Fixed(ParameterType::String, |it| encoded(&it[0], |it| map_to_body(it.as_map()?))),
    ),
    Builtin::new(
        "provider::terraform::decode_tfvars",
        "Reads the text of a `.tfvars` file as an object.",
        TEXT,
        Body::Fixed(ParameterType::Any, decode_variables),
    ),
];

/// The placeholder for any function of a provider.
pub(super) static PROVIDED: Builtin = Builtin::new(
    "provider",
    "Returns an unknown value.",
    &[],
    Body::Fixed(ParameterType::Any, |_| Ok(Value::dynamic())),
)
.variadic(KNOWN.or_unknown());

/// The bytes differ from Terraform's, which depend on the compressor in its version of Go.
fn gzip(arguments: &[Value]) -> Result<Value, FunctionError> {
    let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::default());
    let zipped = encoder.write_all(text(arguments, 0).as_bytes()).and_then(|()| encoder.finish());
    let zipped = zipped.map_err(|error| FunctionError::new(error.to_string()))?;
    Ok(Value::string(Base64::encode_string(&zipped)))
}

fn gunzip(arguments: &[Value]) -> Result<Value, FunctionError> {
    let (zipped, mut bytes) = (decoded(arguments)?, Vec::new());
    let read = MultiGzDecoder::new(&*zipped).take(MAX_UNZIPPED + 1).read_to_end(&mut bytes);
    match read.map_err(|_| FunctionError::argument(0, "it is not in gzip format"))? {
        len if len as u64 > MAX_UNZIPPED => {
            let message = format!("the result is larger than {MAX_UNZIPPED} bytes");
            Err(FunctionError::argument(0, message).code(FunctionError::REFUSED))
        }
        _ => utf8(&bytes),
    }
}

/// Decodes the first argument as Base64, ignoring line breaks.
pub(super) fn decoded(arguments: &[Value]) -> Result<Vec<u8>, FunctionError> {
    Base64::decode_vec(&text(arguments, 0).replace(['\r', '\n'], ""))
        .map_err(|_| FunctionError::argument(0, "invalid Base64"))
}

pub(super) fn utf8(bytes: &[u8]) -> Result<Value, FunctionError> {
    str::from_utf8(bytes)
        .map(Value::text)
        .map_err(|_| FunctionError::new("the result is not valid UTF-8"))
}

fn without_ephemeral(value: &Value) -> Value {
    let (bare, marks) = value.unmark();
    if marks.contains(EPHEMERAL) {
        let null = if bare.is_known() { Value::null_of(bare.ty()) } else { bare };
        return null.marked(marks.without(EPHEMERAL));
    }
    with_elements(&bare, without_ephemeral).marked(marks)
}

fn with_elements(value: &Value, change: fn(&Value) -> Value) -> Value {
    let all = |elements: &Seq| elements.iter().map(change).collect::<Vec<_>>();
    let sorted =
        |map: &Map| map.sorted().iter().map(|it| (it.key, change(&it.value))).collect::<Map>();
    match value.kind() {
        Kind::List(elements) if !elements.is_empty() => Value::list(all(elements)),
        Kind::Tuple(elements) => Value::tuple(all(elements)),
        Kind::Map(map) if !map.is_empty() => Value::map(sorted(map)),
        Kind::Object(map) => Value::object(sorted(map)),
        _ => value.clone(),
    }
}

fn encoded<E: ToString>(
    value: &Value,
    write: fn(&Value) -> Option<Result<String, E>>,
) -> Result<Value, FunctionError> {
    fn in_order(value: &Value) -> Value {
        with_elements(value, in_order)
    }
    if value.contains_unknown() {
        return Ok(Value::unknown_of(Type::String));
    }
    let written = write(&in_order(value));
    let written = written
        .ok_or_else(|| FunctionError::argument(0, "it must be an object whose keys are names"))?;
    written.map(Value::string).map_err(|error| FunctionError::argument(0, error.to_string()))
}

fn decode_variables(arguments: &[Value]) -> Result<Value, FunctionError> {
    let file = SourceMap::default().add("variables", text(arguments, 0).into());
    let object = values_in(&file).ok().flatten().map(Value::object);
    object.ok_or_else(|| FunctionError::argument(0, "it is not valid as a `.tfvars` file"))
}
