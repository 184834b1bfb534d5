//! Accounts for the changed files of Hiera trees and their Puppet code.
//!
//! Each changed file is an entry of the [`Ledger`]. To *close* it is to say that the diff covers it. A file that
//! stays open is reported as not compared. Paths are *identities*, as in [`Changes`].
//!
//! Each side of each tree says what a changed file is to it:
//!
//! | file | what it is | what closes it |
//! | --- | --- | --- |
//! | `data/common.yaml` | data that hosts read | the lookups |
//! | `data/roles/wbe.yaml` | data that no host reads | the lookups, with a note |
//! | `manifests/site.pp` | code | the catalogs, or that only its comments differ |
//! | `README.md` | for people | its name, unless a catalog reads it |
//! | `conf/motd` | *foreign*: no tree knows it | that no path in the code or the data leads to it |
//!
//! Only a valid `hiera.yaml` can say that a file is not data. Without one on either side, nothing closes such a file.

mod classify;
mod contents;
mod unseen;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::{Changes, DiffSide, OldAndNew};
use strata_site::diff::{Evidence, Gap, Ledger};
use strata_site::model::HostId;

use super::levels;
use super::names::ChangedFileNames;
use super::side::TreeSide;
use crate::Fleet;
use crate::code::puppetfile;
use crate::diff::gaps;
use crate::fleet::Part;
use crate::hierarchy::is_data;

/// The changed files of two fleets, sorted by what they are to the trees.
pub(super) struct TreeChanges<'t> {
    pub fleets: OldAndNew<&'t Fleet>,
    pub changes: &'t Changes,
    /// The data files that a level can name. Maps each identity to the path as the user knows it.
    pub data: BTreeMap<&'t str, String>,
    /// Each `hiera.yaml`, in the same form as `data`.
    pub hierarchies: BTreeMap<&'t str, String>,
    /// The root keys whose maps only have another order in some file. Code can notice that.
    pub reordered_keys: Vec<&'static str>,
    /// The hosts that read a data file whose content has changed. `None` if any host may.
    pub readers: Option<BTreeSet<HostId>>,
    /// The files that only catalogs can close, by identity.
    pub pending: BTreeMap<&'t str, PendingFile>,
    /// The files that code may read with `loadyaml` or the like, by identity.
    pub loaded: BTreeSet<&'t str>,
    /// The files that no tree knows, by identity. Each has its path from its module or its environment.
    pub foreign: BTreeMap<&'t str, &'t Path>,
    /// The data that no host reads, and the files whose names say that they are for people or tools.
    unread: BTreeSet<&'t str>,
    puppetfiles: BTreeSet<&'t str>,
    /// The manifests of modules that differ only in their comments and blanks, by identity.
    pub reformatted: BTreeSet<&'t str>,
    /// The names of all changed files that may be inputs.
    pub names: ChangedFileNames,
    /// Whether anything has changed that code can read, besides the data.
    pub code_may_differ: bool,
    /// Whether a template, a function, a served file or a whole module may have changed.
    pub non_manifests_may_differ: bool,
}

/// A changed file that only the comparison of catalogs can close.
pub(super) struct PendingFile {
    /// The path as the user knows it.
    pub name: String,
    /// The gap that the file leaves if no catalogs are compared.
    pub gap: Gap,
    /// Whether it is in a module of the module path, on some side.
    pub is_in_module: bool,
}

