//! Keeps one host of each group in service.
//!
//! A host is *out* if it is drained, down, paused, or has failed in its turn. Say a group has three hosts and batches
//! of two. If one is down, the other two go one by one. If two are, the third is refused.

use std::collections::BTreeMap;

use super::local_mark::LocalMark;
use super::target::Risk;
use super::{Batch, Deployment, Failure, Stage, Target};

/// The hosts of a group that are out, each with why.
struct Outages<'d>(BTreeMap<&'d str, &'static str>);

const DRAINED: &str = "drained";
const DOWN: &str = "down";
const PAUSED: &str = "paused";
const WAS_OUT: &str = "out of service, as last seen";

impl Deployment<'_> {
    /// A deployment that does not select this host cannot ask it.
    pub(super) fn remember_service(&self, target: &mut Target) {
        let group = self.group_of(&target.name).map(|at| &self.options.groups[at]);
        // Its turn would tell, but the user may not go on after the plan.
        let is_in_doubt = target.has_turn() && target.risk() < Risk::Healthy;
        let is_out = (outage(target).is_some() || is_in_doubt)
            && group.is_some_and(super::HostGroup::drains);
        let marks = [
            (LocalMark::of_drain(&target.name, &self.options), target.is_drained),
            (LocalMark::of_outage(&target.name, &self.options), is_out),
        ];
        for (mark, is_set) in marks {
            if is_set {
                if let Err(error) = mark.set() {
                    target.note(&format!("a deployment without it will not know of this: {error}"));
                }
            } else if target.failure.is_none() {
                mark.clear(&mut target.notes);
            }
        }
    }

    /// Before the first turn, warns of the hosts that will stay out, and refuses to drain the last other one.
    pub(super) fn guard_groups(&self, targets: &mut [Target]) {
        for (at, group) in self.options.groups.iter().enumerate().filter(|(_, it)| it.drains()) {
            let outages = self.outages(at, targets, |it| it.has_turn() && it.takes_steps);
            if outages.0.is_empty() {
                continue;
            }
            let is_last = self.is_guarded(at) && outages.0.len() + 1 >= group.hosts.len();
            for target in targets.iter_mut().filter(|it| group.hosts.contains(&it.name)) {
                if !needs_drain(target) {
                    continue;
                }
                if is_last {
                    outages.refuse(target);
                } else {
                    target.note(&format!(
                        "still {} in its group: {}",
                        outages.why(),
                        outages.names()
                    ));
                }
            }
        }
    }

    /// Returns how many more hosts of a group may be drained now. If none may, it refuses the `next` one.
    pub(super) fn spare_hosts(&self, group: usize, next: usize, targets: &mut [Target]) -> usize {
        if !self.is_guarded(group) {
            return usize::MAX;
        }
        let outages = self.outages(group, targets, |_| false);
        let spare = self.options.groups[group].hosts.len().saturating_sub(outages.0.len() + 1);
        if spare == 0 && !outages.0.is_empty() && needs_drain(&targets[next]) {
            outages.refuse(&mut targets[next]);
        }
        spare
    }

    pub(super) fn batch_of(&self, group: Option<usize>) -> Option<Batch> {
        self.options.batch.or_else(|| self.options.groups[group?].batch)
    }

    fn is_guarded(&self, group: usize) -> bool {
        self.options.groups[group].drains()
            && !self.batch_of(Some(group)).is_some_and(Batch::is_all)
    }

    /// It leaves out the hosts that will return.
    fn outages(
        &self,
        group: usize,
        targets: &[Target],
        returns: fn(&Target) -> bool,
    ) -> Outages<'_> {
        let selected: BTreeMap<_, _> = targets.iter().map(|it| (&it.name, it)).collect();
        let mut all = BTreeMap::new();
        for name in &self.options.groups[group].hosts {
            let why = match selected.get(name) {
                Some(target) if returns(target) => continue,
                Some(target) if target.is_drained => Some(DRAINED),
                Some(target) => outage(target),
                None if LocalMark::of_drain(name, &self.options).is_set() => Some(DRAINED),
                None => LocalMark::of_outage(name, &self.options).is_set().then_some(WAS_OUT),
            };
            all.extend(why.map(|why| (name.as_str(), why)));
        }
        Outages(all)
    }
}

impl Outages<'_> {
    fn why(&self) -> String {
        let found = [DRAINED, DOWN, PAUSED, WAS_OUT]
            .into_iter()
            .filter(|why| self.0.values().any(|it| it == why));
        found.collect::<Vec<_>>().join(" or ")
    }

    fn names(&self) -> String {
        self.0.keys().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
    }

    fn refuse(&self, target: &mut Target) {
        target.forget_events();
        target.failure = Some(Failure::Refused(format!(
            "all other hosts of its group are {}: {}\n\
             help: bring one back with a whole deployment first; to drain this one anyway, pass `--batch 100%`",
            self.why(),
            self.names()
        )));
    }
}

fn needs_drain(target: &Target) -> bool {
    target.has_turn() && target.takes_steps && !target.is_drained
}

/// A host that does not compile still serves. Nobody checks the health of a paused one, so it may not.
fn outage(target: &Target) -> Option<&'static str> {
    match target.failure {
        Some(Failure::Unreachable(_) | Failure::LockedOut(_) | Failure::WrongMachine(_)) => {
            Some(DOWN)
        }
        Some(Failure::Paused(_)) => Some(PAUSED),
        _ => (target.stage == Stage::Applied && target.has_failed()).then_some(DOWN),
    }
}
