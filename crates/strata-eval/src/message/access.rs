//! Variables, attributes and indexes.

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_value::{Key, Kind, Marks, Type, Value};

use super::{because, error, kind_of};
use crate::Scope;
use crate::evaluate::IndexProblem;

/// `is_whole` is true if no attribute or index follows the name.
pub(crate) fn unknown_variable(
    scope: &Scope<'_>,
    name: Key,
    is_whole: bool,
    span: Span,
) -> Diagnostic {
    let text = name.to_string();
    let in_quotes = |found: Diagnostic| {
        if is_whole {
            return found.hint(format!("for a string, use quotes: \"{text}\""));
        }
        found
    };
    if !scope.allows_variables() {
        let found = error("hcl-variables-not-allowed", "variables are not allowed here", span);
        return match constant(&text).filter(|_| is_whole) {
            Some(constant) => found.hint(format!("write `{constant}`")),
            // This is data, in which the word may be a secret.
            None if is_whole => found.hint("for a string, put the word in quotes"),
            None => found,
        };
    }
    let found = error("hcl-unknown-variable", format!("unknown variable `{name}`"), span);
    if is_whole {
        if let Some(constant) = constant(&text) {
            return found.hint(format!("write `{constant}`"));
        }
        if matches!(&*text, "string" | "number" | "bool" | "any") {
            return found
                .note(format!("`{name}` is a type, not a value"))
                .hint(format!("use types in `variable` blocks or in `convert(…, {name})`"));
        }
    }
    let names = scope.variable_names();
    if let Some(close) = did_you_mean(&text, names.iter().copied()) {
        return found.hint(format!("did you mean `{close}`?"));
    }
    match names.as_slice() {
        [] => in_quotes(found.note("no variables are defined")),
        names if names.len() <= 12 => {
            let names: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
            found.note(format!("available variables: {}", names.join(", ")))
        }
        _ => in_quotes(found),
    }
}

/// Stands for the error of a step where `try` or `can` discards it.
pub(crate) fn discarded(span: Span) -> Diagnostic {
    error("hcl-invalid-index", "the value has no such part", span)
}

/// Maps a YAML, Python, Ruby or JavaScript constant to its HCL spelling.
fn constant(name: &str) -> Option<&'static str> {
    Some(match name.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => "true",
        "false" | "no" | "off" => "false",
        "null" | "nil" | "none" | "undefined" => "null",
        _ => return None,
    })
}

pub(crate) fn no_attribute(value: &Value, marks: Marks, name: Key, span: Span) -> Diagnostic {
    let unsupported = |message: String| error("hcl-unsupported-attribute", message, span);
    let ty = value.ty();
    if value.is_null() {
        return error("hcl-null-value", "null has no attributes", span)
            .note(format!("cannot read `.{name}` because the value is null"))
            .hint(format!("provide a value, or use `try(….{name}, null)`"));
    }
    match (&ty, value.kind()) {
        (Type::Object(object), _) => {
            let names: Vec<&str> = object.iter().filter_map(|(key, _)| key.as_str()).collect();
            let found = unsupported(format!("the object has no attribute `{name}`"));
            suggest(found, name, &names, "attribute", marks)
        }
        (Type::Map(_), Kind::Map(map)) => {
            let names: Vec<&str> = map.iter().filter_map(|entry| entry.key.as_str()).collect();
            let found = unsupported(format!("the map has no key `{name}`"));
            suggest(found, name, &names, "key", marks)
                .hint(format!("if the key is optional, use `lookup(…, \"{name}\", null)`"))
        }
        (Type::List(element) | Type::Set(element), _) if matches!(&**element, Type::Object(object) if object.get(name).is_some()) =>
        {
            let which = if matches!(ty, Type::List(_)) { "list" } else { "set" };
            let found = unsupported(format!(
                "`{name}` is an attribute of the elements, not of the {which}"
            ));
            if matches!(ty, Type::List(_)) {
                found.hint(format!("write `[0].{name}` for one element, or `[*].{name}` for all"))
            } else {
                found.hint(format!("write `[*].{name}` for all elements"))
            }
        }
        (Type::List(_) | Type::Tuple(_) | Type::Set(_), _) => {
            unsupported(format!("a value of type {} has no attributes", kind_of(value)))
                .hint("write `[0]` for one element, or `[*]` for all")
        }
        _ => unsupported(format!("a value of type {} has no attributes", kind_of(value)))
            .note("only objects and maps have attributes"),
    }
}

