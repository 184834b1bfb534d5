//! Keeps one host in its state: applies its bundle from a store, and any CCM manifests.
//!
//! One thread does everything in turn, so two runs never meet. Each round of its loop
//!
//! 1. looks at the sources that are due for it. One that has changed needs a run;
//! 2. runs the health checks, if it is their time. A critical one causes a run;
//! 3. runs the sources that need it, or all of them at the interval, unless the host is paused;
//! 4. reports to the store, if there is anything new to say.
//!
//! A step that fails is tried again with a growing pause, and meanwhile the others make do with what they have.

mod cache;
mod config;
mod fallback;
mod follower;
mod guarded_file;
mod inputs;
mod last_good;
mod lifeline;
mod log;
mod manifest;
mod metrics;
mod monitor;
#[cfg(feature = "nats")]
mod registration;
mod renaming;
mod runner;
mod service;
mod timing;
mod watchdog;
mod worker;

use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant, SystemTime};

use strata_apply::{ManifestFiles, Options, Owner};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_sources::{Archive, Fetcher};
use strata_value::Map;

pub use config::{Config, Invocation, Level, Registration};
use guarded_file::GuardedFile;
use inputs::Inputs;
pub use lifeline::restore_settings;
use log::Log;
use metrics::Metrics;
use runner::{RESOURCE_TIME, Runner};
pub use service::Supervisor;
use service::{Duty, Service, environment};
use timing::{Retry, Timer};
use watchdog::Watchdog;
use worker::{Source, Worker};

use crate::fleet::Report;
use crate::release::Signers;
use crate::store::Wake;
use crate::{HostState, Pause, Record, Result, summary};

/// How soon the agent notices a pause or its end.
const TICK: Duration = Duration::from_secs(2);
/// The news of an object reaches its listeners before its bucket has it.
const SETTLING_TIME: Duration = Duration::from_millis(100);
/// The most that talking to a server may take before the agent counts as hung. systemd then
/// restarts it.
const SERVER_TIME: Duration = Duration::from_secs(3600);
/// How long a run waits for another one before it gives up. A person's own `strata apply` is
/// usually over by then.
const LOCK_WAIT: Duration = Duration::from_secs(30);

const STANDING_IN: &str = "the agent's unit does not start or cannot fetch, so the previous process stands in; repair it before a reboot";
const ON_SPARE: &str = "the installed program does not start, so the agent runs its spare copy; repair it, and restart the agent";

/// What the program lends to an agent.
pub trait Surroundings {
    /// Writes one line of the log. It may have control characters.
    fn log(&self, level: Level, message: &str);

    /// Returns the environment variables that manifests see.
    fn environ(&self) -> Map;

    /// Returns the files and services of a manifest, whose `directory` is on the disk or in its `archive`.
    fn files(
        &self,
        directory: &Path,
        archive: Option<Archive>,
        fetcher: Fetcher,
    ) -> Box<dyn ManifestFiles>;
}

/// The agent of one host.
pub struct Agent<'a> {
    runner: Runner<'a>,
    workers: Vec<Worker>,
    duty: Duty,
    /// The `EnvironmentFile=` as this process has got it.
    environment: Option<GuardedFile>,
    pause: Option<Pause>,
    /// Whether the store has yet to hear of something.
    has_news: bool,
    /// The problems and the release in the last report.
    reported: (Vec<String>, Option<u64>),
    /// How other commands have outdated the agent's runs, as of this change of the records.
    interference: (Vec<String>, Option<SystemTime>),
    reporting: Retry,
    /// Why the last report has failed.
    report_problem: Option<String>,
    wake: Wake,
    woken: Receiver<()>,
}

impl<'a> Agent<'a> {
    /// Checks the settings, starts to serve the metrics, and tells systemd that the agent is ready.
    ///
    /// `options` are those of every run. No server has to be up yet, unless it replaces an agent that has restarted itself.
    pub fn start(
        config: &Config,
        mut options: Options,
        surroundings: &'a dyn Surroundings,
    ) -> Result<Self> {
        options.wait = LOCK_WAIT;
        let state = HostState::new(options.root.as_deref())?;
        let workers = Worker::all(config, &options, &state)?;
        if config.store.is_some() {
            Signers::read(&config.signers_path(&options))?;
            if Service::has_predecessor(&state) {
                check_sources(config, &options, &state)?;
            }
        }
        // With a full disk, `strata status` shows the last run alone.
        let _ = state.set_agent_sources(workers.iter().map(|worker| &*worker.name));
        let (sender, woken) = sync_channel(1);
        // If the channel is full, the agent is about to wake anyway.
        let wake: Wake = Arc::new(move || _ = sender.try_send(()));
        let metrics = config.monitor_port.map_or_default(|_| Metrics::kept());
        let monitor =
            config.monitor_port.map(|port| monitor::serve(port, metrics.clone())).transpose()?;
        let service = Service::start(&options, &state, monitor, Arc::clone(&wake));
        let runner = Runner {
            log: Log { surroundings, least: config.log_level },
            state,
            config: config.clone(),
            metrics,
            watchdog: Watchdog::start(Arc::clone(&service)),
            service,
            inputs: Inputs::new(&options, config),
            #[cfg(feature = "nats")]
            registrar: config
                .registration
                .map(|it| registration::Registrar::new(it, &options.fetch)),
            options,
        };
        Ok(Self {
            runner,
            workers,
            duty: Duty::Serve,
            environment: config.invocation.environment_file.clone().map(GuardedFile::read),
            pause: None,
            has_news: true,
            reported: (Vec::new(), None),
            interference: (Vec::new(), None),
            reporting: Retry::default(),
            report_problem: None,
            wake,
            woken,
        })
    }

