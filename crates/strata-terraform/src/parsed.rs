//! [`ParsedModules`]: reads each directory once, however many stacks use it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;

use crate::declarations::Declarations;
use crate::newer::NewerVersion;
use crate::stacks::{Checkout, TfvarsScan};
use crate::terragrunt::{OnceMap, ParsedUnits};

type Parsed = (Arc<Declarations>, Diagnostics);

/// The name that all directories with the same code share.
pub(crate) struct ModuleKey {
    /// Names the files that are not generated. It has a NUL unless it is the path of their directory.
    pub written: String,
    /// The digest of the files that Terragrunt generates there, if there are any.
    pub generated: Option<u64>,
}

/// The modules that have the same written files.
#[derive(Debug, Default)]
struct Slot {
    plain: OnceLock<Parsed>,
    /// By the digest of the generated files.
    with_generated: OnceMap<u64, Parsed>,
}

/// The modules of one version of the files. All its users must share one [`SourceMap`].
#[derive(Debug, Default)]
pub struct ParsedModules {
    /// By [`ModuleKey::written`].
    modules: Mutex<HashMap<String, Arc<Slot>>>,
    pub(crate) terragrunt: ParsedUnits,
    /// By the path from the top of the repository.
    pub(crate) tfvars: OnceMap<String, Arc<TfvarsScan>>,
    pub(crate) newer: Option<NewerVersion>,
}

impl ParsedModules {
    /// Returns an empty cache for an older version, which takes the unchanged units and their files from a `newer` one.
    ///
    /// The `changed` paths start at the top of the repository, and include those that lead through links.
    pub fn before<'p>(newer: Checkout, changed: impl Iterator<Item = &'p str>) -> Self {
        Self { newer: Some(NewerVersion::new(newer, changed)), ..Self::default() }
    }

    /// Lets the units of Terragrunt follow the secrets that a trail finds. Whoever opens one continues its trail.
    #[must_use]
    pub fn following(mut self, trail: &strata_value::SecretTrail) -> Self {
        self.terragrunt.trail = Some(trail.clone());
        self
    }

    /// Returns the cache for one file, which is that of the newer version if the file is the same there.
    ///
    /// The path is absolute, or starts at the top of the repository.
    pub(crate) fn for_file(&self, path: &str) -> &Self {
        match &self.newer {
            Some(newer) if newer.has_same(path) => &newer.checkout.parsed,
            _ => self,
        }
    }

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
            slot.plain.get().is_some() && !directory.contains('\0') && !has_changed(directory)
        });
        Self { modules: Mutex::new(all), ..Self::default() }
    }

    /// Also forgets the modules that have a changed file, as they may through a link.
    #[must_use]
    pub fn without_files(mut self, has_changed: impl Fn(&str) -> bool) -> Self {
        self.modules.get_mut().unwrap_or_else(PoisonError::into_inner).retain(|_, slot| {
            slot.plain.get().is_some_and(|(it, _)| !it.paths.iter().any(|path| has_changed(path)))
        });
        self
    }

    pub(crate) fn get(&self, files: &dyn Files, directory: &str, sources: &SourceMap) -> Parsed {
        let key = ModuleKey { written: directory.to_owned(), generated: None };
        self.get_by_key(&key, files, directory, sources)
    }

    pub(crate) fn get_by_key(
        &self,
        key: &ModuleKey,
        files: &dyn Files,
        directory: &str,
        sources: &SourceMap,
    ) -> Parsed {
        let read = || {
            let (declarations, errors) = Declarations::read(files, directory, sources);
            (Arc::new(declarations), errors)
        };
        let slot = self.slot(&key.written);
        match key.generated {
            Some(digest) => slot.with_generated.get_or_init(digest, read),
            None => slot.plain.get_or_init(read).clone(),
        }
    }

    fn slot(&self, directory: &str) -> Arc<Slot> {
        let mut all = self.modules.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(all.entry(directory.to_owned()).or_default())
    }
}
