//! Tracks the *listed* hosts: those whose facts are in the repository, so that a change can edit, add or remove them.
//!
//! The facts come from a list in `strata-hosts.yaml`, which has only a few of them, or from files of *saved facts*,
//! which are complete. A diff shows changed facts under the key `facts`.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{DiffSide, OldAndNew};
use strata_value::{Map, Value};

use super::Ledger;
use crate::diff::change::edit_without_values;
use crate::diff::compare::compare;
use crate::diff::tally::Tally;
use crate::diff::{Group, GroupCollector, Kind, WHOLE_HOST};
use crate::model::{HostId, State};

/// The key under which a diff shows the changed facts of a listed host.
pub(crate) const FACTS: &str = "facts";

#[derive(Clone, Default)]
pub struct ListedHosts {
    /// The facts to show for each host. A side has `None` if it lacks the host.
    facts: BTreeMap<HostId, OldAndNew<Option<Map>>>,
    /// The hosts whose saved facts differ, even if the facts to show are equal.
    with_other_saved_facts: BTreeSet<HostId>,
}

impl Ledger<'_> {
    /// Says that a host is from a list, and which facts each side lists for it.
    ///
    /// A listed host is new or retired exactly if a side has `None`.
    pub fn set_listed_facts(&mut self, host: HostId, facts: OldAndNew<Option<Map>>) {
        self.listed.facts.insert(host, facts);
    }

    /// Says that the saved facts of a host differ. `shown` has only the facts that choose its layers.
    pub fn set_saved_facts(&mut self, host: HostId, shown: OldAndNew<Option<Map>>) {
        self.set_listed_facts(host, shown);
        self.listed.with_other_saved_facts.insert(host);
    }
}

impl ListedHosts {
    pub fn is_empty(&self) -> bool {
        self.facts.is_empty()
    }

    pub fn has(&self, host: HostId) -> bool {
        self.facts.contains_key(&host)
    }

    /// Whether the two sides say different things about a host.
    pub fn differs(&self, host: HostId) -> bool {
        self.with_other_saved_facts.contains(&host)
            || self.facts.get(&host).is_some_and(|facts| facts.old != facts.new)
    }

    /// Lists the hosts whose entries in the list differ. Their other facts are unknown, so they always may change.
    pub(crate) fn in_doubt(&self) -> impl Iterator<Item = HostId> {
        self.differing().filter(|host| !self.with_other_saved_facts.contains(host))
    }

    /// Lists the hosts that are new or retired, or have other facts.
    pub(crate) fn differing(&self) -> impl Iterator<Item = HostId> {
        self.facts.keys().copied().filter(|host| self.differs(*host))
    }

    /// Returns the side that lists a host, if the other does not.
    pub fn only_side(&self, host: HostId) -> Option<DiffSide> {
        match self.facts.get(&host)? {
            OldAndNew { old: None, .. } => Some(DiffSide::New),
            OldAndNew { new: None, .. } => Some(DiffSide::Old),
            _ => None,
        }
    }

    /// Adds the changed facts to the changes of `keys`, so that a changed list never gives an empty diff.
    ///
    /// It also adds a change for each new or retired host, unless `resources` has one.
    pub(super) fn add_changes(&self, keys: &mut Vec<Group>, resources: &[Group]) {
        let mut tally = Tally::default();
        for host in self.differing() {
            // Saved facts are complete, so a host without any other change really stays as it is.
            let is_idle = self.with_other_saved_facts.contains(&host)
                && !keys.iter().chain(resources).any(|group| group.has_host(host));
            let shows_presence = |group: &Group| group.has_host(host) && group.changes_presence();
            let edits = match &self.facts[&host] {
                OldAndNew { old: Some(old), new: Some(new) } if is_idle || old == new => continue,
                OldAndNew { old: Some(old), new: Some(new) } => {
                    let old = State::Value(Value::map(old.clone()));
                    let new = State::Value(Value::map(new.clone()));
                    compare(FACTS, OldAndNew { old: &old, new: &new })
                }
                _ if resources.iter().any(shows_presence) => continue,
                OldAndNew { old, .. } => {
                    let kind = if old.is_none() { Kind::Added } else { Kind::Removed };
                    vec![edit_without_values(WHOLE_HOST, kind)]
                }
            };
            tally.add(&[host], edits, None);
        }
        if tally.len() == 0 {
            return;
        }
        let groups = GroupCollector::default();
        groups.add(tally);
        for Group { hosts, changes } in keys.drain(..) {
            for change in changes {
                groups.add_change(hosts.clone(), change);
            }
        }
        *keys = groups.into_sorted();
    }
}
