//! Decides for each changed file whether the catalogs have shown its whole effect.
//!
//! If so, the file is *covered*, and the ledger closes it. A changed manifest is usually covered.
//! A changed provider is not, because it runs on the host.

use std::cell::LazyCell;
use std::path::Path;

use strata_files::path::clean;
use strata_hiera::Tree;
use strata_site::diff::{Evidence, Gap, Ledger};

use super::missing::MissingModules;
use super::reads::{CatalogReads, backend_suffixes, has_all_variables};
use super::ruby_helpers::{RubyLibraries, is_compiled};
use crate::diff::tree_changes::{PendingFile, TreeChanges};
use crate::diff::{gaps, has_directory};
use crate::module_directories;

/// Accounts for the changed files outside the data and the code, after all hosts were compared.
pub(super) fn close_foreign(
    changes: &TreeChanges<'_>,
    reads: &CatalogReads,
    ledger: &mut Ledger<'_>,
) {
    if changes.foreign.is_empty() {
        return;
    }
    let read = reads.identities(changes.fleets);
    // A catalog does not list the files that Ruby reads from its own module. So a file in a module counts as read if a text names it.
    let mut modules = Vec::new();
    for tree in changes.fleets.new.trees() {
        for directory in module_directories(tree).values() {
            modules.push(tree.files().identity(directory));
        }
    }
    let named = changes.named_in_text(&changes.foreign);
    for path in changes.foreign.keys() {
        let is_in_module = modules.iter().any(|module| Path::new(path).starts_with(module));
        let is_read = read.contains(*path) || is_in_module && named.contains(path);
        ledger.close(path, if is_read { Evidence::Compared } else { Evidence::NoInput });
    }
}

/// Accounts for the changed code, templates and served files.
///
/// A file that no catalog has read only gets a note, unless something may read it unseen.
pub(super) fn close_pending(
    changes: &TreeChanges<'_>,
    reads: &CatalogReads,
    missing: &MissingModules,
    ledger: &mut Ledger<'_>,
) {
    let fleets = changes.fleets;
    let read = reads.identities(fleets);
    let covers_levels = reads.covers_levels(fleets);
    // These Ruby functions of levels may answer more than the catalogs show.
    let open_backends = if covers_levels { Vec::new() } else { backend_suffixes(fleets) };
    let other_readers = OtherReaders {
        has_unseen_reader: reads.has_unseen_reader,
        has_unknown_level: !covers_levels
            && fleets.iter().any(|fleet| !fleet.unknown_level_flags().is_empty()),
        lacks_own_module: reads.missing_modules.iter().any(|module| !missing.is_public(module)),
        may_install_itself: missing.may_include_repository,
        environment_files: fleets.new.trees().map(files_directory).collect(),
    };
    for path in &changes.loaded {
        // With an unseen reader, the file stays open: Ruby that has not run may load it for another host.
        if read.contains(*path) && !reads.has_unseen_reader {
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.leave_open(path, gaps::LOADED);
        }
    }
    let libraries = LazyCell::new(|| RubyLibraries::read(fleets));
    let is_ruby_helper = |file: &PendingFile| {
        file.gap == gaps::CODE
            && open_backends.is_empty()
            && libraries.as_ref().is_some_and(|libraries| libraries.is_helper(&file.name))
    };
    let has_variables = fleets.into_iter().all(has_all_variables);
    for (path, file) in &changes.pending {
        let is_open_backend = open_backends.iter().any(|suffix| path.ends_with(suffix));
        let is_read =
            (read.contains(*path) && !is_open_backend) || file.name.ends_with("environment.conf");
        let is_covered = if is_read {
            other_readers.acts_only_through_catalogs(file) || is_ruby_helper(file)
        } else {
            other_readers.acts_only_through_catalogs(file) && !other_readers.may_read_unseen(file)
        };
        if file.gap == gaps::VARIABLE && has_variables {
            ledger.close(path, Evidence::Compared);
        } else if !is_covered {
            ledger.leave_open(path, file.gap);
        } else if fleets.new.is_of_module() {
            ledger.leave_open(path, gaps::OTHER_USES);
        } else if is_read || reads.is_partial {
            // A host that may read more than its catalog lists has a doubt, or is open itself.
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.close(path, Evidence::Unread);
        }
    }
}

fn files_directory(tree: &Tree) -> String {
    clean(&format!("{}/files", tree.layout().environment_directory(tree.files())))
}

/// The ways in which Puppet may read a changed file without a trace in the catalogs.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
struct OtherReaders {
    /// See [`CatalogReads::has_unseen_reader`].
    has_unseen_reader: bool,
    /// Whether a level has a function whose answers Strata does not know.
    has_unknown_level: bool,
    /// Whether a host uses a missing module that may be the site's own, and so declare its classes.
    lacks_own_module: bool,
    /// Whether code outside the module path may be installed into it.
    may_install_itself: bool,
    /// The `files` directory of each environment.
    environment_files: Vec<String>,
}

impl OtherReaders {
    /// Whether the catalogs have the whole effect of a file, provided that they read it.
    fn acts_only_through_catalogs(&self, file: &PendingFile) -> bool {
        let path = &file.name;
        match file.gap {
            // `.resource_types` has the output of `puppet generate types`. Strata does not read that, so no catalog shows its effect.
            gaps::CODE => is_compiled(path) && !has_directory(path, ".resource_types"),
            // The server may serve the environment's own files through a mount that Strata does not know.
            Gap::FILE => {
                let mut directories = self.environment_files.iter();
                let is_own = directories.any(|directory| Path::new(path).starts_with(directory));
                let is_script = has_directory(path, "scripts") && !has_directory(path, "files");
                !is_own && !is_script
            }
            gaps::TEMPLATE => true,
            _ => false,
        }
    }

    /// Whether Puppet may read a file although no catalog lists it.
    fn may_read_unseen(&self, file: &PendingFile) -> bool {
        if self.may_install_itself && !file.is_in_module {
            return true;
        }
        let path = &file.name;
        match file.gap {
            // A function can run unlisted: Hiera calls the function of a level, and Strata has its own versions of stdlib's functions.
            gaps::CODE if has_directory(path, "functions") => {
                self.has_unseen_reader || self.has_unknown_level || has_directory(path, "stdlib")
            }
            gaps::CODE => self.lacks_own_module,
            _ => self.has_unseen_reader,
        }
    }
}
