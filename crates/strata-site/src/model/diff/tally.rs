//! Collects the hosts and the locations of equal edits.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_diagnostics::SourceMap;

use super::{Change, Edit, Kind};
use crate::model::{HostId, State};

/// The distinct edits so far, each with the hosts that have it.
#[derive(Default)]
pub(crate) struct Tally(HashMap<Edit, Tallied>);

/// One edit, with all its hosts and locations.
pub(crate) struct Tallied {
    /// In any order, until [`Tally::into_sorted`].
    pub hosts: Vec<HostId>,
    pub change: Change,
    /// The first host, and the position among its edits. It does not depend on the order of work.
    rank: (HostId, usize),
    /// Orders the edits of one rank, such as the doubts that one thread adds after all other edits.
    arrival: usize,
}

impl Tallied {
    /// `at` is the position among the edits of its hosts.
    pub(crate) fn new(hosts: Vec<HostId>, change: Change, at: usize) -> Self {
        Self { rank: (hosts[0], at), arrival: 0, hosts, change }
    }
}

impl Tally {
    /// Adds the edits that some hosts share. `sources` locate the old and the new values.
    pub(crate) fn add(
        &mut self,
        hosts: &[HostId],
        edits: Vec<Edit>,
        sources: Option<[&SourceMap; 2]>,
    ) {
        for (at, mut edit) in edits.into_iter().enumerate() {
            let mut old_locations = BTreeSet::new();
            let mut new_locations = BTreeSet::new();
            if let Some([old_sources, new_sources]) = sources {
                old_locations.extend(edit.old.locations(old_sources));
                new_locations.extend(edit.new.locations(new_sources));
            }
            if edit.kind == Kind::Reordered {
                // Its values only carried the locations.
                edit.old = State::Missing;
                edit.new = State::Missing;
            }
            let change = Change { old_locations, new_locations, ..Change::new(edit) };
            self.merge(Tallied::new(hosts.to_vec(), change, at));
        }
    }

    pub(crate) fn merge(&mut self, mut more: Tallied) {
        let Some(known) = self.0.get_mut(&more.change.edit) else {
            more.arrival = self.0.len();
            self.0.insert(more.change.edit.clone(), more);
            return;
        };
        known.hosts.extend(more.hosts);
        known.change.old_locations.extend(more.change.old_locations);
        known.change.new_locations.extend(more.change.new_locations);
        known.change.refreshes.merge(more.change.refreshes);
        known.change.effect = known.change.effect.max(more.change.effect);
        known.change.is_of_container &= more.change.is_of_container;
        known.change.was_absent &= more.change.was_absent;
        known.change.missing_input =
            known.change.missing_input.take().max(more.change.missing_input);
        if more.rank < known.rank {
            // Equal maps may list their keys in another order. Show the order of the first host.
            std::mem::swap(&mut known.change.edit, &mut more.change.edit);
            known.rank = more.rank;
        }
        known.change.edit.declared.intersect(&more.change.edit.declared);
        if known.change.edit.is_excerpt {
            known.change.edit.excerpt.intersect(&more.change.edit.excerpt);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn into_sorted(self) -> Vec<Tallied> {
        let mut all: Vec<_> = self.0.into_values().collect();
        all.sort_unstable_by_key(|tallied| (tallied.rank, tallied.arrival));
        for tallied in &mut all {
            tallied.hosts.sort_unstable();
            tallied.hosts.dedup();
        }
        all
    }
}
