//! Keeps the error of a typical host from counting as new, if the change is not to blame for it.
//!
//! A typical host is a sample with assumed facts, which can cause errors that real hosts do not have. Suppose that all samples
//! of `role::db` have such an error, and that a change adds one more. The new sample then inherits an old error.
//!
//! A *named* sample is one real host, with its own data. Any other sample is made up for a kind of host.

use hashbrown::{HashMap, HashSet};
use strata_files::OldAndNew;
use strata_puppet::Catalog;
use strata_site::diff::{Change, Group, Risk};
use strata_site::model::{HostId, host_name};

use crate::Fleet;
use crate::diff::catalogs::host::errors::{ErrorTrend, is_of_unlisted_code};

/// The errors that typical hosts have on the old side, and the classes that work on the new side.
#[derive(Default)]
pub(super) struct OldErrors {
    /// A change reports an error in the text of its doubt, so that text identifies the error here.
    by_doubt: HashMap<String, OldError>,
    /// The classes of the named samples that compile on the new side.
    working_classes: HashSet<String>,
}

#[derive(Default)]
struct OldError {
    is_of_named_sample: bool,
    /// Whether it only names a module that is not installed. The server has that for all hosts, or for none.
    only_lacks_module: bool,
}

impl OldErrors {
    /// Records the catalogs of one sample.
    pub(super) fn note(&mut self, catalogs: OldAndNew<&Catalog>, is_named: bool) {
        for error in &catalogs.old.tolerated_errors {
            let known = self.by_doubt.entry(ErrorTrend::Starts.doubt(error)).or_default();
            known.is_of_named_sample |= is_named;
            known.only_lacks_module |= is_of_unlisted_code(error, catalogs.old);
        }
        if is_named && !catalogs.new.has_failed_statement {
            self.working_classes
                .extend(catalogs.new.classes.iter().map(|class| class.name.clone()));
        }
    }

    /// Drops the errors for which the change is not to blame, or lowers their risk. `fleet` is the new side.
    pub(super) fn excuse(&self, fleet: &Fleet, groups: &mut Vec<Group>) {
        let mut new_or_retired: HashSet<HostId> = HashSet::new();
        for group in groups.iter() {
            if group.changes.iter().any(|change| change.edit.is_of_presence()) {
                new_or_retired.extend(&group.hosts);
            }
        }
        for Group { hosts, changes } in groups.iter_mut() {
            // A module that other hosts lack too says nothing about a host that comes or goes.
            if hosts.iter().all(|host| new_or_retired.contains(host)) {
                changes
                    .retain(|change| !self.find(change).is_some_and(|old| old.only_lacks_module));
            }
            let is_named = hosts.iter().any(|host| fleet.typical_hosts[*host as usize].is_named());
            // A sample that is made up for a role has the name of that class. If the class works for a named
            // sample, the made-up one only lacks the data of a real host, and none of its errors is a risk.
            let mut names = hosts.iter().map(|host| host_name(&fleet.facts[*host as usize]));
            let only_lacks_data = names.all(|name| self.working_classes.contains(name));
            for change in changes {
                if only_lacks_data {
                    change.doubt_details.risk = Risk::None;
                } else if self.is_excused(change, is_named) {
                    change.doubt_details.risk = change.doubt_details.risk.min(Risk::MayFail);
                }
            }
        }
        groups.retain(|group| !group.changes.is_empty());
    }

    /// Whether some sample already had the error that a change reports.
    ///
    /// A made-up sample lacks the data of a real host, so its errors excuse no named sample.
    pub(super) fn is_excused(&self, change: &Change, is_named: bool) -> bool {
        let Some(old) = self.find(change) else { return false };
        let holds_for_all = old.is_of_named_sample || old.only_lacks_module;
        !change.doubt_details.is_regression && (holds_for_all || !is_named)
    }

    fn find(&self, change: &Change) -> Option<&OldError> {
        self.by_doubt.get(change.edit.doubt.as_ref()?)
    }
}
