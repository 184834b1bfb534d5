//! Finds the values that a call of `templatefile` puts at a place that suggests a secret.
//!
//! ```hcl
//! templatefile("${path.module}/app.tpl", { user = var.user, db = { pin = var.pin } })
//! ```
//!
//! The template knows `var.pin` as `db.pin`. If it has `password: ${db.pin}`, then `var.pin` is such a value.

use std::sync::Arc;

use strata_eval::static_analysis::map;
use strata_syntax::schema::Expression;
use strata_syntax::{NodeRef, ast};

use super::suspects::{conceals_in_text, is_suspect_in_template};
use super::uses::text_of;
use crate::Workspace;

/// A name that a template can read, and the code of its value.
type Variable<'t> = (String, Expression<'t>);

pub(super) struct TemplateCall<'t> {
    /// From the directory of the module, or of a root module.
    path: String,
    pub variables: Vec<Variable<'t>>,
}

impl<'t> TemplateCall<'t> {
    /// Returns `None` for another function, and if the path is computed. `text` is that of the call's file.
    pub(super) fn of(call: ast::Call<'t>, text: &str) -> Option<Self> {
        if call.name() != "templatefile" {
            return None;
        }
        let mut arguments = call.arguments();
        let written = text.get(arguments.next()?.range())?.strip_prefix('"')?.strip_suffix('"')?;
        let starts = ["${path.module}/", "${path.root}/", "${path.cwd}/"];
        let path = starts.iter().find_map(|it| written.strip_prefix(it)).unwrap_or(written);
        let variables = variables_in(arguments.next()?.node());
        (!path.contains("${")).then(|| Self { path: path.to_owned(), variables })
    }

    /// `directory` is that of the module with the call.
    pub(super) fn concealed_values(
        &self,
        workspace: &Workspace,
        directory: &str,
    ) -> Vec<Expression<'t>> {
        if self.variables.is_empty() {
            return Vec::new();
        }
        let names = workspace.settings().secret_names();
        let templates = self.templates(workspace, directory);
        let is_concealed = |name: &str| {
            templates.iter().any(|template| {
                conceals_in_text(template, name, names)
                    || is_suspect_in_template(template, name, names)
            })
        };
        self.variables.iter().filter(|(name, _)| is_concealed(name)).map(|it| it.1).collect()
    }

    /// If the module lacks the file, any root module may be the caller that has it.
    fn templates(&self, workspace: &Workspace, directory: &str) -> Vec<Arc<str>> {
        let read = |directory: &str| text_of(workspace, &format!("{directory}/{}", self.path));
        match read(directory) {
            Some(own) => vec![own],
            None => workspace.first_modules().iter().filter_map(|it| read(it)).collect(),
        }
    }
}

/// Lists the entries of the outermost objects, which may be inside `merge` or a condition.
fn variables_in(node: NodeRef<'_>) -> Vec<Variable<'_>> {
    let pairs = ast::Expression::cast(node).and_then(|it| map(Expression::Native(it)).ok());
    let Some(pairs) = pairs else { return node.children().flat_map(variables_in).collect() };
    let mut variables = Vec::new();
    for pair in pairs {
        let Some(key) = pair.key.text() else { continue };
        if let Expression::Native(inner @ ast::Expression::Object(_)) = pair.value {
            for (member, value) in variables_in(inner.node()) {
                variables.push((format!("{key}.{member}"), value));
            }
        } else {
            variables.push((key.into_owned(), pair.value));
        }
    }
    variables
}
