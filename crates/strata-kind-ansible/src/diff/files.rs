//! Accounts for the changed files of an Ansible project, and finds their new errors.
//!
//! The ledger needs a verdict on each changed file: evidence that the diff covers it, or a gap. Symbolic links may give a
//! file several *paths*, which start at the working directory. Its *identity* is the one path with all links resolved.

use std::collections::BTreeSet;
use std::path::Path;

use strata_ansible::{ChangedFile, ChangedFiles, Comparison, FileRole};
use strata_diagnostics::Diagnostic;
use strata_files::path::{self, PathExt as _, below, from_directory};
use strata_files::{Changes, OldAndNew};
use strata_site::diff::change::host_fails;
use strata_site::diff::ledger::from_root;
use strata_site::diff::uncommented::uncommented_lines;
use strata_site::diff::{
    Change, Evidence, FileClass, Gap, Ledger, Remainder, RemainderKind, is_document,
};
use strata_site::model::state::is_among;

use super::{HostChanges, Side, gaps};

/// The size up to which a file such as `ansible.cfg` is checked for changes in only its comments.
const MAX_BYTES: u64 = 1 << 20;

/// Judges the changed files. The tasks must have been compared, so that it is known which files they read.
pub(super) struct FileAccount<'a, 'f> {
    pub sides: &'a OldAndNew<Side<'f>>,
    pub comparison: &'a Comparison<'f>,
    pub files: &'a ChangedFiles,
    pub changes: &'a Changes,
}

/// Lists the changed files under each of their paths. `working_directory` is an identity.
pub(super) fn changed_files(changes: &Changes, working_directory: &str) -> ChangedFiles {
    let mut files = ChangedFiles::new();
    for identity in &changes.changed {
        let in_repository = from_root(identity, changes).slashed();
        // A task may copy even a README from these directories to a host, so no file in them is incidental.
        let is_shipped = in_repository.split('/').any(|part| matches!(part, "files" | "templates"));
        let is_incidental = !is_shipped
            && (FileClass::of(&in_repository) == FileClass::Incidental
                || is_document(Path::new(identity)));
        let links = changes.links.iter();
        let through_links =
            links.filter_map(|(link, to)| Some(path::join(link, below(to, identity)?)));
        for path in through_links.chain([identity.clone()]) {
            let file = ChangedFile { identity: identity.clone(), is_incidental };
            files.insert(from_directory(working_directory, &path), file);
        }
    }
    files
}

impl<'a> FileAccount<'a, '_> {
    /// Judges the files that are still open in the ledger. Returns the paths of those that differ in more than comments.
    pub(super) fn close_files(&self, ledger: &mut Ledger<'_>) -> Vec<&'a str> {
        let projects = self.sides.as_ref().map(|side| &side.form.project);
        let open: BTreeSet<_> = ledger.open_paths().into_iter().collect();
        let mut edited = Vec::new();
        for identity in open {
            let mut paths = Vec::new();
            let mut is_incidental = false;
            // A `FileRole` says what a file is to Ansible. The highest one of any path on either side counts.
            let mut role = FileRole::Other;
            for (path, file) in self.files.iter().filter(|(_, file)| file.identity == identity) {
                paths.push(path.as_str());
                is_incidental |= file.is_incidental;
                role =
                    role.max(projects.old.role_of_file(path)).max(projects.new.role_of_file(path));
            }
            let differs_only_in_form = paths.iter().any(|path| !self.comparison.is_edited(path))
                || (role == FileRole::Settings && self.has_same_lines(identity));
            if differs_only_in_form {
                ledger.close_harmless(identity);
                continue;
            }
            edited.extend(&paths);
            let is_absent_submodule = self.changes.absent.iter().any(|absent| absent == identity)
                && paths.iter().any(|path| projects.new.is_at_home(path));
            match role {
                _ if is_absent_submodule => ledger.leave_open(identity, Gap::SUBMODULE),
                FileRole::Compared => ledger.close(identity, Evidence::Compared),
                FileRole::Requirements => ledger.leave_open(identity, gaps::REQUIREMENTS),
                _ if is_incidental => ledger.close(identity, Evidence::NoInput),
                FileRole::Settings | FileRole::Unfollowed => {
                    ledger.leave_open(identity, Gap::OTHER_FILE);
                }
                FileRole::Optional if !self.sides.new.fleet.files.exists(identity) => {
                    ledger.close(identity, Evidence::Compared);
                }
                FileRole::Optional => ledger.close(identity, Evidence::Unread),
                FileRole::Other => ledger.close(identity, Evidence::NoInput),
            }
        }
        edited
    }

    /// Lists the new errors in the `edited` files, and the references that the change breaks. Each file has one entry.
    pub(super) fn new_errors(&self, edited: &[&str], of_hosts: &[HostChanges]) -> Vec<Remainder> {
        let projects = self.sides.as_ref().map(|side| &side.form.project);
        let mut found = Vec::new();
        let errors = projects.map(|project| project.errors_in(edited));
        for ((path, before), after) in edited.iter().zip(errors.old).zip(errors.new) {
            for error in after.into_iter().filter(|error| !is_among(error, &before)) {
                self.add_error(&mut found, path, error, of_hosts);
            }
        }
        for broken in projects.new.references_broken_since(projects.old) {
            if !self.sides.new.may_exist_elsewhere(&self.changes.root, &broken.places) {
                self.add_error(&mut found, &broken.file, broken.error, of_hosts);
            }
        }
        found
    }

    /// Whether a file is the same in both revisions, apart from its comments.
    fn has_same_lines(&self, path: &str) -> bool {
        let texts = self.sides.as_ref().map(|side| {
            String::from_utf8(side.fleet.files.read(path, MAX_BYTES).ok()??.into_vec()).ok()
        });
        let (Some(old), Some(new)) = (texts.old, texts.new) else { return false };
        uncommented_lines(&old).eq(uncommented_lines(&new))
    }

    /// Adds an error to the entry of the file `name` in `found`.
    fn add_error(
        &self,
        found: &mut Vec<Remainder>,
        name: &str,
        error: Diagnostic,
        of_hosts: &[HostChanges],
    ) {
        let change = host_fails(error, &self.sides.new.fleet.sources);
        // If the error is in a value that some host gets, the changes of that host already show it.
        let is_shown = |other: &Change| {
            let errors = other.edit.new.error().zip(change.edit.new.error());
            errors.is_some_and(|(a, b)| a.location == b.location)
        };
        if of_hosts.iter().flat_map(|of_host| &of_host.changes).any(is_shown) {
            return;
        }
        match found.iter_mut().find(|known| known.subject == name) {
            Some(known) => known.changes.push(change),
            None => found.push(Remainder {
                kind: RemainderKind::Error,
                subject: name.to_owned(),
                readers: Vec::new(),
                changes: vec![change],
            }),
        }
    }
}
