//! Builds the edits and the changes that a comparison of catalogs reports.
//!
//! An [`Edit`] says what differs. A [`Change`] adds where that is written, and what it does to a host.
//! A *doubt* is the reason why an edit is only possible.

use strata_files::DiffSide;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::tally::{ChangeOfHosts, Tally};
use strata_site::diff::{Change, Differences, Edit, Kind, WHOLE_HOST};
use strata_site::model::{HostId, Location};

/// A line of the code of one side, if it is known.
#[derive(Clone)]
pub(super) struct SideLocation {
    pub side: DiffSide,
    pub location: Option<Location>,
}

impl SideLocation {
    pub(super) const NONE: Self = Self { side: DiffSide::New, location: None };
}

/// Returns a change in a catalog. `cause` is the changed key that leads to it.
pub(super) fn catalog_change(edit: Edit, cause: Option<&str>, at: SideLocation) -> Change {
    let cause = cause.map(str::to_owned);
    let mut change = Change::new(Edit { cause, is_of_resource: true, ..edit });
    match at.side {
        DiffSide::Old => change.old_locations.extend(at.location),
        DiffSide::New => change.new_locations.extend(at.location),
    }
    change
}

/// Returns an edit which says that a resource or a host may change, but not how.
pub(super) fn possible_edit(key: &str, doubt: Option<String>) -> Edit {
    Edit { doubt, ..edit_without_values(key, Kind::Changed) }
}

/// Returns a change which says that a host may change, for the reason `doubt`.
pub(super) fn host_may_change(doubt: String, cause: Option<&str>, at: SideLocation) -> Change {
    catalog_change(possible_edit(WHOLE_HOST, Some(doubt)), cause, at)
}

/// Adds a change of some hosts, so that it sorts after their other changes.
pub(super) fn add_last(tally: &mut Tally, hosts: Vec<HostId>, change: Change) {
    tally.merge(ChangeOfHosts::new(hosts, change, usize::MAX));
}

/// Lists the changes of resources in all groups of hosts.
pub(crate) fn of_resources(found: &Differences) -> impl Iterator<Item = &Change> {
    found.resources.iter().flatten().flat_map(|group| &group.changes)
}

/// Whether a change says that a host starts failing, or that a typical host gets a new error.
pub(crate) fn is_failure(change: &Change) -> bool {
    change.may_break() || change.edit.kind == Kind::Fails
}
