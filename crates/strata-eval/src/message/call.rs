//! Function calls.

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_value::{ConvertError, Key, Value};

use super::{because, error, kind_of};
use crate::program::Call;
use crate::{Function, FunctionError, Parameter, Scope};

/// The code of a call to a function that a Cargo feature left out.
pub(crate) const FUNCTION_DISABLED: &str = "hcl-function-disabled";

pub(crate) fn unknown_function(scope: &Scope<'_>, call: &Call, span: Span) -> Diagnostic {
    let name = call.name.to_string();
    if !scope.allows_functions() {
        let error = error("hcl-functions-not-allowed", "function calls are not allowed here", span)
            .label(call.name_span, "called here");
        return if cfg!(feature = "functions") {
            error
        } else {
            error.hint("for the built-in functions, enable the `functions` feature in Cargo.toml")
        };
    }
    let names = scope.function_names();
    let found = |message: String| error("hcl-unknown-function", message, call.name_span);
    let Some((namespace, _)) = name.rsplit_once("::") else {
        let found = found(format!("unknown function `{name}`"));
        let is_type = matches!(&*name, "list" | "set" | "map" | "object" | "tuple" | "optional");
        let found =
            if is_type { found.note("this is a type constructor, not a function") } else { found };
        return match did_you_mean(&name, names.iter().copied()) {
            Some(close) => found.hint(format!("did you mean `{close}`?")),
            None => found,
        };
    };
    let prefix = format!("{namespace}::");
    if !names.iter().any(|name| name.starts_with(&prefix)) {
        return found(format!("unknown function namespace `{namespace}`"));
    }
    let found = found(format!("unknown function `{name}`"));
    match did_you_mean(&name, names.iter().copied().filter(|name| name.starts_with(&prefix))) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found,
    }
}

pub(crate) fn expansion_null(call: &Call, span: Span) -> Diagnostic {
    error("hcl-expansion", "`...` cannot expand null", span)
        .label(call.name_span, "in this call")
        .hint("provide a fallback, for example `coalescelist(…, [])`")
}

pub(crate) fn expansion_type(call: &Call, value: &Value, span: Span) -> Diagnostic {
    error("hcl-expansion", format!("`...` cannot expand a value of type {}", kind_of(value)), span)
        .label(call.name_span, "in this call")
        .note("`...` passes each element of a list, tuple or set as an argument")
        .hint("remove `...`, or expand a list such as `values(…)...`")
}

pub(crate) fn too_few_arguments(function: &Function, call: &Call, given: usize) -> Diagnostic {
    let missing = function.parameter(given).map_or_else(String::new, |p| format!("`{}`", p.name));
    let least = if function.variadic().is_some() { "at least " } else { "" };
    let message = format!("missing argument {missing} in call to `{}`", call.name);
    error("hcl-argument-count", message, call.close_span)
        .note(format!("expected {least}{}", arguments(function.arity(), given)))
        .note(signature(call.name, function))
}

pub(crate) fn too_many_arguments(
    function: &Function,
    call: &Call,
    given: usize,
    span: Span,
) -> Diagnostic {
    error("hcl-argument-count", format!("too many arguments in call to `{}`", call.name), span)
        .note(format!("expected {}", arguments(function.arity(), given)))
        .note(signature(call.name, function))
}

fn arguments(count: usize, given: usize) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{count} argument{plural}, found {given}")
}

pub(crate) fn signature(name: Key, function: &Function) -> String {
    let mut names: Vec<String> = (0..function.arity())
        .filter_map(|at| function.parameter(at))
        .map(|parameter| parameter.name.to_owned())
        .collect();
    names.extend(function.variadic().map(|parameter| format!("{}...", parameter.name)));
    format!("the signature is `{name}({})`", names.join(", "))
}

pub(crate) fn argument_type(
    call: &Call,
    parameter: &Parameter<'_>,
    value: &Value,
    why: &ConvertError,
    span: Span,
) -> Diagnostic {
    let (name, wanted) = (call.name, parameter.ty.to_type().constraint_name());
    let message = format!(
        "invalid argument `{}` to `{name}`: expected {wanted}, found {}",
        parameter.name,
        kind_of(value)
    );
    because(error("hcl-argument-value", message, span), value, value.marks(), why)
}

const MAX_CALL_LABELS: usize = 3;

/// Adds the call site to an error from an expression that a function evaluated.
pub(crate) fn within_call(cause: Diagnostic, call: &Call) -> Diagnostic {
    if cause.labels.len() >= MAX_CALL_LABELS {
        return cause;
    }
    cause.label(call.name_span, format!("in this call to `{}`", call.name))
}

/// Values may only be shown if no argument is marked.
pub(crate) fn call_failed(
    call: &Call,
    why: &FunctionError,
    parameter: Option<&str>,
    span: Span,
    show_values: bool,
) -> Diagnostic {
    let found = if let Some(parameter) = parameter {
        let message = format!("invalid argument `{parameter}` to `{}`: {}", call.name, why.message);
        error(why.code.unwrap_or("hcl-argument-value"), message, span)
    } else {
        let message = format!("`{}` failed: {}", call.name, why.message);
        error(why.code.unwrap_or("hcl-function-failed"), message, span)
    };
    let found = if why.path.is_empty() || !show_values {
        found
    } else {
        found.note(format!("at `{}`", why.path))
    };
    let found = match &why.detail {
        Some(detail) if show_values => found.note(detail.clone()),
        _ => found,
    };
    match &why.hint {
        Some(hint) => found.hint(hint.clone()),
        None => found,
    }
}
