//! Decides for each host whether it changes, may change or stays as it is, and counts the hosts.
//!
//! The most certain change of a host decides. A host with one certain change and three doubtful
//! ones changes; with only the doubtful ones, it may change.

use super::{HostEntry, HostEvidence, Ledger};
use crate::diff::Diff;
use crate::diff::change::{Change, Effect};
use crate::diff::edit::Kind;
use crate::diff::gaps::Gap;
use crate::diff::group::Group;
use crate::model::HostId;

/// How sure it is that a host changes. The least sure is first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Certainty {
    Unchanged,
    MayChange,
    Changes,
}

impl Ledger<'_> {
    /// Sets the numbers of hosts that change and that may change, and the certainty of each host.
    pub(super) fn count_hosts(&self, diff: &mut Diff) {
        // The two numbers count every change of a resource, even an inert one.
        let certainties = self.certainties(diff, |_| Effect::Direct);
        for (host, certainty) in self.hosts.iter().zip(certainties) {
            if host.is_guessed() || certainty == Certainty::MayChange {
                diff.may_change += 1;
            } else if certainty == Certainty::Changes {
                diff.changed += 1;
            }
        }
        let certainties = self.certainties(diff, |change| change.effect);
        diff.certainty = certainties.into_iter().map(Certainty::is_change_certain).collect();
    }

    /// Returns the certainty of each host. `effect_of` says how the change of a resource acts on a host.
    fn certainties(&self, diff: &Diff, effect_of: fn(&Change) -> Effect) -> Vec<Certainty> {
        let mut certainties = vec![Certainty::Unchanged; self.hosts.len()];
        for group in &diff.resources {
            let certainty = match group.changes.iter().map(effect_of).max() {
                Some(Effect::Direct) if group.is_certain() => Certainty::Changes,
                Some(Effect::Direct | Effect::Possible) => Certainty::MayChange,
                Some(Effect::Inert) | None => continue,
            };
            for &host in &group.hosts {
                raise(&mut certainties, host, certainty);
            }
        }
        for group in &diff.groups {
            let certainty = certainty_of_keys(group);
            if certainty == Certainty::Unchanged {
                continue;
            }
            for &host in &group.hosts {
                match self.hosts[host as usize].evidence {
                    // For a host with catalogs, only its resources count.
                    Some(HostEvidence::Catalogs { .. }) => {}
                    Some(HostEvidence::Values | HostEvidence::Unreached) => {
                        raise(&mut certainties, host, certainty);
                    }
                    // A key changes, and nothing shows what the host makes of it.
                    None | Some(HostEvidence::UnknownEffect) => {
                        raise(&mut certainties, host, Certainty::MayChange);
                    }
                }
            }
        }
        for host in diff.possible.values().flatten().copied().chain(self.listed.in_doubt()) {
            raise(&mut certainties, host, Certainty::MayChange);
        }
        certainties
    }
}

impl HostEntry<'_> {
    /// Whether the host is a sample that rests on assumptions or was skipped. It always counts as "may change".
    fn is_guessed(&self) -> bool {
        !self.key_assumptions.is_empty()
            || !self.catalog_assumptions.is_empty()
            || self.gap == Some(Gap::SKIPPED)
    }
}

impl Certainty {
    /// Converts to the form of [`Diff::certainty`], which is `None` without a change.
    const fn is_change_certain(self) -> Option<bool> {
        match self {
            Self::Unchanged => None,
            Self::MayChange => Some(false),
            Self::Changes => Some(true),
        }
    }
}

/// Returns how sure it is that some key of a group changes. A lookup that still fails is not a change.
fn certainty_of_keys(group: &Group) -> Certainty {
    let mut certainty = Certainty::Unchanged;
    for Change { edit, .. } in &group.changes {
        if edit.kind == Kind::StillFails {
            continue;
        }
        if edit.doubt.is_none() {
            return Certainty::Changes;
        }
        certainty = Certainty::MayChange;
    }
    certainty
}

/// Makes the certainty of a host at least `certainty`.
fn raise(certainties: &mut [Certainty], host: HostId, certainty: Certainty) {
    let known = &mut certainties[host as usize];
    *known = certainty.max(*known);
}