fn suggest(error: Diagnostic, name: Key, names: &[&str], what: &str, marks: Marks) -> Diagnostic {
    if !marks.is_empty() {
        return error;
    }
    let text = name.to_string();
    if let Some(close) = did_you_mean(&text, names.iter().copied()) {
        return error.hint(format!("did you mean `{close}`?"));
    }
    if names.is_empty() {
        return error.note(format!("it has no {what}s"));
    }
    let mut listed: Vec<String> = names.iter().take(8).map(|name| format!("`{name}`")).collect();
    if names.len() > listed.len() {
        listed.push(format!("and {} more", names.len() - listed.len()));
    }
    error.note(format!("available {what}s: {}", listed.join(", ")))
}

pub(crate) fn no_element(
    value: &Value,
    marks: Marks,
    key: &Value,
    key_marks: Marks,
    problem: &IndexProblem,
    span: Span,
) -> Diagnostic {
    let wrong = |message: String| error("hcl-invalid-index", message, span);
    match problem {
        IndexProblem::NullCollection => error("hcl-null-value", "cannot index null", span)
            .hint("provide a value, or use `try(…, null)`"),
        IndexProblem::NullKey => error("hcl-null-value", "an index cannot be null", span),
        IndexProblem::Key(why) => {
            let found =
                wrong(format!("cannot use a value of type {} as an index here", kind_of(key)));
            because(found, key, key_marks, why)
        }
        IndexProblem::Fraction => {
            wrong("an index must be a whole number".to_owned()).hint("round it with `floor(…)`")
        }
        IndexProblem::Negative => wrong("an index cannot be negative".to_owned())
            .hint("to count from the end, use `element(list, length(list) - 1)`"),
        IndexProblem::OutOfRange(0) => wrong("the collection is empty".to_owned()),
        IndexProblem::OutOfRange(len) => {
            let plural = if *len == 1 { "" } else { "s" };
            wrong("index out of range".to_owned()).note(format!(
                "the collection has {len} element{plural}, so the last index is {}",
                len - 1
            ))
        }
        IndexProblem::NumberIntoObject => wrong("cannot index an object by number".to_owned())
            .hint("use an attribute name, or index `values(…)`"),
        IndexProblem::Missing => {
            let names: Vec<&str> = value
                .as_map()
                .map_or_default(|map| map.iter().filter_map(|entry| entry.key.as_str()).collect());
            let found = wrong("the key was not found".to_owned());
            match (key.as_str(), key_marks.is_empty()) {
                (Some(text), true) => {
                    let found = found.note(format!("the key is {text:?}"));
                    suggest(found, Key::new(text), &names, "key", marks)
                }
                _ => found,
            }
        }
        IndexProblem::Set => wrong("cannot index a set, because sets are unordered".to_owned())
            .hint("use `for`, or `tolist(…)` if the order does not matter"),
        IndexProblem::NoElements => {
            wrong(format!("cannot index a value of type {}", kind_of(value)))
                .note("only lists, tuples, maps and objects can be indexed")
        }
    }
}

pub(crate) fn splat_of_null(span: Span, marker: Span) -> Diagnostic {
    error("hcl-null-value", "cannot apply a splat to a null list", span)
        .label(marker, "splat applied here")
        .hint("provide a fallback, for example `coalescelist(…, [])`")
}

pub(crate) fn splat_types(span: Span, marker: Span) -> Diagnostic {
    error("hcl-splat-types", "the splat produces elements of different types", span)
        .label(marker, "splat applied here")
        .note("a splat over a list produces a list, whose elements must all have the same type")
        .hint("use a `for` expression, which produces a tuple")
}
