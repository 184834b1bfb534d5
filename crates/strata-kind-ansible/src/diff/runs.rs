//! Chooses the playbooks that show a diff on the real hosts.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_ansible::ScopeId;

use super::{HostChanges, Side};

/// One run of `ansible-playbook`. Its paths are those of the project's files.
#[derive(Debug)]
pub struct PlaybookRun {
    /// Where Ansible runs.
    pub directory: String,
    /// The playbook.
    pub playbook: String,
    /// The sources for `-i`. There are none if `ansible.cfg` names them.
    pub inventory: Vec<String>,
    /// The `NAME=VALUE` for `-e`, if a pattern needs one to have the hosts.
    pub extra_variable: Option<String>,
    /// The hosts and groups for `--limit`.
    pub limit: BTreeSet<String>,
}

/// A changed variable needs the playbooks whose tasks or templates name it. If none does, it needs all of its host.
pub(super) fn runs_for(side: &Side<'_>, of_hosts: &[HostChanges]) -> Vec<PlaybookRun> {
    let project = &side.form.project;
    let mut readers = HashMap::new();
    let mut limits: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (of_host, position) in of_hosts.iter().zip(&side.form.positions) {
        let Some((position, values)) =
            position.and_then(|position| Some((position, side.values_at(position)?)))
        else {
            continue;
        };
        let mut scopes: BTreeSet<ScopeId> = BTreeSet::new();
        for scope in values.scopes() {
            for &key in &of_host.keys {
                if *readers
                    .entry((scope, key))
                    .or_insert_with(|| side.reach.may_read(scope, &key.to_string()))
                {
                    scopes.insert(scope);
                }
            }
        }
        if of_host.is_of_all_scopes || scopes.is_empty() && !of_host.keys.is_empty() {
            scopes.extend(values.scopes());
        }
        for scope in scopes.union(&of_host.scopes) {
            let run = (
                project.sources_of(position),
                project.playbook_of(*scope),
                project.extra_variable(position, *scope),
            );
            limits.entry(run).or_default().insert(project.hosts()[position].limit.clone());
        }
    }
    let directory = project.layout().directory;
    let mut runs = Vec::new();
    for ((inventory, playbook, extra_variable), limit) in limits {
        runs.push(PlaybookRun {
            directory: directory.clone(),
            playbook: playbook.to_owned(),
            inventory: inventory.to_vec(),
            extra_variable,
            limit,
        });
    }
    runs
}
