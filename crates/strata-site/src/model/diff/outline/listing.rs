//! Says for which of its hosts a change is worth reading.
//!
//! Some changes leave a host as it is. They are shown as "without effect", and only if the host has
//! no others: a class that comes or goes, the order within a relationship, the content or owner of
//! an absent file or account, and a `source` that moves but keeps its content.

use std::borrow::Cow;

use hashbrown::HashSet;

use super::Weight;
use crate::model::HostId;
use crate::model::diff::{Change, Diff, Effect, Remainder, Role};

pub(super) struct Listing<'d> {
    diff: &'d Diff,
    is_verbose: bool,
    /// The hosts that are new or retired. One line stands for all their changes.
    one_sided: HashSet<HostId>,
    /// The keys that change some resource, or may.
    causes: HashSet<&'d str>,
}

impl<'d> Listing<'d> {
    pub(super) fn new(diff: &'d Diff, is_verbose: bool) -> Self {
        let groups =
            diff.resources.iter().filter(|it| it.changes.iter().any(|it| it.edit.is_of_presence()));
        let changes = diff
            .resources
            .iter()
            .flat_map(|it| &it.changes)
            .filter(|it| it.effect == Effect::Direct);
        let causes = changes.filter_map(|it| it.edit.cause.as_deref()).collect();
        Self {
            diff,
            is_verbose,
            causes,
            one_sided: groups.flat_map(|it| &it.hosts).copied().collect(),
        }
    }

    pub(super) fn of_remainder<'r>(
        &self,
        remainder: &'r Remainder,
    ) -> impl Iterator<Item = &'r Change> {
        let lists_all = self.is_verbose || remainder.changes.iter().all(is_idle);
        remainder.changes.iter().filter(move |it| lists_all || !is_idle(it))
    }

    pub(super) fn hosts<'h>(
        &self,
        mut hosts: Cow<'h, [HostId]>,
        change: &Change,
    ) -> Cow<'h, [HostId]> {
        let edit = &change.edit;
        if self.is_verbose || edit.is_of_presence() || Weight::of(change) == Weight::Failure {
            return hosts;
        }
        let parameter = edit.parameter_key();
        let repeats_cause =
            change.effect != Effect::Direct && parameter.is_some() && edit.cause == parameter;
        if repeats_cause || edit.role == Role::Repeated {
            return Cow::Borrowed(&[]);
        }
        // A host with no other change keeps it, which explains why the diff is not empty.
        if is_idle(change) {
            hosts.to_mut().retain(|host| self.diff.certainty[*host as usize].is_none());
        }
        // A sample such as `site=north` adds nothing to those that show what the key does.
        if self.diff.has_typical_hosts && self.causes.contains(edit.key.as_str()) {
            hosts.to_mut().retain(|host| self.diff.certainty[*host as usize].is_some());
        }
        if !self.one_sided.is_empty() {
            hosts.to_mut().retain(|host| !self.one_sided.contains(host));
        }
        hosts
    }
}

/// A class parameter does nothing by itself either, but it explains other changes.
fn is_idle(change: &Change) -> bool {
    change.effect == Effect::Inert && change.edit.parameter_key().is_none()
}
