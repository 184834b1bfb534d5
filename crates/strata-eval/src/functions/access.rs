//! Counting and indexing elements.

use strata_value::{Kind, Type, Value};

use super::argument::{whole, whole_number};
use super::elements::sequence;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "length",
        "Counts the elements of a list, set, map or tuple.",
        &[Parameter::new("collection", ParameterType::Any, "The collection.")
            .or_dynamic()
            .or_unknown()
            .or_marked()],
        Body::Fixed(ParameterType::Number, length),
    ),
    Builtin::new(
        "hasindex",
        "Returns whether a list, tuple or map has the given index or key.",
        &[COLLECTION.or_dynamic(), KEY],
        Body::Computed {
            result: |args| indexable(&args[0].ty()).map(|()| Type::Bool),
            body: has_index,
        },
    ),
    Builtin::new(
        "index",
        "Returns the element of a list, tuple or map at the given index or key.",
        &[COLLECTION, KEY],
        Body::Computed { result: index_type, body: index },
    )
    .nullable(),
    Builtin::new(
        "element",
        "Returns the element of a list or tuple at an index, wrapping around at the end.",
        &[
            Parameter::new("list", ParameterType::Any, "The list or tuple.").or_marked(),
            Parameter::new("index", ParameterType::Number, "The zero-based index."),
        ],
        Body::Computed { result: element_result, body: element },
    )
    .nullable(),
];

const COLLECTION: Parameter<'static> =
    Parameter::new("collection", ParameterType::Any, "The list, tuple or map.");

const KEY: Parameter<'static> =
    Parameter::new("key", ParameterType::Any, "The index or key of the element.").or_dynamic();

fn length(args: &[Value]) -> Result<Value, FunctionError> {
    let (bare, marks) = args[0].unmark();
    let length = element_count(&bare).ok_or_else(|| {
        let hint = "use `strlen(…)` for a string, or `length(keys(…))` for an object";
        FunctionError::new("a list, set, map or tuple is required").hint(hint)
    })?;
    Ok(length.marked(marks))
}

/// Returns `None` unless the value is an unmarked list, set, map or tuple.
pub(super) fn element_count(value: &Value) -> Option<Value> {
    match value.kind() {
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) | Kind::Map(_) => value.length().ok(),
        Kind::Unknown(unknown) => match unknown.ty {
            Type::Dynamic | Type::List(_) | Type::Tuple(_) | Type::Set(_) | Type::Map(_) => {
                value.length().ok()
            }
            _ => None,
        },
        _ => None,
    }
}

fn indexable(ty: &Type) -> Result<(), FunctionError> {
    match ty {
        Type::List(_) | Type::Tuple(_) | Type::Map(_) | Type::Dynamic => Ok(()),
        Type::Object(_) => {
            Err(FunctionError::new("a list, map or tuple is required, not an object")
                .hint("read an attribute with `.name` or `lookup`, or convert with `tomap`"))
        }
        Type::Set(_) => Err(FunctionError::new("a list, map or tuple is required, not a set")
            .hint("sets cannot be indexed; use `contains`, or convert with `tolist`")),
        _ => Err(FunctionError::new("a list, map or tuple is required")),
    }
}

fn has_index(args: &[Value]) -> Result<Value, FunctionError> {
    if !matches!(args[0].kind(), Kind::List(_) | Kind::Tuple(_) | Kind::Map(_)) {
        indexable(&args[0].ty())?;
    }
    args[0].has_index(&args[1]).map_err(|why| FunctionError::new(why.to_string()))
}

fn check_key(collection: &Type, key: &Value) -> Result<(), FunctionError> {
    indexable(collection)?;
    let ty = key.ty();
    let fits = match collection {
        Type::Map(_) => ty == Type::String,
        _ => ty == Type::Number,
    };
    match collection {
        _ if fits || ty == Type::Dynamic => Ok(()),
        Type::Map(_) => Err(FunctionError::new("a map key must be a string")),
        _ => Err(FunctionError::new("a list or tuple index must be a number")),
    }
}

fn index_type(args: &[Value]) -> Result<Type, FunctionError> {
    let (ty, key) = (args[0].ty(), &args[1]);
    check_key(&ty, key)?;
    match &ty {
        Type::List(element) | Type::Map(element) => Ok((**element).clone()),
        Type::Tuple(elements) if key.is_known() => {
            let found = whole_number(key).and_then(|at| elements.get(usize::try_from(at).ok()?));
            found.cloned().ok_or_else(|| no_element(elements.len()))
        }
        _ => Ok(Type::Dynamic),
    }
}

fn index(args: &[Value]) -> Result<Value, FunctionError> {
    let [collection, key] = args else { return Err(FunctionError::new("a key is required")) };
    if let (Some(seq), Some(at)) = (sequence(collection), whole_number(key)) {
        let found = usize::try_from(at).ok().and_then(|at| seq.get(at));
        return found.cloned().ok_or_else(|| no_element(seq.len()));
    }
    check_key(&collection.ty(), key)?;
    collection.index(key).map_err(|why| {
        FunctionError::new(why.to_string())
            .hint("check with `hasindex` first, or provide a default with `lookup` or `try`")
    })
}

fn no_element(len: usize) -> FunctionError {
    let message = match len {
        0 => "invalid index: the collection is empty".to_owned(),
        1 => "invalid index: the only valid index is 0".to_owned(),
        _ => format!("invalid index: expected a whole number from 0 to {}", len - 1),
    };
    FunctionError::new(message)
}

fn element_result(args: &[Value]) -> Result<Type, FunctionError> {
    match &args[0].ty() {
        Type::List(element) => Ok((**element).clone()),
        Type::Tuple(elements) if args[1].is_known() => {
            let at = wrapped(whole(args, 1, "index")?, elements.len())?;
            Ok(elements.get(at).cloned().unwrap_or(Type::Dynamic))
        }
        Type::Tuple(_) => Ok(Type::Dynamic),
        other => Err(not_a_sequence(other)),
    }
}

fn element(args: &[Value]) -> Result<Value, FunctionError> {
    let (list, marks) = args[0].unmark();
    let Some(elements) = sequence(&list) else { return Err(not_a_sequence(&list.ty())) };
    let at = wrapped(whole(args, 1, "index")?, elements.len())?;
    Ok(elements.get(at).cloned().unwrap_or(Value::NULL).marked(marks))
}

/// Wraps an index around in either direction.
fn wrapped(index: i64, len: usize) -> Result<usize, FunctionError> {
    let len = i64::try_from(len).unwrap_or(i64::MAX);
    let at = index.checked_rem_euclid(len).and_then(|at| usize::try_from(at).ok());
    at.ok_or_else(|| {
        FunctionError::new("the list is empty").hint("provide a fallback with `coalescelist`")
    })
}

fn not_a_sequence(found: &Type) -> FunctionError {
    let error =
        FunctionError::new(format!("a list or tuple is required, not {}", found.friendly_name()));
    if matches!(found, Type::Set(_)) {
        return error.hint("sets cannot be indexed; convert with `tolist`");
    }
    error
}
