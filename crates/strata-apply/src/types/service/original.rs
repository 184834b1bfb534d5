//! Whether a service ran, and whether it was enabled.

use std::collections::BTreeMap;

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

/// The declared services as they were before the run's first package or job.
#[derive(Clone, Default)]
struct EarlierUnits(Option<BTreeMap<Name, Unit>>);

/// Notes the state of each declared service. A package or another service may start it before its turn.
pub(crate) fn before_side_effects(host: &mut Host) {
    if host.caches.get::<EarlierUnits>().0.is_some() {
        return;
    }
    let mut units = BTreeMap::new();
    for name in host.caches.get::<Units>().names.clone() {
        // The service's own check reports a manager that cannot be asked.
        if let Ok(unit) = Manager::detect(host).and_then(|manager| manager.unit(host, &name)) {
            units.insert(name, unit);
        }
    }
    host.caches.get::<EarlierUnits>().0 = Some(units);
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
        let is_running =
            |unit: &Unit| matches!(unit.activity, Activity::Running | Activity::Starting);
        let is_enabled = |unit: &Unit| unit.install == Install::Enabled;
        let earlier = host.caches.get::<EarlierUnits>().0.as_ref();
        let earlier = earlier.and_then(|units| units.get(&self.name)).unwrap_or(unit);

        let is_new = earlier.install == Install::Missing && unit.install != Install::Missing;
        let is_for_boot = |verb: &Verb| matches!(verb, Verb::Enable | Verb::Disable);
        let mut states = Vec::new();
        if is_new || is_running(earlier) != is_running(unit) || !verbs.iter().all(is_for_boot) {
            states.push(OldState::Running(is_running(earlier)));
        }
        if is_new || is_enabled(earlier) != is_enabled(unit) || verbs.iter().any(is_for_boot) {
            states.push(OldState::Enabled(is_enabled(earlier)));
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
