//! Finds the comments and lines that belong to an item.

use std::ops::Range;

use strata_diagnostics::without_bom;
use strata_syntax::SyntaxKind::{
    BlockComment, ByteOrderMark, LineComment, Newline, RBrace, Whitespace,
};
use strata_syntax::{NodeRef, Tree};

/// An item and its comments.
///
/// Lead comments are the line comments immediately above the item, plus inline comments before it
/// on its line. Trailing comments follow it on its last line.
pub(super) struct Extent<'t> {
    pub(super) node: NodeRef<'t>,
    pub(super) leads: Vec<NodeRef<'t>>,
    pub(super) trails: Vec<NodeRef<'t>>,
    /// The item's lines, including the final newline. In a single-line block, only the item and its
    /// comments.
    pub(super) lines: Range<usize>,
    /// Whether the item is the first thing on its line.
    pub(super) owns_line: bool,
    /// Whether a newline follows the item and its comments.
    pub(super) ends_line: bool,
}

impl<'t> Extent<'t> {
    pub(super) fn of(node: NodeRef<'t>) -> Self {
        let leads = leads(node);
        let first = leads.first().copied().unwrap_or(node);
        let mut start = first.start() as usize;
        let before = leaf_before(first);
        let space = before.filter(|leaf| leaf.kind() == Whitespace);
        let bound = space.map_or(before, leaf_before);
        let owns_line = bound.is_none_or(|leaf| matches!(leaf.kind(), Newline | ByteOrderMark));
        if owns_line {
            start = space.map_or(start, |space| space.start() as usize);
        }
        let mut trails = Vec::new();
        let mut end = node.end() as usize;
        let mut ends_line = false;
        for leaf in leaves_after(node) {
            match leaf.kind() {
                Whitespace => continue,
                LineComment | BlockComment => trails.push(leaf),
                Newline => ends_line = true,
                _ => break,
            }
            end = leaf.end() as usize;
            if ends_line {
                break;
            }
        }
        Self { node, leads, trails, lines: start..end, owns_line, ends_line }
    }

    /// Returns the range of the item and its comments, without surrounding whitespace.
    pub(super) fn content(&self) -> Range<usize> {
        let start = self.leads.first().unwrap_or(&self.node).start();
        let end = self.trails.last().unwrap_or(&self.node).end();
        start as usize..end as usize
    }
}

fn leads(node: NodeRef<'_>) -> Vec<NodeRef<'_>> {
    let mut found = Vec::new();
    // Comments on an earlier line, which only count if no code precedes them.
    let mut pending = Vec::new();
    let mut same_line = true;
    let mut at = node;
    while let Some(leaf) = leaf_before(at) {
        match leaf.kind() {
            Whitespace => {}
            LineComment | BlockComment if same_line => found.push(leaf),
            LineComment | BlockComment => pending.push(leaf),
            Newline if leaf_before(leaf).is_some_and(|above| above.kind() == LineComment) => {
                found.append(&mut pending);
                same_line = false;
            }
            Newline | ByteOrderMark => break,
            _ => {
                pending.clear();
                break;
            }
        }
        at = leaf;
    }
    found.append(&mut pending);
    found.reverse();
    found
}

pub(super) fn leaf_before(node: NodeRef<'_>) -> Option<NodeRef<'_>> {
    let tree = node.tree();
    (0..node.index()).rev().filter_map(|index| tree.node(index)).find(|node| node.is_leaf())
}

pub(super) fn leaves_after(node: NodeRef<'_>) -> impl Iterator<Item = NodeRef<'_>> {
    let tree = node.tree();
    let next = node.descendants().last().map_or(node.index(), NodeRef::index) + 1;
    (next..tree.len()).filter_map(|index| tree.node(index)).filter(|node| node.is_leaf())
}

/// Checks that only spaces separate a node from the next newline, as a heredoc requires.
pub(crate) fn ends_its_line(node: NodeRef<'_>) -> bool {
    let mut after = leaves_after(node).filter(|leaf| leaf.kind() != Whitespace);
    after.next().is_some_and(|leaf| leaf.kind() == Newline)
}

/// Checks whether the block opened by this brace is a single-line block.
pub(super) fn is_on_one_line(open: NodeRef<'_>) -> bool {
    let mut after = leaves_after(open).filter(|leaf| !leaf.kind().is_trivia());
    after.next().is_some_and(|leaf| leaf.kind() == RBrace || leaf.kind() != Newline)
}

/// Returns the leading whitespace of the line that contains `offset`.
pub(super) fn indentation(tree: &Tree, offset: usize) -> &str {
    let text = tree.text();
    let start = text.get(..offset).and_then(|before| before.rfind('\n')).map_or(0, |at| at + 1);
    let line = without_bom(text.get(start..).unwrap_or_default());
    let len = line.len() - line.trim_start_matches([' ', '\t']).len();
    line.get(..len).unwrap_or_default()
}

/// Copies a range of the source, replacing the indentation `from` with `to`. Lines inside heredocs
/// and comments are unchanged.
pub(crate) fn reindented(tree: &Tree, cut: Range<usize>, from: &str, to: &str) -> String {
    let text = tree.text().get(cut.clone()).unwrap_or_default();
    if from == to || !text.contains('\n') {
        return text.to_owned();
    }
    let mut out = String::with_capacity(text.len());
    let mut line_start = false;
    let (mut first, mut end) = (0, tree.len());
    while first < end {
        let middle = first.midpoint(end);
        let is_before = tree.node(middle).is_some_and(|node| node.range().start < cut.start);
        (first, end) = if is_before { (middle + 1, end) } else { (first, middle) };
    }
    for leaf in (first..).map_while(|index| tree.node(index)).filter(|node| node.is_leaf()) {
        if leaf.range().end > cut.end {
            break;
        }
        let text = leaf.text();
        match leaf.kind() {
            Whitespace if line_start => match text.strip_prefix(from) {
                Some(rest) => out.extend([to, rest]),
                None => out.push_str(text),
            },
            Newline => out.push_str(text),
            _ if line_start && from.is_empty() => out.extend([to, text]),
            _ => out.push_str(text),
        }
        line_start = leaf.kind() == Newline;
    }
    out
}
