//! Decides what one changed file is to one side of a tree, and records that in [`TreeChanges`] and the ledger.
//!
//! [`TreeChanges::add_path`] tries each kind of input in turn. Each `try_…` function returns whether the file is
//! of its kind, and if so has accounted for it. It then closes the file as covered by the diff, leaves it open
//! with a [`Gap`] as the reason, or keeps it *pending* for the comparison of catalogs.

use std::path::Path;

use strata_files::path::PathExt as _;
use strata_puppet::dependencies::PUPPETFILE;
use strata_site::diff::{Evidence, Gap, Ledger, is_document};

use super::{PendingFile, TreeChanges, file_name};
use crate::diff::gaps;
use crate::diff::side::TreeSide;
use crate::hierarchy::{absent, is_data};

impl<'t> TreeChanges<'t> {
    /// Accounts for one changed file, as one side of a tree sees it.
    pub(super) fn add_path(&mut self, side: &TreeSide<'_>, path: &'t str, ledger: &mut Ledger<'_>) {
        if side.is_in_other_environment(path) && !self.is_linked(path) {
            // If hosts use that environment, it is a tree of its own, which classifies the file too.
            if !self.try_unnamed_data(side, path, ledger) {
                self.foreign.entry(path).or_insert_with(|| file_name(path));
            }
            return;
        }
        ledger.rename(path, &side.name(path, self.changes));
        if is_data(path) && side.site.code.loads(path) {
            self.loaded.insert(path);
            self.code_may_differ = true;
        }
        if side.is_run_by_server(path) {
            ledger.leave_open(path, Gap::OTHER_FILE);
        }
        // The first kind that fits wins.
        let is_input = self.try_submodule(path, ledger)
            || self.try_data(side, path, ledger)
            || self.try_hierarchy(side, path, ledger)
            || self.try_code(side, path, ledger)
            || self.try_settings(side, path, ledger)
            || self.try_link(side, path, ledger)
            || self.try_unnamed_data(side, path, ledger);
        if is_input {
            self.names.add(file_name(path));
            if self.may_be_found_by_function(side, path) {
                self.readers = None;
            }
        } else if side.is_incidental(path, self.changes) {
            self.close_unread(path, Evidence::NoInput, ledger);
        } else if is_for_server(side.inside_home(path, self.changes)) {
            ledger.leave_open(path, Gap::OTHER_FILE);
        } else {
            self.foreign.insert(path, side.inside_home(path, self.changes));
        }
    }

    /// Whether the Ruby function of a level may read a file for any host.
    ///
    /// Such a function gets one path from Hiera, and can derive the path of any other data file from it.
    fn may_be_found_by_function(&self, side: &TreeSide<'_>, path: &str) -> bool {
        // A typical host is only an example, so the usual readers are enough.
        if side.site.is_typical && (self.data.contains_key(path) || !side.has_file(path)) {
            return false;
        }
        is_data(path) && side.site.interpreted_levels().any(|level| level.paths().next().is_some())
    }

    /// Handles a git submodule whose files are not available.
    fn try_submodule(&mut self, path: &str, ledger: &mut Ledger<'_>) -> bool {
        let is_absent = self.changes.absent.iter().any(|submodule| submodule == path);
        if is_absent {
            ledger.leave_open(path, Gap::SUBMODULE);
            self.note_other_files();
        }
        is_absent
    }

