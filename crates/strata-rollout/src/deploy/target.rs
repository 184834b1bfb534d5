//! What a deployment knows about one host.

use std::collections::BTreeSet;

use strata_apply::{Event, Leftover, Outcome};
use strata_manifest::Catalog;

use super::MachineIdentity;

/// One host, with the result of the latest visit.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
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
    /// What has left the configuration, and is still on the host.
    pub leftovers: Vec<Leftover>,
    /// Why the host needs a run even without changes, such as a failed last run.
    pub trouble: Option<String>,
    /// Whether the host has changed since its plan. The events are then those of a new plan.
    pub is_outdated: bool,
    /// Describes the steps of its group, if its plan calls for them.
    pub steps: Vec<String>,
    /// Whether steps before a run have begun, and those after it have not ended.
    pub is_drained: bool,
    pub(super) takes_steps: bool,
    /// Whether its run with `--only` leaves refreshes pending, or will by its plan.
    pub(super) owes_refreshes: bool,
    pub(super) outdated_plans: usize,
    pub(super) seems_unhealthy: bool,
    /// Whether the user sees its plan, and so nothing else may be applied.
    pub(super) is_reviewed: bool,
    /// The fingerprint of its latest plan.
    pub(super) plan: Option<String>,
    pub(super) compiled: Option<Compiled>,
    /// Whether the user has set `ConnectTimeout` for it, once that is known.
    pub(super) has_timeout: Option<bool>,
}

/// A bundle is the same each time that it is encoded from this.
pub(super) struct Compiled {
    pub catalog: Catalog,
    /// The name that the host has for itself.
    pub host: Option<String>,
    pub machine: MachineIdentity,
}

impl Compiled {
    pub(super) fn has_match(&self, pattern: &str) -> bool {
        self.catalog.resources.iter().any(|it| strata_apply::selects(pattern, &it.id))
    }
}

/// How likely a host is to fail, most likely first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Risk {
    BrokenWithoutChanges,
    Broken,
    /// Its last run went well, but its plan or a health check fails.
    Doubtful,
    Healthy,
    /// It has no changes, so only those of other hosts can break it.
    Idle,
}

/// How far a [`Target`] has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
pub enum Failure {
    /// Strata did not get to run there.
    Unreachable(String),
    /// Somebody is at work on it.
    Paused(String),
    /// Its catalog has errors.
    NotCompiled,
    /// Its facts are broken, or the run could not start.
    Refused(String),
    /// The connection has ended during a run, a signal has ended that, or it has left no clean record.
    Unfinished(String),
    /// Its name leads to another machine, or to the same one as another name.
    WrongMachine(String),
    /// No new connection has worked since a deployment changed it.
    LockedOut(String),
}

impl Failure {
    pub(super) fn of_shared_machine(names: &BTreeSet<String>) -> Self {
        let names: Vec<_> = names.iter().map(|name| format!("`{name}`")).collect();
        Self::WrongMachine(format!(
            "{} lead to the same machine\nhelp: check their addresses, or keep only one name",
            names.join(" and ")
        ))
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
            leftovers: Vec::new(),
            trouble: None,
            is_outdated: false,
            steps: Vec::new(),
            is_drained: false,
            takes_steps: false,
            owes_refreshes: false,
            outdated_plans: 0,
            seems_unhealthy: false,
            is_reviewed: false,
            plan: None,
            compiled: None,
            has_timeout: None,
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

    /// Whether it is a reason to call [`Deployment::apply`](super::Deployment::apply). That also checks the others.
    pub fn is_due(&self) -> bool {
        match self.stage {
            Stage::Waiting => true,
            Stage::Planned if self.failure.is_none() => {
                // A run replaces the record of a host that has recovered.
                let has_recovered = self.trouble.is_some() && !self.has_failed();
                !self.is_reviewed || self.has_changes() || has_recovered
            }
            _ => false,
        }
    }

    /// Whether it is still to get its run. Even without changes, that shows whether those of other hosts have broken it.
    pub(super) fn has_turn(&self) -> bool {
        self.stage == Stage::Planned && self.failure.is_none()
    }

    /// A failure in a plan does not count, because the changes of an earlier group may be the cure.
    pub(super) fn counts_against_the_change(&self) -> bool {
        match self.failure {
            Some(Failure::Paused(_)) => false,
            Some(Failure::Unreachable(_)) => self.trouble.is_some(),
            _ => self.has_failed() && !self.has_turn(),
        }
    }

    pub(super) fn risk(&self) -> Risk {
        if self.has_failed() && !self.has_changes() {
            Risk::BrokenWithoutChanges
        } else if self.trouble.is_some() {
            Risk::Broken
        } else if self.has_failed() || self.seems_unhealthy {
            Risk::Doubtful
        } else if self.plan.is_some() && !self.has_changes() {
            Risk::Idle
        } else {
            Risk::Healthy
        }
    }

    pub(super) fn note(&mut self, note: &str) {
        if !self.notes.iter().any(|known| known == note) {
            self.notes.push(note.to_owned());
        }
    }

    pub(super) fn forget_events(&mut self) {
        self.events.clear();
        self.leftovers.clear();
    }

    pub(super) fn spare(&mut self) {
        self.stage = Stage::Spared;
        self.forget_events();
    }
}
