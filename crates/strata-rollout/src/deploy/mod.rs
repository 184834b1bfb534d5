//! Pushes bundles over the user's `ssh`.
//!
//! ```text
//! Deployment ── ssh ──► sh: has the host this version? ── no ──► copy the program, and start again
//!                          └─ yes ─► sudo strata deploy-host ─► serve
//!      facts ◄────────────────────────────────────────────────────┤
//!    compile ── bundle ──────────────────────────────────────────►│ plan or apply
//!     events ◄────────────────────────────────────────────────────┘
//! ```
//!
//! A bundle is only ever in memory and on the connection. The host reads all of it before it starts, and
//! from then on does not depend on the connection.

mod batches;
mod host;
mod program;
mod protocol;
mod ssh;

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use strata_apply::{Diffs, Event, Outcome};
use strata_manifest::{Catalog, bundle};
use strata_value::Map;

pub use batches::Batch;
pub use host::serve;
use program::Programs;
use protocol::{Answer, Request, RunRequest};
use ssh::Session;

use crate::{Result, workers};

/// The hidden command of the program that calls [`serve`].
pub const HOST_COMMAND: &str = "deploy-host";

/// The settings of a [`Deployment`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct DeployOptions {
    /// What `strata --version` prints here. A host must have the same.
    pub version: String,
    /// The program `ssh`, and any options for it.
    pub ssh: Vec<String>,
    /// Static programs of this version, for hosts that cannot run this one.
    pub programs: Vec<PathBuf>,
    /// How many hosts are at work at once.
    pub jobs: usize,
    /// How many hosts must finish before the next ones start.
    pub batch: Option<Batch>,
    /// No further host starts once more than these have failed. Hosts that were not reached do not count.
    pub max_failures: Option<usize>,
    /// Which contents a plan shows.
    pub diffs: Diffs,
    /// Once this is set, no further host starts.
    pub interrupt: Option<&'static AtomicBool>,
}

/// Makes the catalog of a host from its name and the facts that it reports. It reports its errors itself.
pub type Compile<'c> = dyn Fn(&str, Map) -> Option<Catalog> + Sync + 'c;

/// Plans or applies on many hosts.
pub struct Deployment<'c> {
    options: DeployOptions,
    programs: Programs,
    compile: &'c Compile<'c>,
    visited: AtomicUsize,
}

/// One host, with the result of the latest visit.
#[non_exhaustive]
pub struct Target {
    /// As `ssh` gets it.
    pub name: String,
    /// How far it has come.
    pub stage: Stage,
    /// The resources that are not simply as desired.
    pub events: Vec<Event>,
    /// Why the visit has ended early.
    pub failure: Option<Failure>,
    /// Warnings that concern no resource.
    pub notes: Vec<String>,
    /// The catalog, and the host's own name for its bundle. A bundle is the same each time that it is encoded.
    compiled: Option<(Catalog, Option<String>)>,
}

/// How far a [`Target`] has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stage {
    /// Nothing has been tried.
    Waiting,
    /// The events are those of a plan.
    Planned,
    /// The events are those of a run.
    Applied,
    /// It was due to be applied, but the deployment has stopped before.
    Spared,
}

/// Why a visit has ended early.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Failure {
    /// Strata did not get to run there.
    Unreachable(String),
    /// Somebody is at work on it.
    Paused(String),
    /// Its catalog has errors.
    NotCompiled,
    /// Its facts are broken, or the run could not start.
    Refused(String),
    /// The connection has ended during a run, or a signal has ended that.
    Unfinished(String),
}

impl DeployOptions {
    /// Returns the defaults: plain `ssh`, 20 hosts at once, and no limit on failures.
    pub fn new(version: String) -> Self {
        Self {
            version,
            ssh: vec!["ssh".to_owned()],
            programs: Vec::new(),
            jobs: 20,
            batch: None,
            max_failures: None,
            diffs: Diffs::Public,
            interrupt: None,
        }
    }
}

impl Target {
    /// A host that nothing is known of yet.
    pub const fn new(name: String) -> Self {
        Self {
            name,
            stage: Stage::Waiting,
            events: Vec::new(),
            failure: None,
            notes: Vec::new(),
            compiled: None,
        }
    }

    /// Whether the visit has ended early, or a resource has failed or will fail.
    pub fn has_failed(&self) -> bool {
        self.failure.is_some() || self.events.iter().any(|event| event.outcome == Outcome::Failed)
    }

    /// Whether a resource has changed, will change or may change.
    pub fn has_changes(&self) -> bool {
        self.events.iter().any(Event::may_change)
    }

    /// Whether [`Deployment::apply`] has work here.
    pub fn is_due(&self) -> bool {
        self.stage == Stage::Waiting
            || self.stage == Stage::Planned && self.failure.is_none() && self.has_changes()
    }

    fn counts_against_the_change(&self) -> bool {
        self.has_failed()
            && !matches!(self.failure, Some(Failure::Unreachable(_) | Failure::Paused(_)))
    }
}