    /// Handles a data file that a level can name, or that a custom function may find.
    fn try_data(&mut self, side: &TreeSide<'_>, path: &'t str, ledger: &mut Ledger<'_>) -> bool {
        let Some(&id) = side.data_files.get(path) else {
            let is_custom_data = side.is_in_custom_datadir(path) && !is_document(Path::new(path));
            // On a side that lacks the file, it is unknown whether a plain level names it, so it leaves no gap.
            // An example is the old side of a new host's own file.
            if is_custom_data && side.has_file(path) {
                self.data.insert(path, side.name(path, self.changes));
                self.add_gap_of_level(side, path, gaps::LEVEL, ledger);
            }
            return is_custom_data;
        };
        let hierarchy = &side.site.hierarchy;
        let file = &hierarchy.files[id];
        ledger.rename(path, file.text.name());
        self.data.insert(path, file.text.name().to_owned());
        let mut is_read = file.is_read;
        // Strata usually makes up a sample for each data file. If the site lists its hosts instead,
        // a file counts as read only if some host reads it for certain.
        if side.site.is_typical && !ledger.listed.is_empty() {
            let mut sources = hierarchy.sources.iter();
            is_read = sources.any(|source| source.file == Some(id) && source.slot.is_certain);
        }
        match side.gap_of_level(&hierarchy.levels[hierarchy.named_by[id]]) {
            Some(gap) => self.add_gap_of_level(side, path, gap, ledger),
            None if !is_read => self.close_unread(path, Evidence::Unread, ledger),
            None if file.has_no_keys() => ledger.leave_open(path, gaps::NO_KEYS),
            None => ledger.close(path, Evidence::Compared),
        }
        // A module may also serve the file, itself or through a link.
        if side.is_in_module(path) || self.is_linked(path) {
            self.try_code(side, path, ledger);
        }
        true
    }

    /// Handles a `hiera.yaml`.
    fn try_hierarchy(
        &mut self,
        side: &TreeSide<'_>,
        path: &'t str,
        ledger: &mut Ledger<'_>,
    ) -> bool {
        let Some(layer) = side.configs.get(path) else { return false };
        if self.differs_only_in_comments(path) {
            ledger.close_harmless(path);
            return true;
        }
        self.readers = None;
        self.hierarchies.insert(path, side.name(path, self.changes));
        for level in side.site.hierarchy.levels.iter() {
            if level.layer() != layer {
                continue;
            }
            if let Some(gap) = side.gap_of_level(level) {
                self.add_gap_of_level(side, path, gap, ledger);
            }
            for absent in absent(&side.site.tree, level) {
                let is_whole_datadir = absent.position.is_none();
                if is_whole_datadir {
                    ledger.add_gap(gaps::DATADIR, absent.path);
                }
            }
        }
        ledger.close(path, Evidence::Compared);
        true
    }

    /// Handles a file that Puppet runs, renders or serves.
    fn try_code(&mut self, side: &TreeSide<'_>, path: &'t str, ledger: &mut Ledger<'_>) -> bool {
        let Some(gap) = side.gap_of_linked_code(path, self.changes) else { return false };
        let inside = side.inside_home(path, self.changes);
        if gap == gaps::CODE && self.differs_only_in_comments(path) {
            if inside.starts_with("manifests") && side.is_in_module(path) {
                self.reformatted.insert(path);
            }
            ledger.close_harmless(path);
            return true;
        }
        self.code_may_differ = true;
        let is_manifest = gap == gaps::CODE && inside.iter().any(|name| name == "manifests");
        self.non_manifests_may_differ |= !is_manifest;
        self.add_pending(side, path, gap);
        true
    }

    /// Handles the Puppetfile and the metadata of modules.
    fn try_settings(
        &mut self,
        side: &TreeSide<'_>,
        path: &'t str,
        ledger: &mut Ledger<'_>,
    ) -> bool {
        if side.is_environment_file(path, PUPPETFILE) {
            self.puppetfiles.insert(path);
            // Each statement that differs is a gap of its own, or the files of its module are in the ledger.
            ledger.close_harmless(path);
            return true;
        }
        if side.inside_home(path, self.changes) != Path::new("metadata.json") {
            return false;
        }
        if self.has_equivalent_metadata(path) {
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.leave_open(path, Gap::OTHER_FILE);
        }
        self.code_may_differ = true;
        true
    }

    /// Handles a symbolic link to code or data.
    ///
    /// A link that leads elsewhere changes all files behind it, and git lists none of them.
    fn try_link(&mut self, side: &TreeSide<'_>, path: &str, ledger: &mut Ledger<'_>) -> bool {
        let mut is_input = false;
        for (link, target) in &self.changes.links {
            if link != path {
                continue;
            }
            if side.has_home_in(target) {
                ledger.leave_open(path, gaps::CODE);
                self.note_other_files();
                is_input = true;
            } else if side.is_hiera_file(target) || side.may_have_data(target) {
                ledger.close(path, Evidence::Compared);
                self.readers = None;
                is_input = true;
            }
        }
        is_input
    }

