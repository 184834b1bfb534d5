//! Asks `systemctl` about many units at once.
//!
//! The properties are those of `org.freedesktop.systemd1(5)`, "Unit Objects".

use std::collections::HashMap;
use std::env;
use std::path::Path;
use std::time::Duration;

use super::unit::Definition;
use super::unit_files::UnitFiles;
use super::{Activity, Install, Name, Unit};
use crate::host::{Files, Host};
use crate::problem::{Problem, Result};
use crate::schema::command::Command;

const PROPERTIES: &str = "--property=Id,Names,LoadState,ActiveState,SubState,Job,UnitFileState,\
    InactiveExitTimestampMonotonic,InvocationID,NeedDaemonReload,FragmentPath,DropInPaths,\
    CanReload,Type,RemainAfterExit,Result,KillMode,\
    Wants,Requires,BindsTo,Conflicts,ConflictedBy,RequiredBy,BoundBy,ConsistsOf";

/// The properties of one unit.
#[derive(Default)]
pub(super) struct Report(HashMap<String, String>);

pub(super) fn command(host: &Host, verb: &str) -> Command {
    let command = Command::system("systemctl").args([verb, "--system", "--no-ask-password"]);
    // An image may have this machine's `/run` mounted. The variable reaches SysV helpers too.
    if host.is_image() { command.args(["--root=/"]).env("SYSTEMD_OFFLINE", "1") } else { command }
}

/// The test of `sd_booted(3)`.
pub(super) fn is_booted(host: &Host) -> Result<bool> {
    Ok(host.files.target(Path::new("/run/systemd/system"))?.exists())
}

/// Returns a unit for each name, in order. It ignores the plan.
pub(super) fn query(host: &Host, names: &[Name]) -> Result<Vec<Unit>> {
    let disk = Files::new(host.files.on_disk(Path::new("/")));
    let mut units: Vec<Unit> = if host.is_image() {
        let index = UnitFiles::list(&disk)?;
        let find = |name| {
            let (name, files) = index.find(&disk, name)?;
            Ok(Unit { name, files, ..Unit::default() })
        };
        names.iter().map(find).collect::<Result<_>>()?
    } else {
        let reports = show(host, names)?.into_iter().zip(names);
        reports.map(|(report, name)| report.unit(&disk, name)).collect::<Result<_>>()?
    };
    // Only `is-enabled` knows about SysV scripts. It lists them first, so they get their own call.
    let (mut scripts, mut native) = (Vec::new(), Vec::new());
    for unit in &mut units {
        let lacks_file =
            host.is_image() && unit.files.is_empty() || unit.install == install("generated");
        if lacks_file && disk.target(&unit.name.init_script())?.exists() {
            scripts.push(unit);
        } else if host.is_image() {
            native.push(unit);
        }
    }
    ask_is_enabled(host, scripts)?;
    ask_is_enabled(host, native)?;
    Ok(units)
}

pub(super) fn report(host: &Host, name: &Name) -> Result<Report> {
    Ok(show(host, std::slice::from_ref(name))?.remove(0))
}

/// Returns a report for each name, in order.
fn show(host: &Host, names: &[Name]) -> Result<Vec<Report>> {
    let command = command(host, "show").args([PROPERTIES]).args(names.iter().map(Name::full));
    let output = host.query(&command)?;
    let mut reports: Vec<Report> = Vec::new();
    for paragraph in output.text.split("\n\n") {
        let mut report = Report::default();
        for (key, value) in paragraph.lines().filter_map(|line| line.split_once('=')) {
            if report.0.contains_key(key) {
                reports.push(std::mem::take(&mut report));
            }
            report.0.insert(key.to_owned(), value.to_owned());
        }
        reports.extend(Some(report).filter(|report| !report.0.is_empty()));
    }
    if output.status == 0 && reports.len() == names.len() {
        return Ok(reports);
    }
    // In a chroot, `show` prints nothing and succeeds.
    let problem = if is_booted(host)? {
        Problem::new("`systemctl show` did not report on every unit")
    } else {
        Problem::certain("systemd is not running")
            .help("in a container or chroot, pass `--root /` to only enable and disable services")
    };
    Err(Problem { output: output.errors.lines().map(str::to_owned).collect(), ..problem })
}

