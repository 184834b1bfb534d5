//! [`NewerVersion`]: lets the old side of a comparison take what the change leaves alone from the new side.

use std::fmt;
use std::sync::Arc;

use strata_files::path::{self, below};

use crate::Footprint;
use crate::stacks::{Checkout, RepositoryHost};

/// Another version of a repository, and the paths at which it differs.
pub(crate) struct NewerVersion {
    pub checkout: Checkout,
    /// The absolute path of the repository.
    top: String,
    /// They are absolute.
    changed: Vec<String>,
    /// Whether git may ignore other files there. A missing file is unknown if it is ignored, and else an error.
    has_other_ignores: bool,
}

impl NewerVersion {
    /// The `changed` paths start at the top of the repository.
    pub(crate) fn new<'p>(checkout: Checkout, changed: impl Iterator<Item = &'p str>) -> Self {
        let top = RepositoryHost::new(Arc::clone(&checkout.files), &checkout.repository).top;
        let changed: Vec<_> = changed.map(|file| path::join(&top, file)).collect();
        let has_other_ignores = changed.iter().any(|file| file.ends_with("/.gitignore"));
        Self { checkout, top, changed, has_other_ignores }
    }

    /// Whether a file or a whole directory is the same in both versions. A relative path starts at the top.
    pub(crate) fn has_same(&self, path: &str) -> bool {
        let path = path::join(&self.top, path);
        for changed in &self.changed {
            // A changed link or submodule may be above the path.
            if below(&path, changed).is_some() || below(changed, &path).is_some() {
                return false;
            }
        }
        true
    }

    /// Whether both versions have the same in all places where a unit has looked. It then has one result in both.
    pub(crate) fn has_same_inputs(&self, unit: &Footprint) -> bool {
        !self.has_other_ignores
            && unit.generation.is_none()
            && unit.loaded.iter().chain(&unit.looked_at).all(|path| self.has_same(path))
    }
}

impl fmt::Debug for NewerVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NewerVersion").field("changed", &self.changed).finish_non_exhaustive()
    }
}
