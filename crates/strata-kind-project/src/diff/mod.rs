//! Compares two states of a layered project or of a CCM document.
//!
//! `files` accounts for the changed files, and `resources` compares the catalogs. The keys are compared as for any
//! [table of layers](LayerComparison).

mod catalog_pair;
pub(crate) mod ccm;
mod files;
mod gaps;
mod prune;
mod purge;
mod resources;
mod revisions;
mod subscriptions;
pub(crate) mod ungathered;

use std::sync::Arc;

use strata_files::OldAndNew;
use strata_site::diff::{Diff, DiffPaths, Ledger};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::{LayerComparison, WantedKeys};
use strata_value::Key;

use crate::catalog::follow::add_used_secrets;
use crate::catalog::{configuration_of, inventory_of};
use crate::document::DocumentForm;
use crate::project::has_ccm_resources;

/// Compares each host with the host at the same position on the other side.
///
/// The caller has accounted in the ledger for what is not part of the project. Without `is_wanted`, this compares
/// all root keys and the catalogs.
pub fn diff(
    fleets: OldAndNew<&LayeredFleet>,
    mut ledger: Ledger<'_>,
    is_wanted: WantedKeys<'_>,
) -> Diff {
    let mut files = files::account(fleets, is_wanted.is_none(), &mut ledger);
    add_changed_ccm_resources(fleets, &mut ledger);
    let has_other_inventory = match (inventory_of(fleets.old), inventory_of(fleets.new)) {
        (Some(old), Some(new)) => !Arc::ptr_eq(old, new) && old.hosts() != new.hosts(),
        _ => false,
    };
    files.has_other_than_layers |= has_other_inventory;
    let comparison = LayerComparison {
        files,
        has_other_inventory,
        listed: ledger.listed.clone(),
        ..LayerComparison::new(fleets, None)
    };
    compare(&comparison, ledger, is_wanted)
}

/// Compares the two hosts of a fleet.
pub(crate) fn diff_pair(
    fleet: &LayeredFleet,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Diff {
    let comparison = LayerComparison::of_pair(fleet);
    compare(&comparison, Ledger::of_hosts(&comparison.names).only_at(paths), is_wanted)
}

/// Compares the keys and then the resources, once the files are accounted for.
pub fn compare(
    comparison: &LayerComparison<'_>,
    mut ledger: Ledger<'_>,
    is_wanted: WantedKeys<'_>,
) -> Diff {
    let fleets = comparison.fleets;
    let mut keys = comparison.compare_keys(is_wanted, ledger.value_paths);
    if fleets.new.errors().is_none() {
        let mut edits = ungathered::edits(comparison, is_wanted, ledger.value_paths);
        if is_wanted.is_none() && has_ccm_resources(fleets.new) {
            ccm::add_refusals(comparison, &mut edits);
        }
        keys.add(edits);
    }
    let by_hosts = std::mem::take(&mut keys.by_hosts);
    let mut found = keys.finish();

    // A side that is broken has no configuration.
    let configurations = fleets.map(configuration_of);
    if is_wanted.is_none() && configurations.iter().any(Option::is_some) {
        let mut keys_by_host: Vec<&[Key]> = vec![&[]; comparison.names.len()];
        for (hosts, keys) in &by_hosts {
            for host in hosts {
                keys_by_host[*host as usize] = keys;
            }
        }
        found.resources = Some(resources::compare_catalogs(comparison, &keys_by_host, &mut ledger));
    }
    if let Some(changes) = ledger.changes()
        && changes.has_working_tree
        && configurations.new.is_some()
    {
        files::add_untracked_inputs(fleets.new, changes, &mut ledger);
    }
    for configuration in configurations.into_iter().flatten() {
        add_used_secrets(configuration, fleets, &mut found.written_secrets);
    }
    comparison.settle(ledger, found)
}

/// Adds a gap if the resources of a CCM document differ, because Strata compares only its values.
fn add_changed_ccm_resources(fleets: OldAndNew<&LayeredFleet>, ledger: &mut Ledger<'_>) {
    let resources = fleets.map(|fleet| {
        let document: &DocumentForm = fleet.form()?;
        Some((document.file.name(), document.resources.as_ref()?))
    });
    if resources.old != resources.new {
        for (file_name, _) in resources.into_iter().flatten() {
            ledger.add_gap(gaps::CCM_RESOURCES, file_name);
        }
    }
}