impl<'c> Deployment<'c> {
    /// Fails if one of the [programs](DeployOptions::programs) is not valid.
    pub fn new(options: DeployOptions, compile: &'c Compile<'c>) -> Result<Self> {
        Ok(Self {
            programs: Programs::new(&options.programs)?,
            options,
            compile,
            visited: AtomicUsize::new(0),
        })
    }

    /// How many hosts the running call has finished.
    pub fn progress(&self) -> usize {
        self.visited.load(Ordering::Relaxed)
    }

    /// Gathers the facts of each host, compiles it and plans.
    pub fn plan(&self, targets: &mut [Target]) {
        self.visited.store(0, Ordering::Relaxed);
        workers::for_each(targets, self.options.jobs, |target| {
            if !self.is_interrupted() {
                self.visit(target, Stage::Planned);
            }
        });
    }

    /// Applies to the hosts that [are due](Target::is_due). One with a plan gets exactly the bundle of that.
    pub fn apply(&self, targets: &mut [Target]) {
        self.visited.store(0, Ordering::Relaxed);
        let mut due: Vec<_> = targets.iter_mut().filter(|target| target.is_due()).collect();
        let size = self.options.batch.map_or(usize::MAX, |batch| batch.of(due.len()));
        let failures = AtomicUsize::new(0);
        let max_failures = self.options.max_failures.unwrap_or(usize::MAX);
        for batch in due.chunks_mut(size) {
            workers::for_each(batch, self.options.jobs, |target| {
                if self.is_interrupted() || failures.load(Ordering::Relaxed) > max_failures {
                    target.stage = Stage::Spared;
                    target.events.clear();
                    return;
                }
                self.visit(target, Stage::Applied);
                failures.fetch_add(target.counts_against_the_change().into(), Ordering::Relaxed);
                target.compiled = None;
            });
        }
    }

    fn is_interrupted(&self) -> bool {
        self.options.interrupt.is_some_and(|flag| flag.load(Ordering::Relaxed))
    }

    fn visit(&self, target: &mut Target, stage: Stage) {
        target.stage = stage;
        target.events.clear();
        target.failure = self.converse(target).err();
        self.visited.fetch_add(1, Ordering::Relaxed);
    }

    fn converse(&self, target: &mut Target) -> Result<(), Failure> {
        let (mut session, hello) = Session::open(&target.name, &self.options, &self.programs)?;
        if target.compiled.is_none() {
            let facts = gather(&mut session, &mut target.notes)?;
            let catalog = (self.compile)(&target.name, facts).ok_or(Failure::NotCompiled)?;
            if hello.has_agent {
                target.notes.push(
                    "an agent runs here, and will restore what its own sources say".to_owned(),
                );
            }
            target.compiled = Some((catalog, hello.host));
        }
        if let Some(pause) = hello.paused {
            return Err(Failure::Paused(pause.to_string()));
        }
        let (catalog, host) = target.compiled.as_ref().expect("it was just compiled");
        let bundle = bundle::encode_for(catalog, host.as_deref())
            .map_err(|it| Failure::Refused(it.to_string()))?;
        let is_plan = target.stage == Stage::Planned;
        let request = RunRequest::new(is_plan, self.options.diffs, bundle.bytes.len());
        if !is_plan && self.is_interrupted() {
            target.stage = Stage::Spared;
            return Ok(());
        }
        session.send(&Request::Run(request), &bundle.bytes).map_err(Failure::Unreachable)?;
        drop(bundle);
        loop {
            match session.receive() {
                Ok(Answer::Event(event)) => target.events.push(event.into()),
                Ok(Answer::Refused(why)) => return Err(Failure::Refused(why)),
                Ok(Answer::Done { is_finished, notes }) => {
                    target.notes.extend(notes);
                    let signal = || Failure::Unfinished("a signal has ended the run".to_owned());
                    return if is_finished { Ok(()) } else { Err(signal()) };
                }
                Ok(Answer::Facts { .. }) => return Err(out_of_turn()),
                Err(why) if is_plan => return Err(Failure::Unreachable(why)),
                Err(why) => {
                    let message =
                        format!("the result is unknown: {why}; see `strata status` on the host");
                    return Err(Failure::Unfinished(message));
                }
            }
        }
    }
}

fn gather(session: &mut Session, notes: &mut Vec<String>) -> Result<Map, Failure> {
    session.send(&Request::Facts, &[]).map_err(Failure::Unreachable)?;
    match session.receive().map_err(Failure::Unreachable)? {
        Answer::Facts { json, warnings } => {
            notes.extend(warnings);
            crate::facts::from_json(&json)
                .ok_or_else(|| Failure::Refused("its facts are not valid".to_owned()))
        }
        Answer::Refused(why) => Err(Failure::Refused(why)),
        _ => Err(out_of_turn()),
    }
}

fn out_of_turn() -> Failure {
    Failure::Refused("the host's program answers out of turn".to_owned())
}
