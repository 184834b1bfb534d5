//! Where a repository is, and what a stack may read in it.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_files::{Files, path};

use crate::Host;

/// Turns the paths of stacks, which start at the top of their repository, into those that the user would write.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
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

/// A machine that has only a repository. It has only the environment of a stack, so its results are the same for everybody.
pub struct RepositoryHost {
    files: Arc<dyn Files>,
    working_directory: String,
    /// Absolute, and without links.
    pub(crate) top: String,
    pub(super) environment: BTreeMap<String, String>,
}

impl Repository {
    /// `top` starts at the working directory. `scope` and `here`, which is the working directory, start at the top.
    pub fn new(top: &str, scope: &str, here: Option<&str>) -> Self {
        let clean = |it: &str| path::join(".", it);
        Self {
            top: clean(top),
            scope: clean(scope),
            has_guessed_stacks: false,
            here: here.map(clean),
        }
    }

    /// Returns the shortest way from the working directory to a path that starts at the top.
    pub fn locate(&self, path: &str) -> String {
        match &self.here {
            Some(here) if !path::is_absolute(path) => from_directory(here, &path::join(".", path)),
            _ => path::join(&self.top, path),
        }
    }

    /// Leaves out the names up to the scope. A user in `examples` does not mean that all is an example.
    pub(super) fn own_part<'p>(&self, path: &'p str) -> &'p str {
        below(&self.scope, path).unwrap_or(path)
    }
}

impl RepositoryHost {
    /// Lets functions read all files of the repository, except for those of git.
    pub fn new(files: Arc<dyn Files>, repository: &Repository) -> Self {
        let working_directory = path::join("/", &files.identity("."));
        let top = path::join(&working_directory, &files.identity(&repository.top));
        Self { files, working_directory, top, environment: BTreeMap::new() }
    }
}

impl Host for RepositoryHost {
    fn files(&self) -> &dyn Files {
        &*self.files
    }

    fn may_read(&self, path: &str) -> bool {
        let real = path::join(&self.working_directory, &self.files.identity(path));
        below(&self.top, &real).is_some_and(|rest| rest.split('/').all(|name| name != ".git"))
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

/// Returns the rest of a path that is in a directory or is that directory. Both must be clean.
pub fn below<'p>(directory: &str, path: &'p str) -> Option<&'p str> {
    if directory == "." {
        return Some(if path == "." { "" } else { path });
    }
    let rest = path.strip_prefix(directory.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// Returns the way from a directory to a path. Both must be clean, and start at the same place.
pub fn from_directory(directory: &str, path: &str) -> String {
    let mut up = String::new();
    let mut start = directory;
    loop {
        match below(start, path) {
            Some(rest) => return path::join(".", &format!("{up}{rest}")),
            None if path::parent(start) == start => return path.to_owned(),
            None => up.push_str("../"),
        }
        start = path::parent(start);
    }
}
