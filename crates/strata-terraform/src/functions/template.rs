//! `templatefile`.

use std::collections::HashMap;
use std::sync::{Arc, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_eval::{FunctionError, Scope};
use strata_syntax::{Parsed, is_identifier};
use strata_value::{Map, Type, Value};

use super::files::PATH;
use super::{Context, Table, text};
use crate::Expression;
use crate::limits::{MAX_TEMPLATE_DEPTH, MAX_TEMPLATES};

/// The calls in progress, and those made since the outermost began.
#[derive(Default)]
pub(super) struct Nesting {
    depth: u32,
    count: u32,
}

/// By the name and the text of their files, which may change under a console.
pub(super) type Compiled = HashMap<(String, String), Arc<Expression>>;

pub(super) fn define(table: &mut Table) {
    let parameters = [PATH, ("vars", Type::Dynamic, "An object with the template's variables.")];
    let described = ("templatefile", "Renders a file as a template.");
    table.define(described, (&parameters, Type::Dynamic), |context, arguments| {
        let is_name = |it: &strata_value::Entry| is_identifier(&it.key.to_string());
        let variables =
            arguments[1].as_map().filter(|it| it.iter().all(is_name)).ok_or_else(|| {
                FunctionError::argument(1, "it must be an object or a map whose keys are names")
                    .hint("pass the template's variables, for example `{ name = local.name }`")
            })?;
        context.enter()?;
        let rendered = context.render(text(arguments, 0), variables);
        context.nesting().depth -= 1;
        rendered
    });
}

impl Context {
    fn nesting(&self) -> MutexGuard<'_, Nesting> {
        self.templates.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// As in OpenTofu, a template may render others.
    fn enter(&self) -> Result<(), FunctionError> {
        let Nesting { depth, count } = &mut *self.nesting();
        *count = if *depth == 0 { 1 } else { *count + 1 };
        if *depth == MAX_TEMPLATE_DEPTH || *count > MAX_TEMPLATES {
            return Err(FunctionError::new("templates render too many other templates")
                .code(FunctionError::REFUSED)
                .hint(format!(
                    "the limits are {MAX_TEMPLATES} templates and a depth of {MAX_TEMPLATE_DEPTH}"
                )));
        }
        *depth += 1;
        Ok(())
    }

    fn compile(&self, file: (String, String)) -> Result<Arc<Expression>, Diagnostics> {
        let mut compiled = self.compiled.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(template) = compiled.get(&file) {
            return Ok(Arc::clone(template));
        }
        let (name, text) = &file;
        let parsed = Parsed::template(self.sources.add(name.as_str(), text.as_str().into()));
        if !parsed.errors().is_empty() {
            return Err(parsed.diagnostics());
        }
        let template = Arc::new(Expression::of_tree(&parsed, parsed.file()));
        compiled.insert(file, Arc::clone(&template));
        Ok(template)
    }

    fn render(&self, path: &str, variables: &Map) -> Result<Value, FunctionError> {
        let failed = |errors: Diagnostics| {
            // The causes are not shown if an argument is secret.
            let first = errors.iter().find_map(|error| error.primary.as_ref());
            let location = first.and_then(|label| self.sources.describe(label.span));
            let location = location.unwrap_or_else(|| "the template".to_owned());
            FunctionError::new(format!("{location} has an error"))
                .because(errors.into_iter().collect())
        };
        let template = self.compile(self.text(path)?).map_err(failed)?;
        // Terraform requires even the variables of a branch that is not taken.
        if let Some(missing) =
            template.references.iter().find(|it| variables.get(it.root).is_none())
        {
            let location = self.sources.describe(missing.span).unwrap_or_default();
            let message = format!("{location} uses `{}`, which is not passed", missing.root);
            return Err(FunctionError::new(message).hint("add it to the second argument"));
        }
        let functions = self.all.upgrade().unwrap_or_default();
        let scope = Scope::new().with_functions(&functions).with_variables(variables.clone());
        template.evaluate(&scope.keeping_marks()).map_err(failed)
    }
}
