//! HCL evaluation, shared by `eval`, `console` and `render`.

mod body;
mod context;
mod file;
mod options;
mod system;
mod variables;

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, SourceFile};
use strata_eval::{Program, Scope, functions};
use strata_syntax::{Parsed, Tree, parse_expression, parse_template};
use strata_terraform::Expression;
use strata_value::{Map, Value};

pub(crate) use body::{begins_body, json_body, native_body};
pub(crate) use context::{Context, Place, all_functions};
pub(crate) use options::ModuleOptions;
pub(crate) use strata_terraform::{placeholder, replace_unknown, unset_placeholder};
pub(crate) use variables::{Variables, with};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Text {
    Expression,
    Template,
}

impl Text {
    pub(crate) fn parse(self, text: &str) -> Tree {
        match self {
            Self::Expression => parse_expression(text),
            Self::Template => parse_template(text),
        }
    }
}

pub(crate) fn scope(variables: Map) -> Scope<'static> {
    functions_alone().with_variables(variables)
}

/// Keeps marks, so that errors show no element of a sensitive collection.
fn functions_alone() -> Scope<'static> {
    Scope::new().with_functions(functions::terraform()).keeping_marks()
}

/// `file` is what messages quote. In the console it also has the `name =` that the tree lacks.
pub(crate) fn compile(tree: &Tree, file: &SourceFile) -> Result<Expression, Diagnostics> {
    if tree.errors().is_empty() {
        Ok(Expression::of_tree(tree, file))
    } else {
        Err(tree.diagnostics(file))
    }
}

pub(crate) fn render(file: &Arc<SourceFile>, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
    let tree = Parsed::template(Arc::clone(file)).check().map_err(Report::into_diagnostics)?;
    run(&Program::from_template(&tree), scope)
}

fn run(program: &Program, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
    program.evaluate(scope).map_err(|errors| errors.into_iter().collect())
}