fn ask_is_enabled(host: &Host, units: Vec<&mut Unit>) -> Result<()> {
    let mut rest = units.into_iter();
    while !rest.as_slice().is_empty() {
        let names = rest.as_slice().iter().map(|unit| unit.name.full());
        let output = host.query(&command(host, "is-enabled").args(names))?;
        for (word, unit) in output.text.lines().zip(&mut rest) {
            unit.install = install(word);
        }
        // Before version 253, it gives up at the first missing unit.
        if rest.next().is_some_and(|unit| output.status != 1 || !unit.files.is_empty()) {
            return Err(output.failure());
        }
    }
    Ok(())
}

/// See the table "is-enabled output" in `systemctl(1)`.
fn install(word: &str) -> Install {
    match word {
        "enabled" => Install::Enabled,
        // Links in `/run` are gone at the next boot.
        "disabled" | "enabled-runtime" | "linked" | "linked-runtime" | "bad" => Install::Disabled,
        "masked" | "masked-runtime" => Install::Masked,
        "not-found" => Install::Missing,
        "" => Install::Fixed("static".into()),
        _ => Install::Fixed(word.into()),
    }
}

impl Report {
    /// Returns an empty string for a property that this kind of unit does not have.
    pub(super) fn get(&self, key: &str) -> &str {
        self.0.get(key).map_or("", String::as_str)
    }

    pub(super) fn has_job(&self) -> bool {
        !matches!(self.get("Job"), "" | "0")
    }

    pub(super) fn activity(&self) -> Activity {
        match self.get("ActiveState") {
            "active" | "reloading" | "refreshing" => Activity::Running,
            "inactive" | "failed" => Activity::Stopped,
            "activating" if !self.get("SubState").starts_with("auto-restart") => Activity::Starting,
            _ => Activity::Ending,
        }
    }

    fn unit(&self, disk: &Files, name: &Name) -> Result<Unit> {
        let drop_ins = self.list("DropInPaths");
        let files = self.0.get("FragmentPath").into_iter().chain(&drop_ins);
        let files = files.filter(|path| !path.is_empty());
        let started_at = self.get("InactiveExitTimestampMonotonic").parse().ok();
        let is_ours =
            env::var("INVOCATION_ID").is_ok_and(|id| Some(&id) == self.0.get("InvocationID"));
        Ok(Unit {
            name: self.0.get("Id").map_or_else(|| name.clone(), |id| Name::new(id)),
            names: self.names(&["Names"]),
            activity: self.activity(),
            install: match self.get("LoadState") {
                state @ ("not-found" | "masked") => install(state),
                _ => install(self.get("UnitFileState")),
            },
            started_at: started_at.map(Duration::from_micros),
            waits_for_us: is_ours && self.activity() == Activity::Starting,
            kills_us: (is_ours && matches!(self.get("KillMode"), "control-group" | "mixed"))
                .then_some("set `KillMode=process` in the unit, and run `systemctl daemon-reload`"),
            definition: self.definition(),
            files: files.map(|path| Ok(disk.target(path.as_ref())?.path)).collect::<Result<_>>()?,
            is_outdated: self.get("NeedDaemonReload") == "yes",
            dependents: self.names(&["RequiredBy", "BoundBy", "ConsistsOf"]),
        })
    }

    fn definition(&self) -> Definition {
        Definition {
            is_oneshot: self.get("Type") == "oneshot" && self.get("RemainAfterExit") == "no",
            cannot_reload: self.get("CanReload") == "no",
            dependencies: self.names(&["Wants", "Requires", "BindsTo"]),
            conflicts: self.names(&["Conflicts", "ConflictedBy"]),
        }
    }

    fn names(&self, keys: &[&str]) -> Vec<Name> {
        keys.iter().flat_map(|key| self.list(key)).map(|name| Name::new(&name)).collect()
    }

    /// Elements with a backslash come in quotes.
    fn list(&self, key: &str) -> Vec<String> {
        let words = self.get(key).split_whitespace();
        words.map(|word| word.trim_matches('"').replace(r"\\", r"\")).collect()
    }
}
