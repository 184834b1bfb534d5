//! References that Nomad leaves for its clients, such as `${attr.kernel.name}`.
//!
//! Nomad replaces an undefined reference with its own source. In JSON it takes that source from the
//! wrong offset and garbles the job, so JSON gets the same text as a literal.

use strata_syntax::SyntaxKind::{ForMarker, Ident};
use strata_syntax::ast::{Expression, Interpolation};

use super::template::Piece;

/// Turns the deferred references in a template into text.
pub(super) fn defer(pieces: &mut [Piece<'_>]) {
    let mut bound = Vec::new();
    for piece in pieces {
        let Piece::Sequence(node) = *piece else { continue };
        if node.kind() == ForMarker {
            bound.extend(
                node.children().filter(|it| it.kind() == Ident).map(strata_syntax::NodeRef::text),
            );
        }
        let expression = Interpolation::cast(node).and_then(Interpolation::expression);
        if let Some(reference) = expression.filter(|it| is_deferred(*it, &bound)) {
            *piece = Piece::Text(format!("${{{}}}", reference.node().text()));
        }
    }
}

/// `bound` are the variables of the enclosing `for` directives.
pub(super) fn is_deferred(expression: Expression<'_>, bound: &[&str]) -> bool {
    let source = expression.node().text();
    let mut steps = source.split(['.', '[']);
    let is_defined =
        steps.next().is_some_and(|root| ["var", "local"].contains(&root) || bound.contains(&root));
    // These two belong to the iterator of a `dynamic` block.
    let is_iterator = matches!(steps.next(), Some("key" | "value"));
    matches!(expression, Expression::Variable(_) | Expression::Traversal(_))
        && strata_syntax::parse_traversal_abs(source).errors().is_empty()
        && !is_defined
        && !is_iterator
}
