//! The properties of a `service`.

mod name;

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use crate::properties::Properties;

pub(crate) use name::Name;

pub(crate) struct Service {
    pub(crate) name: Name,
    pub(crate) provider: Option<Manager>,
    pub(crate) ensure: Ensure,
    pub(crate) enable: Option<bool>,
    pub(crate) refresh: Verb,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ensure {
    Running,
    /// Only `enable` is given. A `Type=oneshot` unit cannot stay running, so it is left alone.
    RunningUnlessOneshot,
    Stopped,
    Unmanaged,
}

#[derive(Clone, Copy, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Manager {
    Systemd,
    OpenRc,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verb {
    Start,
    Stop,
    Restart,
    Reload,
    Enable,
    Disable,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("running", "write `ensure = \"running\"` or `ensure = \"stopped\"`");
    p.instead_of("enabled", "write `enable`");
    let providers = [("systemd", Manager::Systemd), ("openrc", Manager::OpenRc)];
    let refreshes = [("restart", Verb::Restart), ("reload", Verb::Reload)];
    Box::new(Service {
        name: Name::read(p),
        provider: p.choice("provider", &providers),
        ensure: read_ensure(p),
        enable: p.bool("enable"),
        refresh: p.choice_or_first("refresh", &refreshes),
    })
}

fn read_ensure(p: &mut Properties<'_>) -> Ensure {
    let mut states = vec![("running", Ensure::Running), ("stopped", Ensure::Stopped)];
    if p.is_manifest() {
        return p.choice_or_first("ensure", &states);
    }
    states.push(("unmanaged", Ensure::Unmanaged));
    let ensure = p.choice_or_first("ensure", &states);
    if p.has("enable") && !p.has("ensure") { Ensure::RunningUnlessOneshot } else { ensure }
}

impl Declared for Service {
    fn claims(&self) -> Claims {
        let files = self.name.definers().into_iter().map(Thing::UnitFile);
        Claims::default().needing(files).needing([Thing::Package(self.name.to_string())])
    }
}
