//! Blocks and their labels.

use std::borrow::Cow;
use std::ops::Range;

use super::{Body, child_range, view};
use crate::NodeRef;
use crate::SyntaxKind::{self, Ident, LBrace, QuotedText, RBrace};
use crate::decode::decode_quoted;

view! {
    /// `type "label" { … }` (specification, "Blocks").
    ///
    /// Its range runs from the type to the closing brace.
    Block: Block
}

impl<'t> Block<'t> {
    fn type_node(self) -> Option<NodeRef<'t>> {
        self.0.child(Ident)
    }

    /// Returns the block type, such as `resource`.
    pub fn block_type(self) -> &'t str {
        self.type_node().map_or("", NodeRef::text)
    }

    /// Returns the byte range of the block type.
    pub fn type_range(self) -> Range<usize> {
        self.type_node().map_or_else(|| self.range(), NodeRef::range)
    }

    /// Iterates over the labels.
    pub fn labels(self) -> impl Iterator<Item = Label<'t>> {
        let header = self.0.children().skip(1).take_while(|child| child.kind() != LBrace);
        header.filter_map(Label::cast)
    }

    /// Returns the byte range of the opening brace.
    pub fn open_range(self) -> Option<Range<usize>> {
        child_range(self.0, LBrace)
    }

    /// Returns the byte range of the closing brace.
    pub fn close_range(self) -> Option<Range<usize>> {
        child_range(self.0, RBrace)
    }

    /// Returns the byte range of the header: the type and any labels.
    pub fn def_range(self) -> Range<usize> {
        let whole = self.type_range();
        let end = self.labels().last().map_or(whole.end, |label| label.range().end);
        whole.start..end
    }

    /// Returns the body between the braces.
    pub fn body(self) -> Option<Body<'t>> {
        self.0.children().find_map(Body::cast)
    }

    /// Returns whether an attribute is on the same line as the opening brace.
    pub fn is_one_line(self) -> bool {
        let body = self.body().map(Body::node);
        body.and_then(|body| body.children().next())
            .is_some_and(|c| c.kind() != SyntaxKind::Newline)
    }

    /// Returns the body's range for diagnostics. This includes both braces, except in a single-line
    /// block, where it covers only the attribute.
    pub fn body_range(self) -> Option<Range<usize>> {
        match self.body().filter(|_| self.is_one_line()) {
            Some(body) => body.attributes().next().map(super::Attribute::range),
            None => Some(self.open_range()?.start..self.close_range()?.end),
        }
    }
}

view! {
    /// A quoted or bare block label. Its range includes the quotes.
    Label: Label | Ident
}

impl<'t> Label<'t> {
    /// Returns whether the label is quoted.
    pub fn is_quoted(self) -> bool {
        self.0.kind() == SyntaxKind::Label
    }

    /// Returns the label with its escapes decoded.
    pub fn value(self) -> Cow<'t, str> {
        if !self.is_quoted() {
            return Cow::Borrowed(self.0.text());
        }
        let mut parts = self.0.children().filter(|c| c.kind() == QuotedText);
        let first = parts.next().map_or(Cow::Borrowed(""), |part| decode_quoted(part.text()));
        parts.fold(first, |value, part| value + decode_quoted(part.text()))
    }
}
