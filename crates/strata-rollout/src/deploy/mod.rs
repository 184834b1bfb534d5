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
//!
//! A host that changes gets three connections. The first is part of the *survey*, which looks at all hosts
//! before any changes. The second applies, and the third shows that the user can still log in.
//!
//! Each plan has a fingerprint. If the user has approved a plan, the host plans again under its lock, and
//! applies no changes that have another fingerprint. Apart from that, approval changes nothing: `turns` gives every
//! host its run, `order` has the steps around that, and `pool` keeps one host of each group in service.

mod batches;
mod cipher;
mod host;
mod host_run;
mod local_mark;
mod machine;
mod order;
mod pool;
mod program;
mod protocol;
mod reboot;
mod ssh;
mod step;
mod sudo;
mod target;
mod turns;
mod visit;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use strata_apply::{Decisions, Diffs};
use strata_manifest::Catalog;
use strata_manifest::bundle::Project;
use strata_value::Map;

pub use batches::Batch;
pub use host::serve;
pub use machine::MachineIdentity;
use order::SingleSteps;
pub use order::{GroupStep, HostGroup};
use program::Programs;
pub use sudo::SudoPassword;
pub use target::{Failure, Stage, Target};

use crate::{Result, workers};

/// The hidden command of the program that calls [`serve`].
pub const HOST_COMMAND: &str = "deploy-host";

/// The settings of a [`Deployment`].
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are options")]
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
    /// What the saved facts say about the machine of each known host, selected or not.
    pub identities: BTreeMap<String, MachineIdentity>,
    /// The hosts whose machines may contradict their saved facts.
    pub accepted: Vec<String>,
    /// The directory in which a lock-out is remembered for the next deployment.
    pub state: Option<PathBuf>,
    /// Tells these hosts from those of the same names that another site keeps in [`Self::state`].
    pub site: String,
    /// Limits each run to the resources that these name, and their dependencies. A host without any stays as it is.
    pub only: Vec<String>,
    /// The project under whose name the hosts remember the resources, and whether they prune.
    pub project: Option<Project>,
    /// What the user has decided about the records of the hosts.
    pub decisions: Decisions,
    /// Whether nothing will be applied. Otherwise a host without changes saves its record during its plan.
    pub only_plans: bool,
    /// In their order. They need [`Self::max_failures`], with which each host gets a plan first.
    pub groups: Vec<HostGroup>,
    /// Whether a host that is not reached counts as failed after all.
    pub counts_unreachable: bool,
    /// Whether a host fails if it cannot gather all of its facts.
    pub is_strict: bool,
    /// Whether the hosts report their [activities](Deployment::activities).
    pub shows_progress: bool,
    /// Without it, `sudo` must not ask for one.
    pub sudo_password: Option<SudoPassword>,
}

/// Makes the catalog of a host from its name and the facts that it reports. It reports its errors itself.
pub type Compile<'c> = dyn Fn(&str, Map) -> Option<Catalog> + Sync + 'c;

/// Hears of a host when its turn starts, at [`Stage::Planned`], and when that ends. The flag is set at the end.
pub type Watch<'c> = dyn Fn(&Target, bool) + Sync + 'c;

/// Plans or applies on many hosts.
pub struct Deployment<'c> {
    options: DeployOptions,
    programs: Programs,
    compile: &'c Compile<'c>,
    watch: Option<&'c Watch<'c>>,
    visited: AtomicUsize,
    activities: Mutex<BTreeMap<String, String>>,
    single_steps: Mutex<SingleSteps>,
    /// The names that have led to each machine.
    machines: Mutex<BTreeMap<RunningMachine, BTreeSet<String>>>,
}

/// A machine, and the id of its boot.
type RunningMachine = (MachineIdentity, Option<String>);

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
            identities: BTreeMap::new(),
            accepted: Vec::new(),
            state: None,
            site: String::new(),
            only: Vec::new(),
            project: None,
            decisions: Decisions::default(),
            only_plans: false,
            groups: Vec::new(),
            counts_unreachable: false,
            is_strict: false,
            shows_progress: false,
            sudo_password: None,
        }
    }
}

