//! The syntax tree, stored as a flat array in preorder.
//!
//! The leaves are the tokens, so there is no separate token table. Nodes hold neither text nor
//! parent pointers. Operator chains and traversal steps are stored as siblings, so a long chain
//! never makes the tree deep.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use crate::node::PackedNode;
use crate::{SyntaxError, SyntaxKind};

/// A lossless syntax tree, with its source text and errors.
///
/// Parsing never fails: unexpected input goes into [`SyntaxKind::Error`] nodes. Concatenating the
/// leaves, including trivia, reproduces the source. A tree is immutable, and cloning copies its
/// nodes, so share it by reference or in an `Arc`.
#[derive(Clone, PartialEq, Eq)]
pub struct Tree {
    pub(crate) text: Arc<str>,
    pub(crate) nodes: Vec<PackedNode>,
    pub(crate) errors: Vec<SyntaxError>,
}

impl Tree {
    /// Returns the source text.
    pub fn text(&self) -> &Arc<str> {
        &self.text
    }

    /// Returns the root, which spans the whole source.
    pub fn root(&self) -> NodeRef<'_> {
        NodeRef { tree: self, index: 0 }
    }

    /// Returns the syntax errors, sorted by position.
    pub fn errors(&self) -> &[SyntaxError] {
        &self.errors
    }

    /// Returns the number of nodes, including leaves.
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Always returns `false`, because every tree has a root.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Returns the node at a preorder index. See [`NodeRef::index`].
    pub fn node(&self, index: usize) -> Option<NodeRef<'_>> {
        (index < self.nodes.len()).then_some(NodeRef { tree: self, index: index as u32 })
    }

    /// Returns the start of the first token at or after an index, or the source length.
    #[inline]
    pub(crate) fn start_of(&self, index: usize) -> u32 {
        let nodes = self.nodes.get(index..).unwrap_or_default();
        nodes.iter().find_map(|node| node.start()).unwrap_or(self.text.len() as u32)
    }

    /// Iterates over all tokens. Concatenating them reproduces the source.
    pub fn leaves(&self) -> impl Iterator<Item = NodeRef<'_>> {
        self.root().leaves()
    }
}

impl fmt::Debug for Tree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn line(node: NodeRef<'_>, depth: usize, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "{:indent$}{:?} {:?}", "", node.kind(), node.range(), indent = depth * 2)?;
            if node.is_leaf() {
                write!(f, " {:?}", node.text())?;
            }
            writeln!(f)?;
            node.children().try_for_each(|child| line(child, depth + 1, f))
        }
        line(self.root(), 0, f)?;
        self.errors.iter().try_for_each(|error| writeln!(f, "{error:?}"))
    }
}

/// A two-word reference to a node in a [`Tree`].
#[derive(Clone, Copy)]
pub struct NodeRef<'t> {
    tree: &'t Tree,
    index: u32,
}

impl<'t> NodeRef<'t> {
    fn node(self) -> PackedNode {
        self.tree.nodes[self.index as usize]
    }

    /// Returns the node's kind.
    pub fn kind(self) -> SyntaxKind {
        self.node().kind()
    }

    /// Returns the offset of the first byte. Surrounding trivia is not part of a node.
    pub fn start(self) -> u32 {
        self.tree.start_of(self.index as usize)
    }

    /// Returns the offset just past the last byte.
    pub fn end(self) -> u32 {
        self.tree.start_of((self.index + self.node().size()) as usize)
    }

    /// Returns the byte range in the source.
    pub fn range(self) -> Range<usize> {
        self.start() as usize..self.end() as usize
    }

    /// Returns the node's source text, including inner trivia.
    pub fn text(self) -> &'t str {
        self.tree.text.get(self.range()).unwrap_or_default()
    }

    /// Returns the preorder index. The root is 0.
    pub fn index(self) -> usize {
        self.index as usize
    }

    /// Returns the tree that contains this node.
    pub fn tree(self) -> &'t Tree {
        self.tree
    }

    /// Returns whether this is a token rather than an inner node.
    pub fn is_leaf(self) -> bool {
        self.kind().is_leaf()
    }

    /// Iterates over the children, including trivia.
    pub fn children(self) -> Children<'t> {
        let index = self.index;
        Children { tree: self.tree, next: index + 1, end: index + self.node().size() }
    }

    /// Iterates over the children, skipping whitespace, comments and newlines.
    pub fn significant(self) -> impl Iterator<Item = NodeRef<'t>> + use<'t> {
        self.children().filter(|c| !c.kind().is_trivia() && c.kind() != SyntaxKind::Newline)
    }

    /// Returns the first child of this kind.
    pub fn child(self, kind: SyntaxKind) -> Option<NodeRef<'t>> {
        self.children().find(|child| child.kind() == kind)
    }

    /// Iterates over the children that are expressions.
    pub fn expressions(self) -> impl Iterator<Item = NodeRef<'t>> + use<'t> {
        self.children().filter(|child| child.kind().is_expression())
    }

    /// Iterates over this node and its descendants, in preorder.
    pub fn descendants(self) -> impl Iterator<Item = NodeRef<'t>> + use<'t> {
        let tree = self.tree;
        (self.index..self.index + self.node().size()).map(move |index| NodeRef { tree, index })
    }

    /// Iterates over the tokens in this subtree.
    pub fn leaves(self) -> impl Iterator<Item = NodeRef<'t>> + use<'t> {
        self.descendants().filter(|node| node.is_leaf())
    }
}

impl PartialEq for NodeRef<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.tree, other.tree) && self.index == other.index
    }
}

impl Eq for NodeRef<'_> {}

impl fmt::Debug for NodeRef<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}@{:?} {:?}", self.kind(), self.range(), self.text())
    }
}

/// An iterator over a node's children.
#[derive(Clone, Debug)]
pub struct Children<'t> {
    tree: &'t Tree,
    next: u32,
    end: u32,
}

impl<'t> Iterator for Children<'t> {
    type Item = NodeRef<'t>;

    fn next(&mut self) -> Option<NodeRef<'t>> {
        if self.next >= self.end {
            return None;
        }
        let child = NodeRef { tree: self.tree, index: self.next };
        self.next += child.node().size();
        Some(child)
    }
}
