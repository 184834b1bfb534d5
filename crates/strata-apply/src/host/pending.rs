//! The limits of a plan's knowledge. When applying, nothing is pending.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::change::{Problem, Result};

/// Earlier resources that will change the host. Fields hold their ids.
#[derive(Clone, Default)]
pub(crate) struct Pending {
    /// The resource being checked.
    pub(crate) current: Rc<str>,
    /// The latest resource that may change anything. Guards cannot be trusted after it.
    pub(crate) change: Option<Rc<str>>,
    /// The latest resource whose effects cannot be listed: a command, a package or an archive.
    pub(crate) opaque: Option<Rc<str>>,
    /// A package to be installed that the current resource depends on, directly or not.
    pub(crate) package: Option<Rc<str>>,
    paths: Vec<(PathBuf, Reach, Rc<str>)>,
}

#[derive(Clone, Copy)]
enum Reach {
    Path,
    Tree,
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
        self.paths.push((path, Reach::Path, self.current.clone()));
    }

    /// Like [`Self::may_change`], for everything inside a directory.
    pub(crate) fn may_change_inside(&mut self, directory: PathBuf) {
        self.paths.push((directory, Reach::Tree, self.current.clone()));
    }

    /// Fails as unknown if an earlier resource is likely to change this resolved path.
    pub(crate) fn require_known(&self, path: &Path) -> Result<()> {
        let latest = self.paths.iter().rfind(|(changed, reach, _)| match reach {
            Reach::Path => path == changed,
            Reach::Tree => path != changed && path.starts_with(changed),
        });
        latest.map_or(Ok(()), |(_, _, id)| {
            Err(Problem::unknown(format!("{id} may change `{}`", path.display())))
        })
    }

    /// Fails as unknown after any resource with unlisted effects, saying that it "may `effect`".
    pub(crate) fn require_no_opaque(&self, effect: &str) -> Result<()> {
        self.opaque
            .as_ref()
            .map_or(Ok(()), |id| Err(Problem::unknown(format!("{id} may {effect}"))))
    }
}
