//! The two versions of the files that a diff compares.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Changes, Files};
use strata_sources::{Revision, Version as GitVersion};

use crate::repository::revision_error;
use crate::{Repository, Settings};

pub(crate) const HEAD: &str = "HEAD";

/// An old and a new version of a repository.
#[non_exhaustive]
pub struct Sides {
    /// What to call them, such as `HEAD` and `the working tree`.
    pub names: [String; 2],
    /// The files that differ.
    pub changes: Changes,
    revisions: [Arc<Revision>; 2],
}

impl Sides {
    /// Opens the repository around a directory. `arguments` are as for git-diff(1).
    pub fn open(
        directory: &Path,
        arguments: &[String],
        is_staged: bool,
    ) -> Result<Self, Diagnostics> {
        let root = Repository::around(directory, &Settings::default())?.root;
        Self::of_versions(&root, &versions(arguments, is_staged, &root)?)
    }

    pub(crate) fn of_versions(
        root: &Path,
        versions: &[GitVersion; 2],
    ) -> Result<Self, Diagnostics> {
        let (revisions, changes) =
            Revision::compare(root, versions, &[]).map_err(|it| revision_error(&it))?;
        let name = |version: &GitVersion| match version {
            GitVersion::Commit(name) => name.clone(),
            GitVersion::Staged => "the staged files".to_owned(),
            _ => "the working tree".to_owned(),
        };
        Ok(Self {
            names: versions.each_ref().map(name),
            changes,
            revisions: revisions.map(Arc::new),
        })
    }

    /// Returns the old files and the new ones.
    pub fn files(&self) -> [Arc<dyn Files>; 2] {
        self.revisions.clone().map(|revision| revision as Arc<dyn Files>)
    }

    /// Fails if git has failed during a read, so that files only seemed missing or broken.
    pub fn check(&self) -> Result<(), Diagnostics> {
        let failure = self.revisions.iter().find_map(|revision| revision.failure());
        failure.map_or(Ok(()), |error| Err(revision_error(error)))
    }
}

pub(crate) fn versions(
    arguments: &[String],
    is_staged: bool,
    root: &Path,
) -> Result<[GitVersion; 2], Diagnostics> {
    let mut commits = revision_names(arguments, root)?.into_iter().map(GitVersion::Commit);
    let old = commits.next().unwrap_or_else(|| GitVersion::Commit(HEAD.to_owned()));
    match commits.next() {
        Some(_) if is_staged => {
            let error = Diagnostic::error("usage", "`--staged` takes at most one revision");
            Err(error.hint("the staged files are the new side").into())
        }
        Some(new) => Ok([old, new]),
        None => Ok([old, if is_staged { GitVersion::Staged } else { GitVersion::Working }]),
    }
}

/// Returns the old revision, and the new one unless that is the working tree. See git-diff(1).
fn revision_names(arguments: &[String], root: &Path) -> Result<Vec<String>, Diagnostics> {
    let or_head = |name: &str| if name.is_empty() { HEAD } else { name }.to_owned();
    let [range] = arguments else { return Ok(arguments.to_vec()) };
    // This searches the messages of commits, which may have dots.
    if range.starts_with(":/") {
        return Ok(vec![range.clone()]);
    }
    if let Some((a, b)) = range.split_once("...") {
        let base = Revision::merge_base(root, &or_head(a), &or_head(b));
        return Ok(vec![base.map_err(|error| revision_error(&error))?, or_head(b)]);
    }
    Ok(range
        .split_once("..")
        .map_or_else(|| vec![range.clone()], |(a, b)| vec![or_head(a), or_head(b)]))
}
