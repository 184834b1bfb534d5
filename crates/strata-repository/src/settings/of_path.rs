//! Chooses the site file for a directory or a file on the command line.

use std::path::{Path, PathBuf};

use crate::real;
use crate::shortened;
use strata_diagnostics::{Diagnostics, SourceMap};

use super::{Settings, find};

impl Settings {
    /// Exchanges the settings of the working directory for those of a directory or a file that the user has named. The first of these applies:
    ///
    /// 1. The site file of the working directory, if the path is its project. Several sites can share one root module.
    /// 2. The nearest site file at or above the path. One that is also above the working directory must have
    ///    the path as its project, because the user's own site is nearer.
    /// 3. The site file of the working directory.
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

    fn names(&self, path: &Path) -> bool {
        let path = real(path);
        self.of_kinds.iter().flat_map(|part| part.site_paths()).any(|named| real(named) == path)
    }
}

/// Returns the directory of the nearest site file. An address and standard input have none.
fn nearest_home(path: &Path) -> Option<PathBuf> {
    let directory = if path.metadata().ok()?.is_dir() { path } else { path.parent()? };
    Some(shortened(&find(directory, Settings::FILE_NAME)?))
}
