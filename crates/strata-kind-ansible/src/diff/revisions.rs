//! Reads two revisions of an Ansible project for `strata diff`, and passes them to [`super::diff`].
//!
//! Each revision has its own inventories, so the diff covers the hosts of both. A *layout* says where the inventories
//! and the playbooks of a project are.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_ansible::{Layout, Project};
use strata_diagnostics::Diagnostics;
use strata_files::{DiffSide, OldAndNew};
use strata_lookup::Facts;
use strata_repository::diff::Plans;
use strata_repository::{DiffRequest, OpenSite, Sides, SiteDiff, with_notes};
use strata_site::diff::{Diff, Kind};
use strata_site::layers::Reading;
use strata_site::model::State;
use strata_site::{host_name, parallel};

use super::files::changed_files;
use crate::fleet::AnsibleForm;
use crate::settings::AnsibleSettings;
use crate::site::{AnsibleSite, in_inventory, note_of_guess};
use crate::{fleet_of, hosts_of, position_of, read_project};

impl AnsibleSite {
    /// Compares the selected hosts in two revisions.
    pub(crate) fn compare(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let readings = sides.files().map(|files| Reading::new(files, Arc::default()));
        let files = Arc::new(changed_files(&sides.changes, &readings.new.files.identity(".")));
        // A revision follows its own site file, if that has the table.
        let [old_layout, new_layout] = DiffSide::BOTH.map(|side| {
            let own = sides.settings[side].as_ref().and_then(AnsibleSettings::layout_in);
            let layout = self.completed(own.as_ref().unwrap_or(&self.layout), site);
            layout.map(|layout| Layout { changes: Some(Arc::clone(&files)), ..layout })
        });
        let layouts = [(old_layout?, &readings.old), (new_layout?, &readings.new)];
        let mut projects =
            parallel::map_deep(&layouts, |(layout, reading)| read_project(layout, reading));
        let mut new = projects.pop().expect("there is a project for each side");
        let old = projects.pop().expect("there is a project for each side");
        // A broken file may no longer look like an inventory or a playbook. To report its error, read it as one anyway.
        let lost = new.inputs_lost_since(&old);
        if !lost.is_empty() {
            let [_, (mut layout, reading)] = layouts;
            layout.known = lost;
            new = read_project(&layout, reading);
        }

        let all = hosts_of_both(&old, &new);
        // A new error shows as a change of the old hosts. If there are none, or they fail too, the command must fail.
        if (all.is_empty() || old.errors().has_errors()) && new.errors().has_errors() {
            return Err(with_notes(new.errors().clone(), &readings.new.sources));
        }
        if !new.errors().has_errors() {
            self.check_selection(&new).or_else(|_| self.check_selection(&old))?;
        }
        let hosts = site.selected(&in_inventory(all, site.environment())?.into())?;
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let ledger = sides.ledger(&names, request);
        site.warn(note_of_guess(site, &new));

        let fleets = OldAndNew {
            old: Arc::new(fleet_of(old, &self.selection, &readings.old, &hosts)),
            new: Arc::new(fleet_of(new, &self.selection, &readings.new, &hosts)),
        };
        let (diff, runs) = super::diff(fleets.as_ref().map(Arc::as_ref), &files, ledger, request);
        // These notes say what Strata has assumed. They matter only if something differs.
        let mut notes = Vec::new();
        if !diff.is_empty()
            && let Some(form) = fleets.new.form::<AnsibleForm>()
        {
            notes.extend(form.project.note_of_encrypted_files());
            notes.extend(form.project.notes());
        }
        let extra_variables = &site.options.tree.extra_vars;
        let plans = Plans {
            commands: runs.iter().map(|run| run.command(extra_variables)).collect(),
            unplanned: broken_files(&diff),
            hint_for_unplanned: "`strata diff` shows the error",
            ..Plans::default()
        };
        Ok(SiteDiff { notes, plans, ..SiteDiff::of_fleets(diff, fleets) })
    }
}

/// Lists the hosts of the new side, and then the retired ones.
fn hosts_of_both(old: &Project, new: &Project) -> Vec<Facts> {
    let mut hosts = hosts_of(new);
    hosts.extend(hosts_of(old).into_iter().filter(|host| position_of(new, host).is_none()));
    hosts
}

/// Lists the files with a new error. Strata cannot tell which plays or values they were meant to have.
fn broken_files(diff: &Diff) -> BTreeSet<String> {
    let mut files = BTreeSet::new();
    for remainder in diff.remainders.iter().filter(|remainder| remainder.is_error()) {
        files.insert(remainder.subject.clone());
    }
    for change in diff.groups.iter().flat_map(|group| &group.changes) {
        if let (Kind::Fails | Kind::StillFails, State::Failed(error)) =
            (change.edit.kind, &change.edit.new)
        {
            files.extend(error.location.as_ref().map(|location| location.file.clone()));
        }
    }
    files
}
