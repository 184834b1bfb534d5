//! Shows the changes in layers that a host may read, although its saved facts [do not tell](crate::ungathered).
//!
//! Each such edit has a doubt, such as "if `facts.host.info.os` selects `os/linux.yaml`".

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_lookup::LookupKey;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::tally::Tally;
use strata_site::diff::{DiffPaths, Edit};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::{LayerComparison, WantedKeys};
use strata_site::{HostId, State};
use strata_value::{Key, Map};

use crate::ungathered::{lacking_fact, possible_layers};

pub(crate) fn edits(
    comparison: &LayerComparison<'_>,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Tally {
    let mut tally = Tally::default();
    if comparison.two_hosts.is_some() {
        return tally;
    }
    let fleets = comparison.fleets;
    for level in &fleets.new.table.levels {
        let mut hosts: Vec<HostId> = fleets.new.all_hosts();
        hosts.retain(|&host| {
            lacking_fact(fleets.new, level, host).is_some() && comparison.values(host).is_some()
        });
        let Some(fact) = hosts.first().and_then(|&host| lacking_fact(fleets.new, level, host))
        else {
            continue;
        };
        let layers = fleets.iter().flat_map(|fleet| possible_layers(fleet, level));
        for name in layers.map(|layer| &layer.name).collect::<BTreeSet<_>>() {
            let mut edits = edits_of_layer(fleets, name, is_wanted, paths);
            for edit in &mut edits {
                edit.doubt = Some(format!("if `{fact}` selects `{name}`"));
            }
            tally.add(&hosts, edits, Some(fleets.map(|fleet| &*fleet.sources)));
        }
    }
    tally
}

/// Compares the root keys of the layer with this name. A side that lacks the layer has no keys.
fn edits_of_layer(
    fleets: OldAndNew<&LayeredFleet>,
    name: &str,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Vec<Edit> {
    let values: OldAndNew<Map> = fleets.map(|fleet| {
        let layer = fleet.table.layers.iter().find(|layer| layer.name == name);
        layer.map_or_default(|layer| layer.values.clone())
    });
    let mut edits = Vec::new();
    for root in keys_of_both(&values.old, &values.new).filter_map(Key::as_str) {
        if is_wanted.is_some_and(|is_wanted| !is_wanted(root)) {
            continue;
        }
        let key = LookupKey::root_only(root);
        let states = OldAndNew::from_fn(|side| {
            let Some(value) = values[side].get(key.root()) else { return State::Missing };
            // If it is a secret on one side, it is on both.
            let value = fleets.old.with_secrets_marked(&key, &fleets[side].as_data(value));
            State::Value(fleets.new.with_secrets_marked(&key, &value))
        });
        edits.extend(Edit::between_at(root, paths, &states.old, &states.new));
    }
    edits
}
