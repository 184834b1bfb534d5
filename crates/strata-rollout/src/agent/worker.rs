//! One source of an agent: when to look at it, when to run it, and how that went.

use std::time::Instant;

use strata_apply::Mode;

use super::follower::Follower;
use super::manifest::ManifestFile;
use super::runner::{Findings, Runner};
use super::timing::Retry;
use super::{Level, TICK, metrics};
use crate::store::Wake;
use crate::{HostState, Record, Result, Trigger, summary};

pub(super) enum Source {
    Releases(Box<Follower>),
    Manifest(Box<ManifestFile>),
}

/// One source, and how it is doing.
pub(super) struct Worker {
    pub source: Source,
    pub name: String,
    pub next_look: Instant,
    looking: Retry,
    /// Why the last look has failed.
    pub problem: Option<String>,
    pub needs_run: bool,
    pub running: Retry,
    pub last_run: Option<Record>,
}

impl Worker {
    pub(super) fn new(name: String, source: Source) -> Self {
        Self {
            source,
            name,
            next_look: Instant::now(),
            looking: Retry::default(),
            problem: None,
            needs_run: true,
            running: Retry::default(),
            last_run: None,
        }
    }

    /// Looks whether the source has changed. Returns whether a problem has come or gone.
    pub(super) fn look(&mut self, runner: &Runner<'_>, wake: &Wake) -> bool {
        let (result, poll_time, is_remote) = match &mut self.source {
            Source::Releases(follower) => {
                let result = follower.store.listen(wake).and_then(|()| follower.refresh());
                (result, follower.store.poll_time(), true)
            }
            Source::Manifest(manifest) => {
                (manifest.refresh(wake), manifest.poll_time(), !manifest.is_local())
            }
        };
        self.looking.note(result.is_ok());
        let regular = Instant::now() + poll_time;
        // Looking at a disk is cheap enough to go on as before.
        self.next_look = self
            .looking
            .due
            .map_or(regular, |retry| if poll_time <= TICK { retry.min(regular) } else { retry });
        self.needs_run |= matches!(result, Ok(true));
        match &result {
            Ok(true) if is_remote => runner.metrics.count(&metrics::FETCHES, &[&self.name]),
            Ok(_) => {}
            Err(_) => runner.metrics.count(&metrics::FETCH_ERRORS, &[&self.name]),
        }
        let errors = result.err();
        let problem = errors.as_ref().map(summary);
        if problem == self.problem {
            return false;
        }
        match (&problem, errors.iter().flatten().find_map(|error| error.hint.as_ref())) {
            (Some(problem), Some(hint)) => {
                runner.log.write(Level::Error, &format!("{problem}; {hint}"));
            }
            (Some(problem), None) => runner.log.write(Level::Error, problem),
            (None, _) => runner.log.write(Level::Info, &format!("{} is back", self.name)),
        }
        // The last run may have lacked its source, or made do with an old one.
        self.needs_run |=
            problem.is_none() && self.last_run.as_ref().is_some_and(|run| !run.is_clean());
        self.problem = problem;
        true
    }

    pub(super) fn check_health(&mut self, runner: &Runner<'_>) {
        let start = Instant::now();
        let mut record = Record::new(Trigger::Agent, &self.name, &runner.options);
        match runner.run(&mut self.source, Mode::Monitor, &mut record) {
            Ok(Findings { has_critical_check: true, .. }) => {
                runner
                    .log
                    .write(Level::Error, &format!("{}: a health check is critical", self.name));
                runner.metrics.count(&metrics::REMEDIATIONS, &[&self.name]);
                self.needs_run = true;
            }
            Ok(_) => {}
            Err(error) => runner
                .log
                .write(Level::Error, &format!("{}: cannot check its health: {error}", self.name)),
        }
        runner.metrics.observe(&metrics::HEALTH_TIME, &[&self.name], start.elapsed());
    }

    /// Applies the source. Returns false if a retry has only failed in the same way again.
    pub(super) fn apply(
        &mut self,
        runner: &mut Runner<'_>,
        inputs: &mut Option<RefreshedInputs>,
    ) -> bool {
        let start = Instant::now();
        let is_retry = !std::mem::take(&mut self.needs_run);
        let mut record = Record::new(Trigger::Agent, &self.name, &runner.options);
        let mut are_fresh = Ok(true);
        if matches!(self.source, Source::Manifest(_)) {
            let refreshed = inputs.get_or_insert_with(|| RefreshedInputs::of(runner));
            record.notes.clone_from(&refreshed.notes);
            are_fresh.clone_from(&refreshed.are_fresh);
        }
        if is_retry
            && are_fresh == Ok(false)
            && self.last_run.as_ref().is_some_and(|run| run.error.is_none())
        {
            // The last run has had the same data.
            self.running.note(false);
            return false;
        }
        record.notes.extend(
            self.problem.iter().map(|why| format!("the source is the last good one: {why}")),
        );
        let result =
            are_fresh.clone().and_then(|_| runner.run(&mut self.source, Mode::Apply, &mut record));
        self.running.note(result.is_ok() && are_fresh == Ok(true));
        let record = match result.map(|findings| findings.record) {
            Ok(Some(record)) => record,
            Ok(None) => {
                let error = self
                    .problem
                    .clone()
                    .unwrap_or_else(|| "the copy of the source is lost".to_owned());
                self.next_look = self.looking.due.unwrap_or_else(Instant::now);
                refused(Record { error: Some(error), notes: Vec::new(), ..record }, &runner.state)
            }
            Err(error)
                if is_retry
                    && self
                        .last_run
                        .as_ref()
                        .is_some_and(|run| run.error.as_ref() == Some(&error)) =>
            {
                return false;
            }
            Err(error) => refused(Record { error: Some(error), ..record }, &runner.state),
        };
        runner.metrics.observe(&metrics::RUN_TIME, &[&self.name], start.elapsed());
        runner.log.run(&record);
        self.last_run = Some(record);
        true
    }
}

/// The outcome of [`Inputs::refresh`] in one round.
pub(super) struct RefreshedInputs {
    are_fresh: Result<bool, String>,
    notes: Vec<String>,
}

impl RefreshedInputs {
    fn of(runner: &mut Runner<'_>) -> Self {
        let mut notes = Vec::new();
        let are_fresh =
            runner.inputs.refresh(&runner.metrics, &mut notes).map_err(|errors| summary(&errors));
        Self { are_fresh, notes }
    }
}

/// Writes the record of a run that could not start.
fn refused(mut record: Record, state: &HostState) -> Record {
    if let Err(errors) =
        state.next_record_name().and_then(|name| state.write_record(&name, &record))
    {
        record.notes.push(format!("the run has no record: {}", summary(&errors)));
    }
    record
}
