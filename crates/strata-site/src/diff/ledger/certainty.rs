//! Decides for each host whether it changes, may change or stays as it is, and counts the hosts.
//!
//! The most certain change of a host decides. A host with one certain change and three doubtful
//! ones changes; with only the doubtful ones, it may change.

use super::{HostEntry, HostEvidence, Ledger};
use crate::diff::{Change, Diff, Effect, Gap, Group, Kind};
use crate::model::HostId;

/// How sure it is that a host changes. The less sure is first, and a host that stays as it is has `None`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Certainty {
    MayChange,
    Changes,
}

impl Ledger<'_> {
    /// Sets the numbers of hosts that change and that may change, and the certainty of each host.
    pub(super) fn count_hosts(&self, diff: &mut Diff) {
        // `changed` and `may_change` count every change of a resource, even an inert one.
        let certainties = self.certainties(diff, |_| Effect::Direct);
        for (host, certainty) in self.hosts.iter().zip(certainties) {
            if host.is_guessed() || certainty == Some(Certainty::MayChange) {
                diff.may_change += 1;
            } else if certainty == Some(Certainty::Changes) {
                diff.changed += 1;
            }
        }
        diff.certainty = self.certainties(diff, |change| change.effect);
    }

    /// Returns the certainty of each host. `effect_of` says how the change of a resource acts on a host.
    fn certainties(&self, diff: &Diff, effect_of: fn(&Change) -> Effect) -> Vec<Option<Certainty>> {
        let mut certainties = vec![None; self.hosts.len()];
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
            let Some(certainty) = certainty_of_keys(group) else { continue };
            for &host in &group.hosts {
                match self.hosts[host as usize].evidence {
                    // For a host with catalogs, only its resources count.
                    Some(HostEvidence::Catalogs { .. }) => {}
                    Some(HostEvidence::Values | HostEvidence::Unreached) => {
                        raise(&mut certainties, host, certainty);
                    }
                    // A key changes, and nothing shows its effect on the host.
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

impl Diff {
    /// Counts the compiled hosts with some certainty, for a headline.
    ///
    /// Unlike [`Self::changed`] and [`Self::may_change`], it ignores a class parameter that changes no resource.
    pub(crate) fn count_compiled(&self, wanted: Certainty) -> usize {
        let hosts = (0..).zip(&self.certainty).filter(|(_, certainty)| **certainty == Some(wanted));
        hosts.filter(|(host, _)| self.not_compiled.binary_search(host).is_err()).count()
    }
}

/// Returns how sure it is that some key of a group changes. A lookup that still fails is not a change.
fn certainty_of_keys(group: &Group) -> Option<Certainty> {
    let mut certainty = None;
    for Change { edit, .. } in &group.changes {
        if edit.kind == Kind::StillFails {
            continue;
        }
        if edit.doubt.is_none() {
            return Some(Certainty::Changes);
        }
        certainty = Some(Certainty::MayChange);
    }
    certainty
}

/// Makes the certainty of a host at least `certainty`.
fn raise(certainties: &mut [Option<Certainty>], host: HostId, certainty: Certainty) {
    let known = &mut certainties[host as usize];
    *known = Some(certainty).max(*known);
}
