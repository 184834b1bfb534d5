//! [`Tally`]: joins equal edits of different hosts into one change.
//!
//! If web1 and web2 both have the edit "`port` goes from 80 to 443", the tally holds it once, with both
//! hosts and the locations of both. Threads add edits in any order, and the result is the same.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_diagnostics::SourceMap;
use strata_files::OldAndNew;

use super::{Change, Edit, Kind};
use crate::model::{HostId, State};

/// The distinct edits so far, each with the hosts that have it.
#[derive(Default)]
pub struct Tally(HashMap<Edit, ChangeOfHosts>);

/// One edit, with all its hosts and locations.
pub struct ChangeOfHosts {
    /// The hosts, in any order and with duplicates until [`Tally::into_sorted`].
    pub hosts: Vec<HostId>,
    pub change: Change,
    rank: Rank,
    /// The number of distinct edits that came before. It orders the edits of one rank, such as the
    /// doubts that one thread adds after all other edits.
    arrival: usize,
}

/// The place of an edit in the result. It does not depend on the order of work.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    first_host: HostId,
    /// The position among the edits of that host.
    position: usize,
}

impl ChangeOfHosts {
    /// Returns a change of at least one host. `position` is its place among the edits of those hosts.
    pub fn new(hosts: Vec<HostId>, change: Change, position: usize) -> Self {
        Self { rank: Rank { first_host: hosts[0], position }, arrival: 0, hosts, change }
    }

    /// Adds the hosts of an equal edit, and keeps only the details that hold for all hosts.
    fn absorb(&mut self, other: Self) {
        self.hosts.extend(other.hosts);
        let known = &mut self.change;
        let mut added = other.change;
        known.old_locations.extend(added.old_locations);
        known.new_locations.extend(added.new_locations);
        known.scopes.extend(added.scopes);
        known.is_conditional |= added.is_conditional;
        known.refreshes.merge(added.refreshes);
        known.effect = known.effect.max(added.effect);
        known.doubt_details.merge(added.doubt_details);
        known.is_of_container &= added.is_of_container;
        known.was_absent &= added.was_absent;
        if other.rank < self.rank {
            // Equal maps may list their keys in another order. Show the order of the first host.
            std::mem::swap(&mut known.edit, &mut added.edit);
            self.rank = other.rank;
        }
        // Equal edits may still differ in the attributes of a new resource, and in their context.
        known.edit.declared.intersect(&added.edit.declared);
        if known.edit.is_excerpt {
            known.edit.excerpt.intersect(&added.edit.excerpt);
        }
    }
}

impl Tally {
    /// Joins the equal changes of different hosts. `of_hosts` has the changes of each host, in the order of their ids.
    pub fn of_hosts(of_hosts: impl IntoIterator<Item = Vec<Change>>) -> Self {
        let mut tally = Self::default();
        for (host, changes) in (0..).zip(of_hosts) {
            tally.add_changes(&[host], changes);
        }
        tally
    }

    /// Adds the changes that some hosts share.
    pub fn add_changes(&mut self, hosts: &[HostId], changes: Vec<Change>) {
        for (position, change) in changes.into_iter().enumerate() {
            self.merge(ChangeOfHosts::new(hosts.to_vec(), change, position));
        }
    }

    /// Adds the edits that some hosts share. `sources` locate the old and the new values.
    pub fn add(
        &mut self,
        hosts: &[HostId],
        edits: Vec<Edit>,
        sources: Option<OldAndNew<&SourceMap>>,
    ) {
        for (position, mut edit) in edits.into_iter().enumerate() {
            let mut old_locations = BTreeSet::new();
            let mut new_locations = BTreeSet::new();
            if let Some(OldAndNew { old: old_sources, new: new_sources }) = sources {
                old_locations.extend(edit.old.locations(old_sources));
                new_locations.extend(edit.new.locations(new_sources));
            }
            if edit.kind == Kind::Reordered {
                // The values of such an edit are nulls that only carried the locations.
                edit.old = State::Missing;
                edit.new = State::Missing;
            }
            let change = Change { old_locations, new_locations, ..Change::new(edit) };
            self.merge(ChangeOfHosts::new(hosts.to_vec(), change, position));
        }
    }

    /// Adds one change. If the tally has an equal edit, it joins the two.
    pub fn merge(&mut self, mut added: ChangeOfHosts) {
        if let Some(known) = self.0.get_mut(&added.change.edit) {
            known.absorb(added);
        } else {
            added.arrival = self.0.len();
            self.0.insert(added.change.edit.clone(), added);
        }
    }

    /// Counts the distinct edits.
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the edits in the order of their first hosts, each with its hosts in ascending order.
    pub fn into_sorted(self) -> Vec<ChangeOfHosts> {
        let mut all: Vec<_> = self.0.into_values().collect();
        all.sort_unstable_by_key(|tallied| (tallied.rank, tallied.arrival));
        for tallied in &mut all {
            tallied.hosts.sort_unstable();
            tallied.hosts.dedup();
        }
        all
    }
}
