//! Reboots a host whose run has asked for it, and runs again for the resources that have waited.
//!
//! A run never reboots by itself: it only leaves a refresh owed to its `reboot` resource.
//! Each resource gets one reboot in a deployment, so there are no more reboots than such resources.

use std::collections::BTreeSet;
use std::thread;
use std::time::{Duration, Instant};

use strata_apply::Outcome;

use super::protocol::{Answer, Ending, RebootRequest, Request};
use super::ssh::{Session, Sharing};
use super::{Deployment, Failure, MachineIdentity, Target};

const POLL: Duration = Duration::from_secs(1);

/// Fails while the service manager starts the units of a boot. Only a health check judges those that have failed.
const HAS_STARTED: &str = "[ ! -e /run/openrc/rc.starting ] && if [ -d /run/systemd/system ]; then
    case $(systemctl is-system-running) in initializing | starting) exit 1 ;; esac
fi";

/// That of a `reboot` by default.
const START_TIMEOUT: Duration = Duration::from_secs(600);

const STARTING: &str = "it is still starting its units";

impl Deployment<'_> {
    /// Returns the ending of the last run.
    pub(super) fn reboot_as_asked(
        &self,
        target: &mut Target,
        mut ending: Ending,
    ) -> Result<Ending, Failure> {
        let mut served = BTreeSet::new();
        while let Some(request) = ending.reboots.first() {
            if target.has_failed() {
                target.note("it was not rebooted, because its run has failed");
                break;
            }
            if let Some(again) = ending.reboots.iter().find(|it| served.contains(&it.resource)) {
                return Err(Failure::Unfinished(format!(
                    "{} asks for another reboot, so it gets none\nhelp: subscribe it only to what stays as desired after a reboot",
                    again.resource
                )));
            }
            served.extend(ending.reboots.iter().map(|it| it.resource.clone()));
            let machine = ending.machine.clone().unwrap_or_default();
            let mut session = self.reboot(target, request, &machine)?;

            for event in target.events.iter_mut().filter(|it| served.contains(&it.resource)) {
                event.actions = vec!["rebooted".to_owned()];
            }
            // The next run reports those that have waited.
            target.events.retain(|event| event.outcome != Outcome::Skipped);
            target.plan = None;
            ending = self.run(&mut session, target, false)?;
        }
        Ok(ending)
    }

    /// Waits for the units of a host that may have just booted.
    pub(super) fn wait_until_started(&self, target: &Target) -> Result<(), Failure> {
        let start = Instant::now();
        loop {
            match self.ask(&target.name, &has_started()) {
                Err(Failure::Refused(_))
                    if start.elapsed() < START_TIMEOUT && !self.is_interrupted() =>
                {
                    thread::sleep(POLL);
                }
                Err(Failure::Refused(_)) => return Err(Failure::Unfinished(STARTING.to_owned())),
                result => return result,
            }
        }
    }

    /// Returns a session in the next boot, once that has started its units.
    fn reboot(
        &self,
        target: &mut Target,
        request: &RebootRequest,
        machine: &MachineIdentity,
    ) -> Result<Session, Failure> {
        let not_rebooted = |why: String| Failure::Unfinished(format!("it was not rebooted: {why}"));
        // A master connection would end with the reboot, so a new login must work first.
        let (mut session, before) = self
            .open(target, Sharing::Never)
            .map_err(|why| not_rebooted(format!("a new connection fails: {why}")))?;
        before.machine.require_same(machine).map_err(Failure::WrongMachine)?;
        if let Some(pause) = &before.paused {
            return Err(not_rebooted(pause.to_string()));
        }
        if self.is_interrupted() {
            return Err(not_rebooted("the deployment was interrupted".to_owned()));
        }
        session.send(&Request::Reboot(request.command.clone()), &[]).map_err(not_rebooted)?;
        // The host may go down before it answers.
        if let Ok(Answer::Refused(why)) = session.receive() {
            return Err(not_rebooted(format!("`{}` has failed: {why}", request.command)));
        }
        drop(session);

        let start = Instant::now();
        loop {
            thread::sleep(POLL);
            let trouble = match self.open(target, Sharing::Never) {
                Ok((mut session, hello)) if hello.boot != before.boot => {
                    hello.machine.require_same(machine).map_err(Failure::WrongMachine)?;
                    let answer = session.send(&has_started(), &[]).and_then(|()| session.receive());
                    match answer {
                        Ok(Answer::Done(_)) => return Ok(session),
                        Ok(_) => STARTING.to_owned(),
                        Err(why) => why,
                    }
                }
                Ok(_) => "it is still in the same boot".to_owned(),
                Err(why) => why,
            };
            if self.is_interrupted() {
                return Err(Failure::Unfinished(
                    "the wait for its reboot was interrupted".to_owned(),
                ));
            }
            if start.elapsed() > request.timeout {
                let seconds = request.timeout.as_secs();
                return Err(Failure::Unfinished(format!(
                    "it is not back {seconds} seconds after its reboot: {trouble}"
                )));
            }
        }
    }
}

fn has_started() -> Request {
    Request::Step { command: HAS_STARTED.to_owned(), host: String::new() }
}
