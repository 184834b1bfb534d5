//! [`ParsedModules`]: reads each directory once, however many stacks use it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;

use crate::declarations::Declarations;
use crate::terragrunt::ParsedUnits;

type Parsed = (Arc<Declarations>, Diagnostics);

/// The modules of one version of the files. All its users must share one [`SourceMap`].
#[derive(Debug, Default)]
pub struct ParsedModules {
    /// By their directories, or by the [key](crate::overlay::Overlay::key_of) of their files.
    modules: Mutex<HashMap<String, Arc<OnceLock<Parsed>>>>,
    pub(crate) terragrunt: ParsedUnits,
}

impl ParsedModules {
    /// Reads a directory now, so that the caller can spread the work over threads.
    pub fn preload(&self, files: &dyn Files, directory: &str, sources: &SourceMap) {
        self.get(files, directory, sources);
    }

    /// Shares a directory with another version, in which its files are the same.
    pub fn share(&self, directory: &str, other: &Self) {
        let slot = other.slot(directory);
        self.modules
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(directory.to_owned(), slot);
    }

    /// Returns the modules of the next version, in which some directories have changed.
    #[must_use]
    pub fn without(&self, has_changed: impl Fn(&str) -> bool) -> Self {
        let mut all = self.modules.lock().unwrap_or_else(PoisonError::into_inner).clone();
        all.retain(|directory, slot| {
            slot.get().is_some() && !directory.contains('\0') && !has_changed(directory)
        });
        Self { modules: Mutex::new(all), terragrunt: ParsedUnits::default() }
    }

    /// Also forgets the modules that have a changed file, as they may through a link.
    #[must_use]
    pub fn without_files(mut self, has_changed: impl Fn(&str) -> bool) -> Self {
        self.modules.get_mut().unwrap_or_else(PoisonError::into_inner).retain(|_, slot| {
            slot.get().is_some_and(|(it, _)| !it.paths.iter().any(|path| has_changed(path)))
        });
        self
    }

    pub(crate) fn get(&self, files: &dyn Files, directory: &str, sources: &SourceMap) -> Parsed {
        self.get_by_key(directory, files, directory, sources)
    }

    pub(crate) fn get_by_key(
        &self,
        key: &str,
        files: &dyn Files,
        directory: &str,
        sources: &SourceMap,
    ) -> Parsed {
        let read = || {
            let (declarations, errors) = Declarations::read(files, directory, sources);
            (Arc::new(declarations), errors)
        };
        self.slot(key).get_or_init(read).clone()
    }

    fn slot(&self, directory: &str) -> Arc<OnceLock<Parsed>> {
        let mut all = self.modules.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(all.entry(directory.to_owned()).or_default())
    }
}
