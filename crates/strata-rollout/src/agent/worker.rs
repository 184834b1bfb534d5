//! One source of an agent: when to look at it, when to run it, and how that went.

use std::time::Instant;

use serde::{Deserialize, Serialize};
use strata_apply::Options;

use super::cache::Cache;
use super::follower::Follower;
use super::last_good::LastGood;
use super::manifest::ManifestFile;
use super::runner::{Obstacle, Purpose, Runner};
use super::timing::Retry;
use super::{Config, Level, TICK, metrics};
use crate::store::Wake;
use crate::{HostState, Record, Recorder, Result, Trigger, summary};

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
    /// Why the last run could not use the newest versions, or has no record.
    shortfall: Option<String>,
    /// The failures of health checks since the last run.
    health: Vec<String>,
    pub needs_run: bool,
    pub running: Retry,
    pub last_run: Option<Record>,
}

/// What an agent that has restarted itself tells its successor about one source.
#[derive(Serialize, Deserialize)]
pub(super) struct Legacy {
    version: Option<String>,
    shortfall: Option<String>,
    run: Record,
}

impl Source {
    pub(super) fn last_good(&self) -> &LastGood {
        match self {
            Self::Releases(follower) => &follower.last_good,
            Self::Manifest(manifest) => &manifest.last_good,
        }
    }

    /// The current version, unless it has worked.
    pub(super) fn untried(&self) -> Option<&[u8]> {
        match self {
            Self::Releases(follower) => follower.untried.as_deref(),
            Self::Manifest(manifest) => manifest.untried.as_deref(),
        }
    }

    /// Identifies what was fetched last.
    fn version(&self) -> Option<String> {
        match self {
            Self::Releases(follower) => follower.index.clone(),
            Self::Manifest(manifest) => manifest.digest.clone(),
        }
    }

    /// Frees the current version if it has become the last good one.
    fn settle(&mut self) {
        if self.untried().is_some() && self.untried() == self.last_good().read().as_deref() {
            match self {
                Self::Releases(follower) => follower.untried = None,
                Self::Manifest(manifest) => manifest.untried = None,
            }
        }
    }

    fn fetch_again(&mut self) {
        match self {
            Self::Releases(follower) => follower.index = None,
            Self::Manifest(manifest) => manifest.digest = None,
        }
    }
}

impl Worker {
    /// Returns one for each source, the store first. It neither connects nor writes.
    pub(super) fn all(config: &Config, options: &Options, state: &HostState) -> Result<Vec<Self>> {
        config.check(options)?;
        let mut workers = Vec::new();
        if let Some(address) = &config.store {
            let follower = Follower::new(address, config, options, state)?;
            let name = follower.store.name().to_owned();
            workers.push(Self::new(name, Source::Releases(follower.into())));
        }
        let default_cache =
            || Config::default_path("/etc/choria/ccm/source", options.root.as_deref());
        // The rest of that directory belongs to `ccm`.
        let cache = Cache(config.cache_dir.clone().unwrap_or_else(default_cache).join("strata"));
        for address in &config.manifests {
            let manifest = ManifestFile::new(address, config, &options.fetch, &cache)?;
            workers.push(Self::new(manifest.name.clone(), Source::Manifest(manifest.into())));
        }
        Ok(workers)
    }

    fn new(name: String, source: Source) -> Self {
        Self {
            source,
            name,
            next_look: Instant::now(),
            looking: Retry::default(),
            problem: None,
            shortfall: None,
            health: Vec::new(),
            needs_run: true,
            running: Retry::default(),
            last_run: None,
        }
    }

    pub(super) fn problems(&self) -> impl Iterator<Item = &String> {
        self.problem.iter().chain(&self.shortfall).chain(&self.health)
    }

    /// Describes the source as its last run has found it, for the next agent.
    pub(super) fn legacy(&self) -> Option<Legacy> {
        let run = self.last_run.clone().filter(|run| run.finished && !self.needs_run)?;
        Some(Legacy { version: self.source.version(), shortfall: self.shortfall.clone(), run })
    }

    /// Takes the last run of the previous agent for its own, unless the source has changed since.
    pub(super) fn inherit(&mut self, legacy: &Legacy) {
        if legacy.run.source == self.name
            && (self.problem.is_some() || legacy.version == self.source.version())
        {
            self.needs_run = false;
            self.shortfall.clone_from(&legacy.shortfall);
            self.last_run = Some(legacy.run.clone());
        }
    }