impl<'t> TreeChanges<'t> {
    /// Accounts for the data, and collects the other files. Returns `None` unless revisions are compared.
    pub(super) fn sort<'l: 't>(
        fleets: OldAndNew<&'t Fleet>,
        ledger: &mut Ledger<'l>,
    ) -> Option<Self> {
        let mut sorted = Self {
            fleets,
            changes: ledger.changes()?,
            readers: Some(BTreeSet::new()),
            data: BTreeMap::new(),
            hierarchies: BTreeMap::new(),
            reordered_keys: Vec::new(),
            pending: BTreeMap::new(),
            loaded: BTreeSet::new(),
            foreign: BTreeMap::new(),
            unread: BTreeSet::new(),
            puppetfiles: BTreeSet::new(),
            reformatted: BTreeSet::new(),
            names: ChangedFileNames::default(),
            code_may_differ: false,
            non_manifests_may_differ: false,
        };
        let paths = ledger.open_paths();
        for (old, new) in fleets.old.parts.iter().zip(&fleets.new.parts) {
            sorted.add_tree(OldAndNew { old, new }, &paths, ledger);
        }

        // A file is foreign only if no side of any tree knows it.
        let open: BTreeSet<_> = ledger.open_paths().into_iter().collect();
        sorted.foreign.retain(|path, _| open.contains(path) && !sorted.pending.contains_key(path));
        // Code can still read a README, or data without Hiera. If it names such a file, the catalogs must tell.
        let unread = sorted.unread.iter().map(|path| (*path, file_name(path))).collect();
        for path in sorted.named_in_text(&unread) {
            sorted.foreign.insert(path, file_name(path));
        }
        for inside in sorted.foreign.values() {
            sorted.names.add(inside);
        }
        Some(sorted)
    }

    /// Accounts for the remaining files if only keys were compared.
    pub(super) fn close_without_catalogs(&self, ledger: &mut Ledger<'_>) {
        for (path, file) in &self.pending {
            ledger.leave_open(path, file.gap);
        }
        for path in &self.loaded {
            ledger.leave_open(path, gaps::LOADED);
        }
        self.close_unnamed(ledger);
    }

    /// Closes the foreign files to which no path in the code or the data leads, whichever host runs it.
    pub(super) fn close_unnamed(&self, ledger: &mut Ledger<'_>) {
        let named = self.named_in_text(&self.foreign);
        for path in self.foreign.keys() {
            if !named.contains(*path) {
                ledger.close(path, Evidence::NoInput);
            }
        }
    }

    /// Whether a path in the code or the data may lead to a changed foreign file.
    pub(super) fn may_name_foreign_file(&self) -> bool {
        !self.named_in_text(&self.foreign).is_empty()
    }

