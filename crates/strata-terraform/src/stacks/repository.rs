//! Converts between the paths in a repository, and limits a stack to reading the files in it.
//!
//! The *top* is the outermost directory of the repository. The paths of stacks start there, while the paths
//! that a user writes start at the working directory.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_files::Files;
use strata_files::path::{self, below, from_directory};

use crate::Host;

/// Turns the paths of stacks, which start at the top of their repository, into the paths that the
/// user would write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repository {
    /// The top, from the working directory.
    pub top: String,
    /// The directory of the site file or the user, from the top. Only the stacks below it count.
    pub scope: String,
    /// Whether its stacks are a guess, because no site file lists them.
    pub has_guessed_stacks: bool,
    /// The working directory from the top, if it is inside.
    here: Option<String>,
}

/// A host that has only the files of a repository and the environment of a stack.
///
/// Its results are therefore the same for everybody.
pub struct RepositoryHost {
    files: Arc<dyn Files>,
    working_directory: String,
    /// The top of the repository, as an absolute path without links.
    pub(crate) top: String,
    pub(super) environment: BTreeMap<String, String>,
}

impl Repository {
    /// Describes a repository.
    ///
    /// `top` starts at the working directory. `scope` and `here`, which is the working directory,
    /// start at the top.
    pub fn new(top: &str, scope: &str, here: Option<&str>) -> Self {
        let clean = |written: &str| path::join(".", written);
        Self {
            top: clean(top),
            scope: clean(scope),
            has_guessed_stacks: false,
            here: here.map(clean),
        }
    }

    /// Returns the shortest path from the working directory to a path that starts at the top.
    pub fn locate(&self, path: &str) -> String {
        match &self.here {
            Some(here) if !path::is_absolute(path) => from_directory(here, &path::join(".", path)),
            _ => path::join(&self.top, path),
        }
    }

    /// Whether a file is missing because git ignores it. Its path starts at the top.
    pub fn ignores(&self, files: &dyn Files, path: &str) -> bool {
        let top = path::join(&path::join("/", &files.identity(".")), &files.identity(&self.top));
        crate::is_ignored_and_absent(files, &top, &path::join(&top, path))
    }

    /// Returns the part of a path below the scope, or all of a path outside it.
    ///
    /// Guesses use only this part. If the user is in `examples`, not every module there is an example.
    pub(super) fn below_scope<'p>(&self, path: &'p str) -> &'p str {
        below(&self.scope, path).unwrap_or(path)
    }
}

impl RepositoryHost {
    /// Lets functions read all files of the repository, except for the files in `.git`.
    pub fn new(files: Arc<dyn Files>, repository: &Repository) -> Self {
        let working_directory = path::join("/", &files.identity("."));
        let top = path::join(&working_directory, &files.identity(&repository.top));
        Self { files, working_directory, top, environment: BTreeMap::new() }
    }

    fn real(&self, path: &str) -> String {
        path::join(&self.working_directory, &self.files.identity(path))
    }
}

impl Host for RepositoryHost {
    fn files(&self) -> &dyn Files {
        &*self.files
    }

    fn may_read(&self, path: &str) -> bool {
        let real = self.real(path);
        let Some(from_top) = below(&self.top, &real) else { return false };
        from_top.split('/').all(|name| name != ".git")
    }

    /// Only the machine that plans has the files outside the repository.
    fn is_unavailable(&self, path: &str) -> bool {
        let absolute = path::join(&self.working_directory, path);
        below(&self.top, &self.real(path)).is_none()
            || crate::is_ignored_and_absent(&*self.files, &self.top, &absolute)
    }

    fn working_directory(&self) -> String {
        self.working_directory.clone()
    }

    fn environment(&self, name: &str) -> Option<String> {
        self.environment.get(name).cloned()
    }

    fn is_repeatable(&self) -> bool {
        true
    }
}
