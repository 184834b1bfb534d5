//! Modifier arguments, as in `@flatten:{"deep":true}`.

use super::limits::Budget;
use super::node::{JsonNode, Shape};
use super::query::truth;
use super::scan::Raw;

/// The options of `@pretty`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Layout {
    pub(super) sort_keys: bool,
    /// One level of indentation.
    pub(super) indent: Box<str>,
    pub(super) prefix: Box<str>,
    /// The maximum width of a single-line array. Zero or less disables single-line arrays.
    pub(super) width: i64,
}

impl Default for Layout {
    fn default() -> Self {
        Self { sort_keys: false, indent: "  ".into(), prefix: "".into(), width: 80 }
    }
}

impl Layout {
    pub(super) fn parse(argument: &str) -> Self {
        let mut layout = Self::default();
        each(argument, |key, value| match key {
            "sortKeys" => layout.sort_keys = truth(&value) == Some(true),
            "indent" => layout.indent = spaces(&value),
            "prefix" => layout.prefix = spaces(&value),
            "width" => layout.width = whole(&value),
            _ => {}
        });
        layout
    }
}

/// Whether the argument enables a flag, as in `{"deep":true}`.
pub(super) fn switch(argument: &str, name: &str) -> bool {
    let mut on = false;
    each(argument, |key, value| {
        if key == name {
            on = truth(&value) == Some(true);
        }
    });
    on
}

/// Calls `set` for each member if the argument is an object.
fn each(argument: &str, mut set: impl FnMut(&str, Shape<'_>)) {
    // The argument is part of a path, so it is too short to exceed a limit.
    let budget = Budget::default();
    let node = JsonNode::Text(Raw::Borrowed(argument)).trim_to_value();
    for (key, value) in node.members(&budget).unwrap_or_default() {
        set(&key.key_text(), value.shape(&budget));
    }
}

/// Keeps only whitespace; other characters cannot be used for indentation.
fn spaces(value: &Shape<'_>) -> Box<str> {
    match value {
        Shape::String(text) => text
            .chars()
            .filter(|c| matches!(c, ' ' | '\t' | '\n' | '\r'))
            .collect::<String>()
            .into(),
        _ => "".into(),
    }
}

fn whole(value: &Shape<'_>) -> i64 {
    match value {
        Shape::Number(n) => *n as i64,
        Shape::Bool(true) => 1,
        Shape::String(text) => text.parse().unwrap_or(0),
        _ => 0,
    }
}
