//! Compares two revisions of plain settings. Each revision has its own environments.
//!
//! A new environment is compared with its files that existed before, which is usually just its base. So the
//! diff shows what it overrides. For a removed environment, the diff shows only the name.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::{Changes, DiffSide, Files, OldAndNew};
use strata_lookup::Facts;
use strata_repository::diff::SiteInputs;
use strata_repository::{DiffRequest, Settings, Sides, SiteDiff};
use strata_site::diff::Kind;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::{HostId, host_name};

use super::account::ChangedFiles;
use super::pairing::{EnvironmentIndex, EnvironmentPair, layers_of, pair_environments};
use crate::conventions::helm;
use crate::conventions::helm::chart::{dependencies_of, files_of};
use crate::environments::guess::Base;
use crate::environments::{EnvironmentTable, PlainSite, SiteFiles};
use crate::parsed::ParsedFiles;
use crate::settings::EnvironmentTables;
use crate::{Convention, files_of_environment, host_of_environment, probe, stacking};

/// Selects the environments to compare among those of both revisions.
type Selector<'s> = &'s dyn Fn(Vec<Facts>) -> Result<Vec<Facts>, Diagnostics>;

/// The chosen environments, ready to be compared.
#[derive(Default)]
struct ComparedHosts {
    /// Each environment with the layers that it has on each side. Both lists have the same order.
    hosts: OldAndNew<Vec<Facts>>,
    /// The environments that were added or removed.
    one_sided: Vec<(HostId, Kind)>,
}

impl PlainSite {
    /// Compares the chosen environments.
    pub(crate) fn compare(
        &self,
        settings: &Settings,
        sides: &Sides,
        bases: &OldAndNew<Vec<Base>>,
        select: Selector<'_>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let files = sides.files();
        let old_hosts = self.hosts_in_revision(sides, DiffSide::Old, &bases.old)?;
        let new_hosts = self.hosts_in_revision(sides, DiffSide::New, &bases.new)?;
        let mut pairs = pair_environments(&old_hosts, &new_hosts, &files);
        pairs.extend(self.changed_bases(bases, &pairs, &files));
        let mut chosen = select(pairs.iter().map(|pair| pair.host.clone()).collect())?;
        let mut inputs = SiteInputs::default();
        if self.tables.is_empty() {
            let changed: Vec<_> =
                sides.changes.changed.iter().filter(|path| has_values(path)).collect();
            let new_files = SiteFiles { files: &*files.new, top: "." };
            for idle in chosen.extract_if(.., |host| is_idle_chart(host, &files, &changed)) {
                // A changed file that nothing reads may still be for this chart, so the chart's keys count as inputs.
                if !changed.is_empty() {
                    let keys = new_files.root_keys(&layers_of(&idle), Some(Convention::Helm));
                    inputs.keys.extend(keys);
                }
            }
        }

        let compared = ComparedHosts::new(&chosen, &pairs, &*files.old);
        let all_hosts = OldAndNew { old: old_hosts, new: new_hosts };
        let OldAndNew { old, new } = self.read_fleets(sides, &compared.hosts, &all_hosts);

        let names: Vec<_> = chosen.iter().map(host_name).collect();
        let mut ledger = sides.ledger(&names, request);
        let fleets = OldAndNew { old: &*old, new: &*new };
        let changed_files = ChangedFiles::new(&pairs, fleets, &files, &sides.changes);
        changed_files.account_for_all(self, settings, &mut ledger);
        let diff = super::diff(fleets, &compared.one_sided, ledger, request.wanted_keys());
        let mut notes = Vec::new();
        let mut changes = diff.groups.iter().flat_map(|group| &group.changes);
        if changes.any(|change| change.edit.doubt.is_some()) {
            let message =
                format!("the guess cannot place some `values` files; {}", stacking::SETTLING);
            notes.push(Diagnostic::info("diff-assumed", message));
        }
        Ok(SiteDiff { notes, inputs, ..SiteDiff::of_fleets(diff, OldAndNew { old, new }) })
    }

