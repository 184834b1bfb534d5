//! The units of a host: as its service manager reports them, with a plan's jobs laid over that.
//!
//! If an earlier unit starts or stops another one directly, a plan shows `?` for that one. It does
//! not follow longer chains, `Also=` or the dependencies of `OpenRC`, and does not know whether a
//! script of `OpenRC` can reload.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::thread;
use std::time::{Duration, Instant};

use super::openrc::{self, OpenRc};
use super::systemd::{self, Systemd};
use super::{Activity, Install, Name, Unit, Verb};
use crate::change::Step;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::service::Manager;
use crate::types::sysctl;

/// How long a run waits for a service that is still starting. After that, it warns and goes on with
/// systemd, and fails the resource with `rc-service`.
///
/// This is the default timeout of systemd (`systemd-system.conf(5)`).
pub(super) const PATIENCE: Duration = Duration::from_secs(90);

#[derive(Clone, Default)]
pub(crate) struct Units {
    /// The names of all resources, in the order of their turns.
    pub(super) names: Vec<Name>,
    pub(super) systemd: Systemd,
    pub(super) openrc: OpenRc,
    planned: BTreeMap<Name, Planned>,
}

#[derive(Clone, Default)]
struct Planned {
    activity: Option<Activity>,
    install: Option<Install>,
    /// The state that the job of another resource may leave the unit in, and that resource.
    side_effect: Option<(Activity, Rc<str>)>,
}

pub(super) struct Job {
    pub(super) manager: Manager,
    pub(super) verb: Verb,
    pub(super) unit: Unit,
}

impl Units {
    fn plan(&mut self, name: &Name) -> &mut Planned {
        self.planned.entry(name.clone()).or_default()
    }
}

impl Manager {
    pub(super) fn detect(host: &Host) -> Result<Self> {
        let has_openrc = || host.has_program("rc-service");
        if host.has_program("systemctl") && !(openrc::is_booted(host)? && has_openrc()) {
            Ok(Self::Systemd)
        } else if has_openrc() {
            Ok(Self::OpenRc)
        } else {
            Err(Problem::new("cannot find `systemctl` or `rc-service`")
                .help("install systemd or OpenRC first, or add its directory to `PATH`"))
        }
    }

    pub(super) fn unit(self, host: &mut Host, name: &Name) -> Result<Unit> {
        let mut unit = match self {
            Self::Systemd => systemd::unit(host, name)?,
            Self::OpenRc => openrc::unit(host, name)?,
        };
        let planned = host.caches.get::<Units>().plan(&unit.name).clone();
        unit.activity = planned.activity.unwrap_or(unit.activity);
        if matches!(unit.install, Install::Enabled | Install::Disabled) {
            unit.install = planned.install.unwrap_or(unit.install);
        }
        match planned.side_effect.filter(|(activity, _)| *activity != unit.activity) {
            Some((Activity::Running, id)) => Err(Problem::unknown(format!("{id} may start it"))),
            Some((_, id)) => Err(Problem::unknown(format!("{id} may stop it"))),
            None => Ok(unit),
        }
    }
}

impl Step for Job {
    fn perform(&self, host: &mut Host) -> Result<()> {
        match self.manager {
            Manager::Systemd => systemd::perform(host, self.verb, &self.unit),
            Manager::OpenRc => openrc::perform(host, self.verb, &self.unit.name),
        }
    }

    fn assume(&self, host: &mut Host) {
        let Unit { name, definition, dependents, .. } = &self.unit;
        match self.verb {
            Verb::Enable => host.caches.get::<Units>().plan(name).install = Some(Install::Enabled),
            Verb::Disable => {
                host.caches.get::<Units>().plan(name).install = Some(Install::Disabled);
            }
            Verb::Start | Verb::Restart => {
                host.caches.get::<Units>().plan(name).activity = Some(Activity::Running);
                sysctl::may_load_modules(host);
                may_leave(host, &definition.dependencies, Activity::Running);
                may_leave(host, &definition.conflicts, Activity::Stopped);
            }
            Verb::Stop => {
                host.caches.get::<Units>().plan(name).activity = Some(Activity::Stopped);
                may_leave(host, dependents, Activity::Stopped);
            }
            Verb::Reload => {}
        }
        host.caches.get::<Units>().plan(name).side_effect = None;
    }
}

/// Returns false if the unit is still busy after [`PATIENCE`].
pub(super) fn wait_while(is_busy: impl Fn() -> Result<bool>) -> Result<bool> {
    let start = Instant::now();
    while is_busy()? {
        if start.elapsed() > PATIENCE {
            return Ok(false);
        }
        thread::sleep(Duration::from_millis(200));
    }
    Ok(true)
}

fn may_leave(host: &mut Host, names: &[Name], activity: Activity) {
    for name in names {
        host.caches.get::<Units>().plan(name).side_effect =
            Some((activity, host.pending.current.clone()));
    }
}
