//! Chooses the site file for a directory or a file on the command line.

use std::path::{Path, PathBuf};

use crate::{real, shortened};
use strata_diagnostics::{Diagnostics, SourceMap};

use super::{Settings, find};

impl Settings {
    /// Returns the settings for a path that the user has named. `self` is the site file of the working directory.
    ///
    /// The nearest site file at or above the path wins, but `self` stays in two cases:
    ///
    /// * `self` names the path as its project. Several sites can share one root module.
    /// * The nearest file is also above the working directory, and does not name the path as its project.
    pub fn for_path(self, path: &Path, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let Some(home) = nearest_home(path) else { return Ok(self) };
        if self.is_in(&home) || self.names(path) {
            return Ok(self);
        }
        let nearest = Self::load(self.kinds, &home, sources)?;
        let is_shared = real(&self.directory).starts_with(real(&home));
        Ok(if is_shared && !nearest.names(path) { self } else { nearest })
    }

    /// Whether the site file is in this directory.
    pub fn is_in(&self, directory: &Path) -> bool {
        self.file().and_then(Path::parent).is_some_and(|home| real(home) == real(directory))
    }

    /// Whether the settings of some kind have this path as their project.
    fn names(&self, path: &Path) -> bool {
        let path = real(path);
        self.of_kinds.iter().flat_map(|part| part.site_paths()).any(|named| real(named) == path)
    }
}

/// Returns the directory of the nearest site file. A URL and standard input have none.
fn nearest_home(path: &Path) -> Option<PathBuf> {
    let directory = if path.metadata().ok()?.is_dir() { path } else { path.parent()? };
    Some(shortened(&find(directory, Settings::FILE_NAME)?))
}
