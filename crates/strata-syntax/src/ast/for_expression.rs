//! `for` expressions.

use std::ops::Range;

use super::{Expression, child_range, view};
use crate::NodeRef;
use crate::SyntaxKind::{self, Colon, Ellipsis, FatArrow, Ident, Keyword, LBrace, LBracket};

view! {
    /// `[for v in c : v if d]` or `{for k, v in c : k => v... if d}` (specification, "`for`
    /// Expressions").
    For: ForTuple | ForObject
}

/// The variables that a `for` binds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForNames<'t> {
    /// The key or index variable, if there is one.
    pub key: Option<NodeRef<'t>>,
    /// The element variable.
    pub value: NodeRef<'t>,
}

impl<'t> ForNames<'t> {
    pub(super) fn of(node: NodeRef<'t>) -> Option<Self> {
        let before = node.children().take_while(|c| c.kind() != Keyword || c.text() != "in");
        let mut names = before.filter(|c| c.kind() == Ident);
        let first = names.next()?;
        Some(match names.next() {
            Some(second) => Self { key: Some(first), value: second },
            None => Self { key: None, value: first },
        })
    }
}

impl<'t> For<'t> {
    /// Returns whether the result is an object rather than a tuple.
    pub fn is_object(self) -> bool {
        self.0.kind() == SyntaxKind::ForObject
    }

    /// Returns the loop variables.
    pub fn names(self) -> Option<ForNames<'t>> {
        ForNames::of(self.0)
    }

    /// Returns the collection after `in`.
    pub fn collection(self) -> Option<Expression<'t>> {
        self.after(|child| child.kind() == Keyword && child.text() == "in")
    }

    /// Returns the expression before `=>`. Only the object form has one.
    pub fn key(self) -> Option<Expression<'t>> {
        self.0.child(FatArrow)?;
        self.after(|child| child.kind() == Colon)
    }

    /// Returns the expression that produces each value.
    pub fn value(self) -> Option<Expression<'t>> {
        let before = if self.0.child(FatArrow).is_some() { FatArrow } else { Colon };
        self.after(|child| child.kind() == before)
    }

    /// Returns whether values are grouped by key (`...`).
    pub fn is_grouping(self) -> bool {
        self.0.child(Ellipsis).is_some()
    }

    /// Returns the condition after `if`.
    pub fn condition(self) -> Option<Expression<'t>> {
        self.after(|child| child.kind() == Keyword && child.text() == "if")
    }

    /// Returns the byte range of the opening bracket.
    pub fn open_range(self) -> Option<Range<usize>> {
        child_range(self.0, if self.is_object() { LBrace } else { LBracket })
    }

    fn after(self, found: impl Fn(NodeRef<'t>) -> bool) -> Option<Expression<'t>> {
        let mut rest = self.0.significant().skip_while(|child| !found(*child)).skip(1);
        rest.next().and_then(Expression::cast)
    }
}
