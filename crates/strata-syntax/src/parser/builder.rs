//! Builds the node array during parsing.

use crate::SyntaxKind;
use crate::node::PackedNode;

/// Nodes in preorder, plus parents waiting to be inserted.
///
/// The parser only recognizes an operation after its first operand is in the array. It records the
/// parent as a [`Wrap`] and inserts all wraps in one pass at the end of the item, which keeps
/// building linear.
#[derive(Default)]
pub(super) struct Builder {
    pub(super) nodes: Vec<PackedNode>,
    wraps: Vec<Wrap>,
    /// The number of nodes up to and including the last non-trivia token.
    significant_len: usize,
    /// The end offset of that token.
    significant_end: u32,
    text_len: usize,
}

/// Capacity is first reserved for this many bytes. Their node density then predicts the rest.
const SAMPLE_BYTES: usize = 1 << 16;

struct Wrap {
    /// The index to insert at.
    at: u32,
    /// Creation order. At the same index, later wraps enclose earlier ones.
    order: u32,
    node: PackedNode,
}

/// The start of a node under construction.
#[derive(Clone, Copy)]
pub(super) struct Mark {
    index: u32,
    wraps: u32,
    start: u32,
}

/// A handle to an open [`Wrap`].
#[derive(Clone, Copy)]
pub(super) struct Wrapping {
    wrap: u32,
    mark: Mark,
}

impl Builder {
    pub(super) fn reserve_for(&mut self, len: usize) {
        self.text_len = len;
        self.nodes.reserve(len.min(SAMPLE_BYTES) / 2 + 8);
    }

    #[inline]
    fn push(&mut self, kind: SyntaxKind, start: u32) {
        if self.nodes.len() == self.nodes.capacity() {
            self.grow(start as usize);
        }
        self.nodes.push(PackedNode::leaf(kind, start));
    }

    /// Reserves capacity for the remaining input, assuming the same node density as so far.
    #[cold]
    fn grow(&mut self, read: usize) {
        let left = self.text_len.saturating_sub(read) as u64;
        let expected = left * self.nodes.len() as u64 / read.max(1) as u64;
        // Add a margin, so that slightly denser input does not reallocate again.
        let more = expected + expected / 50 + 64;
        self.nodes.reserve_exact(more.min(self.text_len as u64 * 2 + 64) as usize);
    }

    /// Adds a token to the open node.
    #[inline]
    pub(super) fn token(&mut self, kind: SyntaxKind, start: u32, end: u32) {
        self.push(kind, start);
        self.significant_len = self.nodes.len();
        self.significant_end = end;
    }

    /// Adds trivia, which attaches to the outermost node possible.
    #[inline]
    pub(super) fn trivia(&mut self, kind: SyntaxKind, start: u32) {
        self.push(kind, start);
    }

    pub(super) fn last(&self) -> Option<PackedNode> {
        self.nodes.last().copied()
    }

    pub(super) fn significant_end(&self) -> u32 {
        self.significant_end
    }

    /// Changes the kind of the last non-trivia token.
    pub(super) fn rename_last(&mut self, kind: SyntaxKind) {
        if let Some(node) =
            self.significant_len.checked_sub(1).and_then(|at| self.nodes.get_mut(at))
        {
            *node = node.with_kind(kind);
        }
    }

    /// `start` is the offset of the next token.
    #[inline]
    pub(super) fn mark(&self, start: u32) -> Mark {
        Mark { index: self.nodes.len() as u32, wraps: self.wraps.len() as u32, start }
    }

    /// Opens a node. Its kind is set when it closes.
    #[inline]
    pub(super) fn open(&mut self, start: u32) -> Mark {
        let mark = self.mark(start);
        self.push(SyntaxKind::Error, start);
        mark
    }

    #[inline]
    pub(super) fn close(&mut self, mark: Mark, kind: SyntaxKind) {
        let size = self.size(mark);
        self.nodes[mark.index as usize] = PackedNode::new(kind, size, mark.start);
    }

    /// Discards an open node if it is empty, and returns whether it was.
    pub(super) fn cancel_empty(&mut self, mark: Mark) -> bool {
        let empty = self.nodes.len() == mark.index as usize + 1;
        if empty {
            self.nodes.pop();
        }
        empty
    }

    pub(super) fn empty(&mut self, kind: SyntaxKind, at: u32) {
        self.token(kind, at, at);
    }

    /// Opens a parent around everything built since `mark`.
    pub(super) fn wrap(&mut self, mark: Mark) -> Wrapping {
        let wrap = self.wraps.len() as u32;
        let node = PackedNode::leaf(SyntaxKind::Error, mark.start);
        self.wraps.push(Wrap { at: mark.index, order: wrap, node });
        Wrapping { wrap, mark }
    }

    pub(super) fn close_wrap(&mut self, wrapping: Wrapping, kind: SyntaxKind) {
        let node = PackedNode::new(kind, self.size(wrapping.mark), wrapping.mark.start);
        self.wraps[wrapping.wrap as usize].node = node;
    }

    /// Counts the nodes built since `mark`, including pending wraps.
    #[inline]
    fn size(&self, mark: Mark) -> u32 {
        let nodes = (self.significant_len as u32).saturating_sub(mark.index);
        if nodes == 0 { 1 } else { nodes + self.wraps.len() as u32 - mark.wraps }
    }

    /// Inserts all pending wraps. Call this before closing the item that contains them.
    pub(super) fn insert_wraps(&mut self) {
        if self.wraps.is_empty() {
            return;
        }
        self.wraps.sort_unstable_by_key(|wrap| (wrap.at, u32::MAX - wrap.order));
        let mut read = self.nodes.len();
        let mut write = read + self.wraps.len();
        self.nodes.resize(write, PackedNode::leaf(SyntaxKind::Error, 0));
        for wrap in self.wraps.iter().rev() {
            let at = wrap.at as usize;
            write -= read - at;
            self.nodes.copy_within(at..read, write);
            read = at;
            write -= 1;
            self.nodes[write] = wrap.node;
        }
        self.significant_len += self.wraps.len();
        self.wraps.clear();
    }

    /// Returns the nodes, with the first one as the root of the whole input.
    pub(super) fn finish(mut self, kind: SyntaxKind) -> Vec<PackedNode> {
        self.insert_wraps();
        let size = self.nodes.len() as u32;
        if let Some(root) = self.nodes.first_mut() {
            *root = PackedNode::new(kind, size, 0);
        }
        // Shrinking is only worthwhile when there is a lot of spare capacity.
        if self.nodes.capacity() - self.nodes.len() > self.nodes.len() / 16 {
            self.nodes.shrink_to_fit();
        }
        self.nodes
    }
}
