//! Compares two revisions of plain settings. Each revision has its own environments.
//!
//! A new environment is compared with its files that existed before, which is usually just its base. So the
//! diff shows what it overrides. For a removed environment, the diff shows only the name.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::{Changes, Files, OldAndNew};
use strata_hiera::Facts;
use strata_site::diff::{DiffPaths, Gap, Kind, Ledger};
use strata_site::layered::{LayeredFleet, Reading, files_of_environment, host_of_environment};
use strata_site::{AnyFleet, HostId, host_name};

use super::PlainSite;
use super::account::ChangedFiles;
use super::pairing::{EnvironmentIndex, EnvironmentPair, pair_environments};
use crate::{Comparison, Settings, Sides};

/// Says which environments to compare.
#[derive(Clone, Copy)]
pub(super) enum EnvironmentChoice<'c> {
    /// These environments of the working tree, in this order.
    Exactly(&'c [Facts]),
    /// The environments that this function selects from both revisions.
    By(&'c dyn Fn(Vec<Facts>) -> Result<Vec<Facts>, Diagnostics>),
}

/// The chosen environments, ready to be compared.
#[derive(Default)]
struct ComparedHosts {
    /// Each environment with the layers that it has on each side. Both lists have the same order.
    hosts: OldAndNew<Vec<Facts>>,
    /// The environments that were added or removed.
    one_sided: Vec<(HostId, Kind)>,
}

impl PlainSite {
    /// Compares the chosen environments. `is_wanted` selects the keys.
    pub(super) fn compare(
        &self,
        settings: &Settings,
        sides: &Sides,
        choice: EnvironmentChoice<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
        paths: DiffPaths<'_>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let files = OldAndNew::from(sides.files());
        let old_hosts = self.hosts_in_revision(&*files.old, settings, &sides.changes)?;
        let new_hosts = self.hosts_in_revision(&*files.new, settings, &sides.changes)?;
        let pairs = pair_environments(&old_hosts, &new_hosts, &files);
        let chosen = match choice {
            EnvironmentChoice::Exactly(hosts) => hosts.to_vec(),
            EnvironmentChoice::By(select) => {
                select(pairs.iter().map(|pair| pair.host.clone()).collect())?
            }
        };

        let compared = ComparedHosts::new(&chosen, &pairs, &*files.old);
        let old = self.fleet(&files.old, &compared.hosts.old);
        let new = self.fleet(&files.new, &compared.hosts.new);

        let names: Vec<_> = chosen.iter().map(host_name).collect();
        let mut ledger = Ledger::of_changes(&sides.changes, &names).only_at(paths);
        ChangedFiles::new(&pairs, &files, &sides.changes).account_for_all(
            self,
            settings,
            &mut ledger,
        );
        if let EnvironmentChoice::Exactly(_) = choice {
            // The caller has chosen from the working tree, so it could not choose these environments.
            for pair in &pairs {
                if pair.is_only_in_history() {
                    ledger.add_gap(Gap::NewHost, host_name(&pair.host));
                }
            }
        }
        let diff = old.diff_environments(&new, &compared.one_sided, ledger, is_wanted);
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }

    fn fleet(&self, files: &Arc<dyn Files>, hosts: &[Facts]) -> Arc<LayeredFleet> {
        let reading = Reading::new(Arc::clone(files), Arc::default());
        Arc::new(LayeredFleet::new(&self.project, &reading, &hosts.into()))
    }

    /// Finds the environments of a revision. If its own site file lists any, it uses that list.
    fn hosts_in_revision(
        &self,
        files: &dyn Files,
        settings: &Settings,
        changes: &Changes,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let tables = settings.in_version(files).map(|own| own.environments).unwrap_or_default();
        if !tables.is_empty() {
            let (hosts, _) = Self { tables, ..self.clone() }.hosts(files)?;
            return Ok(hosts);
        }
        let (mut hosts, _) = self.hosts(files)?;
        // The last layer is the environment's own file.
        hosts.retain(|host| match files_of_environment(host).last() {
            Some(own_file) => is_in_revision(own_file, files, changes),
            None => false,
        });
        Ok(hosts)
    }
}

/// Whether a file belongs to a revision.
///
/// It is not enough that it exists. Both revisions take the files that git ignores from the disk, such as a
/// developer's `config/local.json`.
fn is_in_revision(file: &str, files: &dyn Files, changes: &Changes) -> bool {
    let contains_file =
        |untracked: &String| Path::new(&files.identity(file)).starts_with(untracked);
    files.exists(file) && !changes.untracked.iter().any(contains_file)
}

impl ComparedHosts {
    fn new(chosen: &[Facts], pairs: &[EnvironmentPair], old_files: &dyn Files) -> Self {
        let index = EnvironmentIndex::of(pairs.iter().map(|pair| &pair.host));
        let mut compared = Self::default();
        for (id, host) in (0..).zip(chosen) {
            let Some(position) = index.find(host) else {
                compared.push(host, &[], &[]);
                continue;
            };
            match &pairs[position].layers {
                OldAndNew { old: Some(old), new: Some(new) } => compared.push(host, old, new),
                OldAndNew { old: None, new: Some(new) } => {
                    compared.one_sided.push((id, Kind::Added));
                    let existing: Vec<_> =
                        new.iter().filter(|file| old_files.exists(file)).cloned().collect();
                    compared.push(host, &existing, new);
                }
                OldAndNew { new: None, .. } => {
                    compared.one_sided.push((id, Kind::Removed));
                    compared.push(host, &[], &[]);
                }
            }
        }
        compared
    }

    fn push(&mut self, host: &Facts, old_layers: &[String], new_layers: &[String]) {
        self.hosts.old.push(host_of_environment(host_name(host), old_layers));
        self.hosts.new.push(host_of_environment(host_name(host), new_layers));
    }
}
