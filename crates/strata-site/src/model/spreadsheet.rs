//! CSV (RFC 4180) for spreadsheets, as the command line and the explorer write it.

use std::io::{self, Write};

use strata_value::Value;
use strata_value::opaque::is_placeholder;

use super::State;
use super::records::{SENSITIVE, json};

/// What a table has for a value that Strata cannot know.
pub const UNKNOWN: &str = "(unknown)";

/// Whether a value only stands for one that Terraform computes.
pub fn is_unknown(value: &Value) -> bool {
    value.as_str().is_some_and(is_placeholder)
}

/// Replaces each [unknown](is_unknown) part of a value with the text [`UNKNOWN`].
pub fn with_unknown_parts(value: &Value) -> Value {
    value.map_leaves(|leaf| is_unknown(leaf).then(|| Value::string(UNKNOWN)))
}

/// The text of one cell, which no spreadsheet runs or reads as another value.
#[derive(Clone, Default)]
pub struct Cell(String);

/// Writes rows of equal length.
pub struct CsvWriter<W: Write>(csv::Writer<W>);

impl<W: Write> CsvWriter<W> {
    pub fn new(out: W) -> Self {
        Self(csv::Writer::from_writer(out))
    }

    pub fn write_row(&mut self, row: impl IntoIterator<Item = Cell>) -> io::Result<()> {
        Ok(self.0.write_record(row.into_iter().map(|cell| cell.0))?)
    }

    /// Writes what is left in the buffer.
    pub fn finish(mut self) -> io::Result<()> {
        self.0.flush()
    }
}

impl Cell {
    pub fn count(count: usize) -> Self {
        Self(count.to_string())
    }

    /// Writes the result of a lookup. If it `is_in_doubt`, the cell starts with `(unknown)`.
    pub fn of_result(state: &State, is_in_doubt: bool) -> Self {
        match state {
            State::Value(value) if is_in_doubt && !is_unknown(value) => {
                Self(format!("{UNKNOWN} {}", Self::from(state).0))
            }
            State::Missing if is_in_doubt => Self(UNKNOWN.to_owned()),
            _ => Self::from(state),
        }
    }

    /// Lists some items with commas between them.
    pub fn joined(all: impl IntoIterator<Item: ToString>) -> Self {
        let texts: Vec<_> = all.into_iter().map(|item| item.to_string()).collect();
        Self::from(texts.join(", ").as_str())
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self(as_text(&strata_diagnostics::one_line(text)))
    }
}

/// A value is JSON, but a string needs no quotes if it cannot be taken for anything else.
impl From<&State> for Cell {
    fn from(state: &State) -> Self {
        let value = match state {
            State::Value(value) if is_unknown(value) => return Self(UNKNOWN.to_owned()),
            State::Value(value) if value.marks().is_empty() => &with_unknown_parts(value),
            State::Value(_) => return Self(SENSITIVE.to_owned()),
            State::Missing => return Self::default(),
            State::Unknown => return Self(UNKNOWN.to_owned()),
            State::Failed(_) => return Self("(fails)".to_owned()),
        };
        match value.as_str() {
            Some(text) if is_plain_text(text) => Self::from(text),
            _ if value.as_number().is_some() => Self(json(value)),
            _ => Self::from(json(value).as_str()),
        }
    }
}

fn is_plain_text(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || first == '/')
        && strata_diagnostics::one_line(text) == text
        && !["true", "false", "null"].iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Keeps a spreadsheet from running a cell such as `=A1`, and from turning `0755` or `1-2` into a number or a date.
///
/// It takes a cell as text after an apostrophe. So text gets one unless its first character already rules that out.
fn as_text(text: &str) -> String {
    let mut guarded = String::with_capacity(text.len() + 1);
    if text.starts_with(|first: char| !first.is_alphabetic() && !"\"[{/_".contains(first)) {
        guarded.push('\'');
    }
    // Where the separator is a semicolon or a tab, a further cell starts after one.
    let mut may_start_cell = false;
    for character in text.chars() {
        if may_start_cell && "=+-@".contains(character) {
            guarded.push('\'');
        }
        guarded.push(character);
        may_start_cell =
            ";\t\r\n".contains(character) || may_start_cell && " \"".contains(character);
    }
    guarded
}

#[cfg(test)]
mod tests {
    use super::as_text;

    #[test]
    fn no_cell_is_a_formula_or_a_number() {
        for text in ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", "0755", "1-2", "(1)", "＝1"] {
            assert!(as_text(text).starts_with('\''), "{text}");
        }
        assert_eq!(as_text("a;=1;\" @b;c"), "a;'=1;\" '@b;c");
        for text in ["web1", "\"=1\"", "[1,-2]", "/etc/a-b", ""] {
            assert_eq!(as_text(text), text);
        }
    }
}
