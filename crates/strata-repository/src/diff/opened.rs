//! [`OpenedRevisions`]: asks git once for all sites of a repository.

use std::any::Any;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Changes, OldAndNew};
use strata_sources::{Revision, Version};

use crate::{DiffRequest, revision_error};

pub(super) const HEAD: &str = "HEAD";

/// The revisions of one request, by the top of their repository. There can be several, as a submodule may have sites too.
#[derive(Default)]
pub struct OpenedRevisions(Mutex<Vec<(PathBuf, RevisionPair)>>);

#[derive(Clone)]
pub(super) struct RevisionPair {
    pub versions: [Version; 2],
    pub revisions: OldAndNew<Arc<Revision>>,
    pub changes: Arc<Changes>,
    pub shared: Arc<SharedBySites>,
}

/// What a site has learnt about two revisions, for the further sites of its kind. There is one item of each type.
#[derive(Default)]
pub struct SharedBySites(Mutex<Vec<Arc<dyn Any + Send + Sync>>>);

impl SharedBySites {
    /// Returns the item that an earlier site has made, or else makes it.
    pub fn get_or_make<T: Any + Send + Sync>(
        &self,
        make: impl FnOnce() -> Result<T, Diagnostics>,
    ) -> Result<Arc<T>, Diagnostics> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for item in all.iter() {
            if let Ok(found) = Arc::clone(item).downcast() {
                return Ok(found);
            }
        }
        let item = Arc::new(make()?);
        all.push(item.clone());
        Ok(item)
    }
}

impl OpenedRevisions {
    /// Returns the revisions of the repository at `root`. Untracked entries of the `installed` directories are the same in both.
    pub(super) fn of(
        &self,
        root: &Path,
        request: &DiffRequest<'_>,
        installed: &[String],
    ) -> Result<RevisionPair, Diagnostics> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let shared = if let Some((_, known)) = all.iter().find(|(own, _)| own == root) {
            known.clone()
        } else {
            let versions = versions(request.revisions, request.is_staged, root)?;
            all.push_mut((root.to_owned(), RevisionPair::open(root, versions, &[])?)).1.clone()
        };
        // The shared pair takes no file as installed, so a site that has such files needs a pair of its own.
        if shared.revisions.new.has_new_files_in(installed) {
            return RevisionPair::open(root, shared.versions, installed);
        }
        Ok(shared)
    }
}

impl RevisionPair {
    /// Opens a pair in which the old revision has a moved directory in its new place too.
    pub(super) fn after_move(
        root: &Path,
        versions: [Version; 2],
        installed: &[String],
        directory: &OldAndNew<PathBuf>,
    ) -> Result<Self, Diagnostics> {
        let opened = Revision::compare(root, &versions, installed);
        let ([mut old, new], mut changes) = opened.map_err(|error| revision_error(&error))?;
        old.follow_move(&directory.old, &directory.new, &new, &mut changes);
        Ok(Self::new(versions, [old, new], changes))
    }

    fn open(
        root: &Path,
        versions: [Version; 2],
        installed: &[String],
    ) -> Result<Self, Diagnostics> {
        let opened = Revision::compare(root, &versions, installed);
        let (revisions, changes) = opened.map_err(|error| revision_error(&error))?;
        Ok(Self::new(versions, revisions, changes))
    }

    fn new(versions: [Version; 2], revisions: [Revision; 2], changes: Changes) -> Self {
        Self {
            versions,
            revisions: OldAndNew::from(revisions).map(Arc::new),
            changes: Arc::new(changes),
            shared: Arc::default(),
        }
    }
}

fn versions(
    arguments: &[String],
    is_staged: bool,
    root: &Path,
) -> Result<[Version; 2], Diagnostics> {
    let mut commits = revision_names(arguments, root)?.into_iter().map(Version::Commit);
    let old = commits.next().unwrap_or_else(|| Version::Commit(HEAD.to_owned()));
    match commits.next() {
        Some(_) if is_staged => {
            let error = Diagnostic::error("usage", "`--staged` takes at most one revision");
            Err(error.hint("the staged files are the new side").into())
        }
        Some(new) => Ok([old, new]),
        None => Ok([old, if is_staged { Version::Staged } else { Version::Working }]),
    }
}

/// Returns the old revision, and the new one unless that is the working tree. See git-diff(1).
fn revision_names(arguments: &[String], root: &Path) -> Result<Vec<String>, Diagnostics> {
    let or_head = |name: &str| if name.is_empty() { HEAD } else { name }.to_owned();
    let [range] = arguments else { return Ok(arguments.to_vec()) };
    // `:/text` names a commit by its message. Any dots in it are part of the text, and not a range.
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
