//! The `service` type.

mod journal;
mod openrc;
mod original;
pub(crate) mod reload;
mod systemctl;
mod systemd;
mod unit;
mod unit_files;
mod units;

use super::{Desired, Refresh, Subscriber, given, sysctl};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::service::{Ensure, Manager, Name, Service, Verb};

pub(crate) use original::{ServiceOriginal, before_side_effects};
use unit::{Activity, Install, Unit};
use units::{Job, Units};

/// Precedes the name of a service in the record of owed refreshes.
pub(crate) const UNIT: &str = "service#";

impl Desired for Service {
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        if host.is_image() {
            let left_out = match self.ensure {
                Ensure::Running | Ensure::RunningUnlessOneshot => "started or restarted",
                Ensure::Stopped => "stopped",
                Ensure::Unmanaged => "restarted",
            };
            host.note(format!("not {left_out}, because of `--root`"));
        }
        if !self.needs_manager(host) {
            return Ok(Change::none());
        }
        let manager = self.provider.map_or_else(|| Manager::detect(host), Ok)?;
        let unit = manager.unit(host, &self.name)?;
        let now = if host.is_image() { None } else { self.verb_for_now(&unit, refresh) };
        let mut change = Change::new(match now {
            Some(Verb::Restart | Verb::Reload) => Outcome::Refreshed,
            _ => Outcome::Changed,
        });
        let verbs: Vec<_> = now.into_iter().chain(self.verb_for_boot(host, &unit)).collect();
        change.originals = self.originals(host, manager, &unit, &verbs);
        for verb in verbs {
            unit.require_able_to(verb)?;
            change = change.action(verb.word()).step(Job { manager, verb, unit: unit.clone() });
        }
        if unit.install == Install::Missing && change.steps.is_empty() {
            host.pending.require_no_opaque("install the service")?;
        }
        let acts_if_running =
            self.ensure == Ensure::Stopped || self.ensure == Ensure::Unmanaged && refresh.is_some();
        if let Some(id) = &host.pending.package
            && change.steps.is_empty()
            && acts_if_running
            && !host.is_image()
        {
            return Err(Problem::unknown(format!("{id} may start it")));
        }
        change.also.extend(unit.names.iter().map(|name| format!("{UNIT}{name}")));
        Ok(change)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if self.needs_manager(host) {
            host.caches.get::<Units>().names.push(self.name.clone());
        }
        Ok(())
    }

    /// A service changes nothing else that other types check.
    fn assume_unknown(&self, host: &mut Host) {
        sysctl::may_load_modules(host);
    }

    fn subject(&self) -> Option<String> {
        Some(self.name.to_string())
    }

    fn properties(&self) -> Vec<String> {
        given([("ensure", self.ensure != Ensure::Unmanaged), ("enable", self.enable.is_some())])
    }

    fn subscriber(&self) -> Option<Subscriber> {
        Some(Subscriber::Unit(self.name.to_string()))
    }
}

impl Service {
    fn needs_manager(&self, host: &Host) -> bool {
        !host.is_image() || self.enable.is_some()
    }

    /// A job waits for a unit that is starting or stopping.
    fn verb_for_now(&self, unit: &Unit, refresh: Option<Refresh>) -> Option<Verb> {
        let is_oneshot = unit.definition.is_oneshot;
        match self.ensure {
            Ensure::Stopped => return (unit.activity != Activity::Stopped).then_some(Verb::Stop),
            Ensure::RunningUnlessOneshot | Ensure::Unmanaged if is_oneshot => return None,
            _ => {}
        }
        let owes = refresh.is_some_and(|refresh| {
            unit.started_at.zip(refresh.changed_at).is_none_or(|(start, change)| start <= change)
        });
        match unit.activity {
            Activity::Running => owes.then_some(self.refresh),
            // It may have read the old configuration, and cannot reload yet.
            Activity::Starting if owes => Some(Verb::Restart),
            _ if self.ensure == Ensure::Unmanaged => None,
            Activity::Starting | Activity::Ending | Activity::Stopped => Some(Verb::Start),
        }
    }

    fn verb_for_boot(&self, host: &mut Host, unit: &Unit) -> Option<Verb> {
        match (self.enable?, &unit.install) {
            (_, Install::Fixed(kind)) => {
                host.note(format!("`enable` has no effect, because the unit is {kind}"));
                None
            }
            (true, install) => (*install != Install::Enabled).then_some(Verb::Enable),
            (false, install) => (*install == Install::Enabled).then_some(Verb::Disable),
        }
    }
}
