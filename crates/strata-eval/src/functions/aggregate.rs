//! Reducing a collection to one value.

use strata_value::{Kind, Type, Value, convert};

use super::elements::content;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const BOOLS: &[Parameter<'static>] =
    &[Parameter::new("list", ParameterType::List(&ParameterType::Bool), "The list of bools.")];

pub(super) const TERRAFORM: &[Builtin] = &[
    Builtin::new(
        "one",
        "Returns the only element of a list, set or tuple, or null if it is empty.",
        &[Parameter::new("list", ParameterType::Any, "A collection with at most one element.")],
        Body::Computed { result: one_type, body: one },
    )
    .nullable(),
    Builtin::new(
        "sum",
        "Returns the sum of a list, set or tuple of numbers.",
        &[Parameter::new("list", ParameterType::Any, "One or more numbers.")],
        Body::Fixed(ParameterType::Number, sum),
    ),
    Builtin::new(
        "alltrue",
        "Returns whether every element of a list is true. Null counts as false.",
        BOOLS,
        Body::Fixed(ParameterType::Bool, |args| Ok(decided(&args[0], false))),
    ),
    Builtin::new(
        "anytrue",
        "Returns whether any element of a list is true.",
        BOOLS,
        Body::Fixed(ParameterType::Bool, |args| Ok(decided(&args[0], true))),
    ),
];

fn one_type(args: &[Value]) -> Result<Type, FunctionError> {
    match args[0].ty() {
        Type::List(element) | Type::Set(element) => Ok((*element).clone()),
        Type::Tuple(elements) => match &*elements {
            [] => Ok(Type::Dynamic),
            [one] => Ok(one.clone()),
            more => Err(too_many(more.len())),
        },
        other => Err(no_elements(&other)),
    }
}

fn one(args: &[Value]) -> Result<Value, FunctionError> {
    let list = &args[0];
    let (Kind::List(elements) | Kind::Tuple(elements) | Kind::Set(elements)) = content(list) else {
        return Err(no_elements(&list.ty()));
    };
    let value = match &**elements {
        [] => Value::null_of(one_type(args)?),
        [one] => one.clone(),
        // Unknown set elements may turn out to be equal.
        _ if matches!(content(list), Kind::Set(_)) && list.contains_unknown() => {
            Value::unknown_of(one_type(args)?)
        }
        more => return Err(too_many(more.len())),
    };
    Ok(value)
}

fn too_many(elements: usize) -> FunctionError {
    FunctionError::argument(0, format!("expected at most one element, found {elements}"))
        .hint("take the first with `element(…, 0)`, or filter with `for … if …`")
}

fn no_elements(found: &Type) -> FunctionError {
    let found = found.friendly_name();
    FunctionError::argument(0, format!("a list, set or tuple is required, not {found}"))
}

fn sum(args: &[Value]) -> Result<Value, FunctionError> {
    let numbers = args[0].as_seq().ok_or_else(|| no_elements(&args[0].ty()))?;
    if numbers.is_empty() {
        return Err(FunctionError::argument(0, "cannot sum an empty collection")
            .hint("prepend a zero: `concat([0], …)`"));
    }
    if args[0].contains_unknown() {
        return Ok(Value::unknown_of(Type::Number));
    }
    let mut total = Value::int(0);
    for (at, number) in numbers.iter().enumerate() {
        let number = convert(number, &Type::Number).ok().filter(|number| !number.is_null());
        let number = number
            .ok_or_else(|| FunctionError::argument(0, "the element is not a number").at(at))?;
        total = match at {
            0 => number,
            _ => total.add(&number).map_err(|why| FunctionError::new(why.to_string()))?,
        };
    }
    Ok(total)
}

/// Returns `decisive` if the list contains it, and its negation if it does not.
fn decided(list: &Value, decisive: bool) -> Value {
    let is = |element: &Value| {
        if element.is_null() { Some(false) } else { element.as_bool() }
    };
    let elements = || list.as_seq().into_iter().flatten();
    // `alltrue` gives up at the first unknown element.
    if elements().take_while(|it| decisive || it.is_known()).any(|it| is(it) == Some(decisive)) {
        Value::bool(decisive)
    } else if elements().any(|element| is(element).is_none()) {
        Value::unknown_of(Type::Bool)
    } else {
        Value::bool(!decisive)
    }
}
