//! Plans or applies a bundle on the host.

use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use strata_apply::{Diffs, Event, Mode, Options, Outcome, Reboot, Resources, Run, RunLock};
use strata_manifest::bundle::Bundle;

use super::protocol::{Answer, Ending, RebootRequest, RunRequest};
use crate::{HostState, Record, Recorder, Result, Trigger, facts, summary};

/// How long a run waits for another one before it fails. An agent's run is usually over by then.
const LOCK_WAIT: Duration = Duration::from_secs(60);
const LOCK_POLL: Duration = Duration::from_millis(100);
const PROGRESS_TIME: Duration = Duration::from_millis(250);

struct HostRun<'r> {
    request: &'r RunRequest,
    bundle: &'r Bundle,
    resources: &'r Resources<'r>,
    options: Options,
    state: &'r HostState,
    answers: &'r Sender<Answer>,
}

/// Sends the events, and returns the last answer.
pub(super) fn run(
    request: &RunRequest,
    bytes: &[u8],
    mut options: Options,
    state: &HostState,
    answers: &Sender<Answer>,
) -> Result<Answer> {
    options.wait = LOCK_WAIT;
    options.only.clone_from(&request.only);
    options.is_strict = request.is_strict;
    let bundle = &Bundle::read(bytes).map_err(|damage| damage.diagnostic("<stdin>"))?;
    options.check_host(bundle)?;
    let mut resources = Resources::of_bundle(bundle, false)?;
    if let Some(owner) = &mut resources.owner {
        owner.decisions.clone_from(&request.decisions);
        owner.facts.clone_from(&request.facts);
    }
    let resources = &resources;
    let host = HostRun { request, bundle, resources, options, state, answers };
    if request.is_plan {
        return host.report_plan().map(Answer::Done);
    }
    let lock = RunLock::take(&host.options)?;
    // It may have begun during the wait for the lock.
    if let Some(pause) = state.pause()? {
        return Ok(Answer::Paused(pause));
    }
    if request.approved.is_some() {
        let (_, events, ending) = host.plan()?;
        // If another run has made all the changes, there is nothing to ask about.
        if ending.plan != request.approved && events.iter().any(Event::may_change) {
            host.send(&events);
            return Ok(Answer::Done(host.with_trouble(ending, trouble(state))));
        }
    }
    host.apply(lock).map(Answer::Done)
}

/// Says why the host needs a run, whatever a plan finds.
pub(super) fn trouble(state: &HostState) -> Option<String> {
    let read = || -> Result<_> {
        if let Some(cause) = state.last_runs()?.iter().flat_map(Record::failures).next() {
            return Ok(Some(format!("the last run failed: {cause}")));
        }
        if let Some(debts) = debts(state)? {
            return Ok(Some(debts));
        }
        Ok(state.doubts_since_record()?.into_iter().next())
    };
    read().unwrap_or_else(|errors| Some(format!("the last run is unknown: {}", summary(&errors))))
}

/// Names all resources that are owed a refresh.
fn debts(state: &HostState) -> Result<Option<String>> {
    let mut ids: Vec<_> = state.directory().owed()?.into_iter().map(|(id, _)| id).collect();
    ids.dedup();
    let verb = if ids.len() == 1 { "is" } else { "are" };
    Ok((!ids.is_empty()).then(|| format!("{} {verb} owed a refresh", ids.join(", "))))
}

impl<'r> HostRun<'r> {
    fn report_plan(&self) -> Result<Ending> {
        let trouble = self.trouble_once_idle()?;
        let (mut run, mut events, mut ending) = self.plan()?;
        if !events.iter().any(Event::may_change) {
            if self.request.saves_record && run.has_outdated_record() {
                ending.notes.extend(self.save_record()?);
            }
            events.extend(run.check_health());
        } else if self.request.always_checks_health && trouble.is_none() {
            ending.seems_unhealthy = !run.seems_healthy();
        }
        self.send(&events);
        ending.is_finished = !self.options.is_interrupted();
        Ok(self.with_trouble(ending, trouble))
    }

    /// Saves the record of a host that has nothing to change. Returns a warning if that fails.
    fn save_record(&self) -> Result<Option<String>> {
        let _lock = RunLock::take(&self.options)?;
        // Another run may have come before the lock.
        let (mut run, events, _) = self.plan()?;
        if !events.iter().any(Event::may_change) {
            run.save_record();
        }
        Ok(run.record_warning().map(|warning| warning.message.clone()))
    }

