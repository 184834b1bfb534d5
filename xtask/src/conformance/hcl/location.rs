//! Source locations in native syntax and JSON.

use std::ops::Range;

use serde_json::{Value, json};
use strata_syntax::{Position, Positions, Tree, json as hcl_json};
use unicode_segmentation::UnicodeSegmentation;

/// A location as the vectors record it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Location {
    pub(super) line: u64,
    pub(super) column: u64,
    pub(super) byte: u64,
}

impl Location {
    /// Reads `{"line", "column", "byte"}`.
    pub(super) fn read(value: &Value) -> Option<Self> {
        let field = |name: &str| value.get(name)?.as_u64();
        Some(Self { line: field("line")?, column: field("column")?, byte: field("byte")? })
    }
}

/// Returns the start of the first error in a vector's `errors` list.
pub(super) fn first_location(errors: &[Value]) -> Option<Location> {
    Location::read(&errors.first()?["start"])
}

/// Compares the location of the first error, ignoring the column unless `columns` is set.
pub(super) fn same_first_error(
    found: Option<Location>,
    recorded: &Value,
    columns: bool,
) -> Result<(), String> {
    let expected = Location::read(recorded);
    let same = match (found, expected) {
        (Some(f), Some(w)) => {
            f.line == w.line && f.byte == w.byte && (f.column == w.column || !columns)
        }
        (found, expected) => found.is_none() == expected.is_none(),
    };
    if same { Ok(()) } else { Err(format!("first error at {found:?}, recorded {expected:?}")) }
}

pub(super) fn first_error(tree: &Tree) -> Option<Location> {
    let at = Positions::new(tree).at(tree.errors().first()?.start);
    Some(location(at))
}

/// Converts byte offsets to lines and columns.
pub(super) enum Locator<'t> {
    Native(Positions<'t>),
    Json(hcl_json::Positions<'t>),
}

impl<'t> Locator<'t> {
    /// Counts from the location in `start`, or from the start of the file if it is null.
    pub(super) fn of_tree(tree: &'t Tree, start: &Value) -> Self {
        let origin = Location::read(start).map_or(Position::START, |location| Position {
            line: location.line as u32,
            column: location.column as u32,
            byte: location.byte as u32,
        });
        Self::Native(Positions::from_origin(tree, origin))
    }

    pub(super) fn location(&mut self, offset: usize) -> Location {
        let at = match self {
            Self::Native(positions) => positions.at(offset as u32),
            Self::Json(positions) => positions.at(offset),
        };
        location(at)
    }

    /// `[line, column, byte, line, column, byte]`
    pub(super) fn range(&mut self, range: &Range<usize>) -> Value {
        let (start, end) = (self.location(range.start), self.location(range.end));
        json!([start.line, start.column, start.byte, end.line, end.column, end.byte])
    }

    /// Locates a range inside a JSON string like the reference, which starts at the opening quote
    /// and counts in the unescaped string.
    pub(super) fn range_in_string(
        &mut self,
        string: hcl_json::Value<'_>,
        range: &Range<usize>,
    ) -> Value {
        let begin = self.location(string.range().start);
        let file = string.document().text();
        let mut numbers = Vec::new();
        for at in [range.start, range.end] {
            let written = file.get(string.range().start + 1..at).unwrap_or_default();
            let before = hcl_json::parse(format!("\"{written}\""));
            let before = before.root().as_str().unwrap_or_default().into_owned();
            let (lines, last) = match before.rsplit_once('\n') {
                Some((first, last)) => (first.matches('\n').count() as u64 + 1, last),
                None => (0, before.as_str()),
            };
            let column = if lines == 0 { begin.column } else { 1 };
            let columns = last.graphemes(true).count() as u64;
            numbers.extend([
                begin.line + lines,
                column + columns,
                begin.byte + before.len() as u64,
            ]);
        }
        json!(numbers)
    }
}

pub(super) fn first_json_error(document: &hcl_json::Document) -> Option<Location> {
    let error = document.errors().first()?;
    Some(location(hcl_json::Positions::new(document).of_error(error)))
}

fn location(at: Position) -> Location {
    Location { line: at.line.into(), column: at.column.into(), byte: at.byte.into() }
}
