//! Exceeded limits.

use strata_diagnostics::{Diagnostic, Span};

use strata_value::BigNumber;

use super::error;
use crate::limits::{MAX_CALLS, MAX_SPLATS, MAX_STEPS, MAX_TEXT, MAX_VALUE_DEPTH};

const CODE: &str = "hcl-limit";

pub(crate) fn too_many_steps(span: Span) -> Diagnostic {
    error(CODE, "the evaluation takes too many steps", span)
        .note(format!(
            "the limit is {MAX_STEPS} steps; each operation and each value that a function visits is one step"
        ))
        .hint("use smaller collections, or split the work across several attributes")
}

pub(crate) fn interrupted(span: Span) -> Diagnostic {
    error("hcl-interrupted", "the evaluation was interrupted here", span)
}

pub(crate) fn too_much_memory(span: Span) -> Diagnostic {
    let most = MAX_TEXT / (1024 * 1024);
    error(CODE, format!("the evaluation needs more than {most} MiB of memory"), span)
        .note("this counts all strings and collections, including temporary ones")
        .hint("use smaller collections, or split the work across several attributes")
}

pub(crate) fn too_large(span: Span) -> Diagnostic {
    error(CODE, format!("the value contains more than {MAX_STEPS} nested values"), span)
        .hint("look for a value that is duplicated at each level of nesting")
}

pub(crate) fn too_deep(span: Span) -> Diagnostic {
    error(CODE, format!("the value is nested deeper than {MAX_VALUE_DEPTH} levels"), span)
        .hint("look for a value that is repeatedly wrapped in a new collection")
}

pub(crate) fn too_many_splats(span: Span) -> Diagnostic {
    error(CODE, format!("splats are nested more than {MAX_SPLATS} levels deep"), span)
        .hint("use `for` expressions in separate attributes")
}

pub(crate) fn number_out_of_range(span: Span) -> Diagnostic {
    error(CODE, "the number is out of range", span)
        .note(format!("the maximum exponent is {}", BigNumber::MAX_EXPONENT))
        .hint("quote it if it is meant as a string")
}

pub(crate) fn too_many_calls(span: Span) -> Diagnostic {
    error(CODE, format!("templates are nested more than {MAX_CALLS} levels deep"), span)
        .hint("look for a template that evaluates itself")
}
