//! The values of a local, or of a variable of any module, for each host or stack.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_eval::Scope;
use strata_manifest::Failure;
use strata_terraform::{Module, placeholder, replace_unknown};
use strata_value::{Key, Map, Value};

use super::{LayeredFleet, of_hcl};
use crate::hosts::by_columns;
use crate::secrets::evaluated::goes_into;
use crate::secrets::marks::hidden_if;
use crate::secrets::{Names, content, secrets_of_providers};
use crate::{Error, HostId, Location, Row, State, parallel};

/// The most catalogs to evaluate for one question.
const MAX_EVALUATIONS: usize = 200;

struct Evaluation {
    /// One for each instance of the module. Its secrets are not marked yet.
    results: Vec<State>,
    /// All that the host conceals.
    secrets: Value,
    /// The arguments of its resources. A result may be a copy of one with a name such as `password`.
    arguments: Vec<Value>,
}

impl LayeredFleet {
    /// Evaluates `var.NAME` or `local.NAME` in the module whose directory has this [identity](strata_files::Files::identity).
    ///
    /// A host is in one row for each value that its instances of the module have. A value that is computed from
    /// a secret, also by `names`, is hidden. Returns `None` if too many hosts differ.
    pub fn rows_in_module(&self, identity: &str, address: &str, names: &Names) -> Option<Vec<Row>> {
        let groups = by_columns(&self.all_hosts(), [self.catalog_column()]);
        if groups.len() > MAX_EVALUATIONS && self.stacks().is_none() {
            return None;
        }
        let is_wanted = |directory: &str| self.files.identity(directory) == identity;
        let evaluations = parallel::map_deep(&groups, |hosts| {
            self.evaluate_in_module(hosts[0], &is_wanted, address)
        });
        // What one host conceals is a secret for the others too.
        let mut seen = HashSet::new();
        let leaves = evaluations.iter().flat_map(|it| it.secrets.leaves()).map(|(_, leaf)| leaf);
        let secrets: Vec<_> =
            leaves.filter(|it| seen.insert((it.origin(), *it))).cloned().collect();
        let secrets = Value::list(secrets);
        let evaluated: Vec<_> = groups.iter().zip(&evaluations).collect();
        let states = parallel::map_deep(&evaluated, |(hosts, evaluation)| {
            self.states_of(hosts[0], evaluation, &secrets, names)
        });
        let mut rows: Vec<Row> = Vec::new();
        for (hosts, states) in groups.iter().zip(states) {
            for state in states {
                if let Some(row) = rows.iter_mut().find(|row| row.state == state) {
                    row.hosts.extend(hosts);
                } else {
                    let (locations, depends_on) = (BTreeSet::new(), BTreeSet::new());
                    rows.push(Row { hosts: hosts.clone(), state, locations, depends_on });
                }
            }
        }
        for row in &mut rows {
            row.hosts.sort_unstable();
            row.hosts.dedup();
        }
        rows.sort_by_key(|row| (Reverse(row.hosts.len()), row.hosts[0]));
        Some(rows)
    }

    /// Lists what a stack passes to `sensitive(…)`, a sensitive variable or a sensitive output, if it loads.
    pub(crate) fn secrets_of_stack(&self, host: HostId) -> Option<Value> {
        self.stacks()?.evaluate(&self.hosts[host as usize], secrets_of).ok()
    }

    fn evaluate_in_module(
        &self,
        host: HostId,
        is_wanted: &dyn Fn(&str) -> bool,
        address: &str,
    ) -> Evaluation {
        let mut secrets = Value::NULL;
        let mut arguments = Vec::new();
        let results = if let Some(stacks) = self.stacks() {
            let facts = &self.hosts[host as usize];
            // A stack that does not load is not known to call the module.
            let all = stacks.evaluate(facts, |module, scope| {
                let values = module.values_in(is_wanted, address, scope);
                if !values.is_empty() {
                    arguments = arguments_of(module, scope);
                    secrets = secrets_of(module, scope);
                }
                values
            });
            let known =
                |value| replace_unknown(&value, &mut |_, _| Value::string(placeholder(&[])));
            all.unwrap_or_default()
                .into_iter()
                .map(|it| it.map(known).map_or(State::Unknown, State::Value))
                .collect()
        } else {
            let compiled = match self.compile(host) {
                Ok(compiled) => compiled,
                Err(failure) => {
                    return Evaluation {
                        results: vec![self.state_of(&failure)],
                        secrets,
                        arguments,
                    };
                }
            };
            secrets = Value::list(compiled.inspection.concealed());
            arguments.extend(compiled.resources.iter().map(|it| Value::map(it.attributes.clone())));
            compiled
                .inspection
                .values_in(is_wanted, address)
                .into_iter()
                .cloned()
                .map(State::Value)
                .collect()
        };
        Evaluation { results, secrets, arguments }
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

    fn states_of(
        &self,
        host: HostId,
        evaluation: &Evaluation,
        secrets: &Value,
        names: &Names,
    ) -> Vec<State> {
        let variables = self.result(host).iter().flatten();
        let mut inputs: Vec<_> = variables.map(|it| (it.key, it.value.clone())).collect();
        let mut hidden = vec![secrets.clone()];
        hidden.extend(names.passwords_in(&evaluation.arguments).iter().map(|it| Value::text(it)));
        inputs.push((Key::new(""), hidden_if(true, &Value::list(hidden))));
        let inputs = Map::from_iter(inputs);
        let marked = |value: &Value| {
            let value = names.without_texts_of(&inputs, &content::mark(&of_hcl(value)));
            let is_secret = self.has_unmarked_secrets(host) || goes_into(&value, secrets);
            hidden_if(is_secret, &value)
        };
        evaluation.results.iter().map(|state| state.map(marked)).collect()
    }
}

/// Also lists those that only a provider knows to be secrets, with a mark.
fn arguments_of(module: &mut Module, scope: &Scope<'_>) -> Vec<Value> {
    let mut all = Vec::new();
    for item in module.items(scope) {
        let Ok(value) = item.value else { continue };
        let of_providers = secrets_of_providers(&item.address, &value);
        all.extend(of_providers.into_iter().map(|it| hidden_if(true, it)));
        all.push(value);
    }
    all
}

fn secrets_of(module: &mut Module, scope: &Scope<'_>) -> Value {
    of_hcl(&Value::list(module.review(scope).secrets).unmark_deep().0)
}
