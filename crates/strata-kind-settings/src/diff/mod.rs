//! Compares two states of plain settings.

mod account;
pub(crate) mod gaps;
pub(crate) mod pairing;
pub(crate) mod revisions;

use hashbrown::HashMap;
use strata_files::OldAndNew;
use strata_site::HostId;
use strata_site::diff::{Diff, Kind, Ledger};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::{LayerComparison, WantedKeys};

use crate::conventions::convention_of_layer;
use crate::spelling::respelled;

/// Compares the values of each environment. The caller has accounted for all files.
///
/// `one_sided` lists the environments that are [new](Kind::Added) or [retired](Kind::Removed).
fn diff(
    fleets: OldAndNew<&LayeredFleet>,
    one_sided: &[(HostId, Kind)],
    mut ledger: Ledger<'_>,
    is_wanted: WantedKeys<'_>,
) -> Diff {
    add_respelled_values(fleets, &mut ledger);
    let comparison = LayerComparison { one_sided, ..LayerComparison::new(fleets, None) };
    let keys = comparison.compare_keys(is_wanted, ledger.value_paths);
    if is_wanted.is_none() {
        keys.add(crate::refusals::new_failures(&comparison, &mut ledger));
    }
    comparison.settle(ledger, keys.finish())
}

/// Adds a gap for each value that Strata reads as before, but that a reader of YAML 1.1 would find changed.
fn add_respelled_values(fleets: OldAndNew<&LayeredFleet>, ledger: &mut Ledger<'_>) {
    let old_layers: HashMap<_, _> =
        fleets.old.table.layers.iter().map(|layer| (&layer.file, layer)).collect();
    for (id, layer) in fleets.new.table.layers.iter().enumerate() {
        // Skip a layer with a convention: Strata reads its scalars as the framework does, so the values show any such change.
        if convention_of_layer(fleets.new, id).is_some() {
            continue;
        }
        let Some(old_layer) = old_layers.get(&layer.file) else { continue };
        for value in respelled(OldAndNew { old: old_layer, new: layer }) {
            let place = fleets.new.place(value.origin());
            let place = place.map_or_else(|| layer.name.clone(), |location| location.to_string());
            ledger.add_gap(gaps::SPELLING, place);
        }
    }
}