    /// Returns the name that code could use for a file. Returns `None` if Puppet or Hiera reads the file itself.
    pub(super) fn name_of_other_file(&self, path: &'t str) -> Option<&'t Path> {
        if let Some(inside) = self.foreign.get(path) {
            return Some(inside);
        }
        let is_other = self.unread.contains(path) || self.puppetfiles.contains(path);
        is_other.then(|| file_name(path))
    }

    /// Whether a symbolic link leads to a file, or to a directory above it.
    pub(super) fn is_linked(&self, path: &str) -> bool {
        self.changes.links.iter().any(|(_, target)| Path::new(path).starts_with(target))
    }

    /// Reads a file on both sides. A side has `None` if the file is missing, unreadable or not UTF-8.
    pub(super) fn texts(&self, path: &str) -> OldAndNew<Option<String>> {
        self.fleets.map(|fleet| {
            let contents = fleet.trees().next()?.files().read(path, u64::MAX).ok()??;
            String::from_utf8(contents.into_vec()).ok()
        })
    }

    /// Selects the files to which a path in the code or the data may lead.
    ///
    /// `files` maps the identity of each candidate to the end of its path, whose names are searched for.
    pub(super) fn named_in_text(&self, files: &BTreeMap<&'t str, &Path>) -> BTreeSet<&'t str> {
        if files.is_empty() {
            return BTreeSet::new();
        }
        let mut names = ChangedFileNames::default();
        for inside in files.values() {
            names.add(inside);
        }
        let mut texts = Vec::new();
        for site in self.fleets.into_iter().flat_map(Fleet::sites) {
            texts.extend(site.code.texts());
            texts.extend(site.hierarchy.files_in_use().map(|file| &**file.text.text()));
        }
        let found_names = names.named_in(&texts);
        let mut named_files = BTreeSet::new();
        for &path in files.keys() {
            if found_names.iter().any(|name| Path::new(path).ends_with(name)) {
                named_files.insert(path);
            }
        }
        named_files
    }

    /// Sorts the changed paths by what they are to the old and the new state of one tree.
    fn add_tree(&mut self, parts: OldAndNew<&Part>, paths: &[&'t str], ledger: &mut Ledger<'_>) {
        let sides = parts.map(|part| TreeSide::new(&part.site));
        for side in &sides {
            for path in paths {
                self.add_path(side, path, ledger);
            }
            unseen::add_untracked_data(side, self.changes, ledger);
            unseen::add_absent_submodules(side, self.changes, ledger);
        }
        for path in paths {
            contents::add_reordered_keys(&sides, path, &mut self.reordered_keys);
            let is_hiera_file = sides.old.is_hiera_file(path) || sides.new.is_hiera_file(path);
            if is_hiera_file && let Some(gap) = self.gap_of_misreading(path) {
                ledger.leave_open(path, gap);
            }
            if self.may_be_unknown_data(&sides.old, path)
                && self.may_be_unknown_data(&sides.new, path)
            {
                ledger.leave_open(path, gaps::HIERARCHY);
            }
        }
        self.add_readers(parts, &sides, paths);
        if !self.hierarchies.is_empty() {
            levels::add_gaps(parts.map(|part| &part.site), ledger);
        }
        self.add_puppetfile_lines(&sides, ledger);
    }

    /// Whether a file may be the data of a layer whose `hiera.yaml` is invalid.
    fn may_be_unknown_data(&self, side: &TreeSide<'_>, path: &str) -> bool {
        side.lacks_hierarchy_for(path)
            && (is_data(path) || self.foreign.contains_key(path))
            && !side.configs.contains_key(path)
            && !side.is_incidental(path, self.changes)
    }

    /// Adds the hosts that read, on either side, a data file whose content has changed.
    fn add_readers(
        &mut self,
        parts: OldAndNew<&Part>,
        sides: &OldAndNew<TreeSide<'_>>,
        paths: &[&str],
    ) {
        let Some(readers) = &mut self.readers else { return };
        let mut changed_paths = paths.to_vec();
        changed_paths.retain(|path| !contents::has_same_data(sides, path));
        for side in DiffSide::BOTH {
            let mut changed_files = BTreeSet::<&usize>::new();
            for path in &changed_paths {
                changed_files.extend(sides[side].data_files.get(*path));
            }
            let part = parts[side];
            for source in part.site.hierarchy.sources.iter() {
                let Some(file) = source.file else { continue };
                // A typical host counts as a reader only of the files that it certainly reads.
                let is_read = source.slot.is_certain || !part.site.is_typical;
                if is_read && changed_files.contains(&file) {
                    readers.extend(part.in_fleet(&source.hosts));
                }
            }
        }
    }

    /// Adds a gap for each changed statement of the Puppetfile, unless the files of its module are compared.
    fn add_puppetfile_lines(&mut self, sides: &OldAndNew<TreeSide<'_>>, ledger: &mut Ledger<'_>) {
        let OldAndNew { old, new } = sides;
        let mut compared = self.changes.modules.clone();
        compared.retain(|module| old.uses_as_listed(module) && new.uses_as_listed(module));
        let trees = OldAndNew { old: &old.site.tree, new: &new.site.tree };
        for line in puppetfile::changed_lines(trees, &compared) {
            ledger.add_gap(gaps::PUPPETFILE, line);
            self.note_other_files();
        }
    }

    /// Notes that any code and any file of a module may have changed.
    const fn note_other_files(&mut self) {
        self.code_may_differ = true;
        self.non_manifests_may_differ = true;
    }
}

fn file_name(path: &str) -> &Path {
    Path::new(Path::new(path).file_name().unwrap_or_default())
}
