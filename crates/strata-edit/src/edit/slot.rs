//! Insertion points for new lines.

use std::ops::Range;

use strata_syntax::SyntaxKind::{LBrace, Newline, RBrace, Whitespace};
use strata_syntax::ast::{Block, Item};
use strata_syntax::{NodeRef, Tree};

use super::Document;
use super::change::TextEdit;
use super::error::EditError;
use super::extent::{Extent, indentation, is_on_one_line, leaf_before};
use super::path::{BlockPath, ItemName, ResolvedBody};

/// Where to put an item in a body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Position {
    /// At the end of the body.
    #[default]
    End,
    /// Before an item and its comments.
    Before(ItemName),
    /// After an item and its comments.
    After(ItemName),
}

/// An insertion point.
pub(super) struct Slot {
    range: Range<usize>,
    /// Text to insert before the new lines.
    before: String,
    /// Text to insert after them.
    after: String,
    /// The indentation for a new item.
    pub(super) indent: String,
}

impl Slot {
    /// Returns the edit that inserts `lines`, which must end in a newline.
    pub(super) fn fill(&self, lines: &str) -> TextEdit {
        TextEdit::replace(self.range.clone(), format!("{}{lines}{}", self.before, self.after))
    }

    /// Returns whether the preceding line needs a newline first.
    pub(super) fn ends_a_line(&self) -> bool {
        !self.before.is_empty()
    }

    pub(super) fn start(&self) -> usize {
        self.range.start
    }
}

impl Document {
    /// Resolves a position. The enclosing block must already span multiple lines.
    pub(super) fn slot(&self, path: &BlockPath, position: &Position) -> Option<Slot> {
        let resolved = ResolvedBody::find(self.tree(), path)?;
        let (item, after) = match position {
            Position::End => return Some(self.end_slot(resolved)),
            Position::Before(item) => (item, false),
            Position::After(item) => (item, true),
        };
        let extent = Extent::of(resolved.item(item)?);
        let at = if after { extent.lines.end } else { extent.lines.start };
        let before = if after && !extent.ends_line { self.line_end() } else { "" };
        let indent = indentation(self.tree(), extent.content().start);
        Some(Slot {
            range: at..at,
            before: before.to_owned(),
            after: String::new(),
            indent: indent.to_owned(),
        })
    }

    fn end_slot(&self, resolved: ResolvedBody<'_>) -> Slot {
        let tree = self.tree();
        let close = resolved.block.and_then(|block| block.node().child(RBrace));
        let end = close.map_or(tree.text().len(), |close| close.start() as usize);
        let last = match close {
            Some(close) => leaf_before(close),
            None => tree.leaves().last(),
        };
        let space = last.filter(|leaf| leaf.kind() == Whitespace);
        let bound = space.map_or(last, leaf_before);
        let fresh = match bound {
            Some(leaf) => leaf.kind() == Newline || leaf.text() == "\u{feff}",
            None => true,
        };
        let start = space.map_or(end, |space| space.start() as usize);
        let indent = self.indent_within(resolved);
        let line_end = self.line_end().to_owned();
        if fresh {
            Slot { range: start..start, before: String::new(), after: String::new(), indent }
        } else if let Some(block) = resolved.block {
            // A comment precedes the brace on its line.
            let outer = indentation(tree, block.range().start).to_owned();
            Slot { range: start..end, before: line_end, after: outer, indent }
        } else {
            Slot { range: end..end, before: line_end, after: String::new(), indent }
        }
    }

    /// Uses the last item's indentation, or else one level more than the block's.
    pub(super) fn indent_within(&self, resolved: ResolvedBody<'_>) -> String {
        let Some(block) = resolved.block else { return String::new() };
        let outer = indentation(self.tree(), block.range().start);
        let last = resolved.body.items().last().map(|item| Extent::of(item.node()));
        match last.filter(|extent| extent.owns_line) {
            Some(extent) => indentation(self.tree(), extent.content().start).to_owned(),
            None => format!("{outer}{}", self.indent_step(outer)),
        }
    }

    /// Returns a tab if the file is indented with tabs, or else two spaces.
    pub(super) fn indent_step(&self, outer: &str) -> &'static str {
        let tabs = outer.starts_with('\t')
            || outer.is_empty() && self.text().contains("\n\t") && !self.text().contains("\n ");
        if tabs { "\t" } else { "  " }
    }

    /// Expands a single-line block to multiple lines.
    pub(super) fn expand(&mut self, path: &BlockPath) -> Result<(), EditError> {
        let block = ResolvedBody::find(self.tree(), path).and_then(|resolved| resolved.block);
        match block.and_then(|block| self.expand_edits(block)) {
            Some(edits) => self.commit(&edits),
            None => Ok(()),
        }
    }

    fn expand_edits(&self, block: Block<'_>) -> Option<Vec<TextEdit>> {
        let brace = |kind| block.node().child(kind);
        let (open, close) = (brace(LBrace)?, brace(RBrace)?);
        if !is_on_one_line(open) {
            return None;
        }
        let inner = open.end() as usize..close.start() as usize;
        let content = self.text().get(inner.clone())?;
        let outer = indentation(self.tree(), block.range().start);
        let line_end = self.line_end();
        if content.trim().is_empty() {
            return Some(vec![TextEdit::replace(inner, format!("{line_end}{outer}"))]);
        }
        let lead = content.len() - content.trim_start().len();
        let trail = content.len() - content.trim_end().len();
        let step = self.indent_step(outer);
        Some(vec![
            TextEdit::replace(inner.start..inner.start + lead, format!("{line_end}{outer}{step}")),
            TextEdit::replace(inner.end - trail..inner.end, format!("{line_end}{outer}")),
        ])
    }

    /// Returns the padded name width that aligns a new `=` with the lines above, if they are
    /// canonically aligned and the name fits.
    pub(super) fn aligned_width(
        &self,
        resolved: ResolvedBody<'_>,
        slot: &Slot,
        name: usize,
    ) -> Option<usize> {
        let mut offset = None;
        let mut aligned = false;
        let mut reach = slot.start();
        for node in items_from_end(resolved) {
            let extent = Extent::of(node);
            if extent.lines.end != reach || !extent.ends_line {
                break;
            }
            let Some((width, at)) = equals_column(self.tree(), node) else { break };
            if *offset.get_or_insert(at) != at {
                return None;
            }
            aligned |= width + 1 == at;
            if !extent.leads.is_empty() {
                break;
            }
            reach = extent.lines.start;
        }
        offset.filter(|at| aligned && name < *at).map(|at| at - 1)
    }
}

fn items_from_end(resolved: ResolvedBody<'_>) -> impl Iterator<Item = NodeRef<'_>> {
    let items: Vec<NodeRef<'_>> = resolved.body.items().map(Item::node).collect();
    items.into_iter().rev()
}

/// Returns the width of a single-line attribute's name, and the column of its `=`.
fn equals_column(tree: &Tree, node: NodeRef<'_>) -> Option<(usize, usize)> {
    let attribute = strata_syntax::ast::Attribute::cast(node)?;
    let sign = attribute.equals_range()?;
    let text = tree.text();
    if node.text().contains('\n') {
        return None;
    }
    let name = crate::format::columns(attribute.name());
    Some((name, crate::format::columns(text.get(attribute.range().start..sign.start)?)))
}
