//! Accounts for the changed files of a layered manifest or a CCM document.
//!
//! Each changed file is an entry of the [`Ledger`]. To *close* it is to say that the diff covers it. A file that
//! stays open is reported as not compared. Paths are *identities*, as in [`Changes`].
//!
//! A layered project reads its manifest, its layers, the files of its modules, and the files that their
//! functions name. No path leaves a module or follows a link, so any other file is not an input.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use strata_files::{Changes, OldAndNew};
use strata_manifest::Footprint;
use strata_site::diff::uncommented::uncommented_lines;
use strata_site::diff::{Evidence, Gap, Ledger};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::ChangedFiles;
use strata_site::layers::diff::files::{DataFiles, add_untracked_path, untracked_around};

use crate::catalog::{configuration_of, inventory_of};
use crate::diff::gaps;
use crate::document::DocumentForm;

/// The files of a project on one side of the comparison.
struct ProjectFiles<'f> {
    fleet: &'f LayeredFleet,
    data: DataFiles<'f>,
    /// `None` if the project has no HCL configuration.
    code: Option<ProjectCode<'f>>,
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
        // If a module from git is pinned to another commit, any of its files may differ.
        files.has_other_than_code = !old.footprint.has_same_commits(&new.footprint);
    }
    // The site file may name another manifest, which counts as changed code.
    files.has_code = !is_same_code || sides.old.data.main_file != sides.new.data.main_file;

    for side in &sides {
        for path in &paths {
            let is_code = side.footprint_has(path, Footprint::has_code_in);
            let is_main_file = side.data.main_file.as_deref() == Some(path);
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
                ledger.leave_open(path, Gap::FILE);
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
    if !fleets.iter().all(|fleet| fleet.table.rules.has_catalogs) {
        return false;
    }
    let manifests = fleets.map(|fleet| fleet.table.main_file.as_ref());
    let OldAndNew { old: Some(old), new: Some(new) } = manifests else { return false };
    old.name() == new.name() && uncommented_lines(old.text()).eq(uncommented_lines(new.text()))
}

impl<'f> ProjectFiles<'f> {
    fn new(fleet: &'f LayeredFleet, changed_paths: &[&str]) -> Self {
        Self { fleet, data: DataFiles::new(fleet, changed_paths), code: ProjectCode::of(fleet) }
    }

    /// Accounts for a file that the configuration does not depend on.
    fn account_for_other(&self, path: &str, changes: &Changes, ledger: &mut Ledger<'_>) {
        let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
        if let Some(DocumentForm { file, resources: Some(_), .. }) = self.fleet.form()
            && !self.data.has(path)
        {
            // The resources of a CCM manifest can have any file as their source, also outside its directory. So leave the file open.
            let is_named = uncommented_lines(file.text()).any(|line| line.contains(&*name));
            if is_named || !self.data.is_incidental(path, changes) {
                ledger.leave_open(path, gaps::CCM_RESOURCES);
                return;
            }
        }
        self.data.account_for(path, changes, ledger);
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
}

impl<'f> ProjectCode<'f> {
    fn of(fleet: &'f LayeredFleet) -> Option<Self> {
        let footprint = Footprint::of(configuration_of(fleet)?);
        let mut directories_above = Vec::new();
        for (way_up, directory) in footprint.directories_above() {
            let identity = fleet.files.identity(&directory);
            directories_above.push(DirectoryAbove { identity, prefix: format!("{way_up}/") });
        }
        let root = fleet.files.identity(&footprint.directory());
        Some(Self { root, footprint, directories_above })
    }
}

/// Adds a gap for the saved facts and for each file that a function names, if git does not have them.
pub(crate) fn add_untracked_inputs(new: &LayeredFleet, changes: &Changes, ledger: &mut Ledger<'_>) {
    let untracked: BTreeSet<_> = changes.untracked.iter().map(Path::new).collect();
    if let Some(inventory) = inventory_of(new) {
        for host in inventory.hosts() {
            let file = PathBuf::from(new.files.identity(&host.file));
            if !file.starts_with(&changes.root) {
                add_untracked_path(file.parent().unwrap_or(&file), changes, ledger);
            } else if let Some(around) = untracked_around(&file, &untracked) {
                add_untracked_path(around, changes, ledger);
            }
        }
    }
    if untracked.is_empty() {
        return;
    }
    // Ask the footprint: without a change, no host is evaluated, so the files that functions read are not among the sources.
    let project = ProjectFiles::new(new, &[]);
    for path in &changes.untracked {
        if project.footprint_has(path, Footprint::names) {
            add_untracked_path(path.as_ref(), changes, ledger);
        }
    }
}
