//! [`Workspace`]: one site of any kind.

use std::ops::{Deref, DerefMut};
use std::path::Path;

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_repository::{Change, OpenSite, Options, Settings};

use crate::{KINDS, Sites};

/// A site that can find itself again when its site file changes. Its [`OpenSite`] answers the questions.
pub struct Workspace(pub OpenSite);

/// Reads the site file in a directory or its nearest parent. Without one, nothing is set.
pub fn load_settings(directory: &Path, sources: &SourceMap) -> Result<Settings, Diagnostics> {
    Settings::load(KINDS, directory, sources)
}

impl Workspace {
    /// Finds the first [site](Sites) that a user in `directory` means. Paths in results start with `directory`.
    #[expect(clippy::needless_pass_by_value, reason = "the manual shows this function")]
    pub fn open(directory: &Path, options: Options) -> Result<Self, Report> {
        let sources = SourceMap::default();
        let opened =
            load_settings(directory, &sources).and_then(|settings| Self::find(&settings, &options));
        opened.map_err(|errors| Report::new(errors, &sources))
    }

    /// Finds the first site, for a site file that was read already.
    pub fn find(settings: &Settings, options: &Options) -> Result<Self, Diagnostics> {
        Ok(Sites::all(settings, options, &|_| true)?.selected.swap_remove(0))
    }

    /// Takes note of changes. Fleets that were handed out earlier stay as they are.
    ///
    /// It fails if the site file is invalid now. The next call tries to read that again.
    pub fn apply(&mut self, changes: impl IntoIterator<Item = Change>) -> Result<(), Report> {
        self.0.follow(changes, |settings, options| Ok(Self::find(&settings, &options)?.0))
    }
}

impl Deref for Workspace {
    type Target = OpenSite;

    fn deref(&self) -> &OpenSite {
        &self.0
    }
}

impl DerefMut for Workspace {
    fn deref_mut(&mut self) -> &mut OpenSite {
        &mut self.0
    }
}
