//! Reports the Hiera data that is the same on both sides only because git does not have it.
//!
//! Both sides take untracked files from the disk, and neither has the files of a submodule that is not checked
//! out. A change in such data would go unseen, so the diff lists it as not compared.

use std::collections::BTreeSet;
use std::path::Path;

use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_site::diff::{Gap, Ledger};

use crate::diff::side::TreeSide;

/// Adds a gap for the data files that hosts read, but that git does not track.
pub(super) fn add_untracked_data(side: &TreeSide<'_>, changes: &Changes, ledger: &mut Ledger<'_>) {
    let own_files = own_data_files(side);
    let untracked: BTreeSet<&Path> = changes.untracked.iter().map(Path::new).collect();
    let changed_paths: BTreeSet<&Path> = changes.changed.iter().map(Path::new).collect();
    let git_has_no_data = own_files.iter().all(|file| {
        !file.starts_with(&changes.root) || untracked_around(file, &untracked).is_some()
    });
    // Between two commits, untracked data is not part of the change, unless git has no data at all.
    let reports_all_untracked = changes.has_working_tree || git_has_no_data;
    for file in own_files {
        let unseen = match untracked_around(file, &untracked) {
            Some(around) if reports_all_untracked || changed_paths.contains(file) => around,
            // The file is outside the repository.
            None if git_has_no_data => file,
            _ => continue,
        };
        ledger.add_gap(Gap::UNTRACKED, side.name(&unseen.slashed(), changes));
    }
}

/// Lists the data files that hosts read, except in modules: installed modules are expected to be outside git.
fn own_data_files<'s>(side: &'s TreeSide<'_>) -> Vec<&'s Path> {
    let mut paths = Vec::new();
    for (path, id) in &side.data_files {
        let file = &side.site.hierarchy.files[*id];
        if file.is_read && !file.layer.is_module() {
            paths.push(Path::new(path));
        }
    }
    paths
}

/// Returns the file itself if it is untracked, or else the nearest untracked directory above it.
fn untracked_around<'u>(file: &Path, untracked: &BTreeSet<&'u Path>) -> Option<&'u Path> {
    file.ancestors().find_map(|path| untracked.get(path).copied())
}

/// Adds the absent submodules that may have data, if any file of Hiera has changed.
///
/// An absent file may have the options that decide whether a change counts. A changed hierarchy
/// may also start or stop reading it.
pub(super) fn add_absent_submodules(
    side: &TreeSide<'_>,
    changes: &Changes,
    ledger: &mut Ledger<'_>,
) {
    if !changes.changed.iter().any(|path| side.is_hiera_file(path)) {
        return;
    }
    for submodule in &changes.absent {
        if side.may_have_data(submodule) {
            ledger.add_gap(Gap::SUBMODULE, side.name(submodule, changes));
        }
    }
}
