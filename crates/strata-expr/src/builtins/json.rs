//! JSON functions.

use strata_value::json::grammar::{self, Builder, Extensions, SyntaxError};
use strata_value::{Entry, Map, Origin, Value};

use super::check::{Check, Param};
use super::{Access, Builtin, Context, Outcome, text};
use crate::evaluate::Budget;
use crate::value::json_within;

/// The maximum nesting depth that `fromJSON` accepts. Deeper JSON is an error.
const MAX_DEPTH: usize = 127;

pub(super) const TABLE: &[Builtin] = &[
    Builtin {
        name: "toJSON",
        access: Access::Deep,
        check: Check::Lists(&[&[Param::Any]], Param::Text),
        call: |cx, arguments| json_within(&arguments[0], Some(2), cx.budget).map(Value::string),
    },
    Builtin {
        name: "fromJSON",
        access: Access::Deep,
        check: Check::Lists(&[&[Param::Text]], Param::Any),
        call: from_json,
    },
];

fn from_json(cx: &mut Context<'_>, arguments: &[Value]) -> Outcome {
    let text = text("fromJSON", &arguments[0])?;
    cx.budget.text(text.len())?;
    grammar::parse(text, Extensions::default(), MAX_DEPTH, &mut Decoder { text, budget: cx.budget })
}

/// Builds values as Go does: every number is a float, and the last duplicate key wins.
struct Decoder<'a> {
    text: &'a str,
    budget: &'a mut Budget,
}

impl Decoder<'_> {
    /// Reports only the location, because the string may be a secret.
    fn invalid(&self, at: usize) -> String {
        let (line, column) =
            self.text.bytes().take(at).fold((1usize, 1usize), |(line, column), byte| {
                if byte == b'\n' { (line + 1, 1) } else { (line, column + 1) }
            });
        format!("invalid JSON at line {line}, column {column}")
    }
}

impl Builder for Decoder<'_> {
    type Error = String;

    fn error(&self, error: SyntaxError) -> String {
        self.invalid(error.offset)
    }

    fn origin(&self, _: usize) -> Origin {
        Origin::NONE
    }

    fn number(&mut self, literal: &str, _: bool, at: usize) -> Outcome {
        strata_go::strconv::parse_float(literal).map(Value::float).ok_or_else(|| self.invalid(at))
    }

    fn object(&mut self, entries: Vec<Entry>) -> Outcome {
        Ok(Value::map(Map::new(entries)))
    }

    fn on_value(&mut self, _: usize) -> Result<(), String> {
        self.budget.elements(1)
    }
}
