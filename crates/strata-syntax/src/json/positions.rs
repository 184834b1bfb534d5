//! Lines and columns in JSON, as Go HCL counts them.

use unicode_segmentation::UnicodeSegmentation;

use super::scanner::{Scanner, Token, TokenKind};
use super::{Document, ErrorKind, JsonError};
use crate::Position;

/// Converts byte offsets in a JSON document to lines and columns.
///
/// Outside strings, a tab takes two columns and a carriage return none. Inside strings, columns
/// count grapheme clusters, which break at quotes and backslashes. Calling [`Positions::at`] with
/// ascending offsets takes one pass over the text in total.
#[derive(Debug)]
pub struct Positions<'t> {
    text: &'t str,
    line_starts: Vec<u32>,
    /// The 0-based line of the previous query.
    line: usize,
    /// An offset on that line, outside any string. `columns` is the width before it.
    at: usize,
    columns: u32,
}

impl<'t> Positions<'t> {
    /// Creates a converter that starts at line 1, column 1.
    pub fn new(document: &'t Document) -> Self {
        let text = &**document.text();
        // Strings cannot span lines, so each line can be scanned independently.
        let ends = memchr::memchr_iter(b'\n', text.as_bytes()).map(|end| end as u32 + 1);
        let line_starts = std::iter::once(0).chain(ends).collect();
        Self { text, line_starts, line: 0, at: 0, columns: 0 }
    }

    /// Returns the position of an offset, clamped to the end of the text.
    pub fn at(&mut self, offset: usize) -> Position {
        self.position(offset, false)
    }

    /// Returns the position that Go HCL reports for an error. Inside a string, columns count bytes.
    pub fn of_error(&mut self, error: &JsonError) -> Position {
        let in_string = matches!(
            error.kind,
            ErrorKind::Escape | ErrorKind::UnicodeEscape | ErrorKind::UnclosedString
        );
        self.position(error.range.start, in_string)
    }

    fn position(&mut self, offset: usize, bytes: bool) -> Position {
        let offset = offset.min(self.text.len());
        let line = self.line_starts.partition_point(|start| *start as usize <= offset) - 1;
        if line != self.line || offset < self.at || bytes {
            self.line = line;
            self.at = self.line_starts[line] as usize;
            self.columns = 0;
        }
        let column = 1 + self.columns_to(offset, bytes);
        Position { line: line as u32 + 1, column, byte: offset as u32 }
    }

    fn columns_to(&mut self, offset: usize, bytes: bool) -> u32 {
        let mut scanner = Scanner::new(self.text.as_bytes(), self.at);
        loop {
            let token = scanner.next();
            if token.kind == TokenKind::End || token.start >= offset {
                return self.columns + self.blank(offset);
            }
            let before = self.columns + self.blank(token.start);
            // Scanning stops at an invalid token.
            if token.kind == TokenKind::Invalid || bytes && token.end >= offset {
                return before + (offset - token.start) as u32;
            }
            if token.end > offset {
                return before + width(token, &self.text.as_bytes()[token.start..offset]);
            }
            self.columns = before + width(token, &self.text.as_bytes()[token.range()]);
            self.at = token.end;
        }
    }

    /// Returns the width of the whitespace between `self.at` and `offset`.
    fn blank(&self, offset: usize) -> u32 {
        let blanks = self.text.as_bytes().get(self.at..offset).unwrap_or_default();
        let width = |b: &u8| match b {
            b'\t' => 2,
            b'\r' => 0,
            _ => 1,
        };
        blanks.iter().map(width).sum()
    }
}

/// Returns the width of a token or a prefix of it.
fn width(token: Token, bytes: &[u8]) -> u32 {
    if token.kind != TokenKind::String || bytes.is_ascii() {
        return bytes.len() as u32;
    }
    let text = String::from_utf8_lossy(bytes);
    let separators = text.bytes().filter(|b| matches!(b, b'"' | b'\\')).count();
    let pieces = text.split(['"', '\\']).map(|piece| piece.graphemes(true).count());
    (separators + pieces.sum::<usize>()) as u32
}

#[cfg(test)]
mod tests {
    use super::Positions;
    use crate::json::parse;

    #[test]
    fn columns_match_go_hcl() {
        let document = parse("{\t\"e\u{301}\\n\":\r\n\t 1}");
        let mut positions = Positions::new(&document);
        // The tab takes two columns, the accented e one, and the escape two.
        let columns: Vec<(u32, u32)> = [1, 2, 6, 8, 9, 10, 11, 12, 13, 14]
            .into_iter()
            .map(|offset| positions.at(offset))
            .map(|position| (position.line, position.column))
            .collect();
        let wanted =
            [(1, 2), (1, 4), (1, 6), (1, 8), (1, 9), (1, 10), (1, 10), (2, 1), (2, 3), (2, 4)];
        assert_eq!(columns, wanted);
    }

    #[test]
    fn error_columns_in_strings_count_bytes() {
        let document = parse("{\"a\": \"\u{e9}\\q\"}");
        let mut positions = Positions::new(&document);
        let error = &document.errors()[0];
        assert_eq!(positions.at(error.range.start).column, 11);
        assert_eq!(positions.of_error(error).column, 12);
    }
}
