//! Lines and columns as Go HCL counts them.

use unicode_segmentation::UnicodeSegmentation;

use crate::decode::next_escape;
use crate::{SyntaxKind, Tree};

/// A line, column and byte offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The 1-based line number. Lines end in `\n` or `\r\n`.
    pub line: u32,
    /// The 1-based column, in grapheme clusters. Clusters never span tokens, so a combining mark
    /// that starts a token takes a column. A byte order mark takes none.
    pub column: u32,
    /// The 0-based byte offset.
    pub byte: u32,
}

impl Position {
    /// The start of a file.
    pub const START: Self = Self { line: 1, column: 1, byte: 0 };
}

/// Converts byte offsets in a tree to lines and columns.
///
/// Queries in ascending order take one pass over the tree in total.
#[derive(Debug)]
pub struct Positions<'t> {
    tree: &'t Tree,
    origin: Position,
    line_starts: Vec<u32>,
    /// The 0-based line of the previous query.
    line: usize,
    /// A token start on that line. The search resumes at `node`, and `columns` is the width so far.
    at: u32,
    node: usize,
    columns: u32,
}

impl<'t> Positions<'t> {
    /// Creates a converter that starts at [`Position::START`].
    pub fn new(tree: &'t Tree) -> Self {
        Self::from_origin(tree, Position::START)
    }

    /// Creates a converter for source embedded in a larger file at `origin`.
    pub fn from_origin(tree: &'t Tree, origin: Position) -> Self {
        let ends = memchr::memchr_iter(b'\n', tree.text().as_bytes());
        let line_starts = std::iter::once(0).chain(ends.map(|end| end as u32 + 1)).collect();
        Self { tree, origin, line_starts, line: 0, at: 0, node: 0, columns: 0 }
    }

    /// Returns the position of an offset, clamped to the end of the text.
    pub fn at(&mut self, offset: u32) -> Position {
        let offset = offset.min(self.tree.text().len() as u32);
        let line = self.line_starts.partition_point(|start| *start <= offset) - 1;
        if line != self.line || offset < self.at {
            self.line = line;
            self.at = self.line_starts[line];
            self.node = self.node_at(self.at);
            self.columns = 0;
        }
        let mut column = 1 + self.columns_to(offset);
        if line == 0 {
            column += self.origin.column - 1;
        }
        Position { line: line as u32 + self.origin.line, column, byte: offset + self.origin.byte }
    }

    /// Returns the index of the last leaf that starts at or before `offset`.
    fn node_at(&self, offset: u32) -> usize {
        let (mut low, mut end) = (0, self.tree.len());
        while low < end {
            let middle = usize::midpoint(low, end);
            if self.tree.start_of(middle) <= offset { low = middle + 1 } else { end = middle }
        }
        let nodes = &self.tree.nodes[..low];
        nodes.iter().rposition(|node| node.kind().is_leaf()).unwrap_or(0)
    }

    fn columns_to(&mut self, offset: u32) -> u32 {
        let mut inside = 0;
        while self.at < offset {
            let Some(leaf) = self.tree.node(self.node) else { break };
            if !leaf.is_leaf() || leaf.end() <= self.at {
                self.node += 1;
            } else if leaf.end() <= offset {
                self.columns += width(leaf.kind(), self.cut(self.at, leaf.end()));
                self.at = leaf.end();
                self.node += 1;
            } else {
                inside = width_within(leaf.kind(), self.cut(self.at, leaf.end()), offset - self.at);
                break;
            }
        }
        self.columns + inside
    }

    fn cut(&self, start: u32, end: u32) -> &'t str {
        self.tree.text().get(start as usize..end as usize).unwrap_or_default()
    }
}

/// Returns the width of a token, or of one line of it.
fn width(kind: SyntaxKind, text: &str) -> u32 {
    match kind {
        SyntaxKind::ByteOrderMark => 0,
        _ if text.is_ascii() => text.len() as u32,
        _ => text.graphemes(true).count() as u32,
    }
}

/// Returns the width of a token's first `len` bytes. In quotes, escapes are measured separately.
fn width_within(kind: SyntaxKind, text: &str, len: u32) -> u32 {
    let len = len as usize;
    let before = text.get(..len).unwrap_or_default();
    if kind != SyntaxKind::QuotedText || before.is_ascii() {
        return width(kind, before);
    }
    let mut columns = 0;
    let mut at = 0;
    while let Some((escape, _)) = next_escape(before, at) {
        columns += width(kind, &before[at..escape.start]) + width(kind, &before[escape.clone()]);
        at = escape.end;
    }
    columns + width(kind, &before[at..])
}
