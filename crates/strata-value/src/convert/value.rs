//! The entry point of conversion, and conversion of primitives.

use super::error::{ConvertError, ConvertProblem};
use super::possible::{Safety, convertible};
use super::target::{Shape, Target};
use super::{collection, structure, unknown};
use crate::{Kind, OperationError, Type, Value};

/// A converted value, or `None` if the original already fits and can be shared.
pub(super) type Converted = Result<Option<Value>, ConvertError>;

/// Converts a value to a type, allowing unsafe conversions (go-cty: `convert.Convert`).
///
/// * A value that already fits is shared, not copied. `any` accepts every value unchanged.
/// * Numbers and booleans convert to strings, and strings convert back if they parse.
/// * Tuples convert to lists and sets, objects to maps, and maps to objects, element by element.
///   Extra attributes are dropped, and missing optional ones become null.
/// * The elements of a list, set or map of `any` are converted to their common type.
/// * Nulls and unknowns take the new type, and keep the refinements that still hold.
/// * Marks and origins are kept. Marks on set elements move to the set.
///
/// The result's type has no optional attributes. Time is linear in the value, plus the size of the
/// type for each collection. Nesting beyond [`Type::MAX_DEPTH`] fails with
/// [`ConvertProblem::TooDeep`].
pub fn convert(value: &Value, to: &Type) -> Result<Value, ConvertError> {
    let same = matches!(
        (value.content(), to),
        (_, Type::Dynamic)
            | (Kind::String(_), Type::String)
            | (Kind::Bool(_), Type::Bool)
            | (Kind::Int(_) | Kind::Float(_) | Kind::Big(_), Type::Number)
    );
    if same {
        return Ok(value.clone());
    }
    if value.depth() > Type::MAX_DEPTH || to.depth() > Type::MAX_DEPTH {
        return Err(ConvertError::new(ConvertProblem::TooDeep));
    }
    let bare = to.without_optional();
    match convert_within(value, Target { wanted: to, bare: &bare }) {
        Ok(Some(converted)) => Ok(converted),
        Ok(None) => Ok(value.clone()),
        Err(error) => Err(error.reverse_path()),
    }
}

/// Like [`convert`], for a nested value.
pub(super) fn convert_within(value: &Value, target: Target<'_>) -> Converted {
    if *target.wanted == Type::Dynamic {
        return Ok(None);
    }
    let converted = match value.content() {
        Kind::Null => {
            let from = value.null_type().unwrap_or(&Type::Dynamic);
            let retyped = retyped(from, target)?;
            retyped.then(|| Value::null_of(unknown::replace_dynamic(from, target.bare)))
        }
        Kind::Unknown(unknown) => {
            let retyped = retyped(&unknown.ty, target)?;
            retyped.then(|| unknown::convert(unknown, target.bare))
        }
        Kind::Bool(_) | Kind::Int(_) | Kind::Float(_) | Kind::Big(_) | Kind::String(_) => {
            convert_primitive(value, target.wanted)?
        }
        Kind::Tuple(elements) => match target.shape() {
            Shape::Tuple(targets) => structure::tuple(value, elements, &targets, target)?,
            Shape::List(element) => Some(collection::list_of_tuple(elements, element)?),
            Shape::Set(element) => Some(collection::set_of_tuple(elements, element)?),
            _ => return Err(no_conversion(value, target)),
        },
        Kind::Object(attributes) => match target.shape() {
            Shape::Object(object) => structure::object(attributes, object)?,
            Shape::Map(element) => Some(collection::map_of_object(attributes, element)?),
            _ => return Err(no_conversion(value, target)),
        },
        Kind::List(elements) | Kind::Set(elements) => match target.shape() {
            Shape::List(element) => collection::list(value, elements, element, target)?,
            Shape::Set(element) => collection::set(value, elements, element, target)?,
            _ => return Err(no_conversion(value, target)),
        },
        Kind::Map(entries) => match target.shape() {
            Shape::Map(element) => collection::map(value, entries, element, target)?,
            Shape::Object(object) => {
                Some(structure::object_of_map(value, entries, object, target)?)
            }
            _ => return Err(no_conversion(value, target)),
        },
        Kind::Capsule(capsule) if *target.bare == Type::Capsule(capsule.type_name) => None,
        Kind::Capsule(_) | Kind::Marked(_) => return Err(no_conversion(value, target)),
    };
    // An unknown set converted to a list may already have marks of its own.
    Ok(converted.map(|new| new.marked(value.marks()).at(value.origin())))
}

/// Whether a null or unknown value needs a new type.
fn retyped(from: &Type, target: Target<'_>) -> Result<bool, ConvertError> {
    if from == target.bare {
        return Ok(false);
    }
    if !convertible(from, target.wanted, Safety::Unsafe) {
        return Err(ConvertError::no_conversion(from.clone(), target.wanted));
    }
    Ok(true)
}

pub(super) fn no_conversion(value: &Value, target: Target<'_>) -> ConvertError {
    ConvertError::no_conversion(value.ty(), target.wanted)
}

fn convert_primitive(value: &Value, to: &Type) -> Converted {
    match (value.content(), to) {
        (Kind::Bool(_), Type::Bool)
        | (Kind::Int(_) | Kind::Float(_) | Kind::Big(_), Type::Number)
        | (Kind::String(_), Type::String) => Ok(None),
        (Kind::Bool(b), Type::String) => Ok(Some(Value::string(if b { TRUE } else { FALSE }))),
        (Kind::Int(_) | Kind::Float(_) | Kind::Big(_), Type::String) => {
            let text = value.reveal(value.marks()).number_text();
            Ok(Some(Value::string(text.expect("every number can be formatted"))))
        }
        (Kind::String(text), Type::Bool) => to_bool(text).map(Some),
        (Kind::String(text), Type::Number) => to_number(text).map(Some),
        _ => Err(ConvertError::no_conversion(value.ty(), to)),
    }
}

const TRUE: arcstr::ArcStr = arcstr::literal!("true");
const FALSE: arcstr::ArcStr = arcstr::literal!("false");

fn to_bool(text: &str) -> Result<Value, ConvertError> {
    match text {
        "true" | "1" => Ok(Value::bool(true)),
        "false" | "0" => Ok(Value::bool(false)),
        _ => {
            let capital = ["true", "false"].iter().any(|name| text.eq_ignore_ascii_case(name));
            Err(ConvertError::new(ConvertProblem::NotABool { capital }))
        }
    }
}

fn to_number(text: &str) -> Result<Value, ConvertError> {
    Value::parse_number(text).map_err(|error| {
        ConvertError::new(match error {
            OperationError::OutOfRange => ConvertProblem::OutOfRange,
            _ => ConvertProblem::NotANumber,
        })
    })
}
