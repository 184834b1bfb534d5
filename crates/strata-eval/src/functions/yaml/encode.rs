//! Encoding values as YAML, as Terraform does (go-cty-yaml).

use strata_codec::yaml::Emitter;
use strata_codec::yaml::ScalarStyle::{self, DoubleQuoted, Literal, Plain};
use strata_value::{ElementKey, Kind, Type, Value};

use crate::FunctionError;
use crate::functions::argument::check_size;

pub(super) fn encode(args: &[Value]) -> Result<Value, FunctionError> {
    let value = args.first().ok_or_else(|| FunctionError::argument(0, "a value is required"))?;
    if value.contains_unknown() {
        return Ok(Value::unknown_of(Type::String));
    }
    // This bounds the recursion below.
    if value.depth() > Value::MAX_DEPTH {
        let limit = Value::MAX_DEPTH;
        return Err(FunctionError::argument(
            0,
            format!("the value is nested deeper than {limit} levels"),
        ));
    }
    let mut emitter = Emitter::default();
    write(value, &mut emitter)?;
    Ok(Value::text(&emitter.finish()))
}

fn write(value: &Value, emitter: &mut Emitter) -> Result<(), FunctionError> {
    match value.kind() {
        Kind::Null => emitter.scalar("null", Plain),
        Kind::Bool(b) => emitter.scalar(if b { "true" } else { "false" }, Plain),
        Kind::Float(n) if n.is_infinite() => {
            emitter.scalar(if n > 0.0 { ".inf" } else { "-.inf" }, Plain);
        }
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            emitter.scalar(&value.number_text().unwrap_or_default(), Plain);
        }
        Kind::String(text) => emitter.scalar(text, style_of(text)),
        Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => write_list(seq, emitter)?,
        Kind::Map(_) | Kind::Object(_) => write_map(value, emitter)?,
        Kind::Capsule(_) | Kind::Unknown(_) | Kind::Marked(_) => {
            return Err(FunctionError::argument(0, "YAML cannot represent part of the value"));
        }
    }
    Ok(())
}

fn style_of(text: &str) -> ScalarStyle {
    if text.contains('\n') { Literal } else { DoubleQuoted }
}

fn write_list(elements: &[Value], emitter: &mut Emitter) -> Result<(), FunctionError> {
    emitter.begin_list();
    for element in elements {
        write(element, emitter)?;
        check_size(Some(emitter.written_bytes()))?;
    }
    emitter.end();
    Ok(())
}

fn write_map(map: &Value, emitter: &mut Emitter) -> Result<(), FunctionError> {
    emitter.begin_map();
    for (key, element) in map.elements().into_iter().flatten() {
        let ElementKey::Name(name) = key else { continue };
        let name = name.as_str().unwrap_or_default();
        emitter.key(name, style_of(name));
        write(element, emitter)?;
        check_size(Some(emitter.written_bytes()))?;
    }
    emitter.end();
    Ok(())
}
