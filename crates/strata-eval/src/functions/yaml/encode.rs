//! Encoding values as YAML, as Terraform does (go-cty-yaml).

use strata_value::{ElementKey, Kind, Type, Value};

use super::emitter::{Emitter, can_be_literal, is_break};
use crate::FunctionError;
use crate::functions::argument::check_size;

/// Longer keys use the explicit `?` form.
const LONGEST_KEY: usize = 128;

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
    let mut emitter = Emitter::new();
    write(value, Position::Root, &mut emitter)?;
    Ok(Value::text(&emitter.finish()))
}

#[derive(Clone, Copy)]
enum Position {
    Root,
    /// In a sequence with this indentation.
    Element(usize),
    /// In a map with this indentation.
    Entry(usize),
}

impl Position {
    /// Returns the indentation for nested values.
    const fn inner(self) -> usize {
        match self {
            Self::Root => 0,
            Self::Element(indent) | Self::Entry(indent) => indent + 2,
        }
    }

    /// Returns the indentation for a scalar's continuation lines.
    const fn scalar(self) -> usize {
        match self {
            Self::Root => 2,
            Self::Element(indent) | Self::Entry(indent) => indent + 2,
        }
    }
}

fn write(value: &Value, position: Position, emitter: &mut Emitter) -> Result<(), FunctionError> {
    let root = matches!(position, Position::Root);
    match value.kind() {
        Kind::Null => emitter.plain("null", root),
        Kind::Bool(b) => emitter.plain(if b { "true" } else { "false" }, root),
        Kind::Float(n) if n.is_infinite() => {
            emitter.plain(if n > 0.0 { ".inf" } else { "-.inf" }, root);
        }
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            emitter.plain(&value.number_text().unwrap_or_default(), root);
        }
        Kind::String(text) => string(text, position, emitter),
        Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
            if seq.is_empty() {
                emitter.sign('[', true);
                emitter.sign(']', false);
            } else {
                sequence(seq, position, emitter)?;
            }
        }
        Kind::Map(map) | Kind::Object(map) => {
            if map.is_empty() {
                emitter.sign('{', true);
                emitter.sign('}', false);
            } else {
                mapping(value, position.inner(), emitter)?;
            }
        }
        Kind::Capsule(_) | Kind::Unknown(_) | Kind::Marked(_) => {
            return Err(FunctionError::argument(0, "YAML cannot represent part of the value"));
        }
    }
    Ok(())
}

fn string(text: &str, position: Position, emitter: &mut Emitter) {
    if text.contains('\n') && can_be_literal(text) {
        emitter.literal(text, position.scalar());
    } else {
        emitter.quoted(text, position.scalar(), false);
    }
}

fn sequence(
    elements: &[Value],
    position: Position,
    emitter: &mut Emitter,
) -> Result<(), FunctionError> {
    let indent = match position {
        // A sequence is not indented under its key.
        Position::Entry(indent) if !emitter.indention => indent,
        _ => position.inner(),
    };
    for element in elements {
        emitter.start_line(indent);
        emitter.entry('-');
        write(element, Position::Element(indent), emitter)?;
        check_size(Some(emitter.len()))?;
    }
    Ok(())
}

fn mapping(value: &Value, indent: usize, emitter: &mut Emitter) -> Result<(), FunctionError> {
    for (key, element) in value.elements().into_iter().flatten() {
        let ElementKey::Name(name) = key else { continue };
        let name = name.as_str().unwrap_or_default();
        emitter.start_line(indent);
        if name.len() <= LONGEST_KEY && !name.contains(is_break) {
            emitter.quoted(name, indent, true);
            emitter.sign(':', false);
        } else {
            emitter.entry('?');
            string(name, Position::Entry(indent), emitter);
            emitter.start_line(indent);
            emitter.entry(':');
        }
        write(element, Position::Entry(indent), emitter)?;
        check_size(Some(emitter.len()))?;
    }
    Ok(())
}
