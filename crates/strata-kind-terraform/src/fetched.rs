//! Handles the modules that stacks call from git or a registry.
//!
//! A *package* is one download, which may hold several modules. This file lists the packages for `strata fetch modules`,
//! finds them in the cache for an evaluation, and writes the notes of a diff about them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_fetch::Cache;
use strata_files::{Files, OldAndNew};
use strata_repository::{DiffRequest, OpenSite, Sides};
use strata_site::parallel;
use strata_site::secrets::Audience;
use strata_sources::ConfigurationFiles;
use strata_terraform::{FetchedPackage, FetchedPackages, Package, RemoteCall};

use crate::diff::ASSUMED;
use crate::diff::plan::LoadRecipe;
use crate::diff::side::EvaluatedSide;
use crate::stacks::StackSite;

/// The packages in the cache. It reads the record of each package only once.
pub(crate) struct CachedPackages {
    cache: Cache,
    found: Mutex<BTreeMap<Package, Option<FetchedPackage>>>,
}

impl CachedPackages {
    /// Returns `None` if there is no cache, or if it has no modules.
    pub(crate) fn of(cache: Option<&Cache>) -> Option<Arc<dyn FetchedPackages>> {
        let cache = cache?;
        if !cache.has_modules() {
            return None;
        }
        Some(Arc::new(Self { cache: cache.clone(), found: Mutex::default() }))
    }

    fn read(&self, package: &Package) -> Option<FetchedPackage> {
        let (module, directory) = self.cache.package(package)?;
        let files = Arc::new(ConfigurationFiles::open(&module.directory).ok()?);
        let mut fetched = FetchedPackage::new(files, module.version);
        fetched.directory = directory;
        fetched.is_pinned = module.is_pinned;
        Some(fetched)
    }
}

impl FetchedPackages for CachedPackages {
    fn find(&self, package: &Package) -> Option<FetchedPackage> {
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        found.entry(package.clone()).or_insert_with(|| self.read(package)).clone()
    }
}

/// Lists the packages that the stacks call in a revision, or else in the working tree, each with one such stack.
///
/// A package in the cache may call further packages. A stack that does not load calls none.
pub fn remote_packages(
    site: &OpenSite,
    revision: Option<&str>,
) -> Result<BTreeMap<Package, String>, Diagnostics> {
    let mut packages = BTreeMap::new();
    for (stack, call) in remote_calls(site, revision)? {
        packages.entry(call.source.package).or_insert(stack);
    }
    Ok(packages)
}

/// Lists the hosts of the registries that units name in their `source`. A revision that cannot be read has none.
pub fn registries_of_units(site: &OpenSite, revision: Option<&str>) -> BTreeSet<String> {
    let mut hosts = BTreeSet::new();
    for (_, call) in remote_calls(site, revision).unwrap_or_default() {
        if call.is_source_of_unit()
            && let Package::Registry { host, .. } = call.source.package
        {
            hosts.insert(host);
        }
    }
    hosts
}

/// Lists each call with the name of its stack.
fn remote_calls(
    site: &OpenSite,
    revision: Option<&str>,
) -> Result<Vec<(String, RemoteCall)>, Diagnostics> {
    let stacks = StackSite::of(site)?;
    let files: Arc<dyn Files> = match revision {
        Some(name) => {
            // Open the revision as both sides of a comparison, and take one of them.
            let revisions = &[name, name].map(str::to_owned);
            let request = DiffRequest { revisions, ..DiffRequest::new(Audience::Private) };
            Sides::open(site, &request)?.files().old
        }
        None => site.working_tree(),
    };
    let checkout = stacks.checkout(&files, &Arc::default(), &Arc::default());
    let stacks = stacks.find(&files, &checkout.parsed, &checkout.sources)?.stacks;
    let calls = parallel::map_deep(&stacks, |stack| {
        let Ok(recipe) = LoadRecipe::of_stack(stack, &checkout) else { return Vec::new() };
        recipe.remote_calls()
    });
    let mut named = Vec::new();
    for (stack, calls) in stacks.iter().zip(calls) {
        named.extend(calls.into_iter().map(|call| (stack.name.clone(), call)));
    }
    Ok(named)
}

/// Names the packages of the calls that Strata has not entered.
pub(crate) fn unread_packages(calls: &[RemoteCall]) -> impl Iterator<Item = String> {
    calls.iter().filter(|call| call.read.is_none()).map(|call| call.source.package.to_string())
}

/// The notes of a diff about the modules of the stacks that change.
#[derive(Default)]
pub(super) struct ModuleNotes {
    /// The packages whose source has changed, and whose new code Strata has not read.
    unread: BTreeSet<String>,
    /// The packages that name a range or a branch, each with the version that Strata took for it.
    unpinned: BTreeSet<String>,
    /// Whether a stack calls more modules than Strata reads.
    is_past_limit: bool,
}

impl ModuleNotes {
    pub(super) fn of(sides: &OldAndNew<EvaluatedSide>) -> Self {
        let old_calls = &sides.old.plan.remote_calls;
        let new_calls = &sides.new.plan.remote_calls;
        let is_past_limit =
            sides.new.plan.warnings.iter().any(|warning| warning.code == "module-limit");
        let mut notes = Self { is_past_limit, ..Self::default() };
        for call in new_calls {
            let had_other_source =
                |old: &RemoteCall| old.place == call.place && old.source != call.source;
            if call.read.is_none() && old_calls.iter().any(had_other_source) {
                notes.unread.insert(call.source.package.to_string());
            }
        }
        // Terragrunt may generate a stack from a remote template. Without that, only its `values` and `root.hcl` are compared.
        notes.unread.extend(unread_packages(sides.new.plan.template_calls()));
        for call in old_calls.iter().chain(new_calls) {
            if let Some((version, is_pinned)) = &call.read
                && !is_pinned
            {
                notes.unpinned.insert(format!("{} as {version}", call.source.package));
            }
        }
        notes
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.unread.extend(other.unread.iter().cloned());
        self.unpinned.extend(other.unpinned.iter().cloned());
        self.is_past_limit |= other.is_past_limit;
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
        if self.is_past_limit {
            let message = "a stack has more modules than Strata reads, so some outputs are unknown";
            notes.push(Diagnostic::info("module-limit", message).hint("split its root module"));
        }
        notes
    }
}
