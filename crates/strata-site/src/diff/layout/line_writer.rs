//! Appends pieces of text to lines of a limited width, and starts a new line when the caller needs more room.

use super::sign::Sign;
use super::{Line, Piece, Style};

/// The fewest columns in which a value may start. With less room, it starts on a new line.
pub(super) const MIN_ROOM: usize = 24;

pub(super) struct LineWriter {
    /// The number of columns that a line may take.
    pub columns: usize,
    /// The lines so far. New pieces go to the last one.
    pub lines: Vec<Line>,
    /// The indentation of the further lines of the current node.
    hanging_indent: usize,
}

impl LineWriter {
    pub(super) const fn new(columns: usize) -> Self {
        Self { columns, lines: Vec::new(), hanging_indent: 0 }
    }

    /// Adds the first line of a node. Its further lines start after its sign.
    pub(super) fn start_node(&mut self, first_line: Line) {
        self.hanging_indent = first_line.indent + 2;
        self.lines.push(first_line);
    }

    /// Counts the columns that are left in the current line.
    pub(super) fn room(&self) -> usize {
        self.columns.saturating_sub(self.lines.last().map_or(0, Line::width))
    }

    /// Starts a new line if fewer than `needed` columns are left, unless the current one is still empty.
    pub(super) fn make_room(&mut self, needed: usize) {
        if needed > self.room() && !self.current_pieces().is_empty() {
            self.break_line();
        }
    }

    /// Continues the current node on a new line.
    pub(super) fn break_line(&mut self) {
        self.trim_end();
        self.lines.push(empty_line(self.hanging_indent, Sign::Blank));
    }

    /// Removes the spaces at the end of the current line.
    pub(super) fn trim_end(&mut self) {
        let pieces = self.current_pieces();
        if let Some(last) = pieces.last_mut() {
            last.text.truncate(last.text.trim_end_matches(' ').len());
        }
        pieces.retain(|piece| !piece.text.is_empty());
    }

    /// Appends a piece to the current line. It merges with the previous piece if that has the same style.
    pub(super) fn push(&mut self, piece: Piece) {
        let pieces = self.current_pieces();
        if let Some(last) = pieces.last_mut()
            && last.style == piece.style
        {
            last.text += &piece.text;
        } else if !piece.text.is_empty() {
            pieces.push(piece);
        }
    }

    pub(super) fn push_plain(&mut self, text: impl Into<String>) {
        self.push(Style::Plain.on(text));
    }

    fn current_pieces(&mut self) -> &mut Vec<Piece> {
        &mut self.lines.last_mut().expect("each node starts a line").pieces
    }
}

/// Makes a line that has only a sign so far.
pub(super) const fn empty_line(indent: usize, sign: Sign) -> Line {
    Line { indent, sign: sign.symbol(), is_of_text: false, pieces: Vec::new(), place: Vec::new() }
}