    /// Handles a file that looks like data, but that no level can name.
    fn try_unnamed_data(
        &mut self,
        side: &TreeSide<'_>,
        path: &'t str,
        ledger: &mut Ledger<'_>,
    ) -> bool {
        if !is_data(path) {
            return false;
        }
        if !side.is_incidental(path, self.changes)
            && may_be_deployed(side, &side.name(path, self.changes))
        {
            ledger.leave_open(path, Gap::LAYOUT);
            return true;
        }
        let is_in_own_tree = side.is_in_datadir(path) || side.is_in_other_environment(path);
        if !is_in_own_tree && !side.is_in_unused_tree(path) {
            return false;
        }
        if side.is_of_other_site(path) {
            self.close_unread(path, Evidence::NoInput, ledger);
            return true;
        }
        self.close_unread(path, Evidence::Unread, ledger);
        // Another environment has levels of its own, which may name the file. So only other files are marked as foreign.
        if !side.is_in_other_environment(path) {
            ledger.mark_foreign(path);
        }
        true
    }

    /// Accounts for a file of a level whose readers the lookups do not know.
    fn add_gap_of_level(
        &mut self,
        side: &TreeSide<'_>,
        path: &'t str,
        gap: Gap,
        ledger: &mut Ledger<'_>,
    ) {
        self.readers = None;
        if gap == gaps::VARIABLE {
            // A catalog may know the variables of the level, so leave the file to the catalogs.
            self.add_pending(side, path, gap);
        } else {
            ledger.leave_open(path, gap);
            self.code_may_differ |= side.site.has_level_in_ruby();
        }
    }

    /// Closes a file that no lookup reads, and remembers it in case code names it.
    fn close_unread(&mut self, path: &'t str, evidence: Evidence, ledger: &mut Ledger<'_>) {
        ledger.close(path, evidence);
        self.unread.insert(path);
    }

    /// Leaves a file to the catalogs. The first side that adds it decides its name and its gap.
    fn add_pending(&mut self, side: &TreeSide<'_>, path: &'t str, gap: Gap) {
        let file = PendingFile { name: side.name(path, self.changes), gap, is_in_module: false };
        let file = self.pending.entry(path).or_insert(file);
        file.is_in_module |= side.is_in_module(path);
    }
}

/// Whether a file may end up in a `datadir` that the checkout lacks.
///
/// For example, `hieradata/a.yaml` may be deployed to `/etc/puppet/hieradata`.
fn may_be_deployed(side: &TreeSide<'_>, path: &str) -> bool {
    for level in side.site.hierarchy.levels.iter() {
        if level.layer().is_module() {
            continue;
        }
        let (datadir, _) = level.datadir();
        let is_literal = |name: &&str| !name.is_empty() && !name.contains("%{");
        let Some(datadir_name) = datadir.rsplit('/').find(is_literal) else { continue };
        let is_in_namesake = path.split('/').any(|name| name == datadir_name)
            && !Path::new(path).starts_with(datadir);
        // The missing data has no position among the paths if the whole `datadir` is missing.
        if is_in_namesake
            && absent(&side.site.tree, level).iter().any(|data| data.position.is_none())
        {
            return true;
        }
    }
    false
}

/// Whether a file configures the server or r10k, or belongs to a node classifier. No code names those.
fn is_for_server(path: &Path) -> bool {
    const SETTINGS: [&str; 5] =
        ["fileserver.conf", "g10k.yaml", "puppet.conf", "r10k.yaml", PUPPETFILE];
    const CLASSIFIERS: [&str; 3] = ["classifier", "enc", "nodes"];
    let stem = path.with_extension("");
    let stem = stem.slashed();
    SETTINGS.iter().any(|name| path.ends_with(name))
        || stem.split(['/', '_', '-']).any(|word| CLASSIFIERS.contains(&word))
}
