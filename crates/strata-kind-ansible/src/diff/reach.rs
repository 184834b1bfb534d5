//! Decides whom a change reaches, from what the tasks of each host read and do.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_ansible::{ChangedFiles, Comparison, RunChanges};
use strata_files::OldAndNew;
use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::{Change, Gap, Kind, Ledger, WHOLE_HOST};
use strata_site::model::{HostId, parallel};
use strata_value::Key;

use super::{HostChanges, Side, named_change};
use crate::{hosts_of, position_of};

/// Compares the tasks of all hosts of the new side, by position. One may set what another reads, so the diff needs all.
pub(super) fn compare_tasks(
    sides: &OldAndNew<Side<'_>>,
    comparison: &Comparison<'_>,
    of_hosts: &[HostChanges],
) -> Vec<RunChanges> {
    let hosts: Vec<_> = hosts_of(&sides.new.form.project).into_iter().enumerate().collect();
    loop {
        let runs = parallel::map_deep(&hosts, |(position, host)| {
            let Some(new) = sides.new.values_at(*position) else { return RunChanges::default() };
            let old =
                position_of(&sides.old.form.project, host).and_then(|it| sides.old.values_at(it));
            let Some(old) = old else { return comparison.of_new_host(new) };
            let found = sides.new.hosts.get(position).map(|host| &of_hosts[*host as usize]);
            let keys = found.iter().flat_map(|found| &found.keys).map(Key::to_string).collect();
            comparison.of_host(OldAndNew { old, new }, &keys)
        });
        if !comparison.share_facts(runs.iter()) {
            return runs;
        }
    }
}

/// Adds the files and the inputs that reach each host to its changes.
pub(super) struct Reach<'r, 'f> {
    pub sides: &'r OldAndNew<Side<'f>>,
    pub files: &'r ChangedFiles,
    /// The variables that the plays read whose hosts only a run can tell.
    pub read_by_unplaced: Vec<String>,
    /// Whether to list the changed files of each host. If not, as with `--key` or `--role`, they are gaps.
    pub shows_files: bool,
}

impl Reach<'_, '_> {
    pub(super) fn add(
        &self,
        host: HostId,
        run: &RunChanges,
        found: &mut HostChanges,
        ledger: &mut Ledger<'_>,
    ) {
        let mut lines = Vec::new();
        for (cause, effect) in &run.causes {
            let mut change = self.change_of(&cause.name, cause.identity.as_deref());
            change.edit.doubt.clone_from(&effect.doubt);
            // A playbook need not name itself.
            change
                .scopes
                .extend(effect.scopes.iter().filter(|scope| **scope != cause.name).cloned());
            lines.push((cause.identity.as_deref(), change));
        }
        // A variable such as `ansible_user` changes how any task runs, and an encrypted file may.
        found.is_of_all_scopes |=
            found.keys.iter().any(|key| key.to_string().starts_with("ansible_"));
        let mut evidence = self.evidence(run, found);
        let encrypted = self.encrypted_files_of(host);
        if !encrypted.is_empty() {
            // Its own doubt covers all others.
            lines.retain(|(_, change)| change.edit.doubt.is_none());
            found.changes.retain(|change| change.edit.doubt.is_none());
            found.is_of_all_scopes = true;
            if !matches!(evidence, HostEvidence::Values) {
                evidence = HostEvidence::UnknownEffect;
            }
        }
        for identity in encrypted {
            let mut change = self.change_of(&self.sides.new.path_of(identity), Some(identity));
            change.edit.doubt = Some("it is encrypted".to_owned());
            lines.push((Some(identity), change));
        }
        found.scopes.extend(&run.scopes);
        if !self.shows_files {
            for identity in lines.iter().filter_map(|(identity, _)| *identity) {
                ledger.leave_open(identity, Gap::OTHER_FILE);
            }
            return ledger.close_host(host);
        }
        found.changes.extend(lines.into_iter().map(|(_, change)| change));
        ledger.close_host_with(host, evidence);
    }

    fn evidence(&self, run: &RunChanges, found: &HostChanges) -> HostEvidence {
        let is_of_host =
            |change: &Change| change.edit.key == WHOLE_HOST || change.edit.kind == Kind::Fails;
        // Without a playbook, the values are all that there is to compare.
        let has_plays =
            self.sides.new.form.project.has_scope(&strata_ansible::Selection::default());
        if run.is_certain
            || found.is_of_all_scopes
            || !has_plays
            || found.changes.iter().any(is_of_host)
        {
            return HostEvidence::Values;
        }
        let may_be_read = |key: &Key| {
            self.read_by_unplaced.iter().any(|it| strata_ansible::fits(it, &key.to_string()))
        };
        if run.has_differences || !run.has_tasks || found.keys.iter().any(may_be_read) {
            return HostEvidence::UnknownEffect;
        }
        let idle_keys = found.changes.iter().map(|change| change.edit.key.clone());
        HostEvidence::Catalogs { idle_keys: Arc::new(idle_keys.collect()) }
    }

    /// Lists the identities of the changed files that a host loads in both revisions, and that either cannot decrypt.
    fn encrypted_files_of(&self, host: HostId) -> BTreeSet<&str> {
        let values = self.sides.as_ref().map(|side| side.form.values_of(host));
        let (Some(old), Some(new)) = (values.old, values.new) else { return BTreeSet::new() };
        let layers = old.levels.iter().chain(&new.levels).map(|level| &level.layer);
        let files =
            layers.filter(|layer| layer.is_encrypted).filter_map(|it| self.files.get(&it.file));
        files.map(|file| file.identity.as_str()).collect()
    }

    fn change_of(&self, name: &str, identity: Option<&str>) -> Change {
        let exists =
            self.sides.as_ref().map(|side| identity.is_none_or(|it| side.fleet.files.exists(it)));
        let kind = match (exists.old, exists.new) {
            (false, true) => Kind::Added,
            (true, false) => Kind::Removed,
            _ => Kind::Changed,
        };
        named_change(name, kind)
    }
}
