//! Compares two revisions of an Ansible project. Each has its own inventories, and so its own hosts.

use std::sync::Arc;

use strata_ansible::Project;
use strata_diagnostics::Diagnostics;
use strata_files::{Files, OldAndNew};
use strata_hiera::Facts;
use strata_kind_ansible::{AnsibleDiff, fleet_of, hosts_of, position_of, read_project};
use strata_site::diff::{Gap, Ledger};
use strata_site::layers::Reading;
use strata_site::{host_name, parallel};

use super::{AnsibleSite, in_inventory, note_of_guess};
use crate::compare::Wanted;
use crate::project::with_notes;
use crate::{Comparison, DiffRequest, SiteDiff, Workspace};

impl AnsibleSite {
    pub(super) fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let sides = site.sides(request)?;
        let readings =
            OldAndNew::from(sides.files().map(|files| Reading::new(files, Arc::default())));
        let layouts = [&readings.old, &readings.new]
            .map(|reading| (self.layout_in(site, &*reading.files), reading));
        let mut projects =
            parallel::map_deep(&layouts, |(layout, reading)| read_project(layout, reading));
        let mut new = projects.remove(1);
        let old = projects.remove(0);
        // A broken file may no longer look like an inventory or a playbook. It must still fail.
        let lost = new.inputs_lost_since(&old);
        if !lost.is_empty() {
            let [_, (mut layout, reading)] = layouts;
            layout.known = lost;
            new = read_project(&layout, reading);
        }

        let all = hosts_of_both(&old, &new);
        if all.is_empty() && new.errors().has_errors() {
            return Err(with_notes(new.errors().clone(), &readings.new.sources));
        }
        if !new.errors().has_errors() {
            self.check_selection(&new).or_else(|_| self.check_selection(&old))?;
        }
        let hosts = match request.hosts {
            Some(chosen) => Arc::clone(chosen),
            None => site.selected(&in_inventory(all.clone(), site.environment())?.into())?,
        };
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let mut ledger = Ledger::of_changes(&sides.changes, &names).only_at(request.paths);
        if request.hosts.is_some() {
            // The caller has chosen from the working tree's inventories, so it could not choose these.
            for host in &all {
                match position_of(&new, host) {
                    None => ledger.add_gap(Gap::NewHost, host_name(host)),
                    Some(position) if new.hosts()[position].is_implicit => {
                        ledger.add_gap(Gap::OtherHost, host_name(host));
                    }
                    Some(_) => {}
                }
            }
        }
        site.warn(note_of_guess(site, &new));

        let old = Arc::new(fleet_of(old, &self.selection, &readings.old, &hosts));
        let new = Arc::new(fleet_of(new, &self.selection, &readings.new, &hosts));
        let AnsibleDiff { diff, runs, .. } = strata_kind_ansible::diff(
            OldAndNew { old: &old, new: &new },
            ledger,
            keys,
            request.wants_runs,
        );
        sides.check()?;
        // The assumptions matter only to a result that rests on them.
        let notes = if diff.is_empty() { Vec::new() } else { new.notes() };
        Ok(SiteDiff {
            notes,
            runs,
            ..SiteDiff::of(Comparison { diff, fleets: [old, new], pair: None }, site, request)
        })
    }

    /// A revision follows its own site file, if that has the table.
    fn layout_in(&self, site: &Workspace, files: &dyn Files) -> strata_ansible::Layout {
        site.settings
            .in_version(files)
            .and_then(|own| own.ansible)
            .unwrap_or_else(|| self.layout.clone())
    }
}

/// Lists the hosts of the new side, and then the retired ones.
fn hosts_of_both(old: &Project, new: &Project) -> Vec<Facts> {
    let mut hosts = hosts_of(new);
    hosts.extend(hosts_of(old).into_iter().filter(|host| position_of(new, host).is_none()));
    hosts
}
