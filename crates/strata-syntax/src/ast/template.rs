//! Templates.

use std::borrow::Cow;

use super::{Expression, ForNames, view};
use crate::NodeRef;
use crate::SyntaxKind::{self, *};
use crate::decode::{decode_plain, decode_quoted};

view! {
    /// A quoted string, heredoc or standalone template (specification, "Templates").
    Template: QuotedTemplate | Heredoc | BareTemplate
}

/// A template part, as written in the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part<'t> {
    /// Literal text.
    Text(TextPart<'t>),
    /// `${ a }`
    Interpolation(Interpolation<'t>),
    /// `%{ if a }…%{ endif }`
    If(IfDirective<'t>),
    /// `%{ for v in c }…%{ endfor }`
    For(ForDirective<'t>),
}

impl<'t> Part<'t> {
    /// Returns a view of `node` if it is a template part.
    pub fn cast(node: NodeRef<'t>) -> Option<Self> {
        Some(match node.kind() {
            QuotedText | PlainText => Self::Text(TextPart::cast(node)?),
            SyntaxKind::Interpolation => Self::Interpolation(Interpolation::cast(node)?),
            SyntaxKind::IfDirective => Self::If(IfDirective::cast(node)?),
            SyntaxKind::ForDirective => Self::For(ForDirective::cast(node)?),
            _ => return None,
        })
    }

    /// Returns the underlying node.
    pub fn node(self) -> NodeRef<'t> {
        match self {
            Self::Text(view) => view.node(),
            Self::Interpolation(view) => view.node(),
            Self::If(view) => view.node(),
            Self::For(view) => view.node(),
        }
    }
}

impl<'t> Template<'t> {
    /// Iterates over the parts, without stripping whitespace.
    pub fn parts(self) -> impl Iterator<Item = Part<'t>> {
        self.0.children().filter_map(Part::cast)
    }

    /// Returns whether this is an indented heredoc (`<<-`).
    pub fn is_flush(self) -> bool {
        self.0.child(HeredocOpen).is_some_and(|open| open.text().starts_with("<<-"))
    }

    /// Returns the heredoc marker, such as `EOT`.
    pub fn marker(self) -> Option<&'t str> {
        let open = self.0.child(HeredocOpen)?.text();
        Some(open.trim_start_matches('<').trim_start_matches('-').trim_end_matches(['\r', '\n']))
    }
}

view! {
    /// A token of literal text. The lexer splits literals at each `$`, `%`, `$${` and `%%{`, and
    /// outside quotes at each newline.
    TextPart: QuotedText | PlainText
}

impl<'t> TextPart<'t> {
    /// Returns the text with its escapes decoded. Borrows if there are none.
    pub fn value(self) -> Cow<'t, str> {
        match self.0.kind() {
            QuotedText => decode_quoted(self.0.text()),
            _ => decode_plain(self.0.text()),
        }
    }
}

/// Returns whether a marker strips whitespace before and after itself.
pub(super) fn strips(node: NodeRef<'_>) -> (bool, bool) {
    let mut children = node.children().filter(|c| !c.kind().is_trivia());
    let before = children.next().is_some_and(|open| open.text().ends_with('~'));
    let after = children.last().is_some_and(|c| c.kind() == SequenceClose && c.text() == "~}");
    (before, after)
}

view! {
    /// `${ a }`
    Interpolation: Interpolation
}

impl<'t> Interpolation<'t> {
    /// Returns the inner expression.
    pub fn expression(self) -> Option<Expression<'t>> {
        self.0.children().find_map(Expression::cast)
    }

    /// Returns whether `${~` strips the preceding whitespace.
    pub fn strips_before(self) -> bool {
        strips(self.0).0
    }

    /// Returns whether `~}` strips the following whitespace.
    pub fn strips_after(self) -> bool {
        strips(self.0).1
    }
}

view! {
    /// `%{ if a }…%{ else }…%{ endif }`
    IfDirective: IfDirective
}

impl<'t> IfDirective<'t> {
    /// Returns the condition after `if`.
    pub fn condition(self) -> Option<Expression<'t>> {
        self.0.child(IfMarker)?.children().find_map(Expression::cast)
    }

    /// Iterates over the parts used when the condition is true.
    pub fn then_parts(self) -> impl Iterator<Item = Part<'t>> {
        let before = self.0.children().take_while(|child| child.kind() != ElseMarker);
        before.filter_map(Part::cast)
    }

    /// Iterates over the parts after `else`.
    pub fn else_parts(self) -> impl Iterator<Item = Part<'t>> {
        let after = self.0.children().skip_while(|child| child.kind() != ElseMarker);
        after.filter_map(Part::cast)
    }
}

view! {
    /// `%{ for v in c }…%{ endfor }`
    ForDirective: ForDirective
}

impl<'t> ForDirective<'t> {
    /// Returns the loop variables.
    pub fn names(self) -> Option<ForNames<'t>> {
        ForNames::of(self.0.child(ForMarker)?)
    }

    /// Returns the collection after `in`.
    pub fn collection(self) -> Option<Expression<'t>> {
        self.0.child(ForMarker)?.children().find_map(Expression::cast)
    }

    /// Iterates over the loop body.
    pub fn parts(self) -> impl Iterator<Item = Part<'t>> {
        self.0.children().filter_map(Part::cast)
    }
}
