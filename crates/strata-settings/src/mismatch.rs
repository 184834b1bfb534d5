//! The error of deserializing. It collects its location and its path on the way out.

use std::fmt;

use serde::de::{self, Expected, Unexpected};
use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, did_you_mean};
use strata_value::{Origin, Path, Step};

const TYPE: Code = "settings-type";

/// A value that does not fit its type. Unlike serde's own messages, it never quotes the value.
#[derive(Debug)]
pub(crate) struct Mismatch {
    diagnostic: Box<Diagnostic>,
    /// The origin of the innermost value that has one.
    origin: Origin,
    /// The path, innermost step first.
    steps: Vec<Step>,
}

impl Mismatch {
    pub(crate) fn encrypted() -> Self {
        let error = Diagnostic::error("settings-secret", "the value is encrypted");
        error.hint("decrypt the file with `sops`, or set the value in a higher layer").into()
    }

    /// Records that the error is in the member at `step`, which was written at `origin`.
    pub(crate) fn inside(mut self, step: Step, origin: Origin) -> Self {
        self.steps.push(step);
        self.origin = self.origin.or(origin);
        self
    }

    pub(crate) const fn origin(&self) -> Origin {
        self.origin
    }

    pub(crate) fn into_diagnostic(self) -> Diagnostic {
        let error = self.diagnostic.at(span(self.origin), "");
        let path: Path = self.steps.into_iter().rev().collect();
        if path.is_empty() { error } else { error.path(path.to_string()) }
    }
}

impl From<Diagnostic> for Mismatch {
    fn from(diagnostic: Diagnostic) -> Self {
        Self { diagnostic: Box::new(diagnostic), origin: Origin::NONE, steps: Vec::new() }
    }
}

impl de::Error for Mismatch {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Diagnostic::error(TYPE, message.to_string()).into()
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let expected = expected.to_string();
        let message = format!("expected {}, found {}", in_words(&expected), kind_of(found));
        let error = Diagnostic::error(TYPE, message);
        match (found, &*expected) {
            (Unexpected::Map | Unexpected::Seq | Unexpected::Unit, _) => error.into(),
            (_, "a string") => error.hint("put it in quotes").into(),
            _ => error.into(),
        }
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let found = kind_of(found);
        Self::custom(format_args!("expected {expected}, found {found} that does not fit"))
    }

    fn unknown_variant(_: &str, expected: &'static [&'static str]) -> Self {
        Self::custom(format_args!("expected one of `{}`", expected.join("`, `")))
    }

    fn unknown_field(key: &str, expected: &'static [&'static str]) -> Self {
        let error = Diagnostic::error(TYPE, format!("unknown key `{key}`"));
        match did_you_mean(key, expected.iter().copied()) {
            Some(meant) => error.hint(format!("did you mean `{meant}`?")).into(),
            None => error.into(),
        }
    }

    fn missing_field(key: &'static str) -> Self {
        Self::custom(format_args!("no layer sets the key `{key}`"))
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.diagnostic.message)
    }
}

impl std::error::Error for Mismatch {}

/// Replaces the names of Rust's types, which mean nothing to the person who edits the file.
fn in_words(expected: &str) -> &str {
    match expected {
        "u8" | "u16" | "u32" | "u64" | "u128" | "usize" | "i8" | "i16" | "i32" | "i64" | "i128"
        | "isize" => "an integer",
        "f32" | "f64" => "a number",
        "a sequence" => "a list",
        _ if expected.starts_with("struct ") => "a map",
        _ => expected,
    }
}

const fn kind_of(found: Unexpected<'_>) -> &'static str {
    match found {
        Unexpected::Bool(_) => "a boolean",
        Unexpected::Unsigned(_) | Unexpected::Signed(_) => "an integer",
        Unexpected::Float(_) => "a float",
        Unexpected::Char(_) | Unexpected::Str(_) => "a string",
        Unexpected::Unit | Unexpected::Option => "null",
        Unexpected::Seq => "a list",
        Unexpected::Map => "a map",
        _ => "a value",
    }
}
