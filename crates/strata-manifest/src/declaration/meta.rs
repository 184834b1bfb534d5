//! Meta-arguments of resources and module calls: `control`, `for_each` and `count`.

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::Content;

use super::schema;
use crate::expression::Expression;
use crate::reference::Uses;

/// Decides whether a resource or module exists on a host.
#[derive(Debug)]
pub(crate) struct Control {
    pub(crate) span: Span,
    /// `if`.
    pub(crate) condition: Option<Expression>,
    /// `unless`.
    pub(crate) exception: Option<Expression>,
    pub(crate) uses: Uses,
}

impl Control {
    pub(super) fn read(content: &Content<'_>, errors: &mut Vec<Diagnostic>) -> Option<Self> {
        let mut blocks = content.blocks_of("control");
        let block = blocks.next()?;
        if let Some(second) = blocks.next() {
            errors.push(
                Diagnostic::error("config-control", "only one `control` block is allowed")
                    .at(second.def_span, "second block")
                    .label(block.def_span, "first block")
                    .hint("join the conditions with `&&` in one block"),
            );
        }
        let (found, diagnostics) = block.body.content(&schema::CONTROL);
        if found.attributes.is_empty() && diagnostics.is_empty() {
            errors.push(
                Diagnostic::error("config-control", "the `control` block is empty")
                    .at(block.def_span, "neither `if` nor `unless`")
                    .hint("write `if = …` or `unless = …`, or remove the block"),
            );
        }
        errors.extend(diagnostics);
        let mut references = Vec::new();
        let mut part = |name: &str| Expression::read(found.attribute(name)?, &mut references);
        let (condition, exception) = (part("if"), part("unless"));
        let uses = Uses::written(references, None);
        Some(Self { span: block.def_span, condition, exception, uses })
    }
}

#[derive(Debug)]
pub(crate) struct Expansion {
    pub(crate) kind: ExpansionKind,
    pub(crate) expression: Expression,
    pub(crate) uses: Uses,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ExpansionKind {
    ForEach,
    Count,
}

impl ExpansionKind {
    /// The name of the argument.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::ForEach => "for_each",
            Self::Count => "count",
        }
    }
}

impl Expansion {
    pub(super) fn read(content: &Content<'_>, errors: &mut Vec<Diagnostic>) -> Option<Self> {
        let (for_each, count) = (content.attribute("for_each"), content.attribute("count"));
        if let (Some(for_each), Some(count)) = (for_each, count) {
            errors.push(
                Diagnostic::error(
                    "config-expansion",
                    "`for_each` and `count` cannot be used together",
                )
                .at(count.name_span, "`count` is set here")
                .label(for_each.name_span, "`for_each` is set here")
                .hint("remove one of them"),
            );
        }
        let kind = if for_each.is_some() { ExpansionKind::ForEach } else { ExpansionKind::Count };
        let mut references = Vec::new();
        let expression = Expression::read(for_each.or(count)?, &mut references)?;
        Some(Self { kind, expression, uses: Uses::written(references, None) })
    }
}
