//! Expressions with their file and their enclosing `dynamic` blocks.

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_syntax::schema;
use strata_value::{Key, Map, Marks, Value};

use crate::static_analysis::{Traversal, variables};
use crate::{Compiler, Program, Scope};

/// An unevaluated expression in a body.
#[derive(Clone, Debug)]
pub struct Expression<'t> {
    syntax: Option<schema::Expression<'t>>,
    file: &'t SourceFile,
    span: Span,
    context: Context,
}

impl<'t> Expression<'t> {
    /// Uses `around` as the location if a syntax error left no expression.
    pub(super) fn new(
        syntax: Option<schema::Expression<'t>>,
        file: &'t SourceFile,
        around: Span,
        context: Context,
    ) -> Self {
        let span = syntax.map_or(around, |syntax| file.span(syntax.range()));
        Self { syntax, file, span, context }
    }

    /// Evaluates the expression. Iterators of enclosing `dynamic` blocks shadow variables in
    /// `scope`.
    ///
    /// If the scope has neither variables nor functions, JSON strings are literals instead of
    /// templates. The result inherits the marks of an enclosing `for_each`. It is unknown if that
    /// `for_each` is unknown, or if the parser reported a syntax error here.
    pub fn evaluate(&self, scope: &Scope<'_>) -> Result<Value, Vec<Diagnostic>> {
        let known = self.syntax.filter(|_| !self.context.unknown);
        let Some(syntax) = known else { return Ok(Value::dynamic().marked(self.context.marks)) };
        let mut compiler = Compiler::new(self.file);
        if !scope.allows_variables() && !scope.allows_functions() {
            compiler = compiler.without_templates();
        }
        let root = compiler.add(syntax);
        let program = compiler.finish(root);
        let value = match &self.context.iterators {
            Some(iterators) => program.evaluate(&scope.child().with_variables(iterators.clone())),
            None => program.evaluate(scope),
        };
        Ok(value?.marked(self.context.marks))
    }

    /// Returns the references in source order, except those to iterators of `dynamic` blocks. The
    /// list is empty under an unknown `for_each`, where they cannot affect the result.
    pub fn variables(&self) -> Vec<Reference> {
        let known = self.syntax.filter(|_| !self.context.unknown);
        let iterators = self.context.iterators.as_ref();
        let is_iterator = |traversal: &Traversal| {
            let own = traversal.root().zip(iterators);
            own.is_some_and(|(root, iterators)| iterators.get(Key::new(root)).is_some())
        };
        let found = known.into_iter().flat_map(variables).filter(|found| !is_iterator(found));
        let reference = |traversal: Traversal| {
            let span = self.file.span(traversal.range.clone());
            Reference { traversal, span }
        };
        found.map(reference).collect()
    }

    /// Compiles the expression, ignoring enclosing `dynamic` blocks. Returns `None` if a syntax
    /// error left no expression.
    pub fn program(&self) -> Option<Program> {
        Some(Program::of(self.syntax?, self.file))
    }

    /// Returns the syntax, or `None` if a syntax error left no expression.
    pub fn syntax(&self) -> Option<schema::Expression<'t>> {
        self.syntax
    }

    /// Returns the file that contains the expression.
    pub fn file(&self) -> &'t SourceFile {
        self.file
    }

    /// Returns the expression's location.
    pub fn span(&self) -> Span {
        self.span
    }
}

/// A reference to a variable.
#[derive(Clone, Debug)]
pub struct Reference {
    /// The variable's name and the steps after it, with byte ranges in the file.
    pub traversal: Traversal,
    /// The location of the whole reference.
    pub span: Span,
}

/// The state that a body inherits from enclosing `dynamic` blocks.
#[derive(Clone, Debug, Default)]
pub(super) struct Context {
    /// Inner iterators shadow outer ones.
    pub(super) iterators: Option<Map>,
    /// The marks of `for_each`, which apply to every value in the body.
    pub(super) marks: Marks,
    /// An unknown `for_each` makes every value in the body unknown.
    pub(super) unknown: bool,
}
