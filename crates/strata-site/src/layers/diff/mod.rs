//! Compares two states of a table of layers, or two of its hosts.
//!
//! `comparison` compares the keys, and asks the [`Form`](crate::layers::Form) for the rest. `files` accounts for the changed data files.

mod alternatives;
mod comparison;
pub mod files;

use strata_files::OldAndNew;

use super::LayeredFleet;
use crate::HostId;
use crate::diff::{Diff, DiffPaths, Ledger};
pub use comparison::LayerComparison;
use files::DataFiles;

/// Says which root keys to compare. With `None`, it is all of them, and the catalogs too.
pub type WantedKeys<'w> = Option<&'w dyn Fn(&str) -> bool>;

/// Says what kinds of file differ between two states of a layered project.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChangedFiles {
    /// Whether some changed file is not a layer.
    pub has_other_than_layers: bool,
    /// Whether some changed file is neither a layer nor HCL, so that an expression may read it.
    pub has_other_than_code: bool,
    /// Whether some changed file is HCL or the manifest.
    pub has_code: bool,
}

impl LayeredFleet {
    /// Compares two hosts. The result has one host, whose id is 0.
    pub fn diff_hosts(
        &self,
        hosts: OldAndNew<HostId>,
        is_wanted: WantedKeys<'_>,
        paths: DiffPaths<'_>,
    ) -> Diff {
        if let Some(diff) = self.table.form.diff_hosts(self, hosts, is_wanted, paths) {
            return diff;
        }
        let fleets = OldAndNew { old: self, new: self };
        let mut comparison = LayerComparison::new(fleets, Some(hosts));
        // The facts differ too, so a changed key is not the only possible cause.
        comparison.files.has_other_than_layers = true;
        comparison.diff(Ledger::of_hosts(&comparison.names).only_at(paths), is_wanted)
    }
}

/// Compares the keys of all hosts, for a site that reads nothing but its layers.
pub fn diff_data_files(
    fleets: OldAndNew<&LayeredFleet>,
    mut ledger: Ledger<'_>,
    is_wanted: WantedKeys<'_>,
) -> Diff {
    if let Some(changes) = ledger.changes() {
        let paths = ledger.open_paths();
        for fleet in fleets {
            let files = DataFiles::new(fleet, &paths);
            for path in &paths {
                files.account_for(path, changes, &mut ledger);
            }
        }
    }
    LayerComparison::new(fleets, None).diff(ledger, is_wanted)
}
