//! Lowered expressions and their unresolved references.

use std::sync::Arc;

use strata_diagnostics::{SourceFile, Span};
use strata_eval::Program;
use strata_eval::body::Attribute;
use strata_eval::static_analysis::{StepKind, Traversal, variables_and_calls};
use strata_syntax::schema;

#[derive(Clone, Debug)]
pub(crate) struct Expression {
    pub(crate) program: Program,
    pub(crate) span: Span,
}

/// An unresolved reference: a root name and the literal steps after it.
#[derive(Clone, Debug)]
pub(crate) struct RawReference {
    pub(crate) steps: Vec<(StepKind, Span)>,
    pub(crate) span: Span,
}

impl Expression {
    pub(crate) fn new(syntax: schema::Expression<'_>, file: &SourceFile) -> Self {
        Self { program: Program::of(syntax, file), span: file.span(syntax.range()) }
    }

    /// Lowers the value of an argument, and adds its references to `references`.
    pub(crate) fn read(
        argument: &Attribute<'_>,
        references: &mut Vec<RawReference>,
    ) -> Option<Self> {
        let (syntax, file) = (argument.expression.syntax()?, argument.expression.file());
        references.extend(RawReference::all(syntax, file));
        Some(Self::new(syntax, file))
    }
}

impl RawReference {
    /// Lists an expression's references in source order. A call of `hosts` counts as one.
    pub(crate) fn all(syntax: schema::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let all = variables_and_calls(syntax, crate::functions::hosts::NAME);
        all.into_iter().map(|traversal| Self::new(traversal, file)).collect()
    }

    pub(crate) fn new(traversal: Traversal, file: &SourceFile) -> Self {
        let span = file.span(traversal.range);
        let steps = traversal.steps.into_iter();
        Self { steps: steps.map(|step| (step.kind, file.span(step.range))).collect(), span }
    }

    pub(crate) fn root(&self) -> &str {
        match self.steps.first() {
            Some((StepKind::Root(name), _)) => name,
            _ => "",
        }
    }

    /// Returns the name at step `at`, whether written as `.name` or `["name"]`.
    pub(crate) fn name(&self, at: usize) -> Option<(&str, Span)> {
        match self.steps.get(at)? {
            (StepKind::Attribute(name), span) => Some((name, *span)),
            (StepKind::Index(key), span) => Some((key.as_str()?, *span)),
            _ => None,
        }
    }
}

#[derive(Debug)]
pub(crate) struct ModuleFile {
    pub(crate) file: Arc<SourceFile>,
    pub(crate) syntax: Syntax,
}

#[derive(Debug)]
pub(crate) enum Syntax {
    Native(strata_syntax::Tree),
    Json(strata_syntax::json::Document),
}
