//! Compares two states of a layered project or of a CCM document.
//!
//! `files` accounts for the changed files, and `resources` compares the catalogs. The keys are compared as for any
//! [table of layers](LayerComparison).

mod catalog_pair;
pub(crate) mod ccm;
mod files;
mod prune;
mod purge;
mod resources;
mod revisions;
mod subscriptions;
pub(crate) mod ungathered;

use std::sync::Arc;

use strata_files::OldAndNew;
use strata_site::diff::{Diff, Gap, Ledger};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::{LayerComparison, WantedKeys};

use crate::catalog::inventory_of;
use crate::document::DocumentForm;
pub(crate) use files::add_untracked_inputs;
pub(crate) use resources::compare_catalogs;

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
    comparison.diff(ledger, is_wanted)
}

/// Adds a gap if the resources of a CCM document differ, because Strata compares only its values.
fn add_changed_ccm_resources(fleets: OldAndNew<&LayeredFleet>, ledger: &mut Ledger<'_>) {
    let resources = fleets.map(|fleet| {
        let document: &DocumentForm = fleet.form()?;
        Some((document.file.name(), document.resources.as_ref()?))
    });
    if resources.old != resources.new {
        for (file_name, _) in resources.into_iter().flatten() {
            ledger.add_gap(Gap::CcmResources, file_name);
        }
    }
}
