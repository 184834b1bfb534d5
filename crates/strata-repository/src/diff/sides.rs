//! [`Sides`]: the two versions of the files that a diff compares.
//!
//! The driver opens them from git, and passes them to the kind of the site, which may ask git further questions.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::Diagnostics;
use strata_files::{Changes, Files, OldAndNew};
use strata_site::diff::Ledger;
use strata_sources::{Revision, RevisionError, Version as GitVersion, git};

use super::opened::{HEAD, OpenedRevisions, RevisionPair, SharedBySites};
use crate::{DiffRequest, OpenSite, Settings, revision_error};

/// An old and a new version of a repository.
pub struct Sides {
    /// What to call them, such as `HEAD` and `the working tree`.
    pub names: OldAndNew<String>,
    pub revisions: OldAndNew<Arc<Revision>>,
    /// The site file, in each revision that has a valid one.
    pub settings: OldAndNew<Option<Settings>>,
    /// The files that differ.
    pub changes: Arc<Changes>,
    pub shared: Arc<SharedBySites>,
    /// The old and the new side, as git names them.
    versions: [GitVersion; 2],
    /// The first failure of a question to git.
    failure: OnceLock<RevisionError>,
}

impl Sides {
    /// Opens the two revisions of a request, in the repository of a site.
    pub fn open(site: &OpenSite, request: &DiffRequest<'_>) -> Result<Self, Diagnostics> {
        let root = site.repository()?.root;
        let own = OpenedRevisions::default();
        let installed = site.kind.installed(site);
        Ok(Self::of_pair(site, request.opened.unwrap_or(&own).of(&root, request, &installed)?))
    }

    /// If git has moved the site, opens the revisions again as if the old one had it in the new place.
    pub(super) fn after_move_of(&self, site: &OpenSite) -> Result<Option<Self>, Diagnostics> {
        let Some(directory) = self.move_of(site) else { return Ok(None) };
        let root = Path::new(&self.changes.root);
        let installed = site.kind.installed(site);
        let pair = RevisionPair::after_move(root, self.versions.clone(), &installed, &directory)?;
        Ok(Some(Self::of_pair(site, pair)))
    }

    fn of_pair(site: &OpenSite, pair: RevisionPair) -> Self {
        let RevisionPair { versions, revisions, changes, shared } = pair;
        Self {
            names: versions.each_ref().map(name_of).into(),
            settings: revisions.as_ref().map(|revision| site.settings.in_version(&**revision)),
            revisions,
            changes,
            shared,
            versions,
            failure: OnceLock::new(),
        }
    }

    pub fn files(&self) -> OldAndNew<Arc<dyn Files>> {
        self.revisions.clone().map(|revision| revision as Arc<dyn Files>)
    }

    /// Starts the account of the changed files, for the hosts with these names.
    pub fn ledger<'l>(&'l self, names: &[&'l str], request: &DiffRequest<'l>) -> Ledger<'l> {
        Ledger::of_changes(&self.changes, names).only_at(request.paths)
    }

    /// Whether a side is named by something other than `HEAD` or the id of a commit.
    pub fn may_be_other_branch(&self) -> bool {
        self.versions.iter().any(|version| {
            let GitVersion::Commit(name) = version else { return false };
            let start = name.split(['~', '^']).next().unwrap_or(name);
            let is_id = start.len() >= 7 && start.bytes().all(|byte| byte.is_ascii_hexdigit());
            start != HEAD && !is_id
        })
    }

    /// Asks git for the new path of each renamed file. The paths start at the top of the repository.
    pub fn renames(&self) -> BTreeMap<String, String> {
        let OldAndNew { old, new } = &self.revisions;
        if !self.changes.changed.iter().any(|path| old.exists(path) && !new.exists(path)) {
            return BTreeMap::new();
        }
        let mut arguments =
            vec!["diff", "--find-renames", "--diff-filter=R", "--name-status", "-z"];
        // These override personal settings.
        arguments.extend(["-l1000", "--no-relative", "--no-color", "--ignore-submodules"]);
        for version in &self.versions {
            match version {
                GitVersion::Commit(name) => arguments.push(name),
                GitVersion::Staged => arguments.push("--cached"),
                GitVersion::Working => {}
            }
        }
        arguments.push("--");
        let output = self.answer(git::run(Path::new(&self.changes.root), &arguments));
        let output = String::from_utf8_lossy(&output);
        let fields: Vec<_> = output.split('\0').collect();
        let mut renames = BTreeMap::new();
        for [_status, old, new] in fields.as_chunks().0 {
            renames.insert((*old).to_owned(), (*new).to_owned());
        }
        renames
    }

    /// Whether a file of the new side may have a line that matches an extended regular expression. Markdown does not count.
    pub fn may_contain(&self, pattern: &str) -> bool {
        let [_, new] = &self.versions;
        let version = match new {
            GitVersion::Commit(name) => name,
            GitVersion::Staged => "--cached",
            GitVersion::Working => "--untracked",
        };
        let options = ["grep", "--quiet", "--no-recurse-submodules", "-I", "-E"];
        let arguments = [&options[..], &["-e", pattern, version, "--", ":!*.md"]].concat();
        self.answer(git::ask(Path::new(&self.changes.root), &arguments))
    }

    /// Returns git's answer. After a failure, it returns an empty answer, and keeps the error for [`Self::check`].
    fn answer<T: Default>(&self, result: Result<T, RevisionError>) -> T {
        result.unwrap_or_else(|error| {
            self.failure.get_or_init(|| error);
            T::default()
        })
    }

    /// Fails if git has failed during a read, so that files only seemed missing or broken.
    pub(super) fn check(&self) -> Result<(), Diagnostics> {
        let failure = self.revisions.iter().find_map(|revision| revision.failure());
        failure.or_else(|| self.failure.get()).map_or(Ok(()), |error| Err(revision_error(error)))
    }
}

fn name_of(version: &GitVersion) -> String {
    match version {
        GitVersion::Commit(name) => name.clone(),
        GitVersion::Staged => "the staged files".to_owned(),
        GitVersion::Working => "the working tree".to_owned(),
    }
}
