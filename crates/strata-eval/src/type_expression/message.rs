//! Diagnostics for type expressions.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_value::{ConvertError, Key};

pub(super) enum ErrorKind {
    NotAType,
    UnknownType(String),
    AnyInExact,
    /// A primitive type used as a call, such as `string(…)`.
    NeedsNoArguments(String),
    /// A type constructor without exactly one argument.
    NeedsArgument(String),
    NoElementTypes,
    NoAttributeTypes,
    InvalidName,
    /// Holds the location of the first declaration.
    Duplicate(Key, Span),
    OptionalElsewhere,
    OptionalInExact,
    OptionalWithoutType,
    OptionalWithTooMany,
    DefaultInConstraint,
    Default(ConvertError),
}

/// Each type name with an example of its use.
const TYPES: [(&str, &str); 8] = [
    ("bool", "bool"),
    ("list", "list(string)"),
    ("map", "map(string)"),
    ("number", "number"),
    ("object", "object({ name = string })"),
    ("set", "set(string)"),
    ("string", "string"),
    ("tuple", "tuple([string, number])"),
];

pub(super) fn diagnostic(kind: ErrorKind, at: Span, own_type: (&str, &str)) -> Diagnostic {
    let invalid = |message: String| Diagnostic::error("hcl-type-invalid", message).at(at, "");
    match kind {
        ErrorKind::NotAType => invalid("expected a type".to_owned()).hint(
            "write a type such as `string`, `number`, `bool`, `list(string)` or `object({ name = string })`, with no surrounding quotes or parentheses",
        ),
        ErrorKind::UnknownType(name) => {
            invalid(format!("unknown type `{name}`")).hint(suggestion(&name, own_type))
        }
        ErrorKind::AnyInExact => invalid("`any` is not allowed in an exact type".to_owned())
            .hint("use a concrete type such as `string` or `list(number)`"),
        ErrorKind::NeedsNoArguments(name) => invalid(format!("the type `{name}` takes no arguments"))
            .hint(format!("write `{name}` without parentheses")),
        ErrorKind::NeedsArgument(name) => {
            let what = match &*name {
                "object" => "the types of its attributes",
                "tuple" => "the types of its elements",
                _ => "the type of its elements",
            };
            invalid(format!("`{name}` takes one argument: {what}"))
                .hint(format!("for example `{}`", usage(&name)))
        }
        ErrorKind::NoElementTypes => invalid("`tuple` takes a list of types".to_owned())
            .hint(format!("put them in brackets, for example `{}`", usage("tuple"))),
        ErrorKind::NoAttributeTypes => invalid("`object` takes a map of attribute types".to_owned())
            .hint(format!("put them in braces, for example `{}`", usage("object"))),
        ErrorKind::InvalidName => invalid("an attribute name in an object type must be an identifier".to_owned())
            .hint("remove any quotes or parentheses, for example `name = string`"),
        ErrorKind::Duplicate(name, first) => {
            Diagnostic::error("hcl-type-duplicate", format!("the attribute `{name}` is declared twice"))
                .at(at, "declared again here")
                .label(first, "first declared here")
                .hint("rename or remove one of them")
        }
        ErrorKind::OptionalElsewhere => {
            invalid("only object attributes can be `optional`".to_owned())
                .hint("remove `optional`, or use it as in `object({ name = optional(string) })`")
        }
        ErrorKind::OptionalInExact => {
            invalid("`optional` is not allowed in an exact type".to_owned())
                .hint("remove `optional`")
        }
        ErrorKind::OptionalWithoutType => invalid("`optional` requires a type".to_owned())
            .hint("for example `optional(string)`"),
        ErrorKind::OptionalWithTooMany => {
            invalid("`optional` takes at most two arguments: a type and a default".to_owned())
                .hint("for example `optional(string, \"text\")`; put a list default in brackets")
        }
        ErrorKind::DefaultInConstraint => {
            invalid("defaults are not allowed here".to_owned())
                .hint("write `optional(type)`, which defaults to null")
        }
        ErrorKind::Default(error) => {
            let mut diagnostic =
                Diagnostic::error("hcl-type-default", format!("the default has the wrong type: {}", error.problem()))
                    .at(at, "");
            if !error.path().is_empty() {
                diagnostic = diagnostic.path(error.path().to_string());
            }
            diagnostic.hint = error.problem().hint();
            diagnostic
        }
    }
}

fn suggestion(name: &str, own_type: (&str, &str)) -> String {
    let types: BTreeMap<&str, &str> = TYPES.into_iter().chain([own_type]).collect();
    let names: Vec<&str> = types.keys().copied().collect();
    let meant = other_name(name).or_else(|| did_you_mean(name, names.iter().copied()));
    match meant.and_then(|meant| types.get(meant)) {
        Some(usage) => format!("did you mean `{usage}`?"),
        None => format!("available types: `{}`", names.join("`, `")),
    }
}

/// Maps type names from other languages to HCL's.
fn other_name(name: &str) -> Option<&'static str> {
    match name.to_ascii_lowercase().as_str() {
        "str" | "text" => Some("string"),
        "int" | "integer" | "float" | "double" | "num" => Some("number"),
        "boolean" => Some("bool"),
        "array" | "slice" => Some("list"),
        "dict" | "hash" => Some("map"),
        "struct" => Some("object"),
        "dynamic" => Some("any"),
        _ => None,
    }
}

fn usage(name: &str) -> &str {
    TYPES.iter().find(|(known, _)| *known == name).map_or(name, |(_, usage)| usage)
}
