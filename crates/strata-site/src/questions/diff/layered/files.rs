//! Accounts for the changed files of a layered manifest or a CCM document.
//!
//! A layered project reads its manifest, its layers, the files of its modules, and the files that their
//! functions name. No path leaves a module or follows a link, so any other file is not an input.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_manifest::Footprint;

use super::ChangedFiles;
use crate::kinds::project::{DocumentForm, LayeredFleet, ManifestForm};
use crate::model::diff::ledger::from_root;
use crate::model::diff::{Evidence, Gap, Ledger, is_document};
use crate::questions::diff::names::uncommented_lines;

/// One state of a project. Paths are identities, as in [`Changes`].
struct Side<'f> {
    fleet: &'f LayeredFleet,
    /// The manifest or the document, unless the project is broken.
    main_file: Option<String>,
    /// The layers and the data files beside them, each with its name and whether a host reads it.
    layers: BTreeMap<String, (&'f str, bool)>,
    /// The directory of the root module, and the files that the configuration depends on.
    code: Option<(String, Footprint<'f>)>,
    /// The directories above that have modules, each with the way to it.
    above: Vec<(String, String)>,
}

/// Closes the changed paths that the comparison covers, and says how much it must evaluate for that.
pub(super) fn account(
    fleets: [&LayeredFleet; 2],
    has_catalogs: bool,
    ledger: &mut Ledger<'_>,
) -> ChangedFiles {
    let Some(changes) = ledger.changes() else {
        return ChangedFiles {
            has_other_than_layers: true,
            has_other_than_code: true,
            has_code: true,
        };
    };
    let paths = ledger.open_paths();
    let sides = fleets.map(|fleet| Side::new(fleet, &paths));
    let is_same_code = match [&sides[0].code, &sides[1].code] {
        [Some((old_root, old)), Some((new_root, new))] => {
            old_root == new_root && old.is_same_code(new)
        }
        _ => false,
    };
    // The site file may name another manifest.
    let has_code = !is_same_code || sides[0].main_file != sides[1].main_file;
    // The comments of a document can have rules, but those of a manifest cannot.
    let is_same_manifest = match fleets.map(LayeredFleet::form) {
        [Some(ManifestForm { file: old, .. }), Some(ManifestForm { file: new, .. })] => {
            old.name() == new.name()
                && uncommented_lines(old.text()).eq(uncommented_lines(new.text()))
        }
        _ => false,
    };
    let mut files = ChangedFiles { has_code, ..ChangedFiles::default() };
    if let [Some((_, old)), Some((_, new))] = [&sides[0].code, &sides[1].code] {
        // Any file of another commit may differ.
        files.has_other_than_code = !old.has_same_commits(new);
    }
    for side in &sides {
        for path in &paths {
            let is_code = !is_same_code && side.in_code(path, Footprint::has_code_in);
            let is_read = side.in_code(path, Footprint::may_read);
            let is_main = !is_same_manifest && side.main_file.as_deref() == Some(path);
            files.has_other_than_code |= is_read;
            files.has_code |= is_main;
            if side.in_code(path, Footprint::has_code_in) || side.main_file.as_deref() == Some(path)
            {
                ledger.mark_read(path);
            }

            if is_main || has_catalogs && (is_code || is_read) {
                ledger.close(path, Evidence::Compared);
            } else if is_code || is_read {
                // Only catalogs show what these do.
                ledger.leave_open(path, Gap::File);
            } else {
                side.account_for_other(path, changes, ledger);
            }
        }
    }
    files.has_other_than_layers = files.has_code || files.has_other_than_code;
    files
}

/// Names the files that were read, and that are the same on both sides only because git does not have them.
pub(super) fn add_untracked(new: &LayeredFleet, changes: &Changes, ledger: &mut Ledger<'_>) {
    if !changes.has_working_tree {
        return;
    }
    let mut add = |path: &Path| {
        ledger.add_gap(Gap::Untracked, from_root(&path.slashed(), changes).slashed());
    };
    let untracked: BTreeSet<_> = changes.untracked.iter().map(Path::new).collect();
    let untracked_around = |file: &Path| file.ancestors().find_map(|it| untracked.get(it).copied());
    for host in new.inventory().iter().flat_map(|it| it.hosts()) {
        let file = PathBuf::from(new.files.identity(&host.file));
        if !file.starts_with(&changes.root) {
            add(file.parent().unwrap_or(&file));
        } else if let Some(around) = untracked_around(&file) {
            add(around);
        }
    }
    if untracked.is_empty() {
        return;
    }
    for name in new.sources.names() {
        if let Some(around) = untracked_around(new.files.identity(&name).as_ref()) {
            add(around);
        }
    }
    // Without a change, no host is evaluated, so the files that functions read are not among the sources.
    let side = Side::new(new, &[]);
    for path in changes.untracked.iter().filter(|it| side.in_code(it, Footprint::names)) {
        add(path.as_ref());
    }
}

impl<'f> Side<'f> {
    fn new(fleet: &'f LayeredFleet, changed: &[&str]) -> Self {
        let identity = |name: &str| fleet.files.identity(name);
        let main_file = fleet.main_file().map(|file| identity(file.name()));

        // Resolving a path is slow, so only the files with a changed name are.
        let names: BTreeSet<_> = changed.iter().map(|path| Path::new(path).file_name()).collect();
        let unread = fleet.unread_files().into_iter().map(|name| (name, false));
        let read =
            fleet.table.layers.iter().zip(&fleet.readers).filter(|(_, hosts)| !hosts.is_empty());
        let mut layers = BTreeMap::new();
        for (name, is_read) in unread.chain(read.map(|(layer, _)| (layer.file.as_str(), true))) {
            if names.contains(&Path::new(name).file_name()) {
                layers.insert(identity(name), (name, is_read));
            }
        }

        let footprint = fleet.configuration().map(Footprint::of);
        let above = footprint.iter().flat_map(Footprint::directories_above);
        let above =
            above.map(|(way, directory)| (identity(&directory), format!("{way}/"))).collect();
        let code = footprint.map(|it| (identity(&it.directory()), it));
        Self { fleet, main_file, layers, code, above }
    }

    /// Asks about each name that a path has from the root module.
    fn in_code(&self, path: &str, ask: impl Fn(&Footprint<'f>, &str) -> bool) -> bool {
        let Some((root, footprint)) = &self.code else { return false };
        let ask_from = |directory: &str, way: &str| {
            let inside = Path::new(path).strip_prefix(directory);
            inside.is_ok_and(|inside| ask(footprint, &format!("{way}{}", inside.slashed())))
        };
        ask_from(root, "") || self.above.iter().any(|(directory, way)| ask_from(directory, way))
    }

    /// Accounts for a file that the configuration does not depend on.
    fn account_for_other(&self, path: &str, changes: &Changes, ledger: &mut Ledger<'_>) {
        if let Some((name, is_read)) = self.layers.get(path) {
            ledger.rename(path, name);
            ledger.close(path, if *is_read { Evidence::Compared } else { Evidence::Unread });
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

    /// Whether a file belongs to git or its host, or is a document at the top or beside the main file.
    fn is_incidental(&self, path: &str, changes: &Changes) -> bool {
        let inside = from_root(path, changes);
        let name = inside.file_name().unwrap_or_default().to_string_lossy();
        if let Some(DocumentForm { file, .. }) = self.fleet.form()
            && uncommented_lines(file.text()).any(|line| line.contains(&*name))
        {
            // A resource may have it as its source.
            return false;
        }
        let is_beside = |file: &String| Path::new(file).parent() == Path::new(path).parent();
        let is_at_top = inside.iter().count() == 1 || self.main_file.as_ref().is_none_or(is_beside);
        inside.slashed().starts_with(".git") || is_at_top && is_document(inside)
    }
}
