//! The report on one resource.

use std::time::Duration;

use strata_value::Value;

use crate::Reboot;
use crate::source::Resource;
use crate::types::Desired;

/// The result for one resource. It contains no secrets, but may contain control characters.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent, like the fields in JSON")]
pub struct Event {
    /// The id, such as `file.motd` or `file#/etc/motd`.
    pub resource: String,
    /// The path or name that the resource manages.
    pub subject: Option<String>,
    /// What happened or, in a plan, what will happen.
    pub outcome: Outcome,
    /// Whether the host changes, or would without [`Self::noop`]. This is also true if a health check
    /// fails after the change.
    pub changed: bool,
    /// Whether the resource is in a child manifest with `noop`, whose changes are only reported.
    pub noop: bool,
    /// The differences, such as `mode 0644 -> 0600`.
    pub actions: Vec<String>,
    /// Why the resource failed, was skipped or is unknown.
    pub reason: Option<String>,
    /// Warnings, help and the output of programs, one line each.
    pub messages: Vec<String>,
    /// The ids of the resources that cause a refresh or a skip.
    pub because: Vec<String>,
    /// Whether an earlier run left this refresh undone.
    pub owed: bool,
    /// A unified diff, or the sizes and digests of a binary file.
    pub diff: Option<String>,
    /// Whether the change writes a secret into a file.
    pub writes_secret: bool,
    /// Whether this is a resource's second event, because the check at the end of the run found it undone.
    pub is_recheck: bool,
    /// The time that the resource took.
    pub duration: Duration,
    /// The health checks that ran. They end with the first that fails.
    pub health: Vec<HealthResult>,
    /// The entries of `register_when_stable`, whatever the outcome. Secrets in them are marked.
    pub registrations: Vec<Value>,
    /// Set if the resource asks for a reboot. Those that depend on it wait for a run after that.
    pub reboot: Option<Reboot>,
}

/// The last try of one health check.
#[derive(Clone, Debug)]
pub struct HealthResult {
    /// It is empty if the check has none.
    pub name: String,
    /// What the check says.
    pub health: Health,
    /// The time that all tries took.
    pub duration: Duration,
}

/// The exit status of a health check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// 0.
    Ok,
    /// 1. The resource does not fail.
    Warning,
    /// 2, or a rule of `goss` that fails.
    Critical,
    /// Any other, or the check did not run to its end.
    Unknown,
}

/// What happens to a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Outcome {
    /// There is nothing to do.
    #[default]
    AsDesired,
    /// It did not exist.
    Created,
    /// It differed, or it is a command that runs.
    Changed,
    /// It existed, and must not.
    Removed,
    /// It restarts, reloads or runs because another resource changed.
    Refreshed,
    /// A plan cannot tell.
    Unknown,
    /// It cannot reach its state.
    Failed,
    /// Its gate left it out, or a dependency failed.
    Skipped,
}

impl Event {
    /// Whether the resource has changed the host, will change it or may change it.
    pub fn may_change(&self) -> bool {
        !self.noop && (self.changed || self.outcome == Outcome::Unknown)
    }

    /// Starts the event of a check after the resource's turn.
    pub(super) fn second(resource: &Resource<'_>) -> Self {
        Self {
            resource: resource.id.to_string(),
            subject: resource.desired().and_then(Desired::subject),
            is_recheck: true,
            ..Self::default()
        }
    }

    pub(super) fn end(&mut self, outcome: Outcome, reason: impl Into<String>) {
        (self.outcome, self.reason) = (outcome, Some(reason.into()));
    }

    pub(super) fn hide(&mut self, resource: &Resource<'_>) {
        let texts = self.actions.iter_mut().chain(&mut self.messages);
        let texts = texts.chain(self.health.iter_mut().map(|check| &mut check.name));
        for text in texts.chain(&mut self.subject).chain(&mut self.reason) {
            resource.secrets.hide(text);
            resource.guessed.hide(text);
        }
    }

    /// Adds the report of a later piece of the same resource. The worst outcome wins.
    pub(super) fn merge(&mut self, mut piece: Self) {
        use Outcome::{AsDesired, Changed, Failed, Skipped, Unknown};
        let reason = piece.reason.take();
        match (self.outcome, piece.outcome) {
            (Failed | Skipped, _) | (_, AsDesired) | (Unknown, Unknown) => {}
            (_, Skipped) if self.changed => {
                self.messages
                    .push(format!("not finished, because of {}", piece.because.join(", ")));
            }
            (_, outcome @ (Failed | Skipped | Unknown)) => {
                (self.outcome, self.reason) = (outcome, reason);
                self.because.append(&mut piece.because);
            }
            (AsDesired, _) => self.outcome = Changed,
            _ => {}
        }
        self.changed = (self.changed || piece.changed) && self.outcome != Unknown;
        if piece.subject == self.subject {
            self.actions.append(&mut piece.actions);
            piece.outcome = AsDesired;
        }
        self.absorb(piece);
    }

    /// Takes over the report of a group's part.
    pub(super) fn absorb(&mut self, part: Self) {
        let name = part.subject.unwrap_or(part.resource);
        match part.outcome {
            // Its mode may differ from that of the other files.
            Outcome::Created if part.writes_secret => {
                self.actions.push(format!("creates {name} ({})", part.actions.join(", ")));
            }
            Outcome::Created => self.actions.push(format!("creates {name}")),
            Outcome::Removed => self.actions.push(format!("removes {name}")),
            Outcome::Changed if part.actions.is_empty() => {
                self.actions.push(format!("changes {name}"));
            }
            Outcome::Changed => {
                self.actions.push(format!("changes {name} ({})", part.actions.join(", ")));
            }
            Outcome::Failed | Outcome::Unknown => self.messages.extend(part.reason),
            Outcome::AsDesired | Outcome::Refreshed | Outcome::Skipped => {}
        }
        self.messages.extend(part.messages);
        if let Some(diff) = part.diff {
            self.diff.get_or_insert_default().extend(["+++ ", &name, "\n", &diff]);
        }
        self.duration += part.duration;
        self.health.extend(part.health);
        self.registrations.extend(part.registrations);
    }
}
