//! Compares two revisions of a site whose values are in a [table of layers](super), or two of its hosts.
//!
//! `comparison` compares the keys, to which a kind may add its own findings. `files` accounts for the changed data files.

mod alternatives;
mod comparison;
pub mod files;

use strata_files::OldAndNew;

use super::LayeredFleet;
use crate::diff::{Diff, DiffPaths, Ledger};
pub use comparison::{KeyChanges, LayerComparison};
use files::DataFiles;

/// Selects the root keys to compare. `None` selects all keys, and the catalogs too.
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

/// Compares the keys of the two hosts of a fleet. The result has one host, whose id is 0.
pub fn diff_pair(fleet: &LayeredFleet, is_wanted: WantedKeys<'_>, paths: DiffPaths<'_>) -> Diff {
    let comparison = LayerComparison::of_pair(fleet);
    comparison.diff(Ledger::of_hosts(&comparison.names).only_at(paths), is_wanted)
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
