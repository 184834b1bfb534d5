//! Set functions.

use strata_value::{Safety, Type, Value, convert, unify};

use super::selection::odd;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

const ANY_SET: ParameterType<'static> = ParameterType::Set(&ParameterType::Any);
const FIRST: Parameter<'static> =
    Parameter::new("first_set", ANY_SET, "The first set.").or_dynamic();
const OTHERS: Parameter<'static> =
    Parameter::new("other_sets", ANY_SET, "Additional sets.").or_dynamic();

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "sethaselement",
        "Returns whether a set contains a value.",
        &[
            Parameter::new("set", ANY_SET, "The set.").or_dynamic(),
            Parameter::new("elem", ParameterType::Any, "The value to search for.").or_dynamic(),
        ],
        Body::Fixed(ParameterType::Bool, |args| {
            args[0].has_element(&args[1]).map_err(|why| FunctionError::new(why.to_string()))
        }),
    ),
    Builtin::new(
        "setunion",
        "Returns the elements that are in any of the sets.",
        &[FIRST],
        Body::Computed { result: common_type, body: union },
    )
    .variadic(OTHERS),
    Builtin::new(
        "setintersection",
        "Returns the elements that are in all of the sets.",
        &[FIRST],
        Body::Computed { result: common_type, body: intersection },
    )
    .variadic(OTHERS),
    Builtin::new(
        "setsubtract",
        "Returns the elements of the first set that are not in the second.",
        &[
            Parameter::new("a", ANY_SET, "The set.").or_dynamic(),
            Parameter::new("b", ANY_SET, "The elements to remove.").or_dynamic(),
        ],
        Body::Computed { result: common_type, body: subtract },
    ),
    Builtin::new(
        "setsymmetricdifference",
        "Returns the elements that are in exactly one of two sets. Additional sets are applied in order.",
        &[FIRST],
        Body::Computed { result: common_type, body: symmetric_difference },
    )
    .variadic(OTHERS),
];

/// An empty untyped set is compatible with any type.
fn common_type(sets: &[Value]) -> Result<Type, FunctionError> {
    let is_open = |set: &Value, element: &Type| {
        *element == Type::Dynamic && set.as_seq().is_some_and(|seq| seq.is_empty())
    };
    let mut elements = Vec::with_capacity(sets.len());
    for set in sets {
        match set.ty() {
            Type::Set(element) if is_open(set, &element) => {}
            Type::Set(element) => elements.push((*element).clone()),
            _ => return Err(FunctionError::new("sets are required")),
        }
    }
    if elements.is_empty() {
        return Ok(Type::set(Type::Dynamic));
    }
    let common = unify(&elements, Safety::Unsafe).ok_or_else(no_common_type)?;
    Ok(Type::set(common.ty))
}

/// Converts the sets to their common type. Returns `None` if unknown elements make the result
/// unknown.
fn in_common(
    sets: &[Value],
    known_only: bool,
) -> Result<Option<(Vec<Value>, Type)>, FunctionError> {
    let ty = common_type(sets)?;
    let mut converted: Vec<Value> = Vec::with_capacity(sets.len());
    for (at, set) in sets.iter().enumerate() {
        let set = convert(set, &ty).map_err(|why| {
            FunctionError::argument(at, "cannot convert the elements to match the other sets")
                .detail(format!("the result is {}: {why}", ty.friendly_name()))
        })?;
        if known_only && set.contains_unknown() {
            return Ok(None);
        }
        // An untyped null can leave the types different even after conversion.
        if converted.first().is_some_and(|first| first.ty() != set.ty()) {
            return Err(no_common_type());
        }
        converted.push(set);
    }
    Ok(Some((converted, ty)))
}

fn no_common_type() -> FunctionError {
    FunctionError::new("the set elements have no common type")
        .hint("convert them first, for example `[for v in set : tostring(v)]`")
}

fn set_of(elements: Vec<Value>, ty: &Type) -> Value {
    Value::set_of(elements, ty.element().map(|element| (**element).clone()))
}

fn union(args: &[Value]) -> Result<Value, FunctionError> {
    let Some((sets, ty)) = in_common(args, false)? else {
        return common_type(args).map(Value::unknown_of);
    };
    let mut elements =
        Vec::with_capacity(sets.iter().filter_map(Value::as_seq).map(|s| s.len()).sum());
    sets.iter().filter_map(Value::as_seq).for_each(|set| elements.extend_from_slice(set));
    Ok(set_of(elements, &ty))
}

/// The result is unknown if any element is, because that element could equal any other.
fn combined(
    args: &[Value],
    combine: fn(&[Value], &Type) -> Result<Value, FunctionError>,
) -> Result<Value, FunctionError> {
    match in_common(args, true)? {
        Some((sets, ty)) => combine(&sets, &ty),
        None => common_type(args).map(Value::unknown_of),
    }
}

fn intersection(args: &[Value]) -> Result<Value, FunctionError> {
    combined(args, |sets, _| {
        let [first, others @ ..] = sets else {
            return Err(FunctionError::new("a set is required"));
        };
        others.iter().try_fold(first.clone(), |all, set| {
            all.intersection(set).map_err(|why| FunctionError::new(why.to_string()))
        })
    })
}

fn subtract(args: &[Value]) -> Result<Value, FunctionError> {
    combined(args, |sets, _| {
        let [a, b] = sets else { return Err(FunctionError::new("two sets are required")) };
        a.without_elements(b).map_err(|why| FunctionError::new(why.to_string()))
    })
}

fn symmetric_difference(args: &[Value]) -> Result<Value, FunctionError> {
    combined(args, |sets, ty| {
        let elements = sets.iter().filter_map(Value::as_seq).flatten();
        Ok(set_of(odd(elements), ty))
    })
}