    /// Reads the compared environments in each revision. The old one takes the unchanged files from the new one.
    fn read_fleets(
        &self,
        sides: &Sides,
        compared: &OldAndNew<Vec<Facts>>,
        all: &OldAndNew<Vec<Facts>>,
    ) -> OldAndNew<Arc<LayeredFleet>> {
        let files = sides.files();
        let sources = Arc::default();
        let read = |side: DiffSide, parsed: &mut ParsedFiles| {
            let mut reading = Reading::new(Arc::clone(&files[side]), Arc::clone(&sources));
            reading.site_hosts = all[side][..].into();
            let is_guess = self.tables.is_empty() && tables_in(sides, side).is_empty();
            Arc::new(crate::fleet_of(&reading, &compared[side][..].into(), is_guess, parsed))
        };
        let mut parsed = ParsedFiles::default();
        let new = read(DiffSide::New, &mut parsed);
        let changed: BTreeSet<_> = sides.changes.changed.iter().collect();
        parsed.retain(|path| {
            // A link may lead to another file in each revision, so its target must be the same too.
            let identity = files.new.identity(path);
            identity == files.old.identity(path) && !changed.contains(&identity)
        });
        OldAndNew { old: read(DiffSide::Old, &mut parsed), new }
    }

    /// Finds the environments of a revision. If its own site file lists any, it uses that list.
    fn hosts_in_revision(
        &self,
        sides: &Sides,
        side: DiffSide,
        bases: &[Base],
    ) -> Result<Vec<Facts>, Diagnostics> {
        let revisions = &sides.files();
        let files = &*revisions[side];
        let tables = tables_in(sides, side);
        if !tables.is_empty() {
            let (hosts, _) = Self { tables, ..self.clone() }.hosts(files)?;
            return Ok(hosts);
        }
        let mut hosts =
            if self.tables.is_empty() { self.hosts_on(bases) } else { self.hosts(files)?.0 };
        // The tables were not written for this revision, so a file that only the other one has is not an error.
        let is_only_in_other =
            |file: &str| !files.exists(file) && revisions[side.other()].exists(file);
        // Keep an environment if the revision has its own file, the last layer. In a table, that may be shared and ignored by git.
        hosts.retain(|host| match files_of_environment(host).last() {
            Some(own_file) if self.tables.is_empty() => {
                is_in_revision(own_file, files, &sides.changes)
            }
            Some(own_file) => !is_only_in_other(own_file),
            None => false,
        });
        for host in &mut hosts {
            let mut layers = layers_of(host);
            let count = layers.len();
            layers.retain(|layer| !is_only_in_other(layer));
            if layers.len() < count {
                *host = with_layers(host, &layers);
            }
        }
        Ok(hosts)
    }
}

fn tables_in(sides: &Sides, side: DiffSide) -> Vec<EnvironmentTable> {
    sides.settings[side].as_ref().map_or_default(EnvironmentTables::of)
}

/// Whether a guessed environment is only the defaults of a chart, and none of the `changed` files is for that chart.
///
/// The real values of such a chart are somewhere else. So the diff must not count it as an unchanged environment.
fn is_idle_chart(host: &Facts, files: &OldAndNew<Arc<dyn Files>>, changed: &[&String]) -> bool {
    let [base] = files_of_environment(host)[..] else { return false };
    let Some(chart) = helm::chart_of(base, &*files.new) else { return false };
    if !probe::is_unchanged(files, base) {
        return false;
    }
    if changed.is_empty() {
        return true;
    }
    let identity = files.new.identity(chart);
    if changed.iter().any(|path| Path::new(path).starts_with(&identity)) {
        return false;
    }
    // A subchart may be outside the chart's directory, so check its files too. If one is broken, the diff must show that.
    let Ok(dependencies) = dependencies_of(chart, &*files.new, &SourceMap::default()) else {
        return false;
    };
    !files_of(&dependencies).iter().any(|file| changed.contains(&&files.new.identity(file)))
}

fn has_values(path: &str) -> bool {
    helm::is_values_file(path) || path.ends_with(helm::SCHEMA_FILE)
}

/// Returns an environment with other files, and with the same name and variables.
fn with_layers(host: &Facts, layers: &[String]) -> Facts {
    let files = host_of_environment(host_name(host), layers).values;
    let mut changed = host.clone();
    changed.values =
        host.values.map_values(|_, fact| files.get(fact.key).unwrap_or(&fact.value).clone());
    changed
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
        self.hosts.old.push(with_layers(host, old_layers));
        self.hosts.new.push(with_layers(host, new_layers));
    }
}
