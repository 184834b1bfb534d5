//! Accounts for the changed files of an Ansible project, and finds their new errors.

use std::collections::BTreeSet;
use std::path::Path;

use strata_ansible::{ChangedFile, ChangedFiles, Comparison, FileRole};
use strata_diagnostics::Diagnostic;
use strata_files::path::{PathExt as _, below, from_directory};
use strata_files::{Changes, OldAndNew};
use strata_site::diff::change::host_fails;
use strata_site::diff::ledger::from_root;
use strata_site::diff::uncommented::uncommented_lines;
use strata_site::diff::{
    Change, Evidence, FileClass, Gap, Ledger, Remainder, RemainderKind, is_document,
};
use strata_site::model::state::is_among;

use super::{HostChanges, Side};
use crate::diff::gaps;

/// No file of settings is larger.
const MAX_BYTES: u64 = 1 << 20;

pub(super) struct Account<'a, 'f> {
    pub sides: &'a OldAndNew<Side<'f>>,
    pub comparison: &'a Comparison<'f>,
    pub of_hosts: &'a [HostChanges],
    pub changes: &'a Changes,
    /// The new errors in playbooks, roles and templates.
    pub errors: Vec<Remainder>,
}

/// Lists the changed files by each path that leads to them from the working directory, which has an identity.
pub(super) fn changed_files(changes: &Changes, working_directory: &str) -> ChangedFiles {
    let mut files = ChangedFiles::new();
    for identity in &changes.changed {
        let in_repository = from_root(identity, changes).slashed();
        let is_shipped = in_repository.split('/').any(|part| matches!(part, "files" | "templates"));
        let is_incidental = !is_shipped
            && (FileClass::of(&in_repository) == FileClass::Incidental
                || is_document(Path::new(identity)));
        let through_links = changes.links.iter().filter_map(|(link, target)| {
            Some(strata_files::path::join(link, below(target, identity)?))
        });
        for path in through_links.chain([identity.clone()]) {
            let file = ChangedFile { identity: identity.clone(), is_incidental };
            files.insert(from_directory(working_directory, &path), file);
        }
    }
    files
}

impl Account<'_, '_> {
    /// The tasks must have been compared, so that it is known which files they read.
    pub(super) fn close_files(&mut self, files: &ChangedFiles, ledger: &mut Ledger<'_>) {
        let projects = self.sides.as_ref().map(|side| &side.form.project);
        let open: BTreeSet<_> = ledger.open_paths().into_iter().collect();
        let mut edited = Vec::new();
        for identity in open {
            let own: Vec<_> = files.iter().filter(|(_, file)| file.identity == identity).collect();
            let paths = || own.iter().map(|(path, _)| path.as_str());
            let roles = paths().flat_map(|path| projects.map(|project| project.role_of_file(path)));
            let role = roles.max().unwrap_or(FileRole::Other);
            let is_harmless = paths().any(|path| !self.comparison.is_edited(path))
                || role == FileRole::Settings && self.has_same_lines(identity);
            if is_harmless {
                ledger.close_harmless(identity);
                continue;
            }
            edited.extend(paths());
            let is_absent = self.changes.absent.iter().any(|absent| absent == identity);
            match role {
                _ if is_absent && paths().any(|path| projects.new.is_at_home(path)) => {
                    ledger.leave_open(identity, Gap::SUBMODULE);
                }
                FileRole::Compared => ledger.close(identity, Evidence::Compared),
                FileRole::Requirements => ledger.leave_open(identity, gaps::REQUIREMENTS),
                _ if own.iter().any(|(_, file)| file.is_incidental) => {
                    ledger.close(identity, Evidence::NoInput);
                }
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
        let errors = projects.map(|project| project.errors_in(&edited));
        for ((path, before), after) in edited.iter().zip(errors.old).zip(errors.new) {
            for error in after.into_iter().filter(|error| !is_among(error, &before)) {
                self.add_error(path, error);
            }
        }
        for broken in projects.new.references_broken_since(projects.old) {
            if !self.sides.new.has_ignored(&self.changes.root, &broken.places) {
                self.add_error(&broken.file, broken.error);
            }
        }
    }

    fn has_same_lines(&self, path: &str) -> bool {
        let texts = self.sides.as_ref().map(|side| {
            String::from_utf8(side.fleet.files.read(path, MAX_BYTES).ok()??.into_vec()).ok()
        });
        let (Some(old), Some(new)) = (texts.old, texts.new) else { return false };
        uncommented_lines(&old).eq(uncommented_lines(&new))
    }

    fn add_error(&mut self, name: &str, error: Diagnostic) {
        let change = host_fails(error, &self.sides.new.fleet.sources);
        // An error in a value that wins is among the changes of its hosts.
        let is_shown = |other: &Change| {
            let errors = other.edit.new.error().zip(change.edit.new.error());
            errors.is_some_and(|(a, b)| a.location == b.location)
        };
        if self.of_hosts.iter().flat_map(|of_host| &of_host.changes).any(is_shown) {
            return;
        }
        match self.errors.iter_mut().find(|known| known.subject == name) {
            Some(known) => known.changes.push(change),
            None => self.errors.push(Remainder {
                kind: RemainderKind::Error,
                subject: name.to_owned(),
                readers: Vec::new(),
                changes: vec![change],
            }),
        }
    }
}
