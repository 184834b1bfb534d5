//! Tuples and objects.

use std::ops::Range;

use super::{Expression, child_range, view};
use crate::SyntaxKind::{LBrace, LBracket, Missing};

view! {
    /// `[a, b]` (specification, "Collection Values").
    Tuple: Tuple
}

impl<'t> Tuple<'t> {
    /// Iterates over the elements.
    pub fn elements(self) -> impl Iterator<Item = Expression<'t>> {
        self.0.children().filter_map(Expression::cast)
    }

    /// Returns the byte range of the opening bracket.
    pub fn open_range(self) -> Option<Range<usize>> {
        child_range(self.0, LBracket)
    }
}

view! {
    /// `{ a = b }` (specification, "Collection Values").
    Object: Object
}

impl<'t> Object<'t> {
    /// Iterates over the items, including those with duplicate keys.
    pub fn items(self) -> impl Iterator<Item = ObjectItem<'t>> {
        self.0.children().filter_map(ObjectItem::cast)
    }

    /// Returns the byte range of the opening brace.
    pub fn open_range(self) -> Option<Range<usize>> {
        child_range(self.0, LBrace)
    }
}

view! {
    /// `a = b` or `a: b` in an object.
    ObjectItem: ObjectItem
}

impl<'t> ObjectItem<'t> {
    /// Returns the key. A bare name is a literal string, while a parenthesized name is evaluated.
    pub fn key(self) -> Option<Expression<'t>> {
        self.0.expressions().next().and_then(Expression::cast)
    }

    /// Returns the key if it is a bare name.
    pub fn key_name(self) -> Option<&'t str> {
        match self.key()? {
            Expression::Variable(variable) => Some(variable.name()),
            Expression::Literal(literal) if literal.node().kind() != crate::SyntaxKind::Number => {
                Some(literal.node().text())
            }
            _ => None,
        }
    }

    /// Returns the expression after the separator.
    pub fn value(self) -> Option<Expression<'t>> {
        let value = self.0.expressions().nth(1);
        value.filter(|value| value.kind() != Missing).and_then(Expression::cast)
    }
}
