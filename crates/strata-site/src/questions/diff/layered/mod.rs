//! Compares two states of a layered project, or two of its hosts.
//!
//! A layered project is a manifest with its layers, a CCM document, or plain settings. This file has the entry
//! points. `files` accounts for the changed files, `comparison` compares the keys, and `resources` the catalogs.

mod ansible;
mod catalog_pair;
mod comparison;
mod files;
mod misnamed;
mod resources;
mod respelled;
mod subscriptions;

use std::sync::Arc;

use hashbrown::HashMap;
use strata_files::OldAndNew;

use crate::kinds::AnyFleet;
use crate::kinds::project::{DocumentForm, LayeredFleet};
use crate::kinds::settings::spelling::respelled;
use crate::model::diff::{Diff, DiffPaths, Gap, Kind, Ledger};
use crate::model::{HostId, Location};
pub use ansible::{AnsibleDiff, PlaybookRun};
use comparison::ProjectComparison;

/// Says which root keys to compare. With `None`, it is all of them, and the catalogs too.
type WantedKeys<'w> = Option<&'w dyn Fn(&str) -> bool>;

/// Says what kinds of file differ between two states of a layered project.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct ChangedFiles {
    /// Whether some changed file is not a layer.
    pub has_other_than_layers: bool,
    /// Whether some changed file is neither a layer nor HCL, so that an expression may read it.
    pub has_other_than_code: bool,
    /// Whether some changed file is HCL or the manifest.
    pub has_code: bool,
}

impl LayeredFleet {
    /// Compares each host with the host at the same position in `new`.
    ///
    /// Without `is_wanted`, it compares all root keys and the catalogs.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts.
    pub fn diff(
        &self,
        new: &Self,
        files: ChangedFiles,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        self.diff_files(new, files, Ledger::of_hosts(&(new as &dyn AnyFleet).names()), is_wanted)
    }

    /// Like [`Self::diff`], with a ledger in which the caller has accounted for what is not part of the project.
    pub fn diff_in(
        &self,
        new: &Self,
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        let compares_catalogs = is_wanted.is_none();
        let files = files::account(OldAndNew { old: self, new }, compares_catalogs, &mut ledger);
        let mut diff = self.diff_files(new, files, ledger, is_wanted);
        diff.remainders.extend(misnamed::new_errors(OldAndNew { old: self, new }));
        diff
    }

    /// Like [`Self::diff_in`], for plain settings. The caller has accounted for all files.
    ///
    /// `one_sided` lists the environments that are [new](Kind::Added) or [retired](Kind::Removed).
    pub fn diff_environments(
        &self,
        new: &Self,
        one_sided: &[(HostId, Kind)],
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        let fleets = OldAndNew { old: self, new };
        add_respelled_values(fleets, &mut ledger);
        let comparison = ProjectComparison { one_sided, ..ProjectComparison::new(fleets, None) };
        comparison.diff(ledger, is_wanted)
    }

    /// Like [`Self::diff`], for two hosts. The result has one host, whose id is 0.
    pub fn diff_hosts(&self, hosts: [HostId; 2], is_wanted: Option<&dyn Fn(&str) -> bool>) -> Diff {
        self.diff_hosts_at(hosts, is_wanted, DiffPaths::default())
    }

    /// Like [`Self::diff_hosts`], for some paths into the values.
    pub fn diff_hosts_at(
        &self,
        hosts: [HostId; 2],
        is_wanted: Option<&dyn Fn(&str) -> bool>,
        paths: DiffPaths<'_>,
    ) -> Diff {
        if let Some(diff) = ansible::diff_hosts(self, hosts.into(), is_wanted, paths) {
            return diff;
        }
        let fleets = OldAndNew { old: self, new: self };
        let mut comparison = ProjectComparison::new(fleets, Some(hosts.into()));
        // The facts differ too, so a changed key is not the only possible cause.
        comparison.files.has_other_than_layers = true;
        comparison.diff(Ledger::of_hosts(&comparison.names).only_at(paths), is_wanted)
    }

    /// Compares all hosts, once it is known what kinds of file have changed.
    fn diff_files(
        &self,
        new: &Self,
        mut files: ChangedFiles,
        mut ledger: Ledger<'_>,
        is_wanted: WantedKeys<'_>,
    ) -> Diff {
        let fleets = OldAndNew { old: self, new };
        add_changed_ccm_resources(fleets, &mut ledger);
        let has_other_inventory = match (self.inventory(), new.inventory()) {
            (Some(old), Some(new)) => !Arc::ptr_eq(old, new) && old.hosts() != new.hosts(),
            _ => false,
        };
        files.has_other_than_layers |= has_other_inventory;
        let comparison = ProjectComparison {
            files,
            has_other_inventory,
            ..ProjectComparison::new(fleets, None)
        };
        comparison.diff(ledger, is_wanted)
    }
}

/// Adds a gap for each value that Strata reads as before, but that a program other than Helm would find changed.
fn add_respelled_values(fleets: OldAndNew<&LayeredFleet>, ledger: &mut Ledger<'_>) {
    let old_layers: HashMap<_, _> =
        fleets.old.table.layers.iter().map(|layer| (&layer.file, layer)).collect();
    for (id, layer) in fleets.new.table.layers.iter().enumerate() {
        // Under a convention, Strata reads a scalar as the framework does.
        if fleets.new.convention_of_layer(id).is_some() {
            continue;
        }
        let Some(old_layer) = old_layers.get(&layer.file) else { continue };
        for value in respelled([old_layer, layer]) {
            if let Some(address) = value.origin().address()
                && let Some(location) = Location::at(address, fleets.new.source_map())
            {
                ledger.add_gap(Gap::Spelling, location.to_string());
            } else {
                ledger.add_gap(Gap::Spelling, layer.name.clone());
            }
        }
    }
}

/// Adds a gap if the resources of a CCM document differ, because Strata compares only its values.
fn add_changed_ccm_resources(fleets: OldAndNew<&LayeredFleet>, ledger: &mut Ledger<'_>) {
    let resources = fleets.map(|fleet| {
        let document: &DocumentForm = fleet.form()?;
        Some((document.file.name(), document.resources.as_ref()?))
    });
    if resources.old != resources.new {
        for (file_name, _) in resources.into_iter().flatten() {
            ledger.add_gap(Gap::CcmResources, file_name);
        }
    }
}