    /// Returns a function that ends the agent's wait, so that it sees [`Options::interrupt`] at once.
    pub fn waker(&self) -> Arc<dyn Fn() + Send + Sync> {
        Arc::clone(&self.wake)
    }

    /// Does one round. Returns whether each source is fresh and, unless the host is paused, has been applied without a failure.
    pub fn run_once(mut self) -> bool {
        self.round(true, false);
        self.report();
        let is_well = |worker: &Worker| {
            let is_applied = worker.last_run.as_ref().is_some_and(Record::is_clean);
            worker.problems().next().is_none()
                && worker.running.due.is_none()
                && (is_applied || self.pause.is_some())
        };
        self.workers.iter().all(is_well)
    }

    /// Runs now, and then until [`Options::interrupt`] is set.
    pub fn run(mut self) {
        self.take_over();
        if self.environment.is_some() {
            self.restore_environment();
        }
        if let Err(warning) = self.runner.service.keep_spare() {
            self.runner.log.write(Level::Warn, &warning);
        }
        let mut runs = Timer::with_offset(self.runner.config.interval);
        let mut checks = self.runner.config.health_check_interval.map(Timer::with_offset);
        while !self.runner.options.is_interrupted() {
            self.round(runs.take(), checks.as_mut().is_some_and(Timer::take));
            match self.runner.service.end_round() {
                Duty::End if self.runner.options.is_interrupted() => break,
                Duty::End => {
                    // The unit has recovered, so the last report must not name that problem.
                    self.duty = Duty::End;
                    break;
                }
                Duty::StandIn if self.duty == Duty::Serve => {
                    self.runner.log.write(Level::Error, STANDING_IN);
                    self.duty = Duty::StandIn;
                }
                _ => {}
            }
            self.report();
            self.renew_environment();

            let mut times = vec![runs.due];
            times.extend(checks.as_ref().map(|timer| timer.due));
            times.extend(self.reporting.due);
            for worker in &self.workers {
                times.push(worker.next_look);
                if self.pause.is_none() {
                    times.extend(worker.running.due);
                }
            }
            let next = times.into_iter().fold(Instant::now() + TICK, Instant::min);
            if self.woken.recv_timeout(next.saturating_duration_since(Instant::now())).is_ok() {
                std::thread::sleep(SETTLING_TIME);
                self.workers.iter_mut().for_each(|worker| worker.next_look = Instant::now());
            }
        }
        // An agent that was stopped before its first run must not replace the last report.
        // Nor may one speak for its successor, which can be better or worse off.
        if self.workers.iter().any(|worker| worker.last_run.is_some())
            && !self.runner.service.has_successor()
        {
            self.report();
        }
        let sources = self.workers.iter().filter_map(Worker::legacy).collect();
        if let Err(errors) = self.runner.service.hand_over(sources) {
            self.runner.log.write(Level::Warn, &summary(&errors));
        }
    }

    fn restore_environment(&self) {
        let message = match lifeline::restore_environment(&self.runner.state) {
            Ok(false) => return,
            Ok(true) => "`agent.env` is back as before the last run, which was killed".to_owned(),
            Err(errors) => summary(&errors),
        };
        self.runner.log.write(Level::Warn, &message);
    }

    /// The credentials of this process may have been revoked since its file got new ones.
    fn renew_environment(&mut self) {
        if self.duty == Duty::Serve
            && self.workers.iter().any(|worker| worker.problem.is_some())
            && self.environment.take_if(|it| environment::has_changed(it)).is_some()
        {
            self.runner
                .log
                .write(Level::Warn, "cannot fetch, so the agent restarts with its new variables");
            self.runner.service.restart();
        }
    }

    fn take_over(&mut self) {
        self.runner.watchdog.allow(RESOURCE_TIME);
        match self.runner.service.take_over() {
            Ok(sources) if sources.is_empty() => {}
            Ok(sources) => {
                self.runner
                    .log
                    .write(Level::Info, "restarted during a run, which counts as the first");
                for worker in &mut self.workers {
                    worker.look(&self.runner, &self.wake);
                    for source in &sources {
                        worker.inherit(source);
                    }
                }
            }
            Err(errors) => self.runner.log.write(Level::Warn, &summary(&errors)),
        }
    }

