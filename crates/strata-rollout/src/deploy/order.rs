//! The order between hosts, and the steps around the run of each.
//!
//! ```text
//! mark web1 ─► before: drain it on lb1 ─► apply, with health checks ─► after: enable it on lb1 ─► remove the mark
//! ```
//!
//! The *mark* is a file on the host. It makes the host due until a deployment has come to the end, so the one after
//! a kill enables a host that has no changes left.

use std::collections::BTreeSet;
use std::sync::{MutexGuard, PoisonError};

use super::protocol::{Answer, Request};
use super::ssh::Sharing;
use super::{Batch, Deployment, Failure, Stage, Target};

/// Hosts that are finished before those of the next group start.
#[derive(Clone, Debug, Default)]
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
pub struct GroupStep {
    /// The text of the command.
    pub command: String,
    /// The hosts that run it, one after the other. Without any, it is the host whose turn it is.
    pub hosts: Vec<String>,
    /// Whether it runs only for the first host of its group. If it fails, the deployment stops.
    pub is_once: bool,
}

/// What has become of the steps that [run once](GroupStep::is_once).
#[derive(Default)]
pub(super) struct SingleSteps {
    /// Each by the position of its group, and its own among [`HostGroup::steps`].
    done: BTreeSet<(usize, usize)>,
    pub has_failed: bool,
}

const BEFORE: &str = "before";
const AFTER: &str = "after";

impl HostGroup {
    pub(super) fn has_steps(&self) -> bool {
        self.steps().next().is_some()
    }

    /// Whether its steps may take a host out of service.
    pub(super) fn drains(&self) -> bool {
        self.steps().any(|(_, step)| !step.is_once)
    }

    fn steps(&self) -> impl Iterator<Item = (&'static str, &GroupStep)> {
        let before = self.before.iter().map(|step| (BEFORE, step));
        before.chain(self.after.iter().map(|step| (AFTER, step)))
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
        if target.owes_refreshes {
            target.note(
                "`--only` leaves out a refresh, so the host would stay drained; deploy without `--only`",
            );
        }
        for (when, GroupStep { command, hosts, is_once }) in group.steps() {
            if when == AFTER && target.owes_refreshes {
                continue;
            }
            let once = if *is_once { ", once for the group" } else { "" };
            let place =
                if hosts.is_empty() { String::new() } else { format!(", on {}", hosts.join(", ")) };
            target.steps.push(format!("{when}{once}{place}: {command}"));
        }
    }

    /// Whether a host must not change unless its plan has said so, because it gets no steps otherwise.
    pub(super) fn skips_steps(&self, target: &Target) -> bool {
        let group = self.group_of(&target.name).map(|at| &self.options.groups[at]);
        !target.takes_steps && group.is_some_and(HostGroup::has_steps)
    }

    pub(super) fn single_steps(&self) -> MutexGuard<'_, SingleSteps> {
        self.single_steps.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn awaits_single_step(&self, group: usize) -> bool {
        let mut steps = self.options.groups[group].steps().enumerate();
        steps
            .any(|(at, (_, step))| step.is_once && !self.single_steps().done.contains(&(group, at)))
    }

    pub(super) fn apply_with_steps(&self, target: &mut Target) -> Result<(), Failure> {
        if !target.takes_steps {
            return self.apply_to_host(target);
        }
        let was_drained = target.is_drained;
        // A deployment that was killed may have rebooted it.
        if was_drained {
            self.wait_until_started(target)?;
        }
        self.ask(&target.name, &Request::Mark(true))?;
        target.is_drained = true;
        self.take_steps(BEFORE, target)?;
        self.apply_to_host(target)?;
        // With an outdated plan or a signal, there was no run, and the host is as fit as it was.
        let is_fit =
            if target.stage == Stage::Applied { !target.has_failed() } else { !was_drained };
        if !is_fit {
            return Ok(());
        }
        if target.stage == Stage::Applied && target.owes_refreshes {
            return Err(Failure::Unfinished(
                "it is not ready while refreshes are owed\nhelp: deploy to it without `--only`"
                    .into(),
            ));
        }
        self.take_steps(AFTER, target)?;
        self.ask(&target.name, &Request::Mark(false))
            .map_err(|it| unfinished("removing its mark", &it))?;
        target.is_drained = false;
        if was_drained {
            target.note("it was drained, and has had the steps `after` now");
        }
        Ok(())
    }

    fn take_steps(&self, when: &str, target: &Target) -> Result<(), Failure> {
        let Some(group) = self.group_of(&target.name) else { return Ok(()) };
        let steps = self.options.groups[group].steps().enumerate();
        for (at, (_, step)) in steps.filter(|(_, (own, _))| *own == when) {
            if !step.is_once {
                self.take_step(when, step, &target.name)?;
            } else if target.stage == Stage::Applied && self.single_steps().done.insert((group, at))
            {
                let result = self.take_step(when, step, &target.name);
                self.single_steps().has_failed |= result.is_err();
                result?;
            }
        }
        Ok(())
    }

    fn take_step(&self, when: &str, step: &GroupStep, host: &str) -> Result<(), Failure> {
        let request = Request::Step { command: step.command.clone(), host: host.to_owned() };
        let itself = [host.to_owned()];
        for runner in if step.hosts.is_empty() { &itself[..] } else { &step.hosts } {
            let subject = format!("a step `{when}` on `{runner}`");
            self.ask(runner, &request).map_err(|it| unfinished(&subject, &it))?;
        }
        Ok(())
    }

    /// Sends one request over a connection of its own.
    pub(super) fn ask(&self, host: &str, request: &Request) -> Result<(), Failure> {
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
