//! Accounts for the changed files of a layered manifest or a CCM document.
//!
//! Each changed file is an entry of the [`Ledger`]. To *close* it is to say that the diff covers it. A file that
//! stays open is reported as not compared. Paths are *identities*, as in [`Changes`].
//!
//! A layered project reads its manifest, its layers, the files of its modules, and the files that their
//! functions name. No path leaves a module or follows a link, so any other file is not an input.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_files::{Changes, OldAndNew};
use strata_manifest::Footprint;

use super::ChangedFiles;
use crate::kinds::project::{DocumentForm, LayeredFleet, ManifestForm};
use crate::model::diff::ledger::from_root;
use crate::model::diff::{Evidence, Gap, Ledger, is_document};
use crate::questions::diff::names::uncommented_lines;

/// The files of a project on one side of the comparison.
struct ProjectFiles<'f> {
    fleet: &'f LayeredFleet,
    /// The manifest or the document, unless the project is broken.
    main_file: Option<String>,
    /// The layers and the data files beside them, by identity. It has only those that may have changed.
    layers: BTreeMap<String, LayerFile<'f>>,
    /// `None` if the project has no HCL configuration.
    code: Option<ProjectCode<'f>>,
}

struct LayerFile<'f> {
    /// The path as the user knows it.
    name: &'f str,
    /// Whether some host reads it.
    is_read: bool,
}

/// Where the HCL configuration of a project is.
struct ProjectCode<'f> {
    /// The directory of the root module.
    root: String,
    /// The files that the configuration depends on, by their paths from `root`.
    footprint: Footprint<'f>,
    /// The directories above `root` that have modules.
    directories_above: Vec<DirectoryAbove>,
}

struct DirectoryAbove {
    identity: String,
    /// The path to it from the root module, such as `../../`.
    prefix: String,
}

/// Closes the changed paths that the comparison covers, and says what kinds of file they are.
///
/// Those kinds decide how much the comparison must evaluate.
pub(super) fn account(
    fleets: OldAndNew<&LayeredFleet>,
    compares_catalogs: bool,
    ledger: &mut Ledger<'_>,
) -> ChangedFiles {
    let Some(changes) = ledger.changes() else {
        // Without a list of changed files, anything may differ.
        return ChangedFiles {
            has_other_than_layers: true,
            has_other_than_code: true,
            has_code: true,
        };
    };
    let paths = ledger.open_paths();
    let sides = fleets.map(|fleet| ProjectFiles::new(fleet, &paths));
    let is_same_manifest = is_same_manifest(fleets);

    let mut files = ChangedFiles::default();
    let mut is_same_code = false;
    if let (Some(old), Some(new)) = (&sides.old.code, &sides.new.code) {
        is_same_code = old.root == new.root && old.footprint.is_same_code(&new.footprint);
        // Any file of another commit may differ.
        files.has_other_than_code = !old.footprint.has_same_commits(&new.footprint);
    }
    // The site file may name another manifest.
    files.has_code = !is_same_code || sides.old.main_file != sides.new.main_file;

    for side in &sides {
        for path in &paths {
            let is_code = side.footprint_has(path, Footprint::has_code_in);
            let is_main_file = side.main_file.as_deref() == Some(path);
            if is_code || is_main_file {
                ledger.mark_read(path);
            }

            let is_changed_code = is_code && !is_same_code;
            let is_changed_main_file = is_main_file && !is_same_manifest;
            let is_read_by_function = side.footprint_has(path, Footprint::may_read);
            files.has_other_than_code |= is_read_by_function;
            files.has_code |= is_changed_main_file;

            // Only catalogs show what these files do.
            let needs_catalogs = is_changed_code || is_read_by_function;
            if is_changed_main_file || (needs_catalogs && compares_catalogs) {
                ledger.close(path, Evidence::Compared);
            } else if needs_catalogs {
                ledger.leave_open(path, Gap::File);
            } else {
                side.account_for_other(path, changes, ledger);
            }
        }
    }
    files.has_other_than_layers = files.has_code || files.has_other_than_code;
    files
}

/// Whether both sides have the same manifest, apart from its comments.
///
/// Two CCM documents never count as the same, because their comments can have rules.
fn is_same_manifest(fleets: OldAndNew<&LayeredFleet>) -> bool {
    let Some(ManifestForm { file: old, .. }) = fleets.old.form() else { return false };
    let Some(ManifestForm { file: new, .. }) = fleets.new.form() else { return false };
    old.name() == new.name() && uncommented_lines(old.text()).eq(uncommented_lines(new.text()))
}

