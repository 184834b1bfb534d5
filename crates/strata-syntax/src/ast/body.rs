//! Bodies and attributes.

use std::ops::Range;

use super::{Block, Expression, child_range, view};
use crate::SyntaxKind::{Equal, Ident};
use crate::{NodeRef, SyntaxKind};

view! {
    /// The attributes and blocks of a file or block (specification, "Bodies").
    ///
    /// The node covers its items and newlines. For the range to use in diagnostics, see
    /// [`Body::file_range`] and [`Block::body_range`].
    Body: Body
}

/// An attribute or block in a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Item<'t> {
    /// `name = expression`
    Attribute(Attribute<'t>),
    /// `type "label" { … }`
    Block(Block<'t>),
}

impl<'t> Item<'t> {
    /// Returns a view of `node` if it is an attribute or block.
    pub fn cast(node: NodeRef<'t>) -> Option<Self> {
        let attribute = Attribute::cast(node).map(Item::Attribute);
        attribute.or_else(|| Block::cast(node).map(Item::Block))
    }

    /// Returns the underlying node.
    pub fn node(self) -> NodeRef<'t> {
        match self {
            Self::Attribute(attribute) => attribute.node(),
            Self::Block(block) => block.node(),
        }
    }
}

impl<'t> Body<'t> {
    /// Iterates over attributes and blocks in source order.
    pub fn items(self) -> impl Iterator<Item = Item<'t>> {
        self.0.children().filter_map(Item::cast)
    }

    /// Iterates over the attributes in source order.
    pub fn attributes(self) -> impl Iterator<Item = Attribute<'t>> {
        self.0.children().filter_map(Attribute::cast)
    }

    /// Iterates over the blocks in source order.
    pub fn blocks(self) -> impl Iterator<Item = Block<'t>> {
        self.0.children().filter_map(Block::cast)
    }

    /// Returns the first attribute with this name.
    pub fn attribute(self, name: &str) -> Option<Attribute<'t>> {
        self.attributes().find(|attribute| attribute.name() == name)
    }

    /// Returns the range of a top-level body, from its first token to the end of the file.
    ///
    /// As in Go HCL, newlines and newline-terminated line comments count as tokens. Other comments
    /// do not.
    pub fn file_range(self) -> Range<usize> {
        let end = self.0.end() as usize;
        let mut comment = None;
        for leaf in self.0.leaves() {
            match leaf.kind() {
                SyntaxKind::LineComment => comment = Some(leaf.start() as usize),
                SyntaxKind::Newline => {
                    return comment.unwrap_or(leaf.start() as usize)..end;
                }
                kind if kind.is_trivia() => {}
                _ => return leaf.start() as usize..end,
            }
        }
        end..end
    }
}

view! {
    /// `name = expression` (specification, "Attribute Definitions").
    ///
    /// Its range runs from the name to the end of the expression.
    Attribute: Attribute
}

impl<'t> Attribute<'t> {
    /// Returns the attribute name.
    pub fn name(self) -> &'t str {
        self.0.child(Ident).map_or("", |name| name.text())
    }

    /// Returns the byte range of the name.
    pub fn name_range(self) -> Range<usize> {
        child_range(self.0, Ident).unwrap_or_else(|| self.range())
    }

    /// Returns the byte range of the `=`.
    pub fn equals_range(self) -> Option<Range<usize>> {
        child_range(self.0, Equal)
    }

    /// Returns the expression after the `=`.
    pub fn expression(self) -> Option<Expression<'t>> {
        self.0.children().find_map(Expression::cast)
    }
}
