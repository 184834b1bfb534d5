//! The order between hosts, and the steps around the run of each.
//!
//! ```text
//! mark web1 ─► before: drain it on lb1 ─► apply, with health checks ─► after: enable it on lb1 ─► remove the mark
//! ```
//!
//! The *mark* is a file on the host. It makes the host due until a deployment has come to the end, so the one after
//! a kill enables a host that has no changes left.

use std::collections::{BTreeMap, BTreeSet};

use super::local_mark::LocalMark;
use super::protocol::{Answer, Request};
use super::ssh::Sharing;
use super::{Batch, Deployment, Failure, Stage, Target};

/// Hosts that are finished before those of the next group start.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct HostGroup {
    /// Their names, selected or not.
    pub hosts: BTreeSet<String>,
    /// [`DeployOptions::batch`](super::DeployOptions::batch) wins over it.
    pub batch: Option<Batch>,
    /// These run before the run of each host that changes.
    pub before: Vec<GroupStep>,
    /// These run after it, unless it fails.
    pub after: Vec<GroupStep>,
}

/// A command for `sh`, which root runs. `STRATA_HOST` has the name of the host whose turn it is.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct GroupStep {
    /// The text of the command.
    pub command: String,
    /// The hosts that run it, one after the other. Without any, it is the host whose turn it is.
    pub hosts: Vec<String>,
}

impl HostGroup {
    pub(super) fn has_steps(&self) -> bool {
        !self.before.is_empty() || !self.after.is_empty()
    }
}

impl Deployment<'_> {
    /// Returns the position of the group of a host.
    pub(super) fn group_of(&self, host: &str) -> Option<usize> {
        self.options.groups.iter().position(|group| group.hosts.contains(host))
    }

    /// Decides from the plan of a host which steps it gets.
    pub(super) fn plan_steps(&self, target: &mut Target) {
        target.steps.clear();
        // A part of a run cannot show that the host is fit again.
        let is_owed = target.is_drained && self.options.only.is_empty();
        let group = self.group_of(&target.name).map(|at| &self.options.groups[at]);
        let changes = target.has_changes() && !target.is_drained;
        target.takes_steps = is_owed || changes && group.is_some_and(HostGroup::has_steps);
        if is_owed {
            target.trouble.get_or_insert_with(|| "its last deployment did not finish".to_owned());
        }
        let Some(group) = group.filter(|_| target.takes_steps) else { return };
        for (when, steps) in [("before", &group.before), ("after", &group.after)] {
            for GroupStep { command, hosts } in steps {
                let place = if hosts.is_empty() {
                    String::new()
                } else {
                    format!(", on {}", hosts.join(", "))
                };
                target.steps.push(format!("{when}{place}: {command}"));
            }
        }
    }

    pub(super) fn remember_drain(&self, target: &mut Target) {
        let mark = LocalMark::of_drain(&target.name, &self.options);
        if target.is_drained {
            if let Err(error) = mark.set() {
                target.note(&format!("a deployment without it will not know of this: {error}"));
            }
        } else if target.failure.is_none() {
            mark.clear(&mut target.notes);
        }
    }

    /// Warns of the hosts that stay drained, and refuses to drain the last one of their group.
    pub(super) fn guard_groups(&self, targets: &mut [Target]) {
        for group in self.options.groups.iter().filter(|group| group.has_steps()) {
            let selected: BTreeMap<_, _> = targets.iter().map(|it| (&it.name, it)).collect();
            let stays_drained = |name: &&String| match selected.get(name) {
                Some(target) if target.failure.is_none() => {
                    target.is_drained && !target.takes_steps
                }
                _ => LocalMark::of_drain(name, &self.options).is_set(),
            };
            let drained = group.hosts.iter().filter(stays_drained);
            let drained: Vec<_> = drained.map(|name| format!("`{name}`")).collect();
            if drained.is_empty() {
                continue;
            }
            let names = drained.join(", ");
            for target in targets.iter_mut().filter(|it| group.hosts.contains(&it.name)) {
                if !target.takes_steps || target.is_drained || target.failure.is_some() {
                    continue;
                }
                if drained.len() + 1 < group.hosts.len() {
                    target.note(&format!("still drained in its group: {names}"));
                } else {
                    target.forget_events();
                    target.failure = Some(Failure::Refused(format!(
                        "all other hosts of its group are drained: {names}\n\
                         help: deploy to one of those first, without `--only`"
                    )));
                }
            }
        }
    }

    pub(super) fn apply_with_steps(&self, target: &mut Target) -> Result<(), Failure> {
        if !target.takes_steps {
            return self.apply_to_host(target);
        }
        let without_steps = HostGroup::default();
        let group =
            self.group_of(&target.name).map_or(&without_steps, |at| &self.options.groups[at]);
        let was_drained = target.is_drained;
        self.ask(&target.name, &Request::Mark(true))?;
        target.is_drained = true;
        self.take_steps("before", &group.before, &target.name)?;
        self.apply_to_host(target)?;
        // With an outdated plan or a signal, there was no run, and the host is as fit as it was.
        let is_fit =
            if target.stage == Stage::Applied { !target.has_failed() } else { !was_drained };
        if is_fit {
            self.take_steps("after", &group.after, &target.name)?;
            self.ask(&target.name, &Request::Mark(false))
                .map_err(|it| unfinished("removing its mark", &it))?;
            target.is_drained = false;
            if was_drained {
                target.note("it was drained, and has had the steps `after` now");
            }
        }
        Ok(())
    }

    fn take_steps(&self, when: &str, steps: &[GroupStep], host: &str) -> Result<(), Failure> {
        let itself = [host.to_owned()];
        for GroupStep { command, hosts } in steps {
            let request = Request::Step { command: command.clone(), host: host.to_owned() };
            for runner in if hosts.is_empty() { &itself[..] } else { hosts } {
                let subject = format!("a step `{when}` on `{runner}`");
                self.ask(runner, &request).map_err(|it| unfinished(&subject, &it))?;
            }
        }
        Ok(())
    }

    /// Sends one request over a connection of its own.
    fn ask(&self, host: &str, request: &Request) -> Result<(), Failure> {
        let mut target = Target::new(host.to_owned());
        let (mut session, hello) =
            self.open(&mut target, Sharing::AsConfigured).map_err(Failure::Unreachable)?;
        hello.machine.check(host, &self.options).map_err(Failure::WrongMachine)?;
        if let Some(pause) = hello.paused {
            return Err(Failure::Paused(pause.to_string()));
        }
        session.send(request, &[]).map_err(Failure::Unreachable)?;
        match session.receive().map_err(Failure::Unreachable)? {
            Answer::Done(_) => Ok(()),
            Answer::Refused(why) => Err(Failure::Refused(why)),
            _ => Err(super::visit::out_of_turn()),
        }
    }
}

/// Whatever keeps a step from running counts against the host whose turn it is.
fn unfinished(subject: &str, failure: &Failure) -> Failure {
    let why = match failure {
        Failure::Unreachable(why)
        | Failure::Paused(why)
        | Failure::Refused(why)
        | Failure::Unfinished(why)
        | Failure::WrongMachine(why)
        | Failure::LockedOut(why) => why,
        Failure::NotCompiled => "not compiled",
    };
    Failure::Unfinished(format!("{subject} has failed: {why}"))
}
