//! The limits of a plan's knowledge. When applying, nothing is pending.
//!
//! A plan shows `?` for a guard after any change, and for the subscriber of a resource that is `?`.
//! After a command, a package, an archive, a checkout or a mount, it also does for a failure that
//! this may fix, and for an absent or purged path that this may fill. So it does for a path at or
//! below one that a command names or an archive extracts to, and for a missing directory above a
//! path that a command names.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::problem::{Problem, Result};

/// Earlier resources that will change the host. Fields hold their ids.
#[derive(Clone, Default)]
pub(crate) struct Pending {
    /// The resource being checked.
    pub(crate) current: Rc<str>,
    /// The latest resource that may change anything. Guards cannot be trusted after it.
    pub(crate) change: Option<Rc<str>>,
    /// The latest resource whose effects cannot be listed: a command, a package or an archive.
    pub(crate) opaque: Option<Rc<str>>,
    /// Names the packages to be installed that the current resource depends on, directly or not.
    pub(crate) package: Option<Rc<str>>,
    paths: HashMap<PathBuf, Rc<str>>,
    trees: HashMap<PathBuf, Rc<str>>,
}

impl Pending {
    /// Records that the current resource has effects that the plan cannot list.
    pub(crate) fn may_change_anything(&mut self) {
        self.opaque = Some(self.current.clone());
    }

    /// Records that the current resource installs a package. Its dependents count on its directories.
    pub(crate) fn installs_package(&mut self) {
        self.may_change_anything();
        self.package = Some(self.current.clone());
    }

    /// Records that the current resource is likely to change a resolved path.
    pub(crate) fn may_change(&mut self, path: PathBuf) {
        self.paths.insert(path, self.current.clone());
    }

    /// Like [`Self::may_change`], for everything inside a directory.
    pub(crate) fn may_change_inside(&mut self, directory: PathBuf) {
        self.trees.insert(directory, self.current.clone());
    }

    /// Fails as unknown if an earlier resource is likely to change this resolved path.
    pub(crate) fn require_known(&self, path: &Path) -> Result<()> {
        let above = || path.ancestors().skip(1).find_map(|directory| self.trees.get(directory));
        self.paths.get(path).or_else(above).map_or(Ok(()), |id| {
            Err(Problem::unknown(format!("{id} may change `{}`", path.display())))
        })
    }

    /// Fails as unknown after any resource with unlisted effects, saying that one "may `effect`".
    pub(crate) fn require_no_opaque(&self, effect: &str) -> Result<()> {
        match self.opaque {
            Some(_) => Err(Problem::unknown(format!("an earlier resource may {effect}"))),
            None => Ok(()),
        }
    }
}