    fn round(&mut self, is_time_to_run: bool, is_time_to_check: bool) {
        self.has_news |= is_time_to_run;
        for worker in &mut self.workers {
            worker.needs_run |= is_time_to_run;
            if is_time_to_run || worker.next_look <= Instant::now() {
                self.runner.watchdog.allow(SERVER_TIME);
                worker.look(&self.runner, &self.wake);
            }
        }
        if is_time_to_check {
            self.workers.iter_mut().for_each(|worker| worker.check_health(&self.runner));
            // The run that a critical check causes may take long.
            self.report();
        }
        // For all manifests of one round, the facts and the data are the same.
        let mut has_inputs = false;
        self.read_pause();
        for at in 0..self.workers.len() {
            let is_due = self.workers[at].needs_run || self.workers[at].running.is_due();
            if is_due && self.pause.is_none() && !self.runner.options.is_interrupted() {
                if !has_inputs && matches!(self.workers[at].source, Source::Manifest(_)) {
                    self.runner.inputs.refresh(&self.runner.metrics);
                    has_inputs = true;
                }
                self.has_news |= self.workers[at].apply(&self.runner);
                self.read_pause();
            }
        }
        self.runner.watchdog.allow(SERVER_TIME);
    }

    fn read_pause(&mut self) {
        // Somebody may be at work on a host whose state cannot be read.
        let unknown = |errors| Some(Pause { reason: summary(&errors), ..Pause::default() });
        let pause = self.runner.state.pause().unwrap_or_else(unknown);
        if pause != self.pause {
            self.runner
                .log
                .write(Level::Warn, &pause.as_ref().map_or("resumed".to_owned(), Pause::to_string));
            self.workers.iter_mut().for_each(|worker| worker.needs_run = true);
            self.pause = pause;
            self.has_news = true;
        }
    }

    /// Looks whether `apply` or `deploy` has run. The agent restores its own state at the next interval.
    fn find_interference(&mut self) {
        let state = &self.runner.state;
        let changed_at = state.records_changed_at();
        if changed_at == self.interference.1 && !self.has_news && self.interference.0.is_empty() {
            return;
        }
        let mut found = Vec::new();
        for worker in &self.workers {
            found.extend(state.interference(&worker.name).unwrap_or_else(|it| Some(summary(&it))));
        }
        found.dedup();
        self.interference = (found, changed_at);
    }

    /// Tells `strata status`, on the host and through the store, if there is anything new to say.
    fn report(&mut self) {
        let mut own: Vec<_> = self.workers.iter().flat_map(Worker::problems).cloned().collect();
        if self.duty == Duty::StandIn {
            own.push(STANDING_IN.to_owned());
        }
        if self.runner.service.is_spare {
            own.push(ON_SPARE.to_owned());
        }
        self.find_interference();
        let accepted = match &self.workers[0].source {
            Source::Releases(follower) if !self.workers[0].needs_run => follower.accepted(),
            _ => self.reported.1,
        };
        let news = ([&own[..], &self.interference.0[..]].concat(), accepted);
        if !std::mem::take(&mut self.has_news) && !self.reporting.is_due() && news == self.reported
        {
            return;
        }
        self.reported = news;
        let interval = self.runner.config.interval.as_secs() as u32;
        if let Err(errors) = self.runner.state.set_agent_problems(interval, own) {
            self.runner.log.write(Level::Warn, &summary(&errors));
        }

        let Source::Releases(follower) = &self.workers[0].source else { return };
        let runs = self.workers.iter().filter_map(|worker| worker.last_run.clone()).collect();
        let mut report = Report::new(interval, self.pause.clone(), self.reported.0.clone(), runs);
        report.release = accepted;
        follower.describe(&mut report);
        let problem = follower
            .store
            .put_report(follower.host(), &report.into_json())
            .err()
            .map(|it| summary(&it));
        self.reporting.note(problem.is_none());
        if let Some(new) = problem.as_ref().filter(|_| problem != self.report_problem) {
            self.runner.log.write(Level::Warn, new);
        }
        self.report_problem = problem;
    }
}

/// Fails unless an agent with these settings can fetch its store, or else all its manifests.
pub fn check_sources(config: &Config, options: &Options, state: &HostState) -> Result<()> {
    let wake: Wake = Arc::new(|| ());
    for worker in Worker::all(config, options, state)? {
        match worker.source {
            Source::Releases(follower) => {
                return follower.probe(&Signers::read(&config.signers_path(options))?);
            }
            Source::Manifest(mut manifest) => manifest.refresh(&wake)?,
        };
    }
    Ok(())
}

/// Returns the first error in one line, with its place in a file if it has one.
fn located(errors: &Diagnostics, sources: &SourceMap) -> String {
    let is_located =
        |error: &Diagnostic| error.primary.as_ref().is_some_and(|label| !label.span.is_none());
    // Its help has the answers that the user can give.
    let is_question = |error: &Diagnostic| error.code == Owner::NAME_ERROR;
    match errors.iter().next() {
        Some(error) if is_located(error) || is_question(error) => {
            errors.concise(sources).next().unwrap_or_default()
        }
        _ => summary(errors),
    }
}
