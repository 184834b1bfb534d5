//! Chooses the site file for a directory or a file on the command line.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_kind_project::Project;

use super::{Settings, find};
use crate::real;
use crate::repository::shortened;

impl Settings {
    /// Reads the site file for a directory or a file that the user has named. The first of these applies:
    ///
    /// 1. The site file of the working directory, if the path is its project. Several sites can share one root module.
    /// 2. The nearest site file at or above the path. One that is also above the working directory must have
    ///    the path as its project, because the user's own site is nearer.
    /// 3. The site file of the working directory.
    pub fn load_for(path: &Path, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let here = Path::new("");
        let current = Self::load(here, sources)?;
        let Some(home) = nearest_home(path) else { return Ok(current) };
        if current.is_in(&home) || current.has_project(path) {
            return Ok(current);
        }
        let nearest = Self::load(&home, sources)?;
        let is_shared = real(here).starts_with(real(&home));
        Ok(if is_shared && !nearest.has_project(path) { current } else { nearest })
    }

    /// Whether the site file is in this directory.
    pub(crate) fn is_in(&self, directory: &Path) -> bool {
        self.file().and_then(Path::parent).is_some_and(|home| real(home) == real(directory))
    }

    fn has_project(&self, path: &Path) -> bool {
        let path = real(path);
        match self.project() {
            Some(Project::Manifest { configuration, manifest }) => {
                real(configuration) == path || real(manifest) == path
            }
            Some(Project::Document { path: document, .. }) => real(document) == path,
            _ => false,
        }
    }
}

/// Returns the directory of the nearest site file. An address and standard input have none.
fn nearest_home(path: &Path) -> Option<PathBuf> {
    let directory = if path.metadata().ok()?.is_dir() { path } else { path.parent()? };
    Some(shortened(&find(directory, Settings::FILE_NAME)?))
}
