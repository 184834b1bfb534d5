//! Evaluates the `source` of a module call before the modules are loaded (OpenTofu, "Module Sources").

use std::collections::BTreeMap;

use strata_diagnostics::Diagnostics;
use strata_eval::{Scope, functions};
use strata_value::Value;

use crate::Expression;
use crate::configuration::{Declared, nested};

/// The longest chain of locals to follow.
const MAX_DEPTH: usize = 64;

pub(crate) type Variables = BTreeMap<String, Result<Value, Diagnostics>>;

/// Lists the calls of a module with their sources, as far as its locals and `variables` decide them.
pub(crate) fn sources(module: &Declared, variables: &Variables) -> Vec<(String, String)> {
    let mut early = Early { module, variables, locals: BTreeMap::new() };
    let mut sources = Vec::new();
    for (name, expression) in &module.declarations.module_sources {
        if let Some(value) = early.value(expression, 0)
            && let Some(source) = value.as_str()
        {
            sources.push((name.clone(), source.replace('\\', "/")));
        }
    }
    sources
}

/// Any other source is an address on a server (Terraform, "Local paths").
pub(crate) fn is_local(source: &str) -> bool {
    source.starts_with("./") || source.starts_with("../")
}

struct Early<'m> {
    module: &'m Declared,
    variables: &'m Variables,
    locals: BTreeMap<String, Value>,
}

impl Early<'_> {
    /// An error gives `None`. It is reported when the call's arguments are evaluated.
    fn value(&mut self, expression: &Expression, depth: usize) -> Option<Value> {
        if expression.references.is_empty() {
            return expression.evaluate(&Scope::new().with_functions(functions::terraform())).ok();
        }
        let mut used = Vec::new();
        for reference in &expression.references {
            let name = reference.name(0)?.to_string();
            let value = match reference.root.as_str()? {
                "var" => self.variables.get(&name)?.clone().ok()?,
                "local" => self.local(&name, depth)?,
                _ => continue,
            };
            used.push((vec![reference.root, reference.name(0)?], value));
        }
        let used = nested(used);
        let names = self.module.names.iter().chain(&used).map(|it| (it.key, it.value.clone()));
        let scope = Scope::new().with_functions(functions::terraform());
        expression.evaluate(&scope.with_variables(names.collect())).ok()
    }

    fn local(&mut self, name: &str, depth: usize) -> Option<Value> {
        if depth < MAX_DEPTH && !self.locals.contains_key(name) {
            let value = self.value(self.module.declarations.locals.get(name)?, depth + 1)?;
            self.locals.insert(name.to_owned(), value);
        }
        self.locals.get(name).cloned()
    }
}
