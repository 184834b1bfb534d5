//! The values of a local, or of a variable of any module, for each host or stack.
//!
//! A first evaluation finds the secret inputs, and a second one has them [marked](InputMarker).

use std::cmp::Reverse;
use std::collections::BTreeSet;

use strata_value::{Key, Map, Marks, Value};

use super::{LayeredFleet, of_hcl};
use crate::fleet::AnyFleet as _;
use crate::model::hosts::by_columns;
use crate::model::marks::{hidden_if, replace_leaves};
use crate::model::{HostId, Row, State, parallel};
use crate::secrets::{InputMarker, Names, content};

/// The most catalogs to evaluate for one question.
const MAX_EVALUATIONS: usize = 200;

/// A variable or a local, for one host.
#[derive(Clone, Copy)]
pub struct NamedValue<'n> {
    pub fleet: &'n LayeredFleet,
    pub host: HostId,
    /// The identity of its module's directory.
    directory: &'n str,
    pub address: &'n str,
    /// Marks the secret inputs, in the second evaluation.
    pub mark: Option<&'n dyn Fn(&Value) -> Value>,
}

#[derive(Default)]
pub struct Evaluation {
    /// One for each instance of the module.
    pub results: Vec<State>,
    /// The variables and the locals, each in a map under its name.
    inputs: Vec<Value>,
}

impl LayeredFleet {
    /// Evaluates `var.NAME` or `local.NAME` in the module whose directory has this [identity](strata_files::Files::identity).
    ///
    /// A host is in one row for each value that its instances of the module have. All that is computed from a declared
    /// secret is hidden, or from one that `names` guess. Returns `None` if too many hosts differ.
    pub fn rows_of_name(&self, directory: &str, address: &str, names: &Names) -> Option<Vec<Row>> {
        let groups = by_columns(&self.all_hosts(), [self.table.form.catalog_column(self)]);
        if groups.len() > MAX_EVALUATIONS && self.has_catalogs() {
            return None;
        }
        let results = parallel::map_deep(&groups, |hosts| {
            NamedValue { fleet: self, host: hosts[0], directory, address, mark: None }.states(names)
        });

        let mut rows: Vec<Row> = Vec::new();
        for (hosts, states) in groups.iter().zip(results) {
            for state in states {
                if let Some(row) = rows.iter_mut().find(|row| row.state == state) {
                    row.hosts.extend(hosts);
                } else {
                    rows.push(Row {
                        hosts: hosts.clone(),
                        state,
                        locations: BTreeSet::new(),
                        depends_on: BTreeSet::new(),
                    });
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
}

impl NamedValue<'_> {
    fn states(&self, names: &Names) -> Vec<State> {
        let Evaluation { results, inputs } = self.evaluate();
        let marker = InputMarker::new(names.secret_texts_in(&inputs))
            .with_marked(&self.fleet.encrypted_values(self.host));
        let mark = |value: &Value| marker.mark(value);
        let with_marks = NamedValue { mark: Some(&mark), ..*self }.evaluate().results;
        // A mark can make `for_each` fail.
        if with_marks.len() != results.len() || self.fleet.has_unmarked_secrets(self.host) {
            return results.iter().map(|state| state.map(|it| hidden_if(true, it))).collect();
        }
        let placeholder =
            |leaf: &Value| leaf.contains_marks().then(|| Value::NULL.marked(Marks::SENSITIVE));
        let mut states = Vec::new();
        for (result, second) in results.iter().zip(&with_marks) {
            // The second evaluation runs no validations, so the first one says what fails.
            states.push(result.map(|plain| match second.value() {
                Some(value) => replace_leaves(value, placeholder),
                None => hidden_if(true, plain),
            }));
        }
        states
    }

    fn evaluate(&self) -> Evaluation {
        self.fleet.table.form.evaluate_name(self)
    }

    pub fn is_in(&self, directory: &str) -> bool {
        self.fleet.files.identity(directory) == self.directory
    }
}

impl Evaluation {
    pub fn add_input(&mut self, address: &str, value: &Value) {
        let (_, name) = address.split_once('.').unwrap_or_default();
        let value = content::mark(&of_hcl(value));
        self.inputs.push(Value::map(Map::from_iter([(Key::new(name), value)])));
    }
}
