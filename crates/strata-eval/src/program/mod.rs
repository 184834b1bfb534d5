//! Expressions compiled once for repeated evaluation.
//!
//! Compiling decodes literals, interns names, and assigns slots to the variables of `for`
//! expressions and splats. All programs from one [`Compiler`] share one array. Chains of steps, or
//! of operators with equal precedence, stay flat, so evaluating a long chain needs no recursion.

mod code;
mod compile;
mod json;
mod operator;
mod template;
mod traversal;

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_syntax::{Parsed, Tree, ast, schema};
use strata_value::Value;

use crate::Scope;
use crate::evaluate::{Budget, Evaluation};
use crate::limits::MAX_STEPS;
pub(crate) use code::{Call, Code, For, Instruction, InstructionId, List, Pairs, Step};
pub use compile::{Compiler, Root};
pub(crate) use operator::{Arithmetic, Binary, Comparison, Unary};
pub(crate) use traversal::constant_key;

/// A compiled expression that can be evaluated in any number of scopes.
///
/// Programs are immutable and cheap to clone, and several threads can evaluate one at once.
#[derive(Clone, Debug)]
pub struct Program {
    code: Arc<Code>,
    root: InstructionId,
}

/// Compiles a file that holds one expression or one template.
impl From<&Parsed> for Program {
    fn from(parsed: &Parsed) -> Self {
        Self::of_tree(parsed, parsed.file())
    }
}

impl Program {
    /// Compiles a parsed template whose result is always a string, like [`Self::of_template_file`].
    pub fn from_template(parsed: &Parsed) -> Self {
        Self::of_template_file(parsed, parsed.file())
    }

    /// Compiles a native or JSON expression that was parsed from `file`.
    pub fn of(expression: schema::Expression<'_>, file: &SourceFile) -> Self {
        let mut compiler = Compiler::new(file);
        let root = compiler.add(expression);
        compiler.finish(root)
    }

    /// Compiles a tree from `parse_expression` or `parse_template`. Parts that are missing after a
    /// syntax error evaluate to unknown values.
    pub fn of_tree(tree: &Tree, file: &SourceFile) -> Self {
        let mut compiler = Compiler::new(file);
        let root = compiler.add_tree(tree);
        compiler.finish(root)
    }

    /// Compiles a tree from `parse_template` whose result is always a string, even for a single
    /// interpolation (HCL spec, "Template Interpolation Unwrapping").
    pub fn of_template_file(tree: &Tree, file: &SourceFile) -> Self {
        let mut compiler = Compiler::new(file);
        let root = compiler.add_template_file(tree);
        compiler.finish(root)
    }

    /// Compiles a native expression that was parsed from `file`.
    pub fn of_native(expression: ast::Expression<'_>, file: &SourceFile) -> Self {
        Self::of(schema::Expression::Native(expression), file)
    }

    /// Evaluates the program in at most [`MAX_STEPS`] steps.
    ///
    /// Errors are returned in the order they occurred.
    pub fn evaluate(&self, scope: &Scope<'_>) -> Result<Value, Vec<Diagnostic>> {
        self.evaluate_within(scope, MAX_STEPS)
    }

    /// Like [`Program::evaluate`], but with a custom step limit.
    pub fn evaluate_within(
        &self,
        scope: &Scope<'_>,
        max_steps: u64,
    ) -> Result<Value, Vec<Diagnostic>> {
        Evaluation::new(&self.code, scope, Budget::new(max_steps)).run(self.root)
    }

    pub(crate) fn code(&self) -> (&Code, InstructionId) {
        (&self.code, self.root)
    }

    /// Returns the maximum nesting depth of all expressions that were compiled with this one.
    pub(crate) fn depth(&self) -> u32 {
        self.code.depth
    }

    fn parts(code: Arc<Code>, root: InstructionId) -> Self {
        Self { code, root }
    }
}
