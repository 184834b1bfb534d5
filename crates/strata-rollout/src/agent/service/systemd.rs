//! What an agent that is asked to stop needs to know about systemd.

use std::collections::HashMap;
use std::fs;
use std::process::{self, Command};

/// The programs that wait for a job of systemd. `service` and `deb-systemd-invoke` run the first.
const CLIENTS: [&str; 2] = ["systemctl", "systemd-run"];

pub(super) fn is_shutting_down() -> bool {
    systemctl(&["is-system-running"]).trim() == "stopping"
}

/// Returns the unit of this process, if it has failed or is still trying to start.
pub(super) fn ailing_unit() -> Option<String> {
    own_unit()
        .filter(|unit| matches!(systemctl(&["is-active", unit]).trim(), "failed" | "activating"))
}

pub(super) fn is_active() -> bool {
    own_unit().is_some_and(|unit| systemctl(&["is-active", &unit]).trim() == "active")
}

/// Whether a restart of this process's unit has yet to stop it. The job then becomes a `start`.
pub(super) fn is_restarting() -> bool {
    let Some(unit) = own_unit() else { return false };
    // For example `81 strata-agent.service restart running`.
    systemctl(&["list-jobs", "--no-legend", &unit]).split_whitespace().nth(2) == Some("restart")
}

fn own_unit() -> Option<String> {
    let groups = fs::read_to_string("/proc/self/cgroup").ok()?;
    let mut names = groups.lines().filter_map(|line| line.rsplit('/').next());
    names.find(|name| name.ends_with(".service")).map(str::to_owned)
}

/// The unit's state shows whether this has worked.
pub(super) fn start(unit: &str) {
    systemctl(&["start", unit]);
}

/// A unit that was stopped stays so.
pub(super) fn restart_own_unit(options: &[&str]) {
    if let Some(unit) = own_unit() {
        systemctl(&[options, &["try-restart", &unit]].concat());
    }
}

/// Returns the ids of the descendants of this process that talk to systemd (`proc_pid_stat(5)`).
pub(super) fn clients() -> Vec<String> {
    let mut children: HashMap<String, Vec<(String, bool)>> = HashMap::new();
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        // For example `12 (systemctl) S 7 …`, whose parent is 7.
        let stat = fs::read_to_string(entry.path().join("stat")).unwrap_or_default();
        if let Some((id, rest)) = stat.split_once(" (")
            && let Some((name, fields)) = rest.rsplit_once(") ")
            && let Some(parent) = fields.split(' ').nth(1)
        {
            children.entry(parent.into()).or_default().push((id.into(), CLIENTS.contains(&name)));
        }
    }
    let mut clients = Vec::new();
    let mut to_visit = vec![(process::id().to_string(), false)];
    while let Some((id, is_client)) = to_visit.pop() {
        to_visit.extend(children.remove(&id).unwrap_or_default());
        if is_client {
            clients.push(id);
        }
    }
    clients
}

/// Returns the output. Without an answer, the agent stops as it was asked to.
fn systemctl(arguments: &[&str]) -> String {
    let output = Command::new("systemctl").arg("--no-ask-password").args(arguments).output();
    output.map_or_default(|it| String::from_utf8_lossy(&it.stdout).into_owned())
}
