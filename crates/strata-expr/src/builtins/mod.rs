//! Built-in functions. Those that take a predicate are in `evaluate::predicate`.

mod bits;
pub(crate) mod check;
mod dates;
mod json;
mod lists;
mod maps;
mod numbers;
mod text;

use strata_value::{Kind, Seq, Value};

use crate::Type;
use crate::evaluate::{Budget, Num, describe};
use crate::parser::{PREDICATES, Predicate};
use crate::value::as_bytes;

use check::Check;

#[derive(Debug)]
pub(crate) struct Builtin {
    pub(crate) name: &'static str,
    /// How deeply the arguments are unmarked before the call.
    pub(crate) access: Access,
    check: Check,
    pub(crate) call: fn(&mut Context<'_>, &[Value]) -> Outcome,
}

/// A value or a one-line error message.
pub(crate) type Outcome = Result<Value, String>;

/// How deeply a function inspects its arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    /// Only the top level. Elements keep their marks.
    Shallow,
    /// Every nested value.
    Deep,
}

/// The evaluation state available to a built-in function.
pub(crate) struct Context<'e> {
    pub(crate) budget: &'e mut Budget,
    /// Set if any argument is not a literal. It could be a secret, so errors quote no arguments.
    pub(crate) hidden: bool,
    /// Nanoseconds since the Unix epoch.
    pub(crate) now: Option<i128>,
}

impl Context<'_> {
    /// Quotes an argument for an error message, unless it could be a secret.
    fn quote(&self, text: &str) -> String {
        if self.hidden {
            return "the string".to_owned();
        }
        match text.char_indices().nth(60) {
            Some((at, _)) => format!("\"{}…\"", &text[..at]),
            None => format!("\"{text}\""),
        }
    }
}

const TABLES: [&[Builtin]; 7] = [
    text::TABLE,
    numbers::TABLE,
    lists::TABLE,
    maps::TABLE,
    json::TABLE,
    bits::TABLE,
    dates::TABLE,
];

pub(crate) fn named(name: &str) -> Option<&'static Builtin> {
    TABLES.into_iter().flatten().find(|function| function.name == name)
}

/// Includes the functions that take a predicate.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    let plain = TABLES.into_iter().flatten().map(|function| function.name);
    PREDICATES.into_iter().map(|(name, _)| name).chain(plain)
}

pub(crate) fn is_function(name: &str) -> bool {
    named(name).is_some() || Predicate::of(name).is_some()
}

impl Builtin {
    /// Returns the result type for these argument types.
    pub(crate) fn check(&self, arguments: &[Type]) -> Result<Type, String> {
        self.check.run(self.name, arguments)
    }
}

fn text<'v>(name: &str, value: &'v Value) -> Result<&'v str, String> {
    value.as_str().ok_or_else(|| type_error(name, "a string", value))
}

fn integer(name: &str, value: &Value) -> Result<i64, String> {
    match Num::of(value.kind()) {
        Some(n) if !n.is_float() => Ok(n.int()),
        _ => Err(type_error(name, "an integer", value)),
    }
}

fn elements(name: &str, value: &Value) -> Result<Seq, String> {
    if let Some(seq) = value.as_seq() {
        return Ok(seq.clone());
    }
    match as_bytes(value) {
        Some(bytes) => {
            Ok(Seq::new(bytes.iter().map(|byte| Value::int(i64::from(*byte))).collect()))
        }
        None => Err(type_error(name, "an array", value)),
    }
}

fn type_error(name: &str, wanted: &str, value: &Value) -> String {
    let kind = value.kind();
    let hint = if matches!(kind, Kind::Null) { "; provide a default with `x ?? …`" } else { "" };
    format!("`{name}` takes {wanted}, not {}{hint}", describe(kind))
}
