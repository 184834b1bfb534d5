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
mod follower;
mod inputs;
mod log;
mod manifest;
mod metrics;
mod monitor;
#[cfg(feature = "nats")]
mod registration;
mod runner;
mod timing;
mod watchdog;
mod worker;

use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use strata_apply::{ManifestFiles, Options};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_sources::{Archive, Fetcher};
use strata_value::Map;

use cache::Cache;
pub use config::{Config, Level, Registration};
use follower::Follower;
use inputs::Inputs;
use log::Log;
use manifest::ManifestFile;
use metrics::Metrics;
use runner::Runner;
use timing::{Retry, Timer};
use watchdog::Watchdog;
use worker::{Source, Worker};

use crate::fleet::Report;
use crate::store::Wake;
use crate::{HostState, Pause, Record, ReleaseStore, Result, code, summary};

/// How soon the agent notices a pause or its end.
const TICK: Duration = Duration::from_secs(2);
/// The news of an object reaches its listeners before its bucket has it.
const SETTLING_TIME: Duration = Duration::from_millis(100);
/// The most that talking to a server may take before the agent counts as hung.
const SERVER_TIME: Duration = Duration::from_secs(3600);
/// A person's own `strata apply` is usually over by then.
const LOCK_WAIT: Duration = Duration::from_secs(30);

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
    interval: Duration,
    health_check_interval: Option<Duration>,
    pause: Option<Pause>,
    /// Whether the store has yet to hear of something.
    has_news: bool,
    reporting: Retry,
    /// Why the last report has failed.
    report_problem: Option<String>,
    wake: Wake,
    woken: Receiver<()>,
}

impl<'a> Agent<'a> {
    /// Checks the settings, starts to serve the metrics, and tells systemd that the agent is ready.
    ///
    /// `options` are those of every run. No server has to be up yet.
    pub fn start(
        config: &Config,
        mut options: Options,
        surroundings: &'a dyn Surroundings,
    ) -> Result<Self> {
        options.wait = LOCK_WAIT;
        let state = HostState::new(options.root.as_deref())?;
        let default_cache =
            || Config::default_path("/etc/choria/ccm/source", options.root.as_deref());
        // The rest of that directory belongs to `ccm`.
        let cache = Cache(config.cache_dir.clone().unwrap_or_else(default_cache).join("strata"));
        let mut workers = Vec::new();
        if let Some(address) = &config.store {
            let follower = Follower::new(
                ReleaseStore::open(address, &options.fetch)?,
                config,
                &options,
                state.clone(),
            )?;
            workers.push(Worker::new(
                follower.store.name().to_owned(),
                Source::Releases(follower.into()),
            ));
        }
        for address in &config.manifests {
            let manifest = ManifestFile::new(address, &options.fetch, cache.clone())?;
            workers.push(Worker::new(manifest.name.clone(), Source::Manifest(manifest.into())));
        }
        if workers.is_empty() {
            let error = Diagnostic::error(code::AGENT_CONFIG, "the agent has nothing to apply");
            return Err(error
                .hint(format!(
                    "pass `--from URL`, or set `store` or `manifests` in {}",
                    Config::FILES[0]
                ))
                .into());
        }
        // With a full disk, `strata status` shows the last run alone.
        let _ = state.set_agent_sources(workers.iter().map(|worker| &*worker.name));
        let (sender, woken) = sync_channel(1);
        let runner = Runner {
            log: Log { surroundings, least: config.log_level },
            state,
            metrics: config.monitor_port.map(serve_metrics).transpose()?.unwrap_or_default(),
            watchdog: Watchdog::start(),
            inputs: Inputs::new(&options, config.external_data_url.clone(), cache),
            #[cfg(feature = "nats")]
            registrar: config
                .registration
                .map(|it| registration::Registrar::new(it, &options.fetch)),
            options,
        };
        Ok(Self {
            runner,
            workers,
            interval: config.interval,
            health_check_interval: config.health_check_interval,
            pause: None,
            has_news: true,
            reporting: Retry::default(),
            report_problem: None,
            // If the channel is full, the agent is about to wake anyway.
            wake: Arc::new(move || _ = sender.try_send(())),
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
        let is_well = |worker: &Worker| {
            let is_applied = worker.last_run.as_ref().is_some_and(Record::is_clean);
            worker.problem.is_none()
                && worker.running.due.is_none()
                && (is_applied || self.pause.is_some())
        };
        self.workers.iter().all(is_well)
    }

    /// Runs now, and then until [`Options::interrupt`] is set.
    pub fn run(mut self) {
        let mut runs = Timer::with_offset(self.interval);
        let mut checks = self.health_check_interval.map(Timer::with_offset);
        while !self.runner.options.is_interrupted() {
            self.round(runs.take(), checks.as_mut().is_some_and(Timer::take));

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
    }

    fn round(&mut self, is_time_to_run: bool, is_time_to_check: bool) {
        self.has_news |= is_time_to_run;
        for worker in &mut self.workers {
            worker.needs_run |= is_time_to_run;
            if is_time_to_run || worker.next_look <= Instant::now() {
                self.runner.watchdog.allow(SERVER_TIME);
                self.has_news |= worker.look(&self.runner, &self.wake);
            }
        }
        if is_time_to_check {
            self.workers.iter_mut().for_each(|worker| worker.check_health(&self.runner));
        }
        // For all manifests of one round, the facts and the data are the same.
        let mut inputs = None;
        self.read_pause();
        for at in 0..self.workers.len() {
            let is_due = self.workers[at].needs_run || self.workers[at].running.is_due();
            if is_due && self.pause.is_none() && !self.runner.options.is_interrupted() {
                self.has_news |= self.workers[at].apply(&mut self.runner, &mut inputs);
                self.read_pause();
            }
        }
        self.runner.watchdog.allow(SERVER_TIME);
        if self.has_news || self.reporting.is_due() {
            self.report();
        }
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

    fn report(&mut self) {
        self.has_news = false;
        let Source::Releases(follower) = &self.workers[0].source else { return };
        let problems = self.workers.iter().filter_map(|worker| worker.problem.clone()).collect();
        let runs = self.workers.iter().filter_map(|worker| worker.last_run.clone()).collect();
        let mut report =
            Report::new(self.interval.as_secs() as u32, self.pause.clone(), problems, runs);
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

fn serve_metrics(port: u16) -> Result<Metrics> {
    let metrics = Metrics::kept();
    monitor::serve(port, metrics.clone()).map_err(|error| {
        Diagnostic::error("io", format!("cannot listen on port {port}: {error}"))
            .hint("stop the other agent, or change `monitor_port`")
    })?;
    Ok(metrics)
}

/// Returns the first error in one line, with its place in a file if it has one.
fn located(errors: &Diagnostics, sources: &SourceMap) -> String {
    match errors.iter().next() {
        Some(error) if error.primary.as_ref().is_some_and(|label| !label.span.is_none()) => {
            errors.concise(sources).next().unwrap_or_default()
        }
        _ => summary(errors),
    }
}
