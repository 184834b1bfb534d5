//! Expressions to assign to attributes.

use strata_diagnostics::Span;
use strata_syntax::SyntaxKind::{Attribute, HeredocClose};
use strata_syntax::{
    NodeRef, SyntaxError, Tree, ast, parse_body, parse_expression, parse_traversal_abs,
};
#[cfg(feature = "convert")]
use strata_value::Value;

use super::Document;
use super::error::EditError;
#[cfg(feature = "convert")]
use crate::convert::value_to_expression;

pub(super) fn describe_error(tree: &Tree, error: SyntaxError) -> String {
    let diagnostic = error.diagnostic(tree.text(), &|_, _| Span::NONE);
    format!("{} ({})", diagnostic.message, diagnostic.code)
}

/// The new expression for an attribute.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(not(feature = "convert"), non_exhaustive)]
pub enum Expr {
    /// A value, written in canonical format. Needs the `convert` feature.
    #[cfg(feature = "convert")]
    Value(Value),
    /// Expression source, written verbatim.
    Text(String),
    /// A reference, such as `var.region` or `list[0].name`.
    Reference(String),
}

impl Expr {
    /// Creates an expression from HCL source. Use [`quote`](super::quote) for a string literal.
    pub fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    /// Creates a reference, such as `var.region`.
    pub fn reference(text: impl Into<String>) -> Self {
        Self::Reference(text.into())
    }

    /// Returns the source for a line indented by `indent`.
    #[cfg_attr(not(feature = "convert"), expect(unused_variables, reason = "only values indent"))]
    pub(super) fn write(&self, document: &Document, indent: &str) -> Result<String, EditError> {
        match self {
            #[cfg(feature = "convert")]
            Self::Value(value) => {
                let text = value_to_expression(value)?.replace('\n', &format!("\n{indent}"));
                Ok(document.with_line_ends(&text))
            }
            Self::Text(text) => source(text).map(|text| document.adapt_line_ends(&text)),
            Self::Reference(text) => {
                let text = text.trim();
                if !parse_traversal_abs(text).errors().is_empty() {
                    return Err(EditError::Traversal(text.to_owned()));
                }
                source(text)
            }
        }
    }
}

#[cfg(feature = "convert")]
impl From<Value> for Expr {
    fn from(value: Value) -> Self {
        Self::Value(value)
    }
}

/// Validates expression source, adding parentheses if a newline in it would end the attribute.
pub(crate) fn source(text: &str) -> Result<String, EditError> {
    let error = |reason: &str| EditError::Expression {
        text: text.trim().to_owned(),
        reason: reason.to_owned(),
    };
    // A heredoc's closing marker needs a newline after it.
    let tree = parse_expression(format!("{text}\n"));
    if let Some(first) = tree.errors().first() {
        return Err(error(&describe_error(&tree, *first)));
    }
    let Some(node) = tree.root().expressions().next() else { return Err(error("it is empty")) };
    let outside = tree.root().children().any(|child| child.kind().is_comment());
    if outside {
        return Err(error("it has a leading or trailing comment; set that on the item instead"));
    }
    Ok(if fits_in_attribute(node.text()) {
        node.text().to_owned()
    } else {
        format!("({})", with_line_end(node))
    })
}

pub(crate) fn fits_in_attribute(text: &str) -> bool {
    let tree = parse_body(format!("x = {text}\n"));
    let mut items = tree.root().significant();
    tree.errors().is_empty() && items.next().is_some_and(|item| item.kind() == Attribute)
}

/// Appends the newline that a trailing heredoc needs.
fn with_line_end(node: NodeRef<'_>) -> String {
    let line_end = match node.text() {
        _ if !ends_in_heredoc(node) => "",
        text if text.contains("\r\n") => "\r\n",
        _ => "\n",
    };
    format!("{}{line_end}", node.text())
}

pub(crate) fn ends_in_heredoc(node: NodeRef<'_>) -> bool {
    node.leaves().last().is_some_and(|leaf| leaf.kind() == HeredocClose)
}

/// Parenthesizes an expression that ends in a heredoc, so that more can follow on its line.
pub(super) fn parenthesize_heredoc(text: String, document: &Document) -> String {
    let tree = parse_expression(format!("{text}\n"));
    let heredoc = tree.root().expressions().next().is_some_and(ends_in_heredoc);
    if heredoc { format!("({text}{})", document.line_end()) } else { text }
}

/// Makes expression source safe to embed in another expression. Returns `None` if it is invalid.
#[cfg(feature = "convert")]
pub(crate) fn embeddable(text: &str) -> Option<String> {
    let text = source(text).ok()?;
    let tree = parse_expression(format!("{text}\n"));
    let heredoc = tree.root().expressions().next().is_some_and(ends_in_heredoc);
    Some(if heredoc { format!("({text}\n)") } else { text })
}

pub(super) fn expression_of(attribute: ast::Attribute<'_>) -> Option<NodeRef<'_>> {
    attribute.expression().map(ast::Expression::node)
}
