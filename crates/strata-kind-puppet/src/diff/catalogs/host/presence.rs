//! Finds the samples that are new or retired.
//!
//! If a change removes `node 'web1'`, and no data file has that name, nothing says that the host still exists. So it
//! does not matter that it would fail. For a host with facts, only their file decides.
//!
//! If the change also adds or edits a node pattern, that alone retires no host.
//!
//! A sample that only a data file names is retired if the change deletes that file, and the sample fails without it.
//! If it still compiles, the file may have had only overrides, so the diff shows the effects.
//!
//! For a host of `strata-hosts.yaml`, only that list decides.

use std::sync::OnceLock;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::Catalog;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::{Kind, WHOLE_HOST};
use strata_site::host_label;
use strata_site::model::HostId;
use strata_site::model::hosts::SUFFIX;
use strata_site::model::records::{list, record};
use strata_value::Value;

use super::HostPair;
use super::errors::{has_new_tolerated_error, is_syntax_error};
use crate::catalog::HostCatalog;
use crate::diff::catalogs::changes::catalog_change;
use crate::diff::catalogs::comparison::CatalogComparison;
use crate::{Fleet, samples};

/// The labels of the samples that one side alone would have. They are found on first use.
#[derive(Default)]
pub(crate) struct OwnSamples(OnceLock<HashSet<String>>);

impl OwnSamples {
    fn labels(&self, fleet: &Fleet) -> &HashSet<String> {
        self.0.get_or_init(|| {
            let trees: Vec<_> = fleet.trees().map(strata_hiera::Tree::twin).collect();
            samples::of_trees(&trees).iter().map(|sample| sample.label().to_owned()).collect()
        })
    }
}

/// Returns the side that has a host, if the other does not.
pub(super) fn only_side(
    comparison: &CatalogComparison<'_>,
    host: HostId,
    catalogs: OldAndNew<&HostCatalog>,
) -> Option<DiffSide> {
    if comparison.listed.has(host) {
        return comparison.listed.only_side(host);
    }
    if has_new_tolerated_error(catalogs) && loses_last_file(comparison, host) {
        return Some(DiffSide::Old);
    }
    only_side_with_node_definition(comparison, host, catalogs)
}

/// Whether the change deletes the data file of a named sample, and nothing else has its name.
fn loses_last_file(comparison: &CatalogComparison<'_>, host: HostId) -> bool {
    let (Some(fleets), Some(typical)) = (comparison.samples, comparison.typical) else {
        return false;
    };
    let Some(name) = fleets.old.names()[host as usize].strip_suffix(SUFFIX) else { return false };
    let first_part = name.split(['.', ',', '@']).next().unwrap_or_default();
    let mut is_deleted = false;
    for path in &typical.files.changes.changed {
        if path.split(['/', '.']).any(|word| word == first_part) {
            // A file that has moved to where no level reads it is an error, and no retirement.
            if fleets.new.tree(host).files().exists(path) {
                return false;
            }
            is_deleted = true;
        }
    }
    is_deleted && !is_among(name, comparison.own_samples.new.labels(fleets.new))
}

/// Returns the side that has a sample and its node definition, if the other has neither.
fn only_side_with_node_definition(
    comparison: &CatalogComparison<'_>,
    host: HostId,
    catalogs: OldAndNew<&HostCatalog>,
) -> Option<DiffSide> {
    let fleets = comparison.samples?;
    let side = match catalogs.map(has_own_node_definition) {
        OldAndNew { old: true, new: false } => DiffSide::Old,
        OldAndNew { old: false, new: true } => DiffSide::New,
        _ => return None,
    };
    let other = side.other();
    let own_labels = comparison.own_samples[side].labels(fleets[side]);
    let other_labels = comparison.own_samples[other].labels(fleets[other]);

    // A manifest that does not parse only seems to lack its definitions.
    let is_broken = catalogs[other].catalog.tolerated_errors.iter().any(is_syntax_error);
    // A new pattern may be meant to match the host.
    let has_other_pattern = other_labels.difference(own_labels).any(|label| is_pattern(label));
    // Without any definition, the manifest has probably moved.
    let (new_part, _) = fleets.new.place(host);
    let has_no_definitions = new_part.site.code.environment().nodes().next().is_none();
    if is_broken || has_other_pattern || has_no_definitions {
        return None;
    }
    let name = host_label(fleets[side].names()[host as usize]);
    (is_among(name, own_labels) && !is_among(name, other_labels)).then_some(side)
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

impl HostPair<'_> {
    /// Says that only one side has the host. A new one may still have errors.
    pub(super) fn add_presence(&mut self, side: DiffSide) {
        if side == DiffSide::New {
            self.add_errors_of_new_host();
        }
        let kind = if side == DiffSide::New { Kind::Added } else { Kind::Removed };
        let catalog = &self.catalogs[side].catalog;
        let mut edit = edit_without_values(WHOLE_HOST, kind);
        edit.declared.attributes = Some(record([("classes", list(classes_of_node(catalog)))]));
        let span = match catalog.roots.iter().find(|root| root.ty == "Node") {
            Some(node) => node.span,
            None => Span::NONE,
        };
        let at = self.locate(side, span);
        self.changes.push(catalog_change(edit, None, at));
    }
}

/// Lists the names of the classes that the node definition declares.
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
