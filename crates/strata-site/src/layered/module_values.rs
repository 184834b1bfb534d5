//! The values of a local, or of a variable of any module, for each host or stack.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_eval::Scope;
use strata_manifest::Failure;
use strata_terraform::{ItemKind, Module, placeholder, replace_unknown};
use strata_value::{Key, Map, Value};

use super::{LayeredFleet, of_hcl};
use crate::hosts::by_columns;
use crate::secrets::evaluated::goes_into;
use crate::secrets::marks::hidden_if;
use crate::secrets::{Names, content, is_distinctive, secrets_of_providers};
use crate::{Error, HostId, Location, Row, State, parallel};

/// The most catalogs to evaluate for one question.
const MAX_EVALUATIONS: usize = 200;

/// A variable or a local.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
#[non_exhaustive]
pub struct ModuleAddress {
    /// The [identity](strata_files::Files::identity) of its module's directory.
    pub directory: String,
    /// `var.NAME` or `local.NAME`.
    pub address: String,
}

/// The result of [`LayeredFleet::rows_in_module`].
#[doc(hidden)]
#[non_exhaustive]
pub struct ModuleRows {
    pub rows: Vec<Row>,
    /// The variables and locals with a distinctive string that the rows show, and that no resource shows.
    ///
    /// Take `cmd = "run ${var.a}"` beside `password = base64encode("app:${var.a}")`. No secret has the text of `var.a`,
    /// so only a search of the code can tell that `local.cmd` gives one away.
    pub quoted: BTreeSet<ModuleAddress>,
}

/// What one host or stack evaluates to. Only declared secrets are marked.
#[derive(Default)]
struct Evaluation {
    /// The variables and the locals of all instances of all modules.
    values: Vec<(ModuleAddress, State)>,
    /// The arguments of each resource.
    resources: Vec<Value>,
    /// All that the host conceals.
    secrets: Vec<Value>,
    /// More values with names such as `password`, or with marks. A result may have a copy of those.
    suspects: Vec<Value>,
}

impl LayeredFleet {
    /// Evaluates `var.NAME` or `local.NAME` in the module whose directory has this [identity](strata_files::Files::identity).
    ///
    /// A host is in one row for each value that its instances of the module have. A value that is computed from
    /// a secret, also by `names`, is hidden. Returns `None` if too many hosts differ.
    #[doc(hidden)]
    pub fn rows_in_module(
        &self,
        identity: &str,
        address: &str,
        names: &Names,
    ) -> Option<ModuleRows> {
        let groups = by_columns(&self.all_hosts(), [self.catalog_column()]);
        if groups.len() > MAX_EVALUATIONS && self.stacks().is_none() {
            return None;
        }
        let wanted = ModuleAddress { directory: identity.to_owned(), address: address.to_owned() };
        let evaluations = parallel::map_deep(&groups, |hosts| match self.stacks() {
            Some(_) => self.evaluate_stack(hosts[0], &wanted),
            None => self.evaluate_catalog(hosts[0], &wanted),
        });
        // What one host conceals is a secret for the others too.
        let mut seen = HashSet::new();
        let secrets = evaluations.iter().flat_map(|it| &it.secrets);
        let leaves = secrets.flat_map(Value::leaves).map(|(_, leaf)| leaf);
        let secrets: Vec<_> =
            leaves.filter(|it| seen.insert((it.origin(), *it))).cloned().collect();
        let secrets = Value::list(secrets);
        let evaluated: Vec<_> = groups.iter().zip(&evaluations).collect();
        let judged = parallel::map_deep(&evaluated, |(hosts, evaluation)| {
            self.judge(hosts[0], evaluation, &wanted, &secrets, names)
        });
        let mut rows: Vec<Row> = Vec::new();
        let mut all_quoted = BTreeSet::new();
        for (hosts, (states, quoted)) in groups.iter().zip(judged) {
            all_quoted.extend(quoted);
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
        Some(ModuleRows { rows, quoted: all_quoted })
    }

    /// Lists what a stack passes to `sensitive(…)`, a sensitive variable or a sensitive output, if it loads.
    pub(crate) fn secrets_of_stack(&self, host: HostId) -> Option<Value> {
        self.stacks()?.evaluate(&self.hosts[host as usize], secrets_of).ok()
    }

    /// The result is empty if the stack does not load, or does not call the wanted module.
    fn evaluate_stack(&self, host: HostId, wanted: &ModuleAddress) -> Evaluation {
        let evaluate = |module: &mut Module, scope: &Scope<'_>| {
            let mut identities = HashMap::new();
            for directory in module.directories() {
                identities.entry(directory).or_insert_with_key(|it| self.files.identity(it));
            }
            let mut evaluation = Evaluation::default();
            if !identities.values().any(|it| *it == wanted.directory) {
                return evaluation;
            }
            let known =
                |value| replace_unknown(&value, &mut |_, _| Value::string(placeholder(&[])));
            module.visit_values(scope, |directory, address, result| {
                let name = ModuleAddress { directory: identities[directory].clone(), address };
                let state = result.map(known).map_or(State::Unknown, State::Value);
                evaluation.values.push((name, state));
            });
            for item in module.items(scope) {
                let Ok(value) = item.value else { continue };
                let of_providers = secrets_of_providers(&item.address, &value);
                evaluation.suspects.extend(of_providers.into_iter().map(|it| hidden_if(true, it)));
                if item.kind == ItemKind::Block {
                    evaluation.resources.push(value);
                } else {
                    evaluation.suspects.push(value);
                }
            }
            evaluation.secrets.push(secrets_of(module, scope));
            evaluation
        };
        let facts = &self.hosts[host as usize];
        self.stacks().and_then(|it| it.evaluate(facts, evaluate).ok()).unwrap_or_default()
    }

