//! Decides for which of its hosts an outline lists a change. A verbose outline lists it for all.
//!
//! Some changes are *idle*: they leave a host as it is. They are shown as "without effect", and only if
//! the host has no others. These changes are idle:
//!
//! * a class that comes or goes;
//! * the order within a relationship;
//! * the content or owner of an absent file or account;
//! * a `source` that moves but keeps its content.

use std::borrow::Cow;

use hashbrown::HashSet;

use super::Weight;
use crate::diff::{Change, Diff, Effect, Kind, Remainder, Role};
use crate::model::HostId;

/// The facts about a diff that decide where its changes are listed.
pub(super) struct Listing<'d> {
    diff: &'d Diff,
    is_verbose: bool,
    /// The hosts that are new or retired. One line stands for their changes, except for the inputs of a unit.
    new_or_retired_hosts: HashSet<HostId>,
    /// The keys that change some resource, or may.
    causing_keys: HashSet<&'d str>,
}

impl<'d> Listing<'d> {
    pub(super) fn new(diff: &'d Diff, is_verbose: bool) -> Self {
        let mut new_or_retired_hosts = HashSet::new();
        let mut causing_keys = HashSet::new();
        for group in &diff.resources {
            if group.changes_presence() {
                new_or_retired_hosts.extend(&group.hosts);
            }
            for change in &group.changes {
                if change.effect == Effect::Direct
                    && let Some(key) = &change.edit.cause
                {
                    causing_keys.insert(key.as_str());
                }
            }
        }
        Self { diff, is_verbose, new_or_retired_hosts, causing_keys }
    }

    /// Returns the changes to list for a remainder. Idle ones are listed only if it has no others.
    pub(super) fn of_remainder<'r>(
        &self,
        remainder: &'r Remainder,
    ) -> impl Iterator<Item = &'r Change> {
        let lists_all = self.is_verbose || remainder.changes.iter().all(is_idle);
        remainder.changes.iter().filter(move |change| lists_all || !is_idle(change))
    }

    /// Narrows the hosts of a change to the ones for which it is worth reading.
    pub(super) fn hosts<'h>(
        &self,
        mut hosts: Cow<'h, [HostId]>,
        change: &Change,
    ) -> Cow<'h, [HostId]> {
        let edit = &change.edit;
        if self.is_verbose || edit.is_of_presence() || Weight::of(change) == Weight::Failure {
            return hosts;
        }
        if repeats_its_cause(change) || edit.role == Role::Repeated {
            return Cow::Borrowed(&[]);
        }
        // Drop an idle change for the hosts that have others. The remaining hosts keep it, to explain why the diff is not empty.
        if is_idle(change) {
            hosts.to_mut().retain(|&host| !self.is_affected(host));
        }
        // Keep only the typical hosts that show what the key does. A sample such as `site=north` adds nothing to them.
        if self.diff.has_typical_hosts && self.causing_keys.contains(edit.key.as_str()) {
            hosts.to_mut().retain(|&host| self.is_affected(host));
        }
        let is_new_input = edit.kind == Kind::Added && edit.is_of_input();
        if !self.new_or_retired_hosts.is_empty() && !is_new_input {
            hosts.to_mut().retain(|host| !self.new_or_retired_hosts.contains(host));
        }
        hosts
    }

    /// Whether a brief outline shows a change as an input of stacks that are all new.
    pub(super) fn is_input_of_new_stacks(&self, hosts: &[HostId], change: &Change) -> bool {
        !self.is_verbose
            && change.edit.is_of_input()
            && hosts.iter().all(|host| self.new_or_retired_hosts.contains(host))
    }

    /// Whether a host has a change that takes effect, or may.
    fn is_affected(&self, host: HostId) -> bool {
        self.diff.certainty[host as usize].is_some()
    }
}

/// Whether a class parameter only follows the key that sets it. The change of that key says the same.
fn repeats_its_cause(change: &Change) -> bool {
    let Some(parameter_key) = change.edit.parameter_key() else { return false };
    change.effect != Effect::Direct && change.edit.cause == Some(parameter_key)
}

/// Whether a change leaves the host as it is. A class parameter does not count, because it explains other changes.
fn is_idle(change: &Change) -> bool {
    change.effect == Effect::Inert && change.edit.parameter_key().is_none()
}
