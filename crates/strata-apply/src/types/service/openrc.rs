//! The provider for `OpenRC`.
//!
//! It reads states and runlevels from their directories, as `rc_service_state(3)` does. Listing
//! them with `rc-status` would rewrite the dependency cache, even in a plan.

use std::path::Path;
use std::time::Duration;

use super::unit_files::file_name;
use super::units::{PATIENCE, Units, wait_while};
use super::{Activity, Install, Name, Unit, Verb};
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::command::Command;

const STATE: &str = "/run/openrc";

#[derive(Clone, Default)]
pub(super) struct OpenRc {
    /// The services that count as started although their process is gone, and the generation.
    crashed: Option<(u64, Vec<Name>)>,
}

pub(super) fn is_booted(host: &Host) -> Result<bool> {
    Ok(host.files.entry(&Path::new(STATE).join("softlevel"))?.exists())
}

pub(super) fn unit(host: &mut Host, name: &Name) -> Result<Unit> {
    host.locate(&Command::system("rc-service"))?;
    let install = if !host.files.target(&name.init_script())?.exists() {
        Install::Missing
    } else if runlevels(host, name)?.is_empty() {
        Install::Disabled
    } else {
        Install::Enabled
    };
    // OpenRC passes this on to its daemons.
    let is_ours =
        !host.is_image() && std::env::var("RC_SVCNAME").is_ok_and(|it| it == name.to_string());
    Ok(Unit {
        name: name.clone(),
        activity: if host.is_image() { Activity::Stopped } else { activity(host, name)? },
        install,
        // OpenRC does not record when a start began, but it was in this boot.
        started_at: Some(Duration::from_nanos(1)),
        kills_us: is_ours.then_some("use `strata deploy`, or run `strata agent --once` from cron"),
        ..Unit::default()
    })
}

/// See `rc-update(8)` and `rc-service(8)`.
pub(super) fn perform(host: &mut Host, verb: Verb, name: &Name) -> Result<()> {
    let service = &*name.to_string();
    let update = |action| Command::system("rc-update").args([action, service]);
    let command = match verb {
        Verb::Enable => update("add").args(["default"]),
        Verb::Disable => update("del").args(runlevels(host, name)?),
        _ => {
            wait(host, name)?;
            // `start` does nothing for a service that has crashed.
            let revives = verb == Verb::Start && has_crashed(host, name)?;
            let verb = if revives { Verb::Restart } else { verb };
            Command::system("rc-service").args([service, verb.word()])
        }
    };
    host.run(&command)?.success().map(drop)
}

fn activity(host: &mut Host, name: &Name) -> Result<Activity> {
    if !is_booted(host)? {
        return Err(Problem::new("OpenRC is not running").help(
            "in a container or chroot, pass `--root /` to only enable and disable services",
        ));
    }
    Ok(match state(host, name)? {
        Activity::Running if has_crashed(host, name)? => Activity::Ending,
        state => state,
    })
}

fn state(host: &Host, name: &Name) -> Result<Activity> {
    for (directory, activity) in [
        ("stopping", Activity::Ending),
        ("starting", Activity::Starting),
        ("started", Activity::Running),
        // Started, and waiting for something like a network link.
        ("inactive", Activity::Running),
    ] {
        if host.files.entry(format!("{STATE}/{directory}/{name}").as_ref())?.exists() {
            return Ok(activity);
        }
    }
    Ok(Activity::Stopped)
}

fn has_crashed(host: &mut Host, name: &Name) -> Result<bool> {
    let crashed = &host.caches.get::<Units>().openrc.crashed;
    if crashed.as_ref().is_none_or(|(at, _)| *at != host.generation) {
        let output = host.query(&Command::system("rc-status").args(["--crashed"]))?;
        // 1 means that there are none (`rc-status(8)`, "Exit Status").
        if output.status > 1 {
            return Err(output.failure());
        }
        let names = output.text.split_whitespace().map(Name::new).collect();
        host.caches.get::<Units>().openrc.crashed = Some((host.generation, names));
    }
    Ok(host.caches.get::<Units>().openrc.crashed.iter().any(|(_, names)| names.contains(name)))
}

/// `rc-service` refuses a service that is starting or stopping.
fn wait(host: &Host, name: &Name) -> Result<()> {
    if wait_while(|| Ok(matches!(state(host, name)?, Activity::Starting | Activity::Ending)))? {
        return Ok(());
    }
    let message = format!("`{name}` is still starting or stopping after {PATIENCE:?}");
    Err(Problem::new(message)
        .help(format!("if it is stuck, run `rc-service {name} zap`"))
        .harmless())
}

fn runlevels(host: &Host, name: &Name) -> Result<Vec<String>> {
    let mut levels = Vec::new();
    for level in host.files.list_or_empty(Path::new("/etc/runlevels"))? {
        if host.files.entry(&level.path.join(name.to_string()))?.exists() {
            levels.push(file_name(&level.path));
        }
    }
    Ok(levels)
}
