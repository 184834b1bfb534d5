//! [`Group`]: the changes that reach exactly the same hosts, and how changes are sorted into groups.

use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::HashMap;

use super::tally::{ChangeOfHosts, Tally};
use super::{Change, Differences, Kind, fold};
use crate::model::HostId;

/// The changes that reach exactly the same hosts.
#[derive(Debug)]
pub struct Group {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// The changes, sorted by key.
    pub changes: Vec<Change>,
}

impl Group {
    /// Whether its changes happen whatever the opaque values are, and without any assumption.
    pub fn is_certain(&self) -> bool {
        self.changes.iter().all(|change| change.edit.doubt.is_none() && change.assumes.is_empty())
    }

    pub(crate) fn has_host(&self, host: HostId) -> bool {
        self.hosts.binary_search(&host).is_ok()
    }

    /// Whether its hosts are new or retired.
    pub(crate) fn changes_presence(&self) -> bool {
        self.changes.iter().any(|change| change.edit.is_of_presence())
    }

    /// Whether its hosts start or stop failing.
    pub fn has_failure(&self) -> bool {
        self.changes.iter().any(|change| matches!(change.edit.kind, Kind::Fails | Kind::Recovers))
    }
}

type ChangesByHosts = HashMap<Vec<HostId>, Vec<Change>>;

/// Collects changes from all threads. It stores each set of hosts once, which bounds the memory.
#[derive(Default)]
pub struct GroupCollector(Mutex<ChangesByHosts>);

impl GroupCollector {
    /// Adds each change of a tally to the group of its hosts.
    pub fn add(&self, tally: Tally) {
        // Sort first, so that other threads do not wait for it.
        let sorted = tally.into_sorted();
        let mut groups = self.lock();
        for ChangeOfHosts { hosts, change, .. } in sorted {
            groups.entry(hosts).or_default().push(change);
        }
    }

    /// Adds one change to the group of `hosts`. It does nothing if there are no hosts.
    pub(crate) fn add_change(&self, hosts: Vec<HostId>, change: Change) {
        if !hosts.is_empty() {
            self.lock().entry(hosts).or_default().push(change);
        }
    }

    /// Returns the groups, most hosts first. The changes in each are sorted by key.
    pub(crate) fn into_sorted(self) -> Vec<Group> {
        let by_hosts = self.0.into_inner().unwrap_or_else(PoisonError::into_inner);
        let mut groups: Vec<_> =
            by_hosts.into_iter().map(|(hosts, changes)| Group { hosts, changes }).collect();
        // The hosts break a tie, so that the order of the hash map does not show.
        groups.sort_unstable_by(|a, b| {
            b.hosts.len().cmp(&a.hosts.len()).then_with(|| a.hosts.cmp(&b.hosts))
        });
        for group in &mut groups {
            group.changes.sort_by(|a, b| a.edit.key.cmp(&b.edit.key));
        }
        groups
    }

    /// Returns the groups as the changes of keys that a comparison has found.
    pub fn finish(self) -> Differences {
        Differences { groups: self.into_sorted(), ..Differences::default() }
    }

    fn lock(&self) -> MutexGuard<'_, ChangesByHosts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Groups the changes of resources by their hosts. Certain changes and doubtful ones get separate groups.
///
/// Hosts that start or stop failing come first. With the `names` of the hosts, it also joins the
/// edits that differ only by host.
pub fn groups_of_resources(mut tally: Tally, names: Option<&[&str]>) -> Vec<Group> {
    if let Some(names) = names {
        tally = fold::without_values(fold::by_name(tally, names));
    }
    let by_hosts = GroupCollector::default();
    by_hosts.add(tally);

    let mut groups = Vec::new();
    for Group { hosts, changes } in by_hosts.into_sorted() {
        let (certain, doubtful): (Vec<_>, Vec<_>) =
            changes.into_iter().partition(|change| change.edit.doubt.is_none());
        for changes in [certain, doubtful] {
            if !changes.is_empty() {
                groups.push(Group { hosts: hosts.clone(), changes });
            }
        }
    }
    groups.sort_by_key(|group| !group.has_failure());
    groups
}

/// Counts the distinct hosts in some groups. `host_count` is the number of all hosts.
pub(crate) fn count_hosts<'g>(host_count: usize, groups: impl Iterator<Item = &'g Group>) -> usize {
    let mut is_counted = vec![false; host_count];
    let mut count = 0;
    for group in groups {
        for &host in &group.hosts {
            if !is_counted[host as usize] {
                is_counted[host as usize] = true;
                count += 1;
            }
        }
    }
    count
}
