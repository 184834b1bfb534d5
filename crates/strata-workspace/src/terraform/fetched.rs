//! Brings the modules that stacks call from git or a registry into the cache, and gives them to their evaluation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_fetch::Cache;
use strata_files::Files;
use strata_site::parallel;
use strata_sources::ConfigurationFiles;
use strata_terraform::{FetchedPackage, FetchedPackages, Package, RemoteCall};

use super::ASSUMED;
use super::plan::Recipe;
use crate::{Sides, Workspace};

/// Reads each record of the cache once.
pub(crate) struct InCache {
    cache: Cache,
    found: Mutex<BTreeMap<Package, Option<FetchedPackage>>>,
}

impl InCache {
    pub(crate) fn of(cache: Option<&Cache>) -> Option<Arc<dyn FetchedPackages>> {
        let cache = cache.filter(|it| it.has_modules())?.clone();
        Some(Arc::new(Self { cache, found: Mutex::default() }))
    }
}

impl FetchedPackages for InCache {
    fn find(&self, package: &Package) -> Option<FetchedPackage> {
        let read = || {
            let (module, directory) = self.cache.package(package)?;
            let files = Arc::new(ConfigurationFiles::open(&module.directory).ok()?);
            let mut found = FetchedPackage::new(files, module.version);
            found.directory = directory;
            found.is_pinned = module.is_pinned;
            Some(found)
        };
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        found.entry(package.clone()).or_insert_with(read).clone()
    }
}

impl Workspace {
    /// Lists the packages that the stacks call in a revision, or else in the working tree, each with one such stack.
    ///
    /// Those in the cache may call further ones. A stack that does not load has none.
    pub fn remote_packages(
        &self,
        revision: Option<&str>,
    ) -> Result<BTreeMap<Package, String>, Diagnostics> {
        let site = self.stack_site()?;
        let files: Arc<dyn Files> = match revision {
            Some(name) => {
                let both = [name, name].map(str::to_owned);
                Sides::open(site.repository.top.as_ref(), &both, false)?.files()[0].clone()
            }
            None => Arc::clone(&self.version.files),
        };
        let checkout = site.checkout(&files, &Arc::default(), &Arc::default());
        let stacks = site.find(&files, &checkout.parsed, &checkout.sources)?.stacks;
        let calls = parallel::map_deep(&stacks, |stack| {
            Recipe::of_stack(stack, &checkout).map(|it| it.remote_calls()).unwrap_or_default()
        });
        let mut packages = BTreeMap::new();
        for (stack, calls) in stacks.iter().zip(calls) {
            for call in calls {
                packages.entry(call.source.package).or_insert_with(|| stack.name.clone());
            }
        }
        Ok(packages)
    }
}

/// What a diff should say about the modules of the stacks that change.
#[derive(Default)]
pub(super) struct ModuleNotes {
    /// Those with another source on the other side, whose code was not compared.
    unread: BTreeSet<String>,
    /// The ranges and branches, with the versions that stand for them.
    unpinned: BTreeSet<String>,
}

impl ModuleNotes {
    pub(super) fn of([old, new]: [&[RemoteCall]; 2]) -> Self {
        let mut notes = Self::default();
        for call in new.iter().filter(|it| it.read.is_none()) {
            if old.iter().any(|it| it.place == call.place && it.source != call.source) {
                notes.unread.insert(call.source.package.to_string());
            }
        }
        for call in old.iter().chain(new) {
            if let Some((version, false)) = &call.read {
                notes.unpinned.insert(format!("{} as {version}", call.source.package));
            }
        }
        notes
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.unread.extend(other.unread.iter().cloned());
        self.unpinned.extend(other.unpinned.iter().cloned());
    }

    pub(super) fn diagnostics(&self) -> Vec<Diagnostic> {
        let mut notes = Vec::new();
        if !self.unread.is_empty() {
            let names = first_of(&self.unread);
            let message = format!("run `strata fetch modules` to see what changes in {names}");
            notes.push(Diagnostic::info("diff-not-compared", message));
        }
        if !self.unpinned.is_empty() {
            let message = format!("took {}", first_of(&self.unpinned));
            let hint = "a range or a branch may have moved since `strata fetch modules`";
            notes.push(Diagnostic::info(ASSUMED, message).hint(hint));
        }
        notes
    }
}
