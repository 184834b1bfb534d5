//! Makes a [`Diff`] from an old and a new map for each host. `strata bundle diff` compares bundles this way.

use std::sync::{Mutex, PoisonError};

use strata_files::OldAndNew;
use strata_value::{Map, Value};

use super::change::edit_without_values;
use super::compare::{compare, keys_of_both};
use super::tally::Tally;
use super::{Diff, Edit, GroupCollector, Kind, Ledger, WHOLE_HOST, fold};
use crate::model::{HostId, State, parallel};
use crate::secrets::{content, with_copies_marked};

impl Diff {
    /// Compares one map per host and side, such as the resources of a bundle. Marked values are secret.
    ///
    /// For each side, `read` returns a host's map and a digest of its whole bundle, or `None` if that side lacks the
    /// host. If the digests differ and the maps do not, the host is a [gap](super::Gap::OTHER_HOST).
    pub fn of_maps<D: PartialEq, E: Send>(
        names: &[&str],
        read: impl Fn(HostId) -> Result<OldAndNew<Option<(Map, D)>>, E> + Sync,
    ) -> Result<Self, E> {
        let mut ledger = Ledger::of_hosts(names);
        let tally = Mutex::new(Tally::default());
        let hosts: Vec<_> = ledger.host_ids().collect();
        let are_explained = parallel::map(&hosts, |host| {
            let OldAndNew { old: (old, old_digest), new: (new, new_digest) } =
                read(*host)?.map(Option::unzip);
            let edits = edits_of_host(OldAndNew { old, new });
            // A changed digest without any edit means that something outside the map has changed.
            let is_explained = old_digest == new_digest || !edits.is_empty();
            tally.lock().unwrap_or_else(PoisonError::into_inner).add(&[*host], edits, None);
            Ok(is_explained)
        });
        for (host, is_explained) in hosts.into_iter().zip(are_explained) {
            if is_explained? {
                ledger.close_host(host);
            }
        }
        let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
        let groups = GroupCollector::default();
        groups.add(fold::by_name(tally, names));
        Ok(ledger.settle(groups.finish()))
    }
}

/// Compares the two maps of a host. A side has no map if the host does not exist there.
fn edits_of_host(maps: OldAndNew<Option<Map>>) -> Vec<Edit> {
    let OldAndNew { old, new } = match (maps.old, maps.new) {
        (Some(old), Some(new)) if old == new => return Vec::new(),
        (Some(old), Some(new)) => with_copies_marked(OldAndNew { old, new }),
        (None, Some(_)) => return vec![edit_without_values(WHOLE_HOST, Kind::Added)],
        (Some(_), None) => return vec![edit_without_values(WHOLE_HOST, Kind::Removed)],
        (None, None) => return Vec::new(),
    };
    let mut edits = Vec::new();
    for key in keys_of_both(&old, &new) {
        if old.get(key) != new.get(key) {
            let states =
                OldAndNew { old: &marked_state(old.get(key)), new: &marked_state(new.get(key)) };
            edits.extend(compare(&key.to_string(), states));
        }
    }
    edits
}

/// Returns the state of an entry, with any content that looks like a secret marked.
fn marked_state(value: Option<&Value>) -> State {
    value.map(content::mark).map_or(State::Missing, State::Value)
}
