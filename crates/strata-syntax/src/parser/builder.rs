//! Builds the node array during parsing.

use crate::SyntaxKind;
use crate::node::PackedNode;

/// Nodes in preorder, plus parents waiting to be inserted.
///
/// The parser only recognizes an operation after its first operand is in the array. A short operand
/// moves over at once. For a long one, the parent becomes a [`Wrap`], and one pass inserts all wraps
/// at the end of the item, which keeps building linear.
#[derive(Default)]
pub(super) struct Builder {
    pub(super) nodes: Vec<PackedNode>,
    wraps: Vec<Wrap>,
    /// The number of nodes up to and including the last non-trivia token.
    significant_len: usize,
    text_len: usize,
}

/// Capacity is first reserved for this many bytes. Their node density then predicts the rest.
const SAMPLE_BYTES: usize = 1 << 16;

/// The most nodes that move to make room for their parent.
const SHORT_OPERAND: usize = 256;

/// Stands for a node until it closes.
const OPEN: PackedNode = PackedNode::inner(SyntaxKind::Error, 1);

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
}

/// An open parent.
#[derive(Clone, Copy)]
pub(super) struct Wrapping {
    /// Its index among the wraps, unless it is already in the array.
    wrap: Option<u32>,
    mark: Mark,
}

impl Builder {
    pub(super) fn reserve_for(&mut self, len: usize) {
        self.text_len = len;
        self.nodes.reserve(len.min(SAMPLE_BYTES) * 3 / 4 + 8);
    }

    /// Call this before each item. Only an item of thousands of nodes then doubles the array.
    #[inline]
    pub(super) fn make_room(&mut self, read: u32) {
        if self.nodes.capacity() - self.nodes.len() < 4096 && read as usize > SAMPLE_BYTES / 2 {
            self.grow(read as usize);
        }
    }

    /// Reserves capacity for the remaining input, assuming the same node density as so far.
    #[cold]
    fn grow(&mut self, read: usize) {
        let left = self.text_len.saturating_sub(read) as u64;
        let expected = left * self.nodes.len() as u64 / read.max(1) as u64;
        // Add a margin, so that slightly denser input does not reallocate again.
        let more = expected + expected / 50 + 8192;
        self.nodes.reserve_exact(more as usize);
    }

    /// Adds a token to the open node.
    #[inline]
    pub(super) fn token(&mut self, kind: SyntaxKind, start: u32) {
        self.nodes.push(PackedNode::leaf(kind, start));
        self.significant_len = self.nodes.len();
    }

    /// Adds a whole node, given the kind and start of each of its tokens.
    #[inline(always)]
    pub(super) fn phrase<const N: usize>(
        &mut self,
        kind: SyntaxKind,
        tokens: [(SyntaxKind, u32); N],
    ) {
        self.nodes.push(PackedNode::inner(kind, N as u32 + 1));
        self.nodes.extend(tokens.map(|(kind, start)| PackedNode::leaf(kind, start)));
        self.significant_len = self.nodes.len();
    }

    /// Adds trivia, which attaches to the outermost node possible.
    #[inline]
    pub(super) fn trivia(&mut self, kind: SyntaxKind, start: u32) {
        self.nodes.push(PackedNode::leaf(kind, start));
    }

    pub(super) fn last(&self) -> Option<PackedNode> {
        self.nodes.last().copied()
    }

    /// Returns the start of any trivia after the last token.
    pub(super) fn trivia_start(&self) -> Option<u32> {
        self.nodes.get(self.significant_len..)?.iter().find_map(|node| node.start())
    }

    /// Changes the kind of the last non-trivia token.
    pub(super) fn rename_last(&mut self, kind: SyntaxKind) {
        if let Some(node) =
            self.significant_len.checked_sub(1).and_then(|at| self.nodes.get_mut(at))
        {
            *node = node.with_kind(kind);
        }
    }

    #[inline]
    pub(super) fn mark(&self) -> Mark {
        Mark { index: self.nodes.len() as u32, wraps: self.wraps.len() as u32 }
    }

    /// Opens a node. Its kind is set when it closes.
    #[inline]
    pub(super) fn open(&mut self) -> Mark {
        let mark = self.mark();
        self.nodes.push(OPEN);
        mark
    }

    #[inline]
    pub(super) fn close(&mut self, mark: Mark, kind: SyntaxKind) {
        self.nodes[mark.index as usize] = PackedNode::inner(kind, self.size(mark));
    }

    /// Discards an open node if it is empty, and returns whether it was.
    pub(super) fn cancel_empty(&mut self, mark: Mark) -> bool {
        let empty = self.nodes.len() == mark.index as usize + 1;
        if empty {
            self.nodes.pop();
        }
        empty
    }

    pub(super) fn empty(&mut self, kind: SyntaxKind) {
        self.nodes.push(PackedNode::inner(kind, 1));
        self.significant_len = self.nodes.len();
    }

    /// Opens a parent around everything built since `mark`.
    pub(super) fn wrap(&mut self, mark: Mark) -> Wrapping {
        let wrap = self.wraps.len() as u32;
        if wrap == mark.wraps && self.nodes.len() - mark.index as usize <= SHORT_OPERAND {
            self.nodes.insert(mark.index as usize, OPEN);
            self.significant_len += 1;
            return Wrapping { wrap: None, mark };
        }
        self.wraps.push(Wrap { at: mark.index, order: wrap, node: OPEN });
        Wrapping { wrap: Some(wrap), mark }
    }

    #[inline]
    pub(super) fn close_wrap(&mut self, Wrapping { wrap, mark }: Wrapping, kind: SyntaxKind) {
        match wrap {
            Some(wrap) => self.wraps[wrap as usize].node = PackedNode::inner(kind, self.size(mark)),
            None => self.close(mark, kind),
        }
    }

    /// Counts the nodes built since `mark`, including pending wraps.
    #[inline]
    fn size(&self, mark: Mark) -> u32 {
        let nodes = (self.significant_len as u32).saturating_sub(mark.index);
        if nodes == 0 { 1 } else { nodes + self.wraps.len() as u32 - mark.wraps }
    }

    /// Inserts all pending wraps. Call this before closing the item that contains them.
    #[inline]
    pub(super) fn insert_wraps(&mut self) {
        if !self.wraps.is_empty() {
            self.move_for_wraps();
        }
    }

    fn move_for_wraps(&mut self) {
        self.wraps.sort_unstable_by_key(|wrap| (wrap.at, u32::MAX - wrap.order));
        let mut read = self.nodes.len();
        let mut write = read + self.wraps.len();
        self.nodes.resize(write, OPEN);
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
            *root = PackedNode::inner(kind, size);
        }
        // Shrinking is only worthwhile when there is a lot of spare capacity.
        if self.nodes.capacity() - self.nodes.len() > self.nodes.len() / 16 {
            self.nodes.shrink_to_fit();
        }
        self.nodes
    }
}
