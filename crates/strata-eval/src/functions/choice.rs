//! Fallback functions, and the signatures of functions that take unevaluated arguments.

use strata_value::{Kind, Safety, Type, Value, convert, unify};

use super::elements::is_sequence;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType, Special};

pub(super) const VALUES: Parameter<'static> =
    Parameter::new("vals", ParameterType::Any, "The values, in order of preference.")
        .or_unknown()
        .or_dynamic()
        .or_null();

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "coalesce",
        "Returns the first value that is not null.",
        &[],
        Body::Computed { result: common_type, body: coalesce },
    )
    .variadic(VALUES),
    Builtin::new(
        "coalescelist",
        "Returns the first list or tuple that is not empty.",
        &[],
        Body::Computed { result: |_| Ok(Type::Dynamic), body: coalesce_lists },
    )
    .variadic(VALUES),
    Builtin::new(
        "assertnotnull",
        "Returns its argument, or fails if it is null.",
        &[Parameter::new("v", ParameterType::Any, "The value.")],
        Body::Computed { result: |args| Ok(args[0].ty()), body: |args| Ok(args[0].clone()) },
    ),
];

pub(super) fn common_type(args: &[Value]) -> Result<Type, FunctionError> {
    let types: Vec<Type> = args.iter().map(Value::ty).collect();
    let unified = unify(&types, Safety::Unsafe).ok_or_else(|| {
        if args.is_empty() {
            return FunctionError::new("at least one value is required");
        }
        FunctionError::new("the values have no common type")
            .hint("convert them first, for example with `tostring`")
    })?;
    Ok(unified.ty)
}

fn coalesce(args: &[Value]) -> Result<Value, FunctionError> {
    first_value(args, |_| true)?.ok_or_else(|| {
        FunctionError::new("all values are null").hint("add a default as the last argument")
    })
}

/// Returns the first non-null value that passes the test, converted to the common type.
pub(super) fn first_value(
    args: &[Value],
    fits: fn(&Value) -> bool,
) -> Result<Option<Value>, FunctionError> {
    let ty = common_type(args)?;
    match args.iter().find(|arg| !arg.is_null() && fits(arg)) {
        Some(unknown) if !unknown.is_known() => Ok(Some(Value::unknown_of(ty))),
        Some(value) => convert(value, &ty).map(Some).map_err(|why| {
            FunctionError::new("cannot convert the first non-null value to the common type")
                .detail(format!("the common type is {}: {why}", ty.friendly_name()))
        }),
        None => Ok(None),
    }
}

fn coalesce_lists(args: &[Value]) -> Result<Value, FunctionError> {
    if args.is_empty() {
        return Err(FunctionError::new("at least one list or tuple is required"));
    }
    // Skip the arguments after an unknown one, because they may never be used.
    for arg in args.iter().take_while(|arg| arg.is_known()) {
        let is_list = match arg.kind() {
            Kind::List(_) | Kind::Tuple(_) => true,
            Kind::Null => is_sequence(&arg.ty()),
            _ => false,
        };
        if !is_list {
            let found = arg.ty().friendly_name();
            return Err(FunctionError::new(format!("lists or tuples are required, not {found}")));
        }
    }
    for arg in args {
        if !arg.is_known() {
            return Ok(Value::dynamic());
        }
        if arg.as_seq().is_some_and(|elements| !elements.is_empty()) {
            return Ok(arg.clone());
        }
    }
    Err(FunctionError::new("all lists are empty").hint("add a default as the last argument"))
}

pub(super) const CONVERT_PARAMETERS: &[Parameter<'static>] = &[
    Parameter::new("value", ParameterType::Any, "The value to convert."),
    Parameter::new(
        "type",
        ParameterType::Any,
        "A type such as `string`, `list(number)` or `object({…})`.",
    ),
];

/// From Go HCL's `ext/tryfunc` and `ext/typeexpr`.
pub(super) const REFERENCE: &[Builtin] = &[
    Builtin::new(
        "can",
        "Returns whether an expression evaluates without an error.",
        &[Parameter::new("expression", ParameterType::Any, "The expression to try.")],
        Body::Special(Special::Can),
    ),
    Builtin::new(
        "convert",
        "Converts a value to a type, for example `convert(\"5\", number)`.",
        CONVERT_PARAMETERS,
        Body::Special(Special::Convert),
    )
    .nullable(),
    Builtin::new(
        "try",
        "Returns the first argument that evaluates without an error.",
        &[],
        Body::Special(Special::Try),
    )
    .variadic(Parameter::new(
        "expressions",
        ParameterType::Any,
        "The expressions to try, in order.",
    ))
    .nullable(),
];

pub(super) const TERRAFORM: &[Builtin] = &[Builtin::new(
    "templatestring",
    "Evaluates a string as a template that sees only the given variables.",
    &[
        Parameter::new("template", ParameterType::String, "The template."),
        Parameter::new("vars", ParameterType::Any, "An object with the template's variables."),
    ],
    Body::Special(Special::TemplateString),
)];
