//! Writes the commands that `strata diff --to-plan` prints: the runs of playbooks that show a diff on the real hosts.
//!
//! An example is `ansible-playbook site.yml -i live --check --diff --limit web1,web2`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use strata_diagnostics::shell;
use strata_files::path::from_directory;
use strata_repository::diff::PlanCommand;
use strata_site::records::{list as list_of, record};
use strata_value::Value;

use super::{HostChanges, Side};

/// One run of `ansible-playbook`. Its paths start at Strata's working directory.
pub(super) struct PlaybookRun {
    /// Where Ansible runs.
    directory: String,
    playbook: String,
    /// The sources for `-i`. There are none if `ansible.cfg` names them.
    inventory: Vec<String>,
    /// The `NAME=VALUE` for `-e`, if a play such as `hosts: app_{{ stage }}` needs one to select the hosts.
    extra_variable: Option<String>,
    /// The hosts and groups for `--limit`.
    limit: Vec<String>,
}

/// The length at which a `--limit` is split. Linux takes 128 KiB for one argument, and a whole line may be the argument of `sh -c`.
const MAX_LIMIT_BYTES: usize = 30_000;

/// Lists a run for each playbook with a play or a role that changes for some host, limited to those hosts.
pub(super) fn runs_for(side: &Side<'_>, of_hosts: &[HostChanges]) -> Vec<PlaybookRun> {
    let project = &side.form.project;
    let mut limits: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (of_host, position) in of_hosts.iter().zip(&side.form.positions) {
        let Some(position) = *position else { continue };
        let Some(values) = side.values_at(position) else { continue };
        let mut scopes = of_host.scopes.clone();
        if of_host.is_of_all_scopes {
            scopes.extend(values.scopes());
        }
        for scope in scopes {
            let run = (
                project.sources_of(position),
                project.playbook_of(scope),
                project.extra_variable(position, scope),
            );
            limits.entry(run).or_default().insert(project.hosts()[position].limit.clone());
        }
    }
    let directory = project.layout().directory;
    let mut runs = Vec::new();
    for ((inventory, playbook, extra_variable), limit) in limits {
        for limit in in_parts(limit) {
            runs.push(PlaybookRun {
                directory: directory.clone(),
                playbook: playbook.to_owned(),
                inventory: inventory.to_vec(),
                extra_variable: extra_variable.clone(),
                limit,
            });
        }
    }
    runs
}

/// Splits the names of hosts into lists that each fit into one `--limit`.
fn in_parts(names: BTreeSet<String>) -> Vec<Vec<String>> {
    let mut parts = Vec::new();
    let mut part = Vec::new();
    let mut bytes = 0;
    for name in names {
        bytes += name.len() + 1;
        part.push(name);
        if bytes > MAX_LIMIT_BYTES {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
    }
    if !part.is_empty() {
        parts.push(part);
    }
    parts
}

impl PlaybookRun {
    /// Returns the command for a shell and for JSON. `given` are the user's own arguments of `-e`.
    pub(super) fn command(&self, given: &[String]) -> PlanCommand {
        PlanCommand { line: self.line(given), record: self.record() }
    }

    fn line(&self, given: &[String]) -> String {
        let mut command =
            format!("ansible-playbook {}", shell::word(&self.path_in(&self.playbook)));
        for source in &self.inventory {
            let _ = write!(command, " -i {}", shell::word(&self.path_in(source)));
        }
        for variable in self.extra_variable.iter().chain(given) {
            let variable = match variable.strip_prefix('@') {
                Some(file) if !strata_files::path::is_absolute(file) => {
                    &format!("@{}", self.path_in(file))
                }
                _ => variable,
            };
            let _ = write!(command, " -e {}", shell::word(variable));
        }
        let limit: Vec<_> = self.limit.iter().map(|name| shell::word(name)).collect();
        let mut limit = limit.join(",");
        // Without a comma, Ansible would split a name at a colon or a space.
        if matches!(&self.limit[..], [name] if name.contains([':', ' '])) {
            limit.push(',');
        }
        // A value that starts with `-` would be taken for an option.
        let separator = if limit.trim_start_matches('\'').starts_with('-') { '=' } else { ' ' };
        let _ = write!(command, " --check --diff --limit{separator}{limit}");
        if self.directory == "." {
            command
        } else {
            format!("({} && {command})", shell::change_to(&self.directory))
        }
    }

    /// Rewrites a path to start at the directory where Ansible runs. A leading `./` keeps it from looking like an option.
    fn path_in(&self, path: &str) -> String {
        let path = from_directory(&self.directory, path);
        if path.starts_with('-') { format!("./{path}") } else { path }
    }

    /// Returns the parts of the command, for JSON.
    fn record(&self) -> Value {
        let inventory = self.inventory.iter().map(|source| Value::string(self.path_in(source)));
        record([
            ("directory", Value::string(&self.directory)),
            ("playbook", Value::string(self.path_in(&self.playbook))),
            ("inventory", list_of(inventory)),
            ("extra_variable", self.extra_variable.as_ref().map_or(Value::NULL, Value::string)),
            ("limit", list_of(self.limit.iter().map(Value::string))),
        ])
    }
}
