//! Adds the reasons why a host may change besides its listed resources.
//!
//! Each reason is a *doubt* about the whole host. Most come from an *opaque* value, which Strata
//! cannot compute. If such a value has other inputs on the new side, its result may differ.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::opaque::comparable;
use strata_puppet::{Catalog, NodeMatch};
use strata_site::diff::Change;
use strata_value::{Key, Value};

use super::HostPair;
use crate::catalog::reason_of;
use crate::diff::catalogs::changes::SideLocation;
use crate::diff::catalogs::reach;
use crate::diff::site_pairs;
use crate::{Fleet, Site};

impl HostPair<'_> {
    /// Adds all doubts except for the blind spots.
    pub(super) fn add_doubts(&mut self) {
        let OldAndNew { old, new } = self.catalogs.map(|host| &host.catalog);
        // A typical host is only an example, and needs no caveats beside its changes.
        if self.comparison.has_typical_hosts() && self.changes.iter().any(is_concrete) {
            self.add_errors_behind_losses();
        } else {
            self.add_changed_gaps();
            self.add_type_doubts(new.retyped(old));
            self.add_errors_in_branches();
        }
        self.add_tolerated_errors();
        self.add_excused_errors();
        self.add_unseen_reads();
        self.add_reordered_nodes();
        self.add_changed_variables();
        // A value that needs a type for the first time is usually new itself, and shows as a change. So doubt it only if there is none.
        if self.changes.is_empty() {
            self.add_type_doubts(new.newly_typed(old));
        }
        self.add_failure_conditions();
    }

    /// Adds a doubt for each *gap* of a catalog whose inputs differ.
    ///
    /// A gap is code that may declare resources which the catalog does not list, such as `include $opaque`.
    fn add_changed_gaps(&mut self) {
        for side in [DiffSide::New, DiffSide::Old] {
            let other_gaps = &self.catalogs[side.other()].catalog.gaps;
            let others: HashSet<_> = other_gaps.iter().map(|gap| identity(&gap.cause)).collect();
            for gap in &self.catalogs[side].catalog.gaps {
                if !others.contains(&identity(&gap.cause)) {
                    let cause = self.causes.of_value(self.catalogs[side], &gap.cause);
                    self.push_doubt(reason_of(&gap.cause), cause, self.locate(side, gap.span));
                }
            }
        }
    }

    /// Adds a doubt for each opaque value that must have a type which the old code did not demand.
    fn add_type_doubts(&mut self, values: Vec<(&Value, Span)>) {
        for (value, span) in values {
            let doubt = format!("it may start failing on this type: {}", reason_of(value));
            self.push_doubt(doubt, None, self.locate(DiffSide::New, span));
        }
    }

    /// Adds a doubt if the same error now has another condition. It does so only if the host has no other change.
    fn add_failure_conditions(&mut self) {
        let old = &self.catalogs.old.catalog.failure_conditions;
        let new = &self.catalogs.new.catalog.failure_conditions;
        if !self.changes.is_empty() || old == new {
            return;
        }
        if let Some(condition) = first_not_among(new, old).or_else(|| first_not_among(old, new)) {
            let doubt = format!("it may start or stop failing: {}", reason_of(condition));
            self.push_doubt(doubt, self.causes.only_key(), SideLocation::NONE);
        }
    }

    /// Adds a doubt to the sample of a node pattern, if the patterns are in another order.
    fn add_reordered_nodes(&mut self) {
        let node = self.comparison.fleets.new.hosts()[self.hosts.new as usize].node();
        let is_of_pattern = node.is_some_and(|node| node.starts_with('/'));
        if self.comparison.has_reordered_nodes && is_of_pattern {
            let doubt = "the node definitions are in another order, so a host may run another one";
            self.push_doubt(doubt.to_owned(), None, SideLocation::NONE);
        }
    }

    /// Adds a doubt for each variable of the hierarchy that the main manifest computes in another way.
    ///
    /// A sample fixes a variable such as `$role`, but a real host may now get another role.
    fn add_changed_variables(&mut self) {
        let OldAndNew { old, new } = self.comparison.fleets;
        if !self.comparison.has_plain_samples() || std::ptr::eq(old, new) {
            return;
        }
        let mut names = BTreeSet::new();
        for variable in new.variables() {
            let root = variable.split('.').next().unwrap_or_default();
            names.insert(root.trim_start_matches("::"));
        }
        for name in names {
            let key = Key::new(name);
            let old_values = computed_values(&self.catalogs.old.catalog, key);
            let new_values = computed_values(&self.catalogs.new.catalog, key);
            if old_values != new_values {
                let doubt =
                    format!("`${name}` is computed in another way, so a host may read other data");
                self.push_doubt(doubt, self.causes.only_key(), SideLocation::NONE);
            }
        }
    }

    fn add_unseen_reads(&mut self) {
        let Some(files) = self.comparison.files else { return };
        for name in reach::read_unseen(self.catalogs.new, &files.names) {
            let doubt = format!("Ruby or the server may read the changed file `{name}`");
            self.push_doubt(doubt, None, SideLocation::NONE);
        }
    }
}

/// Whether the patterns that both sides have in their node definitions come in another order.
pub(crate) fn has_reordered_nodes(fleets: OldAndNew<&Fleet>) -> bool {
    site_pairs(fleets).any(|sites| {
        let OldAndNew { old, new } = sites.map(node_patterns);
        let in_old = BTreeSet::from_iter(&old);
        let in_new = BTreeSet::from_iter(&new);
        let old_order = old.iter().filter(|pattern| in_new.contains(pattern));
        let new_order = new.iter().filter(|pattern| in_old.contains(pattern));
        !old_order.eq(new_order)
    })
}

fn node_patterns(site: &Site) -> Vec<&str> {
    let mut patterns: Vec<&str> = Vec::new();
    for node in site.code.environment().nodes() {
        if let NodeMatch::Regex(pattern) = node {
            patterns.push(pattern);
        }
    }
    patterns
}

/// Whether a change says how a resource changes, and is not only about a parameter of a class.
fn is_concrete(change: &Change) -> bool {
    !change.edit.is_vague() && change.edit.parameter_key().is_none()
}

/// Returns a form of an opaque value that is equal on both sides if its inputs are.
fn identity(opaque: &Value) -> Value {
    let (unmarked, _) = comparable(opaque).unmark();
    unmarked
}

fn first_not_among<'v>(values: &'v [Value], others: &[Value]) -> Option<&'v Value> {
    let others: HashSet<_> = others.iter().map(comparable).collect();
    values.iter().find(|value| !others.contains(&comparable(value)))
}

/// Lists the values that code gives to a variable, even where the sample's own value overrules them.
fn computed_values(catalog: &Catalog, variable: Key) -> Vec<Value> {
    let mut values = Vec::new();
    for (name, value) in &catalog.overruled {
        if *name == variable {
            values.push(comparable(value));
        }
    }
    values.extend(catalog.variables.get(variable).map(comparable));
    values
}