    fn evaluate_catalog(&self, host: HostId, wanted: &ModuleAddress) -> Evaluation {
        let mut evaluation = Evaluation::default();
        let compiled = match self.compile(host) {
            Ok(compiled) => compiled,
            Err(failure) => {
                evaluation.values.push((wanted.clone(), self.state_of(&failure)));
                return evaluation;
            }
        };
        let mut identities: HashMap<String, String> = HashMap::new();
        compiled.inspection.visit_values(|directory, address, value| {
            let identity =
                identities.entry_ref(directory).or_insert_with(|| self.files.identity(directory));
            let name = ModuleAddress { directory: identity.clone(), address };
            evaluation.values.push((name, State::Value(value.clone())));
        });
        for resource in &compiled.resources {
            evaluation.resources.push(Value::map(resource.attributes.clone()));
        }
        evaluation.secrets = compiled.inspection.concealed();
        evaluation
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

    /// Returns the host's results with their secrets marked, and the names that those [quote](ModuleRows::quoted).
    fn judge(
        &self,
        host: HostId,
        evaluation: &Evaluation,
        wanted: &ModuleAddress,
        secrets: &Value,
        names: &Names,
    ) -> (Vec<State>, Vec<ModuleAddress>) {
        let results: Vec<_> = evaluation.values.iter().filter(|(it, _)| it == wanted).collect();
        if results.is_empty() {
            return Default::default();
        }
        let variables = self.result(host).iter().flatten();
        let mut inputs: Vec<_> = variables.map(|it| (it.key, it.value.clone())).collect();
        let mut hidden = vec![secrets.clone()];
        hidden.extend(evaluation.passwords(names).iter().map(|it| Value::text(it)));
        inputs.push((Key::new(""), hidden_if(true, &Value::list(hidden))));
        let inputs = Map::from_iter(inputs);
        let without_copies =
            |value: &Value| names.without_texts_of(&inputs, &content::mark(&of_hcl(value)));
        let marked = |value: &Value| {
            let value = without_copies(value);
            let is_secret = self.has_unmarked_secrets(host) || goes_into(&value, secrets);
            hidden_if(is_secret, &value)
        };
        let states: Vec<_> = results.iter().map(|(_, state)| state.map(marked)).collect();

        let shown = states.iter().filter_map(State::value).cloned().collect::<Vec<_>>();
        let in_results = texts(&Value::list(shown)).join("\0");
        let in_resources = LazyCell::new(|| {
            texts(&without_copies(&Value::list(evaluation.resources.clone()))).join("\0")
        });
        let unknown = placeholder(&[]);
        let is_quoted = |text: &str| {
            is_distinctive(text)
                && text != unknown
                && in_results.contains(text)
                && !in_resources.contains(text)
        };
        let mut quoted = Vec::new();
        for (name, state) in &evaluation.values {
            if state.value().is_some_and(|it| texts(it).into_iter().any(is_quoted)) {
                quoted.push(name.clone());
            }
        }
        (states, quoted)
    }
}

impl Evaluation {
    /// Lists the distinctive strings that are under a name such as `password` anywhere.
    fn passwords(&self, names: &Names) -> Vec<String> {
        let mut variables = Vec::new();
        for (name, state) in &self.values {
            if let (Some((_, name)), Some(value)) = (name.address.split_once('.'), state.value()) {
                variables.push(Value::map(Map::from_iter([(Key::new(name), value.clone())])));
            }
        }
        [&variables, &self.resources, &self.suspects].map(|it| names.passwords_in(it)).concat()
    }
}

/// Lists the strings and the keys that a value shows.
fn texts(value: &Value) -> Vec<&str> {
    let mut all = Vec::new();
    let mut open = vec![value];
    while let Some(value) = open.pop() {
        all.extend(value.as_str());
        open.extend(value.as_seq().into_iter().flatten());
        for entry in value.as_map().into_iter().flatten() {
            all.extend(entry.key.as_str());
            open.push(&entry.value);
        }
    }
    all
}

fn secrets_of(module: &mut Module, scope: &Scope<'_>) -> Value {
    of_hcl(&Value::list(module.review(scope).secrets).unmark_deep().0)
}
