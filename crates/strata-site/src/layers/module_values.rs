//! Evaluates a local or a variable of any module of HCL for all hosts or stacks, so that an editor can show its values.

use std::cmp::Reverse;

use strata_guess::Secrets;
use strata_value::{Marks, SecretTrail, Value};

use super::LayeredFleet;
use crate::model::hosts::by_columns;
use crate::model::marks::hidden_if;
use crate::model::{HostId, Row, State, parallel};
use crate::secrets::{content, trail_of};

/// The most catalogs to evaluate for one question.
const MAX_EVALUATIONS: usize = 200;

/// The question that a kind gets in [`Form::evaluate_name`](super::Form::evaluate_name): a variable or a local, for one host.
#[derive(Clone, Copy)]
pub struct NamedValue<'n> {
    pub fleet: &'n LayeredFleet,
    pub host: HostId,
    /// The identity of its module's directory.
    directory: &'n str,
    /// Such as `var.zone` or `local.tags`.
    pub address: &'n str,
    /// Follows the secrets without a mark, for a kind whose evaluation has no trail of its own.
    pub trail: &'n SecretTrail,
}

impl LayeredFleet {
    /// Evaluates `var.NAME` or `local.NAME` in the module whose directory has this [identity](strata_files::Files::identity).
    ///
    /// A host is in one row for each value that its instances of the module have. All that is computed from a declared
    /// or a guessed secret is hidden. Returns `None` if too many hosts differ.
    pub fn rows_of_name(
        &self,
        directory: &str,
        address: &str,
        secrets: &Secrets,
    ) -> Option<Vec<Row>> {
        let groups = by_columns(&self.all_hosts(), [self.table.form.catalog_column(self)]);
        if groups.len() > MAX_EVALUATIONS && self.has_catalogs() {
            return None;
        }
        let results = parallel::map_deep(&groups, |hosts| {
            let host = hosts[0];
            let trail = &trail_of(Some(secrets), &self.encrypted_values(host));
            let name = NamedValue { fleet: self, host, directory, address, trail };
            let states = self.table.form.evaluate_name(&name);
            let hides_all = self.has_unmarked_secrets(host);
            let hide = |value: &Value| hidden_if(hides_all, value);
            states.iter().map(|state| state.map(hide)).collect::<Vec<_>>()
        });

        let mut rows: Vec<Row> = Vec::new();
        for (hosts, states) in groups.iter().zip(results) {
            for state in states {
                if let Some(row) = rows.iter_mut().find(|row| row.state == state) {
                    row.hosts.extend(hosts);
                } else {
                    rows.push(Row::new(hosts.clone(), state));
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
    /// Whether the question is about the module in this directory.
    pub fn is_in(&self, directory: &str) -> bool {
        self.fleet.files.identity(directory) == self.directory
    }

    /// Returns the state of a result, with a placeholder for each secret.
    pub fn state_of(value: &Value, trail: &SecretTrail) -> State {
        let placeholder = |leaf: &Value| {
            let is_secret = leaf.contains_marks() || trail.has(leaf);
            is_secret.then(|| Value::NULL.marked(Marks::SENSITIVE))
        };
        State::Value(content::mark(&super::of_hcl(value)).map_leaves(placeholder))
    }
}
