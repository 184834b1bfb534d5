//! Decides which hosts a change reaches, from what the tasks of each host read and do.
//!
//! `strata-ansible` compares the tasks of a host, and names the *causes* of their differences: changed files, and inputs
//! such as `groups`. This file turns each cause into a change of the host, and tells the ledger how far the host was
//! compared. The *identity* of a file is its path with all links resolved. A *scope* is one play, or one use of a role.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_ansible::{ChangedFiles, Comparison, RunChanges, Selection, fits};
use strata_files::OldAndNew;
use strata_files::path::from_directory;
use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::{Change, Gap, Kind, Ledger, WHOLE_HOST};
use strata_site::model::{HostId, parallel};
use strata_value::Key;

use super::{HostChanges, Side, named_change};
use crate::{hosts_of, position_of};

/// Compares the tasks of all hosts of the new project, selected or not. The result is in the order of that project.
///
/// One host may read what another's tasks set, through `hostvars`. So this repeats until no further such variable differs.
pub(super) fn compare_tasks(
    sides: &OldAndNew<Side<'_>>,
    comparison: &Comparison<'_>,
    of_hosts: &[HostChanges],
) -> Vec<RunChanges> {
    let hosts: Vec<_> = hosts_of(&sides.new.form.project).into_iter().enumerate().collect();
    loop {
        let runs = parallel::map_deep(&hosts, |(position, host)| {
            let Some(new) = sides.new.values_at(*position) else { return RunChanges::default() };
            let old_position = position_of(&sides.old.form.project, host);
            let Some(old) = old_position.and_then(|position| sides.old.values_at(position)) else {
                return comparison.of_new_host(new);
            };
            let mut keys = BTreeSet::new();
            if let Some(&id) = sides.new.hosts.get(position) {
                keys.extend(of_hosts[id as usize].keys.iter().map(Key::to_string));
            }
            comparison.of_host(OldAndNew { old, new }, &keys)
        });
        if !comparison.share_facts(runs.iter()) {
            return runs;
        }
    }
}

/// Adds the causes to the changes of each host.
pub(super) struct Reach<'r, 'f> {
    pub sides: &'r OldAndNew<Side<'f>>,
    pub files: &'r ChangedFiles,
    /// The variables that some play reads, if only a run can tell the hosts of that play.
    pub read_by_unplaced: Vec<String>,
    /// Whether to list the changed files of each host. If not, as with `--key` or `--role`, they are gaps.
    pub shows_files: bool,
}

impl Reach<'_, '_> {
    /// Adds the causes in `run` to the changes `found` for a host, and closes the host in the ledger.
    pub(super) fn add(
        &self,
        host: HostId,
        run: &RunChanges,
        found: &mut HostChanges,
        ledger: &mut Ledger<'_>,
    ) {
        // Each cause has its change, and an identity if it is a file.
        let mut causes = Vec::new();
        for (cause, effect) in &run.causes {
            let mut change = self.change_of(&cause.name, cause.identity.as_deref());
            change.edit.doubt.clone_from(&effect.doubt);
            change.scopes.clone_from(&effect.scopes);
            // A changed playbook need not name itself as its scope.
            change.scopes.remove(&cause.name);
            causes.push((cause.identity.as_deref(), change));
        }
        // A variable such as `ansible_user` changes how any task runs, and so affects all scopes of the host.
        found.is_of_all_scopes |=
            found.keys.iter().any(|key| key.to_string().starts_with("ansible_"));
        let mut evidence = self.evidence(run, found);
        let encrypted = self.encrypted_files_of(host);
        if !encrypted.is_empty() {
            // An encrypted file may set any variable, so drop the doubtful changes, and add one for that file.
            causes.retain(|(_, change)| change.edit.doubt.is_none());
            found.changes.retain(|change| change.edit.doubt.is_none());
            found.is_of_all_scopes = true;
            if !matches!(evidence, HostEvidence::Values) {
                evidence = HostEvidence::UnknownEffect;
            }
        }
        for identity in encrypted {
            let path = from_directory(&self.sides.new.fleet.files.identity("."), identity);
            let mut change = self.change_of(&path, Some(identity));
            change.edit.doubt = Some("it is encrypted".to_owned());
            causes.push((Some(identity), change));
        }
        found.scopes.extend(&run.scopes);
        if !self.shows_files {
            for identity in causes.iter().filter_map(|(identity, _)| *identity) {
                ledger.leave_open(identity, Gap::OTHER_FILE);
            }
            return ledger.close_host(host);
        }
        found.changes.extend(causes.into_iter().map(|(_, change)| change));
        ledger.close_host_with(host, evidence);
    }

    /// Says what the changed values of a host do: they count as changes, have an unknown effect, or have none.
    fn evidence(&self, run: &RunChanges, found: &HostChanges) -> HostEvidence {
        let is_of_host =
            |change: &Change| change.edit.key == WHOLE_HOST || change.edit.kind == Kind::Fails;
        // Without a playbook, the values are all that there is to compare.
        let has_plays = self.sides.new.form.project.has_scope(&Selection::default());
        if run.is_certain
            || found.is_of_all_scopes
            || !has_plays
            || found.changes.iter().any(is_of_host)
        {
            return HostEvidence::Values;
        }
        let may_be_read =
            |key: &Key| self.read_by_unplaced.iter().any(|name| fits(name, &key.to_string()));
        if run.has_differences || !run.has_tasks || found.keys.iter().any(may_be_read) {
            return HostEvidence::UnknownEffect;
        }
        let idle_keys = found.changes.iter().map(|change| change.edit.key.clone());
        HostEvidence::Catalogs { idle_keys: Arc::new(idle_keys.collect()) }
    }

    /// Lists the identities of the changed files of Vault that a host loads in either revision, and that Strata cannot decrypt.
    fn encrypted_files_of(&self, host: HostId) -> BTreeSet<&str> {
        let values = self.sides.as_ref().map(|side| side.form.values_of(host));
        let (Some(old), Some(new)) = (values.old, values.new) else { return BTreeSet::new() };
        let layers = old.levels.iter().chain(&new.levels).map(|level| &level.layer);
        let encrypted = layers.filter(|layer| layer.is_encrypted);
        encrypted.filter_map(|layer| Some(self.files.get(&layer.file)?.identity.as_str())).collect()
    }

    /// Returns the change for a cause. Only a file, which has an `identity`, can be added or removed.
    fn change_of(&self, name: &str, identity: Option<&str>) -> Change {
        let exists = |side: &Side<'_>| identity.is_none_or(|file| side.fleet.files.exists(file));
        let kind = match (exists(&self.sides.old), exists(&self.sides.new)) {
            (false, true) => Kind::Added,
            (true, false) => Kind::Removed,
            _ => Kind::Changed,
        };
        named_change(name, kind)
    }
}
