//! Whether a service ran, and whether it was enabled.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::unit::{Activity, Install, Unit};
use super::units::Units;
use crate::change::Change;
use crate::host::Host;
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::service::{Ensure, Manager, Name, Service, Verb};
use crate::types::{Desired as _, Refresh};

/// Without these, nobody could reach the host to repair it.
const WAYS_IN: [&str; 6] = ["dropbear", "ssh", "ssh.socket", "sshd", "sshd.socket", "strata-agent"];

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct ServiceOriginal {
    name: String,
    manager: Manager,
    state: OldState,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OldState {
    Running(bool),
    Enabled(bool),
}

/// The declared services that did not exist before the run's first new package.
#[derive(Clone, Default)]
struct MissingUnits(Option<BTreeSet<Name>>);

/// Notes which services a package may bring. It may start and enable them before their turns.
pub(crate) fn before_package(host: &mut Host) {
    if host.caches.get::<MissingUnits>().0.is_some() {
        return;
    }
    let mut missing = BTreeSet::new();
    for name in host.caches.get::<Units>().names.clone() {
        // The service's own check reports a manager that cannot be asked.
        let unit = Manager::detect(host).and_then(|manager| manager.unit(host, &name));
        if unit.is_ok_and(|unit| unit.install == Install::Missing) {
            missing.insert(name);
        }
    }
    host.caches.get::<MissingUnits>().0 = Some(missing);
}

impl Service {
    /// Returns the originals for a run that is about to do `verbs`.
    pub(super) fn originals(
        &self,
        host: &mut Host,
        manager: Manager,
        unit: &Unit,
        verbs: &[Verb],
    ) -> Vec<Original> {
        let mut states = Vec::new();
        let missing = &host.caches.get::<MissingUnits>().0;
        if missing.as_ref().is_some_and(|names| names.contains(&self.name)) {
            states = vec![OldState::Running(false), OldState::Enabled(false)];
        } else {
            for verb in verbs {
                states.push(match verb {
                    Verb::Enable | Verb::Disable => OldState::Enabled(*verb == Verb::Disable),
                    _ => OldState::Running(matches!(
                        unit.activity,
                        Activity::Running | Activity::Starting
                    )),
                });
            }
        }
        let original = |state| ServiceOriginal { name: self.name.to_string(), manager, state };
        states.into_iter().map(|state| Original::Service(original(state))).collect()
    }
}

impl ServiceOriginal {
    pub(crate) fn was_running(&self) -> bool {
        self.state == OldState::Running(true)
    }

    /// Returns `None` for a service that ran before. The restored declaration refreshes it.
    pub(crate) const fn property(&self) -> Option<&'static str> {
        match self.state {
            OldState::Running(true) => None,
            OldState::Running(false) => Some("ensure"),
            OldState::Enabled(_) => Some("enable"),
        }
    }

    pub(crate) fn has_aspect_of(&self, other: &Self) -> bool {
        std::mem::discriminant(&self.state) == std::mem::discriminant(&other.state)
    }

    pub(crate) fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        let (ensure, enable) = match self.state {
            OldState::Running(true) => (Ensure::Running, None),
            OldState::Running(false) => (Ensure::Stopped, None),
            OldState::Enabled(was_enabled) => (Ensure::Unmanaged, Some(was_enabled)),
        };
        let name = Name::new(&self.name);
        let service =
            Service { name, provider: Some(self.manager), ensure, enable, refresh: Verb::Restart };
        let change = service.check(host, refresh.filter(|_| self.was_running()))?;
        let takes_down = matches!(self.state, OldState::Running(false) | OldState::Enabled(false));
        if takes_down && !change.steps.is_empty() && WAYS_IN.contains(&&*self.name) {
            return Err(Problem::certain("it is a way into this host"));
        }
        Ok(change)
    }
}