impl<'c> Deployment<'c> {
    /// Fails if one of the [programs](DeployOptions::programs) is not valid.
    pub fn new(options: DeployOptions, compile: &'c Compile<'c>) -> Result<Self> {
        Ok(Self {
            programs: Programs::new(&options.programs)?,
            options,
            compile,
            watch: None,
            visited: AtomicUsize::new(0),
            activities: Mutex::default(),
            single_steps: Mutex::default(),
            machines: Mutex::default(),
        })
    }

    /// Lets a function follow [`Self::apply`].
    #[must_use]
    pub fn watched_by(self, watch: &'c Watch<'c>) -> Self {
        Self { watch: Some(watch), ..self }
    }

    /// How many hosts the running call has finished.
    pub fn progress(&self) -> usize {
        self.visited.load(Ordering::Relaxed)
    }

    /// Returns what each host with a long run is at, such as the id of a resource. The hosts write these texts.
    pub fn activities(&self) -> BTreeMap<String, String> {
        self.activities.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Checks the machine of each host, gathers its facts, compiles it and plans.
    pub fn plan(&self, targets: &mut [Target]) {
        for target in &mut *targets {
            target.is_reviewed = true;
        }
        self.survey_where(targets, |_| true);
    }

    /// Like [`Self::plan`], for a deployment that nobody reviews. [`Self::apply`] calls it if need be.
    pub fn survey(&self, targets: &mut [Target]) {
        self.survey_where(targets, |target| target.stage == Stage::Waiting);
    }

    /// Returns a pattern of [`DeployOptions::only`] that names no resource of any host, once all have compiled.
    pub fn unused_pattern(&self, targets: &[Target]) -> Option<&str> {
        let compiled: Option<Vec<_>> = targets.iter().map(|it| it.compiled.as_ref()).collect();
        let compiled = compiled?;
        let is_unused = |pattern: &&String| !compiled.iter().any(|it| it.has_match(pattern));
        self.options.only.iter().find(is_unused).map(String::as_str)
    }

    /// Whether so many hosts have failed already that [`Self::apply`] would start none.
    pub fn is_stopped(&self, targets: &[Target]) -> bool {
        self.must_stop(self.failures(targets))
    }

    fn survey_where(&self, targets: &mut [Target], is_wanted: fn(&Target) -> bool) {
        self.visited.store(0, Ordering::Relaxed);
        workers::for_each(targets, self.options.jobs, |target| {
            if is_wanted(target) && !self.is_interrupted() {
                self.visit(target, Stage::Planned);
                self.visited.fetch_add(1, Ordering::Relaxed);
            }
        });
        // The first name of a machine was visited before the second one was known.
        let machines = self.machines.lock().unwrap_or_else(PoisonError::into_inner);
        for names in machines.values().filter(|names| names.len() > 1) {
            for target in targets.iter_mut().filter(|target| names.contains(&target.name)) {
                target.forget_events();
                target.failure = Some(Failure::of_shared_machine(names));
            }
        }
        self.guard_groups(targets);
    }

    fn visit(&self, target: &mut Target, stage: Stage) {
        target.stage = stage;
        target.forget_events();
        let result = if stage == Stage::Planned {
            self.survey_host(target)
        } else {
            self.apply_with_steps(target)
        };
        target.failure = result.err();
        self.remember_service(target);
        // An outdated plan is replaced with a new one.
        if target.stage == Stage::Planned {
            self.plan_steps(target);
        }
    }

    fn failures(&self, targets: &[Target]) -> usize {
        targets.iter().filter(|target| self.counts_as_failed(target)).count()
    }

    fn counts_as_failed(&self, target: &Target) -> bool {
        let is_unreachable = matches!(target.failure, Some(Failure::Unreachable(_)));
        is_unreachable && self.options.counts_unreachable || target.counts_against_the_change()
    }

    fn must_stop(&self, failures: usize) -> bool {
        self.options.max_failures.is_some_and(|most| failures > most)
            || self.single_steps().has_failed
    }

    fn is_interrupted(&self) -> bool {
        self.options.interrupt.is_some_and(|flag| flag.load(Ordering::Relaxed))
    }
}
