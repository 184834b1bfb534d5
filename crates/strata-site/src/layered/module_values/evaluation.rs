//! Evaluates a variable or a local for one host or stack, with all that may tell its secrets.

use std::sync::Arc;

use hashbrown::HashMap;
use strata_eval::{Functions, Scope};
use strata_manifest::Failure;
use strata_terraform::{ItemKind, Module, placeholder, replace_unknown};
use strata_value::{Key, Map, Value};

use super::Name;
use crate::layered::{Compiled, LayeredFleet, of_hcl};
use crate::secrets::decoys::Decoys;
use crate::secrets::file_decoys::FileDecoys;
use crate::secrets::marks::hidden_if;
use crate::secrets::secrets_with_sources;
use crate::{Error, HostId, Location, State};

/// What one host or stack evaluates to. Only declared secrets are marked.
#[derive(Default)]
pub(super) struct Evaluation {
    /// One for each instance of the module.
    pub results: Vec<State>,
    /// The other variables and locals that they may be computed from.
    pub inputs: Vec<(Name, Value)>,
    /// The arguments of each resource.
    pub resources: Vec<Value>,
    /// The variables, the locals and the outputs of a stack's root module.
    root_values: Vec<Value>,
    /// The arguments that only a provider knows to be secrets, each with a mark.
    of_providers: Vec<Value>,
    /// All that the host conceals.
    pub secrets: Vec<Value>,
}

impl LayeredFleet {
    /// Lists what a stack passes to `sensitive(…)`, a sensitive variable, a sensitive output or a secret of a provider, if it loads.
    pub(crate) fn secrets_of_stack(&self, host: HostId) -> Option<Value> {
        let list = |module: &mut Module, scope: &Scope<'_>| {
            let mut evaluation = Evaluation::default();
            evaluation.add_items(module, scope);
            Value::list([evaluation.secrets, evaluation.of_providers].concat()).unmark_deep().0
        };
        self.stacks()?.evaluate(&self.hosts[host as usize], list).ok()
    }

    /// The result is empty if the stack does not load, or does not call the wanted module.
    pub(super) fn evaluate_stack(&self, host: HostId, wanted: &Name) -> Evaluation {
        let evaluate = |module: &mut Module, scope: &Scope<'_>| {
            let results = self.results_in_stack(module, scope, wanted, None);
            let mut evaluation = Evaluation { results, ..Evaluation::default() };
            if !evaluation.results.is_empty() {
                // The module has evaluated only what the results need.
                module.visit_known_values(self.with_names(|name, value| {
                    if name != *wanted {
                        evaluation.inputs.push((name, of_hcl(value)));
                    }
                }));
                evaluation.add_items(module, scope);
            }
            evaluation
        };
        let facts = &self.hosts[host as usize];
        self.stacks().and_then(|it| it.evaluate(facts, evaluate).ok()).unwrap_or_default()
    }

    fn results_in_stack(
        &self,
        module: &mut Module,
        scope: &Scope<'_>,
        wanted: &Name,
        alter: Option<&dyn Fn(&Value) -> Value>,
    ) -> Vec<State> {
        let is_wanted = |directory: &str| self.files.identity(directory) == wanted.directory;
        let known =
            |value| of_hcl(&replace_unknown(&value, &mut |_, _| Value::string(placeholder(&[]))));
        let results = module.values_in(is_wanted, &wanted.address, scope, alter);
        results.into_iter().map(|it| it.map(known).map_or(State::Unknown, State::Value)).collect()
    }

    pub(super) fn evaluate_catalog(&self, host: HostId, wanted: &Name) -> Evaluation {
        let mut evaluation = Evaluation::default();
        let compiled = match self.compile(host) {
            Ok(compiled) => compiled,
            Err(failure) => {
                evaluation.results.push(self.state_of(&failure));
                return evaluation;
            }
        };
        compiled.inspection.visit_values(self.with_names(|name, value| {
            if name == *wanted {
                evaluation.results.push(State::Value(of_hcl(value)));
            } else {
                evaluation.inputs.push((name, of_hcl(value)));
            }
        }));
        for resource in &compiled.resources {
            evaluation.resources.push(Value::map(resource.attributes.clone()));
        }
        evaluation.of_providers = compiled.secrets_of_providers();
        evaluation.secrets = compiled.inspection.concealed();
        evaluation
    }

    /// Evaluates the results again. Those that fail may be missing.
    pub(super) fn results_with_decoys(
        &self,
        host: HostId,
        wanted: &Name,
        decoys: &Decoys,
        in_files: &Arc<FileDecoys>,
    ) -> Vec<State> {
        let alter = |value: &Value| decoys.put_into(value);
        let alter_functions = |functions: &mut Functions| in_files.replace_readers(functions);
        if let Some(stacks) = self.stacks() {
            let facts = &self.hosts[host as usize];
            let results = stacks.evaluate_altered(facts, alter_functions, |module, scope| {
                self.results_in_stack(module, scope, wanted, Some(&alter))
            });
            return results.unwrap_or_default();
        }
        let mut results = Vec::new();
        if let (Some(configuration), Ok(values)) = (self.configuration(), self.result(host))
            && let Ok(facts) = self.facts_for(configuration, host)
        {
            let visit = self.with_names(|name, value| {
                if name == *wanted {
                    results.push(State::Value(of_hcl(value)));
                }
            });
            configuration.visit_altered_values(&facts, values, &alter, alter_functions, visit);
        }
        results
    }

    /// Adapts a visitor to an evaluator, which may reach a directory through a link.
    fn with_names(&self, mut visit: impl FnMut(Name, &Value)) -> impl FnMut(&str, String, &Value) {
        let mut identities: HashMap<String, String> = HashMap::new();
        move |directory, address, value| {
            let identity =
                identities.entry_ref(directory).or_insert_with(|| self.files.identity(directory));
            visit(Name { directory: identity.clone(), address }, value);
        }
    }

    /// Keeps only the code and the location of the error, because its message may quote any input.
    fn state_of(&self, failure: &Failure) -> State {
        let Some(error) = failure.diagnostics.first().filter(|_| !failure.is_opaque()) else {
            return State::Unknown;
        };
        let message = "the host fails".to_owned();
        let location =
            error.primary.as_ref().and_then(|it| Location::at(it.span.start, &self.sources));
        State::Failed(Arc::new(Error { code: error.code, message, hint: None, location }))
    }
}

