//! Reports a broken Hiera layer once, instead of once for each key that it breaks.
//!
//! All keys are searched in the global and the environment layer. So if one of those is broken, the whole
//! host gets one edit. The layer of the module `ntp` breaks only that module's keys, and gets an edit for `ntp::*`.

use std::borrow::Borrow;
use std::collections::BTreeSet;

use strata_files::{DiffSide, OldAndNew};
use strata_hiera::index::Section;
use strata_hiera::{Layer, LookupKey};
use strata_site::diff::{Edit, WHOLE_HOST};
use strata_site::model::{HostId, State};

use crate::Site;
use crate::hierarchy::Failure;

/// The keys whose lookups fail because of a broken layer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum BrokenKeys<'s> {
    All,
    OfModule(&'s str),
}

impl<'s> BrokenKeys<'s> {
    fn of(failure: &'s Failure) -> Self {
        if let Layer::Module(name) = &failure.layer { Self::OfModule(name) } else { Self::All }
    }

    /// Returns the key that the diff shows in their place.
    fn label(self) -> String {
        match self {
            Self::All => WHOLE_HOST.to_owned(),
            Self::OfModule(name) => format!("{name}::*"),
        }
    }
}

/// Returns one edit for the host, or one for each of its modules, whose lookups all fail on some side.
///
/// A module counts only if its failure affects one of `keys`.
pub(super) fn edits(
    sites: OldAndNew<&Site>,
    hosts: OldAndNew<HostId>,
    keys: &[impl Borrow<LookupKey>],
) -> Vec<Edit> {
    let mut all_broken = BTreeSet::new();
    for side in DiffSide::BOTH {
        for failure in failures(sites[side]) {
            if !failure.has(hosts[side]) {
                continue;
            }
            if !failure.layer.is_module() || keys.iter().any(|key| failure.affects(key.borrow())) {
                all_broken.insert(BrokenKeys::of(failure));
            }
        }
    }
    // The edit of the whole host covers its modules.
    if all_broken.contains(&BrokenKeys::All) {
        all_broken = BTreeSet::from([BrokenKeys::All]);
    }

    let mut edits = Vec::new();
    for broken in all_broken {
        let old = state_of(broken, sites.old, hosts.old);
        let new = state_of(broken, sites.new, hosts.new);
        edits.push(Edit::of_failure(&broken.label(), old, new));
    }
    edits
}

/// Lists the failures in the main hierarchy of each layer.
pub(super) fn failures(site: &Site) -> impl Iterator<Item = &Failure> {
    site.hierarchy.failures.iter().filter(|failure| failure.section == Section::Main)
}

/// Returns the error that breaks these keys for a host, or [`State::Missing`] if they work.
fn state_of(keys: BrokenKeys<'_>, site: &Site, host: HostId) -> State {
    for failure in failures(site) {
        if BrokenKeys::of(failure) == keys && failure.has(host) {
            return State::failed(&failure.errors, site.sources());
        }
    }
    State::Missing
}
