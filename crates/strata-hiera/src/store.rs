//! The parsed files of a site.

use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use strata_diagnostics::SourceMap;
use strata_files::Files;

use crate::backends::data_file::DataFile;
use crate::backends::functions::Format;

/// Reads and parses each file once, for any number of [trees](crate::Tree::with_store).
///
/// One version of a file thus has one address, and equal origins mean the same place. The trees must
/// read the same files, in the same dialect.
///
/// A store never replaces a file. After a change, [`Self::without`] gives a store that reads it again,
/// while older trees keep their version.
#[derive(Default)]
pub struct Store {
    sources: Arc<SourceMap>,
    files: RwLock<HashMap<Name, Slot>>,
}

/// A path, and its format. A file without one is only read.
type Name = (Arc<str>, Option<Format>);

/// Holds `None` if the file does not exist. Threads that want the same file wait for the first.
type Slot = Arc<OnceLock<Option<Arc<DataFile>>>>;

impl Store {
    /// Creates an empty store that registers its files in `sources`.
    pub fn new(sources: Arc<SourceMap>) -> Self {
        Self { sources, files: RwLock::default() }
    }

    /// All versions of all files that were read.
    pub fn sources(&self) -> &Arc<SourceMap> {
        &self.sources
    }

    /// Returns a store with the same sources and files, except those whose path has changed.
    #[must_use]
    pub fn without(&self, has_changed: impl Fn(&str) -> bool) -> Self {
        let mut files = self.files.read().unwrap_or_else(PoisonError::into_inner).clone();
        files.retain(|(path, _), _| !has_changed(path));
        Self { sources: Arc::clone(&self.sources), files: RwLock::new(files) }
    }

    pub(crate) fn get(
        &self,
        path: &str,
        format: Option<Format>,
        files: &dyn Files,
    ) -> Option<Arc<DataFile>> {
        let read = || DataFile::read(path, format, files, &self.sources).map(Arc::new);
        self.slot(path, format).get_or_init(read).clone()
    }

    /// Gives a file another path, unless that was read already.
    pub(crate) fn link(&self, path: &str, file: &Arc<DataFile>) {
        self.slot(path, file.format).get_or_init(|| Some(Arc::clone(file)));
    }

    fn slot(&self, path: &str, format: Option<Format>) -> Slot {
        let name = (Arc::from(path), format);
        if let Some(slot) = self.files.read().unwrap_or_else(PoisonError::into_inner).get(&name) {
            return Arc::clone(slot);
        }
        let mut files = self.files.write().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(files.entry(name).or_default())
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store").finish_non_exhaustive()
    }
}
