//! Accounts for the changed files of a table of layers.
//!
//! Each changed file is an entry of the [`Ledger`]. To *close* it is to say that the diff covers it. A file that
//! stays open is reported as not compared. A path here is an *identity*: the resolved
//! path of a file, as [`Changes`] has it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::Changes;
use strata_files::path::PathExt as _;

use crate::diff::ledger::from_root;
use crate::diff::{Evidence, Gap, Ledger, is_document};
use crate::layers::LayeredFleet;

/// The data files of one side.
pub struct DataFiles<'f> {
    fleet: &'f LayeredFleet,
    /// The manifest or the document, unless the site is broken.
    pub main_file: Option<String>,
    /// The layers and the data files beside them, by identity. It has only those that may have changed.
    layers: BTreeMap<String, LayerFile<'f>>,
}

impl<'f> DataFiles<'f> {
    pub fn new(fleet: &'f LayeredFleet, changed_paths: &[&str]) -> Self {
        Self {
            fleet,
            main_file: fleet.table.main_file.as_ref().map(|file| fleet.files.identity(file.name())),
            layers: layers_named_like(fleet, changed_paths),
        }
    }

    /// Whether a changed path is one of the data files.
    pub fn has(&self, path: &str) -> bool {
        self.layers.contains_key(path)
    }

    /// Closes a changed path with the evidence that fits it. No code of the site may depend on the path.
    pub fn account_for(&self, path: &str, changes: &Changes, ledger: &mut Ledger<'_>) {
        if let Some(layer) = self.layers.get(path) {
            ledger.rename(path, layer.name);
            ledger.close(path, if layer.is_read { Evidence::Compared } else { Evidence::Unread });
            // A file that fits no level belongs to something else.
            if !layer.is_read && !self.fleet.table.layers.iter().any(|own| own.file == layer.name) {
                ledger.mark_foreign(path);
            }
        } else if self.fleet.errors().is_some() && !self.is_incidental(path, changes) {
            // A broken site may read anything, and the diff shows that all of its hosts fail.
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.close(path, Evidence::NoInput);
        }
    }

    /// Whether a file belongs to git or its forge, or is a README or the like at the top or beside the main file.
    pub fn is_incidental(&self, path: &str, changes: &Changes) -> bool {
        let inside = from_root(path, changes);
        let is_at_top = inside.iter().count() == 1;
        let may_be_beside_main_file = match &self.main_file {
            Some(main_file) => Path::new(main_file).parent() == Path::new(path).parent(),
            None => true,
        };
        inside.slashed().starts_with(".git")
            || ((is_at_top || may_be_beside_main_file) && is_document(inside))
    }
}

/// Adds a gap for each input that git does not track. The diff has no old version of it to compare.
pub fn add_untracked(new: &LayeredFleet, changes: &Changes, ledger: &mut Ledger<'_>) {
    if !changes.has_working_tree || changes.untracked.is_empty() {
        return;
    }
    let untracked: BTreeSet<_> = changes.untracked.iter().map(Path::new).collect();
    for name in new.sources.names() {
        if let Some(around) = untracked_around(new.files.identity(&name).as_ref(), &untracked)
            && !(new.table.rules.is_installed)(&name, &*new.files)
        {
            add_untracked_path(around, changes, ledger);
        }
    }
}

/// Adds the gap for a file or a directory that git does not track.
pub fn add_untracked_path(path: &Path, changes: &Changes, ledger: &mut Ledger<'_>) {
    ledger.add_gap(Gap::UNTRACKED, from_root(&path.slashed(), changes).slashed());
}

struct LayerFile<'f> {
    /// The path as the user knows it.
    name: &'f str,
    /// Whether some host reads it.
    is_read: bool,
}

/// Returns the file itself if it is untracked, or else the nearest untracked directory above it.
pub fn untracked_around<'u>(file: &Path, untracked: &BTreeSet<&'u Path>) -> Option<&'u Path> {
    file.ancestors().find_map(|path| untracked.get(path).copied())
}

/// Finds the identities of the data files that have the file name of a changed path.
///
/// Resolving a path is slow, so the other files are skipped.
fn layers_named_like<'f>(
    fleet: &'f LayeredFleet,
    changed_paths: &[&str],
) -> BTreeMap<String, LayerFile<'f>> {
    let changed_names: BTreeSet<_> =
        changed_paths.iter().map(|path| Path::new(path).file_name()).collect();
    let mut layers = BTreeMap::new();
    let mut add = |file: LayerFile<'f>| {
        if changed_names.contains(&Path::new(file.name).file_name()) {
            layers.insert(fleet.files.identity(file.name), file);
        }
    };
    for name in fleet.unread_files() {
        add(LayerFile { name, is_read: false });
    }
    // These come last, so that a file counts as read if any layer reads it.
    for (layer, readers) in fleet.table.layers.iter().zip(&fleet.readers) {
        if !readers.is_empty() {
            add(LayerFile { name: &layer.file, is_read: true });
        }
    }
    layers
}
