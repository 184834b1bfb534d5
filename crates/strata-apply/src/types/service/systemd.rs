//! The provider for systemd.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::thread;
use std::time::{Duration, SystemTime};

use super::unit_files::UnitFiles;
use super::units::{PATIENCE, Units, wait_while};
use super::{Activity, Name, Unit, Verb, journal, reload, systemctl};
use crate::host::Host;
use crate::problem::{Problem, Result};

/// How long a service must survive if it cannot say when it is ready.
const PROBATION: Duration = Duration::from_millis(250);

#[derive(Clone, Default)]
pub(super) struct Systemd {
    /// The units that were queried in the generation `asked_at`.
    answers: BTreeMap<Name, Result<Unit>>,
    asked_at: Option<u64>,
    index: Option<Rc<UnitFiles>>,
    /// The generation and the last planned change that `index` reflects.
    listed_at: (u64, Option<Rc<str>>),
    /// The generation in which systemd is known to have read all unit files.
    loaded_at: Option<u64>,
    /// The units that may have started from old files. `daemon-reload` makes systemd forget that.
    outdated: BTreeSet<Name>,
}

/// Returns a unit as it will be after `daemon-reload`.
pub(super) fn unit(host: &mut Host, name: &Name) -> Result<Unit> {
    let mut unit = answer(host, name)?;
    if host.pending.change.is_some() || unit.is_outdated || unit.files.is_empty() {
        index(host)?.update(host, &mut unit)?;
    }
    if host.caches.get::<Units>().systemd.outdated.contains(name) {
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
        host.warn(format!("it was still starting after {PATIENCE:?}"));
    }
    // `NeedDaemonReload` does not cover the units that this one pulls in or triggers. So the first
    // job of a run always reloads, which also makes up for a killed run. Stopping does not: the old
    // definition knows how to stop the process that it started.
    if !host.is_image() && verb != Verb::Stop {
        if host.caches.get::<Units>().systemd.loaded_at != Some(host.generation) {
            reload::now(host).map_err(Problem::harmless)?;
        }
        host.caches.get::<Units>().systemd.loaded_at = Some(host.generation + 1);
    }
    let began = SystemTime::now();
    run_job(host, verb, name).map_err(|mut problem| {
        if verb.leaves_running() {
            problem.output.extend(journal::last_lines(host, name, began));
        }
        problem
    })?;
    // These two change links in the load path, and then reload by themselves.
    if matches!(verb, Verb::Enable | Verb::Disable) {
        reload::note_loaded(host);
    }
    Ok(())
}

fn run_job(host: &Host, verb: Verb, name: &Name) -> Result<()> {
    let output = host.run(&systemctl::command(host, verb.word()).args([name.full()]))?;
    if output.status != 0 {
        let message = format!("`systemctl {} {name}` failed", verb.word());
        return Err(Problem { message, ..output.failure() });
    }
    if verb.leaves_running() { require_running(host, verb, name) } else { Ok(()) }
}

/// The first query covers all units. Each unit costs systemd about a millisecond, and the next
/// change voids the answer. So after a change, queries start small and grow.
fn answer(host: &mut Host, name: &Name) -> Result<Unit> {
    let Systemd { answers, asked_at, .. } = &mut host.caches.get::<Units>().systemd;
    let last = asked_at.replace(host.generation);
    if last != *asked_at {
        answers.clear();
    }
    if !answers.contains_key(name) {
        let count = if last.is_none() { usize::MAX } else { 4 * answers.len() };
        let next =
            host.caches.get::<Units>().names.iter().skip_while(|other| *other != name).take(count);
        let names = Vec::from_iter(next.chain([name]).cloned().collect::<BTreeSet<_>>());
        let units = match query(host, &names) {
            Ok(units) => units.into_iter().map(Ok).collect(),
            Err(problem) => vec![Err(problem); names.len()],
        };
        host.caches.get::<Units>().systemd.answers.extend(names.into_iter().zip(units));
    }
    host.caches.get::<Units>().systemd.answers[name].clone()
}

fn query(host: &mut Host, names: &[Name]) -> Result<Vec<Unit>> {
    let (mut units, index) = (systemctl::query(host, names)?, index(host)?);
    for (name, unit) in names.iter().zip(&mut units) {
        // systemd overlooks new files that override or extend a loaded unit.
        let (_, files) = index.find(&host.files, &unit.name)?;
        unit.is_outdated |= files.iter().any(|path| !unit.files.contains(path));
        if unit.is_outdated {
            host.caches.get::<Units>().systemd.outdated.insert(name.clone());
        }
    }
    Ok(units)
}

fn index(host: &mut Host) -> Result<Rc<UnitFiles>> {
    let (systemd, now) =
        (&mut host.caches.get::<Units>().systemd, (host.generation, host.pending.change.clone()));
    let known = systemd.index.take().filter(|_| systemd.listed_at == now);
    let index = known.map_or_else(|| UnitFiles::list(&host.files).map(Rc::new), Ok)?;
    (systemd.index, systemd.listed_at) = (Some(index.clone()), now);
    Ok(index)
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
    Err(Problem::new(format!("`{name}` is not running after the {}: {reason}", verb.word()))
        .help(format!("see `journalctl -eu {name}`")))
}
