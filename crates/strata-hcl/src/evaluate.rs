//! Evaluating expressions and templates.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::{Program, Scope};
use strata_syntax::{Parsed, SourceFile, ast};
use strata_value::{Key, Value};

use crate::{Error, File, Result, UNNAMED};

/// Creates a scope with these variables and, with the `functions` feature, Terraform's functions.
///
/// Errors never show a marked value or its elements. To add functions of your own, use
/// [`Scope::child`] and [`Scope::with_functions`].
pub fn scope<'a>(variables: impl IntoIterator<Item = (&'a str, Value)>) -> Scope<'static> {
    let variables = variables.into_iter().map(|(name, value)| (Key::new(name), value));
    let scope = Scope::new().with_variables(variables.collect());
    #[cfg(feature = "functions")]
    let scope = scope.with_functions(strata_eval::functions::terraform());
    scope.keeping_marks()
}

/// Evaluates one expression, such as `port + 1`.
///
/// To evaluate the same expression many times, compile it once into a [`Program`].
pub fn evaluate(expression: &str, scope: &Scope<'_>) -> Result<Value> {
    let parsed = Parsed::expression(SourceFile::new(UNNAMED, expression)).check()?;
    run(&Program::from(&parsed), parsed.file(), scope)
}

/// Evaluates an unquoted template, such as `Hello, ${name}!`.
///
/// The result is a string, which is marked or unknown if an interpolated value is.
pub fn evaluate_template(template: &str, scope: &Scope<'_>) -> Result<Value> {
    let parsed = Parsed::template(SourceFile::new(UNNAMED, template)).check()?;
    run(&Program::from_template(&parsed), parsed.file(), scope)
}

impl File {
    /// Evaluates an expression from this file's [`body`](Self::body).
    ///
    /// An expression from another file also works, but its errors have no file name.
    pub fn evaluate(&self, expression: ast::Expression<'_>, scope: &Scope<'_>) -> Result<Value> {
        let text = expression.node().tree().text();
        let file = if Arc::ptr_eq(text, self.parsed().text()) {
            self.parsed().file()
        } else {
            &SourceFile::new(UNNAMED, Arc::clone(text))
        };
        run(&Program::of_native(expression, file), file, scope)
    }
}

fn run(program: &Program, file: &Arc<SourceFile>, scope: &Scope<'_>) -> Result<Value> {
    program.evaluate(scope).map_err(|errors| {
        let mut diagnostics = Diagnostics::new();
        diagnostics.extend(errors);
        Error::for_file(diagnostics, file)
    })
}
