//! Objects, `for` expressions and templates.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{ConvertError, Key, Marks, Value};

use super::{because, error, kind_of};

pub(crate) fn ambiguous_key(span: Span) -> Diagnostic {
    error("hcl-object-key", "ambiguous key: this could be a reference or a literal name", span)
        .hint("write `(a.b) = …` for a reference, or `\"a.b\" = …` for a name that contains a dot")
}

pub(crate) fn null_key(span: Span, key: Span) -> Diagnostic {
    let found = error("hcl-object-key", "a key cannot be null", span);
    let found = if key == span { found } else { found.label(key, "this key is null") };
    found.hint("filter out null keys: `{ for … if key != null }`")
}

pub(crate) fn key_type(value: &Value, marks: Marks, why: &ConvertError, span: Span) -> Diagnostic {
    let message = format!("a key must be a string, found {}", kind_of(value));
    because(error("hcl-object-key", message, span), value, marks, why)
}

pub(crate) fn duplicate_property(name: Key, marks: Marks, places: (Span, Span)) -> Diagnostic {
    let message = if marks.is_empty() {
        format!("duplicate property `{name}`")
    } else {
        "duplicate property".to_owned()
    };
    error("hcl-duplicate-key", message, places.1)
        .label(places.0, "first set here")
        .hint("remove one of them")
}

pub(crate) fn for_over_null(span: Span) -> Diagnostic {
    error("hcl-null-value", "`for` cannot iterate over null", span)
        .hint("provide a fallback, for example `coalescelist(…, [])`")
}

pub(crate) fn for_over_scalar(value: &Value, _marks: Marks, span: Span) -> Diagnostic {
    let message = format!("`for` cannot iterate over a value of type {}", kind_of(value));
    error("hcl-for-collection", message, span)
        .note("`for` accepts lists, sets, tuples, maps and objects")
        .hint("write `[value]` for a single value, or use `split(…)` for the parts of a string")
}

pub(crate) fn for_condition_null(span: Span) -> Diagnostic {
    error("hcl-null-value", "the `for` condition is null", span)
        .note("a condition must be true or false")
        .hint("provide a fallback, for example `coalesce(…, false)`")
}

pub(crate) fn for_condition_type(
    value: &Value,
    marks: Marks,
    why: &ConvertError,
    span: Span,
) -> Diagnostic {
    let message = format!("the `for` condition must be a bool, found {}", kind_of(value));
    because(error("hcl-condition-type", message, span), value, marks, why)
}

pub(crate) fn for_key_null(span: Span) -> Diagnostic {
    error("hcl-object-key", "the `for` expression produces a null key", span)
        .hint("filter out null keys: `if … != null`")
}

pub(crate) fn for_duplicate_key(key: Key, marks: Marks, span: Span) -> Diagnostic {
    let message = if marks.is_empty() {
        format!("duplicate key {:?} in `for` expression", key.to_string())
    } else {
        "duplicate key in `for` expression".to_owned()
    };
    error("hcl-duplicate-key", message, span)
        .hint("add `...` after the value to group values by key")
}

pub(crate) fn null_in_template(span: Span) -> Diagnostic {
    error("hcl-template-value", "cannot interpolate null into a string", span)
        .hint("provide a fallback, for example `${coalesce(…, \"none\")}`")
}

pub(crate) fn not_text(value: &Value, marks: Marks, why: &ConvertError, span: Span) -> Diagnostic {
    let message = format!("cannot interpolate a value of type {} into a string", kind_of(value));
    because(error("hcl-template-value", message, span), value, marks, why)
}
