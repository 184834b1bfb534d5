//! The state of one unit, in terms that fit both service managers.

use std::path::PathBuf;
use std::time::Duration;

use super::Name;
use crate::problem::{Problem, Result};
use crate::schema::service::Verb;

#[derive(Clone, Default)]
pub(super) struct Unit {
    /// Its real name, if it was asked for by an alias.
    pub(super) name: Name,
    /// Its real name and its aliases, if a running systemd has loaded it.
    pub(super) names: Vec<Name>,
    pub(super) activity: Activity,
    pub(super) install: Install,
    /// Its last start began no earlier than this, on `CLOCK_MONOTONIC`.
    pub(super) started_at: Option<Duration>,
    /// Whether Strata is part of its start, so that waiting for it would never end.
    pub(super) waits_for_us: bool,
    /// The remedy, if Strata runs in it and its stop would end that run.
    pub(super) kills_us: Option<&'static str>,
    pub(super) definition: Definition,
    /// The resolved paths of the files that the definition comes from.
    pub(super) files: Vec<PathBuf>,
    /// Whether the files changed after the manager read them.
    pub(super) is_outdated: bool,
    /// The units that stop when it stops.
    pub(super) dependents: Vec<Name>,
}

#[derive(Clone, Default)]
pub(super) struct Definition {
    /// It runs to its end, and does not stay.
    pub(super) is_oneshot: bool,
    pub(super) cannot_reload: bool,
    /// The units that start when it starts.
    pub(super) dependencies: Vec<Name>,
    /// The units that stop when it starts.
    pub(super) conflicts: Vec<Name>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Activity {
    #[default]
    Stopped,
    Starting,
    Running,
    /// Stopping, or crashed and not yet given up.
    Ending,
}

#[derive(Clone, Default, PartialEq, Eq)]
pub(super) enum Install {
    #[default]
    Missing,
    Masked,
    Disabled,
    Enabled,
    /// There is nothing to enable or disable. Holds systemd's word, such as `static`.
    Fixed(String),
}

impl Verb {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Stop => "stop",
            Self::Restart => "restart",
            Self::Reload => "reload",
            Self::Enable => "enable",
            Self::Disable => "disable",
        }
    }

    pub(super) fn leaves_running(self) -> bool {
        matches!(self, Self::Start | Self::Restart | Self::Reload)
    }
}

impl Unit {
    pub(super) fn require_able_to(&self, verb: Verb) -> Result<()> {
        let name = &self.name;
        let (reason, help) = match (verb, &self.install) {
            (Verb::Start | Verb::Restart | Verb::Stop, ..) if self.waits_for_us => {
                ("it is running Strata", "manage its timer instead".into())
            }
            (Verb::Restart | Verb::Stop, ..) if self.kills_us.is_some() => {
                ("that would kill this run", self.kills_us.unwrap_or_default().into())
            }
            (Verb::Stop | Verb::Disable, ..) => return Ok(()),
            (_, Install::Missing) => {
                ("the service does not exist", "check the name, or install it first".into())
            }
            (_, Install::Masked) => ("it is masked", format!("run `systemctl unmask {name}`")),
            (Verb::Enable, ..) => return Ok(()),
            _ if self.definition.is_oneshot => (
                "a `Type=oneshot` unit does not stay running",
                "add `RemainAfterExit=yes`, manage its timer, or set `ensure` to `unmanaged` or `stopped`".into(),
            ),
            (Verb::Reload, ..) if self.definition.cannot_reload => {
                ("the unit has no `ExecReload=`", "set `refresh` to `restart`".into())
            }
            _ => return Ok(()),
        };
        Err(Problem::new(format!("cannot {} `{name}`: {reason}", verb.word())).help(help))
    }
}
