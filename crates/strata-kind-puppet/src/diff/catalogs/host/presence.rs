//! Finds the samples that are new or retired, so that a diff does not report a retired host as failing.
//!
//! A site without facts has *samples*: hosts that Strata makes up from node definitions and data files.
//!
//! * If a change removes `node 'web1'`, and no data file has that name, nothing says that the host still exists.
//!   It is retired, unless the change also adds or edits a node pattern, which may be meant to match it.
//! * A sample that only a data file names is retired if the change deletes that file, and the sample fails without it.
//!   If it still compiles, the file may have had only overrides, so the diff shows the effects.
//! * For a host with facts, only its file of facts decides. For a host of `strata-hosts.yaml`, only that list does.

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::Catalog;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::{Kind, WHOLE_HOST};
use strata_site::host_label;
use strata_site::model::hosts::SUFFIX;
use strata_site::model::records::{list, record};
use strata_value::Value;

use super::HostPair;
use super::errors::{has_new_tolerated_error, is_syntax_error};
use crate::catalog::HostCatalog;
use crate::diff::catalogs::changes::catalog_change;
use crate::{Fleet, samples};

impl HostPair<'_> {
    /// Returns the side that has the host, if the other does not.
    pub(super) fn only_side(&self) -> Option<DiffSide> {
        let listed = &self.comparison.listed;
        if listed.has(self.hosts.new) {
            return listed.only_side(self.hosts.new);
        }
        let samples = self.comparison.samples?;
        if has_new_tolerated_error(self.catalogs) && self.loses_last_file(samples) {
            return Some(DiffSide::Old);
        }
        self.only_side_with_node_definition(samples)
    }

    /// Says that only one side has the host. A new one may still have errors.
    pub(super) fn add_presence(&mut self, side: DiffSide) {
        if side == DiffSide::New {
            self.add_errors_of_new_host();
        }
        let kind = if side == DiffSide::New { Kind::Added } else { Kind::Removed };
        let catalog = &self.catalogs[side].catalog;
        let mut edit = edit_without_values(WHOLE_HOST, kind);
        edit.declared.attributes = Some(record([("classes", list(classes_of_node(catalog)))]));
        let node = catalog.roots.iter().find(|root| root.ty == "Node");
        let at = self.locate(side, node.map_or(Span::NONE, |node| node.span));
        self.changes.push(catalog_change(edit, None, at));
    }

    /// Whether the change deletes the data file of a named sample, and nothing else has its name.
    fn loses_last_file(&self, samples: OldAndNew<&Fleet>) -> bool {
        let Some(typical) = self.comparison.typical else { return false };
        let host = self.hosts.new;
        let Some(name) = samples.old.names()[host as usize].strip_suffix(SUFFIX) else {
            return false;
        };
        let first_part = name.split(['.', ',', '@']).next().unwrap_or_default();
        let mut is_deleted = false;
        for path in &typical.files.changes.changed {
            if path.split(['/', '.']).any(|word| word == first_part) {
                // A file that has moved to where no level reads it is an error, and no retirement.
                if samples.new.tree(host).files().exists(path) {
                    return false;
                }
                is_deleted = true;
            }
        }
        is_deleted && !is_among(name, self.own_labels(samples, DiffSide::New))
    }

    /// Returns the side that has a sample and its node definition, if the other has neither.
    fn only_side_with_node_definition(&self, samples: OldAndNew<&Fleet>) -> Option<DiffSide> {
        let side = match self.catalogs.map(has_own_node_definition) {
            OldAndNew { old: true, new: false } => DiffSide::Old,
            OldAndNew { old: false, new: true } => DiffSide::New,
            _ => return None,
        };
        let own_labels = self.own_labels(samples, side);
        let other_labels = self.own_labels(samples, side.other());

        // A manifest that does not parse only seems to lack its definitions.
        let is_broken =
            self.catalogs[side.other()].catalog.tolerated_errors.iter().any(is_syntax_error);
        // A new pattern may be meant to match the host.
        let has_other_pattern = other_labels.difference(own_labels).any(|label| is_pattern(label));
        // If the new side has no node definition at all, the manifest has probably moved, and the host is not retired.
        let new_code = samples.new.site_of(self.hosts.new).code.environment();
        if is_broken || has_other_pattern || new_code.nodes().next().is_none() {
            return None;
        }
        let name = host_label(samples[side].names()[self.hosts.new as usize]);
        (is_among(name, own_labels) && !is_among(name, other_labels)).then_some(side)
    }

    /// Lists the labels of the samples that one side would have without the other. The fleets have those of both.
    fn own_labels(&self, fleets: OldAndNew<&Fleet>, side: DiffSide) -> &HashSet<String> {
        self.comparison.own_samples[side].get_or_init(|| {
            let trees: Vec<_> = fleets[side].trees().map(strata_hiera::Tree::twin).collect();
            samples::of_trees(&trees).into_iter().map(|sample| sample.label).collect()
        })
    }
}

fn has_own_node_definition(host: &HostCatalog) -> bool {
    host.catalog.node_block.as_ref().is_some_and(|node| node != "default")
}

/// Whether a label is a node pattern such as `/^web/`, with or without an environment.
fn is_pattern(label: &str) -> bool {
    label.ends_with('/') || label.contains("/@")
}

/// Whether one of the labels stands for the host with this name.
fn is_among(name: &str, labels: &HashSet<String>) -> bool {
    // The name may end with an environment, and a data file may have only its first part.
    let without_environment = name.split('@').next().unwrap_or_default();
    let first_part = name.split('.').next().unwrap_or_default();
    labels.contains(without_environment) || labels.contains(first_part)
}

fn classes_of_node(catalog: &Catalog) -> Vec<Value> {
    let mut names = Vec::new();
    for resource in &catalog.resources {
        if resource.is_of_node
            && resource.ty == "Class"
            && let Some(title) = resource.title.as_str()
        {
            names.push(Value::string(title.to_lowercase()));
        }
    }
    names
}
