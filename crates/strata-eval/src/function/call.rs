//! Handling null, unknown and marked arguments (go-cty: `function.Call`).

use strata_value::{Kind, Marks, Type, Value};

use super::{Body, Function, FunctionError, Parameter};

/// The arguments must already be converted to their parameters' types.
pub(crate) fn call(function: &Function, arguments: &mut [Value]) -> Result<Value, FunctionError> {
    let (marks, known) = match prepare(function, arguments)? {
        Prepared::Ready => return body(function, arguments),
        Prepared::Untyped(marks) => return Ok(Value::dynamic().marked(marks)),
        Prepared::Marked(marks) => (marks, true),
        Prepared::Unknown(marks) => (marks, false),
    };
    if known {
        return Ok(body(function, arguments)?.marked(marks));
    }
    let ty = result_type(function, arguments)?;
    let unknown = match ty {
        ty if ty != Type::Dynamic && is_not_null(function) => Value::unknown_not_null(ty),
        ty => Value::unknown_of(ty),
    };
    Ok(unknown.marked(marks))
}

enum Prepared {
    Ready,
    /// Run the body and apply these marks to the result.
    Marked(Marks),
    /// Skip the body, because the result is unknown.
    Unknown(Marks),
    /// Skip the body, because even the result type is unknown.
    Untyped(Marks),
}

/// Strips marks and detects arguments that the function does not accept.
fn prepare(function: &Function, arguments: &mut [Value]) -> Result<Prepared, FunctionError> {
    let (mut marks, mut untyped, mut unknown, mut is_marked) = (Marks::NONE, false, false, false);
    for (at, argument) in arguments.iter_mut().enumerate() {
        let Some(Parameter { accepts, .. }) = function.parameter(at) else { continue };
        if argument.contains_marks() && !accepts.marked {
            let (unmarked, its_marks) = argument.unmark_deep();
            *argument = unmarked;
            marks |= its_marks;
            is_marked = true;
        }
        let shown = argument.reveal(argument.marks());
        match shown.kind() {
            Kind::Null => {
                if !accepts.null && !untyped {
                    return Err(FunctionError::argument(at, "the value must not be null")
                        .hint("provide a fallback with `coalesce(…)`"));
                }
                let is_dynamic = shown.null_type().is_none_or(|ty| *ty == Type::Dynamic);
                untyped |= is_dynamic && !accepts.dynamic;
            }
            Kind::Unknown(of) => {
                untyped |= of.ty == Type::Dynamic && !accepts.dynamic;
                unknown |= !accepts.unknown;
            }
            _ => {}
        }
    }
    Ok(match (untyped, unknown, is_marked) {
        (true, ..) => Prepared::Untyped(marks),
        (_, true, _) => Prepared::Unknown(marks),
        (_, _, true) => Prepared::Marked(marks),
        _ => Prepared::Ready,
    })
}

fn body(function: &Function, arguments: &[Value]) -> Result<Value, FunctionError> {
    match function {
        Function::Builtin(builtin) => match builtin.body {
            Body::Fixed(_, body) | Body::Computed { body, .. } => {
                let result = body(arguments)?;
                Ok(if builtin.not_null { not_null(result) } else { result })
            }
            Body::Special(_) => {
                Err(FunctionError::new("this function can only be called from an expression"))
            }
        },
        Function::Custom(custom) => (custom.body)(arguments),
    }
}

fn result_type(function: &Function, arguments: &[Value]) -> Result<Type, FunctionError> {
    match function {
        Function::Builtin(builtin) => match builtin.body {
            Body::Fixed(ty, _) => Ok(ty.to_type()),
            Body::Computed { result, .. } => result(arguments),
            Body::Special(_) => Ok(Type::Dynamic),
        },
        Function::Custom(custom) => (custom.result)(arguments),
    }
}

fn is_not_null(function: &Function) -> bool {
    matches!(function, Function::Builtin(builtin) if builtin.not_null)
}

/// Refines an unknown result as not null.
fn not_null(result: Value) -> Value {
    if result.is_known() || result.ty() == Type::Dynamic {
        result
    } else {
        result.refine_not_null()
    }
}