/// Adds a gap for each file that was read, and is the same on both sides only because git does not have it.
pub(super) fn add_untracked(new: &LayeredFleet, changes: &Changes, ledger: &mut Ledger<'_>) {
    if !changes.has_working_tree {
        return;
    }
    let mut add_gap = |path: &Path| {
        ledger.add_gap(Gap::Untracked, from_root(&path.slashed(), changes).slashed());
    };
    let untracked: BTreeSet<_> = changes.untracked.iter().map(Path::new).collect();
    if let Some(inventory) = new.inventory() {
        for host in inventory.hosts() {
            let file = PathBuf::from(new.files.identity(&host.file));
            if !file.starts_with(&changes.root) {
                add_gap(file.parent().unwrap_or(&file));
            } else if let Some(around) = untracked_around(&file, &untracked) {
                add_gap(around);
            }
        }
    }
    if untracked.is_empty() {
        return;
    }
    for name in new.sources.names() {
        if let Some(around) = untracked_around(new.files.identity(&name).as_ref(), &untracked)
            && !strata_ansible::is_installed(&name, &*new.files)
        {
            add_gap(around);
        }
    }
    // Without a change, no host is evaluated, so the files that functions read are not among the sources.
    let project = ProjectFiles::new(new, &[]);
    for path in &changes.untracked {
        if project.footprint_has(path, Footprint::names) {
            add_gap(path.as_ref());
        }
    }
}

/// Returns the file itself if it is untracked, or else the nearest untracked directory above it.
fn untracked_around<'u>(file: &Path, untracked: &BTreeSet<&'u Path>) -> Option<&'u Path> {
    file.ancestors().find_map(|path| untracked.get(path).copied())
}

impl<'f> ProjectFiles<'f> {
    fn new(fleet: &'f LayeredFleet, changed_paths: &[&str]) -> Self {
        Self {
            fleet,
            main_file: fleet.main_file().map(|file| fleet.files.identity(file.name())),
            layers: layers_named_like(fleet, changed_paths),
            code: ProjectCode::of(fleet),
        }
    }

    /// Whether a test of the footprint holds for a file, under any path that it has from the root module.
    fn footprint_has(&self, path: &str, test: impl Fn(&Footprint<'f>, &str) -> bool) -> bool {
        let Some(code) = &self.code else { return false };
        let holds_from = |directory: &str, prefix: &str| {
            let Ok(inside) = Path::new(path).strip_prefix(directory) else { return false };
            test(&code.footprint, &format!("{prefix}{}", inside.slashed()))
        };
        holds_from(&code.root, "")
            || code.directories_above.iter().any(|above| holds_from(&above.identity, &above.prefix))
    }

    /// Accounts for a file that the configuration does not depend on.
    fn account_for_other(&self, path: &str, changes: &Changes, ledger: &mut Ledger<'_>) {
        if let Some(layer) = self.layers.get(path) {
            ledger.rename(path, layer.name);
            ledger.close(path, if layer.is_read { Evidence::Compared } else { Evidence::Unread });
            // No facts would make a host read a file that no level can name.
            if !layer.is_read && !self.fleet.table.layers.iter().any(|own| own.file == layer.name) {
                ledger.mark_foreign(path);
            }
        } else if self.is_incidental(path, changes) {
            ledger.close(path, Evidence::NoInput);
        } else if self.fleet.has_ccm_resources() {
            // Its resources can name any file, also outside its own directory.
            ledger.leave_open(path, Gap::CcmResources);
        } else if self.fleet.errors().is_some() {
            // A broken project may read anything, and the diff shows that all of its hosts fail.
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.close(path, Evidence::NoInput);
        }
    }

    /// Whether a file belongs to git or its forge, or is a README or the like at the top or beside the main file.
    fn is_incidental(&self, path: &str, changes: &Changes) -> bool {
        let inside = from_root(path, changes);
        let name = inside.file_name().unwrap_or_default().to_string_lossy();
        if let Some(DocumentForm { file, .. }) = self.fleet.form()
            && uncommented_lines(file.text()).any(|line| line.contains(&*name))
        {
            // A resource may have it as its source.
            return false;
        }
        let is_at_top = inside.iter().count() == 1;
        let may_be_beside_main_file = match &self.main_file {
            Some(main_file) => Path::new(main_file).parent() == Path::new(path).parent(),
            None => true,
        };
        inside.slashed().starts_with(".git")
            || ((is_at_top || may_be_beside_main_file) && is_document(inside))
    }
}

impl<'f> ProjectCode<'f> {
    fn of(fleet: &'f LayeredFleet) -> Option<Self> {
        let footprint = Footprint::of(fleet.configuration()?);
        let mut directories_above = Vec::new();
        for (way_up, directory) in footprint.directories_above() {
            let identity = fleet.files.identity(&directory);
            directories_above.push(DirectoryAbove { identity, prefix: format!("{way_up}/") });
        }
        let root = fleet.files.identity(&footprint.directory());
        Some(Self { root, footprint, directories_above })
    }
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