    /// Looks whether the source has changed.
    pub(super) fn look(&mut self, runner: &Runner<'_>, wake: &Wake) {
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
            return;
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
    }

    pub(super) fn check_health(&mut self, runner: &Runner<'_>) {
        let start = Instant::now();
        let mut record = Record::new(Trigger::Agent, &self.name, &runner.options);
        // The checks are those of what the host has.
        let has_run = self.last_run.as_ref().is_some_and(|run| run.error.is_none());
        let has_newest = has_run && !self.needs_run && self.shortfall.is_none();
        let purpose = if has_newest { Purpose::CheckNewest } else { Purpose::CheckLastGood };
        match runner.run(&self.source, self.problem.as_ref(), purpose, &mut record) {
            Ok(_) if runner.options.is_interrupted() => {}
            Ok(findings) => {
                if findings.has_critical_check {
                    runner
                        .log
                        .write(Level::Error, &format!("{}: a health check is critical", self.name));
                    runner.metrics.count(&metrics::REMEDIATIONS, &[&self.name]);
                    self.needs_run = true;
                }
                self.health = findings.failures;
            }
            Err(Obstacle::Refused(why) | Obstacle::State(why)) => {
                let problem = format!("{}: cannot check its health: {why}", self.name);
                runner.log.write(Level::Error, &problem);
                self.health = vec![problem];
            }
            Err(Obstacle::NoCopy | Obstacle::Stopping) => {}
        }
        runner.metrics.observe(&metrics::HEALTH_TIME, &[&self.name], start.elapsed());
    }

    /// Applies the source. Returns false if a retry has only failed in the same way again.
    pub(super) fn apply(&mut self, runner: &Runner<'_>) -> bool {
        let start = Instant::now();
        let is_retry = !std::mem::take(&mut self.needs_run);
        let lacks_data =
            matches!(self.source, Source::Manifest(_)) && runner.inputs.document.is_err();
        if is_retry && lacks_data && self.last_run.as_ref().is_some_and(|run| run.error.is_none()) {
            // The last run has had the same data.
            self.running.note(false);
            return false;
        }
        let mut record = Record::new(Trigger::Agent, &self.name, &runner.options);
        let result = runner.run(&self.source, self.problem.as_ref(), Purpose::Apply, &mut record);
        self.running.note(result.is_ok() && !lacks_data);
        self.source.settle();
        match result {
            Ok(findings) => {
                self.health.clear();
                record = findings.record.unwrap_or(record);
                self.shortfall = findings.refusal.map(|why| format!("not applied: {why}"));
            }
            Err(obstacle) => {
                if !self.note_obstacle(obstacle, is_retry, &mut record, &runner.state) {
                    return false;
                }
            }
        }
        if record.is_unwritten {
            // The record of another source must not speak for this one.
            self.shortfall = record.notes.last().cloned();
        }
        runner.metrics.observe(&metrics::RUN_TIME, &[&self.name], start.elapsed());
        runner.log.run(&record);
        self.last_run = Some(record);
        true
    }

    /// Completes the record of a run that could not start. Returns false if it has nothing new to say.
    fn note_obstacle(
        &mut self,
        obstacle: Obstacle,
        is_retry: bool,
        record: &mut Record,
        state: &HostState,
    ) -> bool {
        // A record would hide that of the run which has the lock.
        let is_busy =
            matches!(obstacle, Obstacle::State(_)) && state.directory.is_locked().unwrap_or(false);
        record.error = Some(match obstacle {
            Obstacle::Refused(why) | Obstacle::State(why) => why,
            Obstacle::NoCopy => {
                self.source.fetch_again();
                self.next_look = self.looking.due.unwrap_or_else(Instant::now);
                record.notes.clear();
                self.problem.clone().unwrap_or_else(|| "the copy of the source is lost".to_owned())
            }
            Obstacle::Stopping => {
                self.needs_run = true;
                return false;
            }
        });
        if is_retry && self.last_run.as_ref().is_some_and(|run| run.error == record.error) {
            return false;
        }
        if is_busy {
            self.shortfall.clone_from(&record.error);
        } else {
            self.shortfall = None;
            *record = Recorder::start(state, record.clone()).finish_with_notes(true);
        }
        true
    }
}
