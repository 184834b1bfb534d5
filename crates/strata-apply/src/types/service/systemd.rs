//! The provider for systemd.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::thread;
use std::time::Duration;

use super::unit_files::UnitFiles;
use super::units::{PATIENCE, wait_while};
use super::{Activity, Name, Unit, Verb, systemctl};
use crate::change::{Problem, Result};
use crate::host::Host;

/// How long a service must survive if it cannot say when it is ready.
const PROBATION: Duration = Duration::from_millis(250);

#[derive(Clone, Default)]
pub(super) struct Systemd {
    /// The last query, and its generation.
    answer: Option<(u64, Result<Rc<Answer>>)>,
    /// The generation in which systemd is known to have read all unit files.
    loaded_at: Option<u64>,
    /// The units that may have started from old files. `daemon-reload` makes systemd forget that.
    outdated: BTreeSet<Name>,
}

struct Answer {
    units: BTreeMap<Name, Unit>,
    index: UnitFiles,
}

/// Returns a unit as it will be after `daemon-reload`.
pub(super) fn unit(host: &mut Host, name: &Name) -> Result<Unit> {
    let answer = answer(host, name)?;
    let mut unit = answer.units[name].clone();
    if host.pending.change.is_some() {
        UnitFiles::list(&host.files)?.update(host, &mut unit)?;
    } else if unit.is_outdated || unit.files.is_empty() {
        answer.index.update(host, &mut unit)?;
    }
    if host.units.systemd.outdated.contains(name) {
        unit.started_at = None;
    }
    Ok(unit)
}

pub(super) fn perform(host: &mut Host, verb: Verb, unit: &Unit) -> Result<()> {
    let name = &unit.name;
    // `start` joins a start in progress, but these two would abort it.
    if matches!(verb, Verb::Restart | Verb::Stop)
        && unit.activity == Activity::Starting
        && !wait_while(|| Ok(systemctl::report(host, name)?.has_job()))?
    {
        host.note(format!("warning: it was still starting after {PATIENCE:?}"));
    }
    // `NeedDaemonReload` does not cover the units that this one pulls in or triggers. So the first
    // job of a run always reloads, which also makes up for a killed run. Stopping does not: the old
    // definition knows how to stop the process that it started.
    if !host.is_image() && verb != Verb::Stop {
        if host.units.systemd.loaded_at != Some(host.generation) {
            let output = host.run(&systemctl::command(host, "daemon-reload"))?;
            output.success().map_err(Problem::harmless)?;
        }
        host.units.systemd.loaded_at = Some(host.generation + 1);
    }
    let output = host.run(&systemctl::command(host, verb.word()).args([name.full()]))?;
    if output.status != 0 {
        let message = format!("`systemctl {} {name}` failed", verb.word());
        return Err(Problem { message, ..output.failure() });
    }
    if verb.leaves_running() { require_running(host, verb, name) } else { Ok(()) }
}

fn answer(host: &mut Host, name: &Name) -> Result<Rc<Answer>> {
    let is_new = host.units.names.insert(name.clone());
    match &host.units.systemd.answer {
        Some((generation, answer)) if *generation == host.generation && !is_new => answer.clone(),
        _ => {
            let answer = query(host).map(Rc::new);
            host.units.systemd.answer = Some((host.generation, answer.clone()));
            answer
        }
    }
}

fn query(host: &mut Host) -> Result<Answer> {
    let names: Vec<_> = host.units.names.iter().cloned().collect();
    let units = systemctl::query(host, &names)?;
    let mut units: BTreeMap<_, _> = names.into_iter().zip(units).collect();
    let index = UnitFiles::list(&host.files)?;
    for (name, unit) in &mut units {
        // systemd overlooks new files that override or extend a loaded unit.
        let (_, files) = index.find(&host.files, &unit.name)?;
        unit.is_outdated |= files.iter().any(|path| !unit.files.contains(path));
        if unit.is_outdated {
            host.units.systemd.outdated.insert(name.clone());
        }
    }
    Ok(Answer { units, index })
}

/// `start` succeeds if a condition skips the unit, and for some types as soon as there is a process
/// (`systemd.service(5)`, `Type=`).
fn require_running(host: &Host, verb: Verb, name: &Name) -> Result<()> {
    let mut report = systemctl::report(host, name)?;
    if matches!(report.get("Type"), "simple" | "exec" | "idle") {
        thread::sleep(PROBATION);
        report = systemctl::report(host, name)?;
    }
    let reason = match (report.activity(), report.get("Result")) {
        (Activity::Running, _) => return Ok(()),
        // systemd unloads such a unit at once, and with it the difference between the two.
        (_, "success" | "") => "it exited, or a condition in its unit file is not met".to_owned(),
        (_, result) => format!("it failed with the result `{result}`"),
    };
    // The journal may hold secrets, so the message only points to it.
    Err(Problem::new(format!("`{name}` is not running after the {}: {reason}", verb.word()))
        .help(format!("see `journalctl -eu {name}`")))
}
