//! Converts between byte offsets and the positions of the protocol.
//!
//! A position counts lines, and then UTF-16 units: in `é😀x`, the `x` is at byte 6 and in column 3.
//! A line ends with `\n`, `\r\n` or `\r`. Offsets start after a byte order mark, as in all of Strata.

use strata_diagnostics::without_bom;

use std::ops::Range;

use gen_lsp_types::Position;

pub(crate) struct Lines<'t> {
    text: &'t str,
    starts: Vec<usize>,
    /// The bytes of the byte order mark, if there is one.
    skipped: usize,
}

impl<'t> Lines<'t> {
    pub(crate) fn new(text: &'t str) -> Self {
        let bytes = text.as_bytes();
        let mut starts = vec![0];
        for (at, byte) in bytes.iter().enumerate() {
            if *byte == b'\n' || (*byte == b'\r' && bytes.get(at + 1) != Some(&b'\n')) {
                starts.push(at + 1);
            }
        }
        Self { text, starts, skipped: text.len() - without_bom(text).len() }
    }

    pub(crate) fn offset(&self, position: Position) -> usize {
        self.index(position).saturating_sub(self.skipped)
    }

    pub(crate) fn offsets(&self, range: gen_lsp_types::Range) -> Range<usize> {
        let start = self.offset(range.start);
        start..self.offset(range.end).max(start)
    }

    /// Returns the index in the whole text. A position past the end of a line or of the text means that end.
    pub(crate) fn index(&self, position: Position) -> usize {
        let Some(&start) = self.starts.get(position.line as usize) else { return self.text.len() };
        let mut column = 0;
        for (at, character) in self.text[start..].char_indices() {
            column += character.len_utf16();
            if column > position.character as usize || matches!(character, '\r' | '\n') {
                return start + at;
            }
        }
        self.text.len()
    }

    pub(crate) fn position(&self, offset: usize) -> Position {
        let index = self.text.floor_char_boundary(offset + self.skipped);
        let line = self.starts.partition_point(|start| *start <= index) - 1;
        let before = self.text[self.starts[line]..index].trim_end_matches('\r');
        Position { line: line as u32, character: before.encode_utf16().count() as u32 }
    }

    pub(crate) fn range(&self, range: &Range<usize>) -> gen_lsp_types::Range {
        gen_lsp_types::Range { start: self.position(range.start), end: self.position(range.end) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(line: u32, character: u32) -> Position {
        Position { line, character }
    }

    #[test]
    fn columns_count_utf16_and_each_line_break_ends_a_line() {
        let lines = Lines::new("é😀x\r\nb\rc\nd");
        for (offset, position) in
            [(2, at(0, 1)), (6, at(0, 3)), (9, at(1, 0)), (11, at(2, 0)), (14, at(3, 1))]
        {
            assert_eq!(lines.position(offset), position);
            assert_eq!(lines.offset(position), offset);
        }
    }

    #[test]
    fn a_position_that_does_not_exist_moves_back() {
        let lines = Lines::new("é😀x\r\nb");
        assert_eq!([at(0, 2), at(0, 99), at(7, 0)].map(|it| lines.offset(it)), [2, 7, 10]);
        assert_eq!([3, 8, 99].map(|it| lines.position(it)), [at(0, 1), at(0, 4), at(1, 1)]);
    }

    #[test]
    fn a_byte_order_mark_has_a_column_but_no_offset() {
        let lines = Lines::new("\u{feff}a\nb");
        assert_eq!([0, 2].map(|it| lines.position(it)), [at(0, 1), at(1, 0)]);
        assert_eq!([at(0, 0), at(0, 2)].map(|it| lines.offset(it)), [0, 1]);
    }
}