impl Evaluation {
    /// Evaluates all of a stack.
    fn add_items(&mut self, module: &mut Module, scope: &Scope<'_>) {
        for item in module.items(scope) {
            let Ok(value) = item.value else { continue };
            self.of_providers.extend(marked_secrets(&item.address, &value));
            if item.kind == ItemKind::Block {
                self.resources.push(value);
            } else if value.as_str().is_some() {
                // The name of a map says too little about its members, which may be regions or addresses.
                self.root_values.push(under_its_name(&item.address, value));
            } else {
                self.root_values.push(value);
            }
        }
        self.secrets.push(of_hcl(&Value::list(module.review(scope).secrets).unmark_deep().0));
    }

    /// Lists all values that may have a secret under a name such as `password`, or with a mark.
    pub(super) fn suspects(&self) -> Vec<Value> {
        let mut all = [&self.resources[..], &self.root_values, &self.of_providers].concat();
        for (name, value) in &self.inputs {
            all.push(under_its_name(&name.address, value.clone()));
        }
        all
    }
}

impl Compiled<'_> {
    /// A layered project has no providers, but it may write a manifest of Kubernetes into a file.
    pub(crate) fn secrets_of_providers(&self) -> Vec<Value> {
        let mut secrets = Vec::new();
        self.inspection.visit_values(|_, _, value| secrets.extend(marked_secrets("", value)));
        for resource in &self.resources {
            secrets.extend(marked_secrets("", &Value::map(resource.attributes.clone())));
        }
        secrets
    }
}

/// Lists the secrets of providers in a value.
fn marked_secrets(address: &str, value: &Value) -> impl Iterator<Item = Value> {
    secrets_with_sources(address, value).into_iter().map(|it| hidden_if(true, &of_hcl(&it)))
}

/// Returns `{pin = value}` for the address `var.pin`.
fn under_its_name(address: &str, value: Value) -> Value {
    let name = address.split_once('.').unwrap_or_default().1;
    Value::map(Map::from_iter([(Key::new(name), value)]))
}