    /// A part of a run cannot cure what is wrong with the rest, so there it is only a warning.
    fn with_trouble(&self, mut ending: Ending, trouble: Option<String>) -> Ending {
        if self.is_whole() {
            ending.trouble = trouble;
        } else {
            ending.notes.extend(trouble);
        }
        ending
    }

    fn is_whole(&self) -> bool {
        self.options.only.is_empty()
    }

    /// A run in progress has the same record as a killed one, so this waits for its end.
    fn trouble_once_idle(&self) -> Result<Option<String>> {
        let start = Instant::now();
        while trouble(self.state).is_some() {
            let gives_up = start.elapsed() > LOCK_WAIT || self.options.is_interrupted();
            if gives_up || !self.state.directory().is_locked()? {
                return Ok(trouble(self.state));
            }
            thread::sleep(LOCK_POLL);
        }
        Ok(None)
    }

    fn plan(&self) -> Result<(Run<'r>, Vec<Event>, Ending)> {
        let mut run = Run::start(self.resources, &self.options(Mode::Plan, self.request.diffs))?;
        let mut events = Vec::new();
        self.follow(&mut run, |event| events.push(event));
        let mut ending = self.ending(&run);
        ending.owes_refreshes = !self.is_whole() && !run.owed().is_empty();
        ending.notes.extend(run.record_warning().map(|warning| warning.message.clone()));
        ending.plan = Some(crate::sha256(run.fingerprint(&events).as_bytes()));
        Ok((run, events, ending))
    }

    fn apply(&self, lock: RunLock) -> Result<Ending> {
        let options = self.options(Mode::Apply, Diffs::None);
        let mut run = Run::start_locked(self.resources, &options, lock)?;
        let mut record = Record::new(Trigger::Deploy, "<stdin>", &options);
        record.digest = Some(self.bundle.digest().to_string());
        let mut recorder = Recorder::start(self.state, record);
        let mut events = Vec::new();
        self.follow(&mut run, |event| {
            recorder.add(&event);
            self.send(std::slice::from_ref(&event));
            events.push(event);
        });
        recorder.add_ending(&run);
        let record = recorder.finish_with_notes(options.is_interrupted());

        let mut ending = self.ending(&run);
        ending.machine = Some(facts::identity(&options));
        for event in &events {
            if let Some(Reboot { command, timeout, .. }) = event.reboot.clone() {
                ending.reboots.push(RebootRequest {
                    resource: event.resource.clone(),
                    command,
                    timeout,
                });
            }
        }
        if record.is_unwritten {
            ending.trouble = Some("the host could not record the run".to_owned());
        } else if record.failures().is_empty() {
            ending = self.with_trouble(ending, trouble(self.state));
        }
        ending.owes_refreshes = !self.is_whole() && debts(self.state)?.is_some();
        // The deployment answers a request for a reboot, so that needs no warning.
        if ending.reboots.is_empty() {
            ending.notes.extend(record.notes);
        }
        Ok(ending)
    }

    /// Takes a run to its end. Meanwhile it says what the run is at, if that is asked for.
    fn follow(&self, run: &mut Run<'_>, mut each: impl FnMut(Event)) {
        if !self.request.shows_progress {
            return run.for_each(each);
        }
        let (turns, started) = channel::<String>();
        let (running, ended) = channel::<()>();
        let answers = self.answers.clone();
        // Each answer is encrypted by itself, so the quick turns are left out.
        let report = move || {
            while ended.recv_timeout(PROGRESS_TIME) == Err(RecvTimeoutError::Timeout) {
                if let Some(latest) = started.try_iter().last() {
                    // Only a failed writer has stopped receiving, and it has the error.
                    let _ = answers.send(Answer::Working(latest));
                }
            }
        };
        thread::scope(|scope| {
            // Without a thread, the run is silent.
            let _ = thread::Builder::new().spawn_scoped(scope, report);
            loop {
                let _ = turns.send(run.upcoming().to_owned());
                let Some(event) = run.next() else { break };
                each(event);
            }
            drop(running);
        });
    }

    fn ending(&self, run: &Run<'_>) -> Ending {
        Ending {
            is_finished: !self.options.is_interrupted(),
            leftovers: run.leftovers().to_vec(),
            ..Ending::default()
        }
    }

    fn options(&self, mode: Mode, diffs: Diffs) -> Options {
        let mut options = self.options.clone();
        options.mode = mode;
        options.diffs = diffs;
        options
    }

    fn send(&self, events: &[Event]) {
        for event in events {
            if event.outcome != Outcome::AsDesired || !event.messages.is_empty() {
                // Only a failed writer has stopped receiving, and it has the error.
                let _ = self.answers.send(Answer::Event(event.clone()));
            }
        }
    }
}
