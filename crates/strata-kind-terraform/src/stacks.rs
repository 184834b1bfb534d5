//! Finds the stacks of a Terraform repository.
//!
//! The site file, `strata.toml`, may list them. Otherwise, Strata guesses them from a *survey*, which reads the code of
//! all modules. The *top* is the top directory of the repository, and the *scope* is the site's directory below it.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count, one_line};
use strata_fetch::Cache;
use strata_files::path::{self, PathExt as _, below};
use strata_files::{Entries, Files};
use strata_repository::{Settings, real, settings};
use strata_site::parallel;
use strata_terraform::ParsedModules;
use strata_terraform::stacks::{Checkout, Listing, Reach, Repository, StackDefinition, Survey};

use crate::diff::paths::is_in_any;
use crate::fetched::CachedPackages;
use crate::settings::StackSettings;

/// A site whose hosts are the stacks of a Terraform repository.
#[derive(Clone)]
pub(crate) struct StackSite {
    pub repository: Repository,
    /// The directories that have a site file of their own, from the top.
    pub(crate) inner_sites: Vec<String>,
    pub settings: Settings,
    /// The cache with the modules that were fetched.
    pub cache: Option<Cache>,
    /// The modules of the working tree. Their files are among the sources of the site.
    pub parsed: Arc<ParsedModules>,
    /// For each stack, the paths that it can read. The editor fills this in on first use.
    pub reaches: Arc<OnceLock<Vec<Reach>>>,
}

/// The stacks of one version of the files.
pub(crate) struct FoundStacks {
    pub stacks: Vec<StackDefinition>,
    /// Whether the stacks come from a survey, and not from the site file.
    pub is_guessed: bool,
    /// Tells the user what was guessed.
    pub note: Option<Diagnostic>,
}

impl FoundStacks {
    pub(super) const fn listed(stacks: Vec<StackDefinition>) -> Self {
        Self { stacks, is_guessed: false, note: None }
    }
}

/// Says which guessed stacks count as further stacks beside the site's own module.
#[derive(Clone, Copy)]
enum CountedStacks {
    All,
    WithBackend,
}

impl StackSite {
    /// Describes the site that has these `settings`. `inner_sites` are the directories that have a site file of their own.
    pub(super) fn new(settings: Settings, inner_sites: &[PathBuf], cache: Option<Cache>) -> Self {
        let home = settings.home();
        let top = settings::find(home, ".git").unwrap_or_else(|| home.to_owned());
        let from_top = |directory: &Path| {
            Some(real(directory).strip_prefix(real(&top)).ok()?.slashed().into_owned())
        };
        let scope = from_top(home).unwrap_or_default();
        let here = from_top(Path::new("."));
        let mut repository = Repository::new(&top.slashed(), &scope, here.as_deref());
        repository.has_guessed_stacks = StackSettings::stacks_in(&settings).is_empty();
        let inner_sites = inner_sites.iter().filter_map(|directory| from_top(directory)).collect();
        Self {
            repository,
            inner_sites,
            settings,
            cache,
            parsed: Arc::default(),
            reaches: Arc::default(),
        }
    }

    /// Whether a path from the top is at or below the site's directory, and in no inner site.
    pub(super) fn is_in_scope(&self, path: &str) -> bool {
        below(&self.repository.scope, path).is_some() && !self.is_in_inner_site(path)
    }

    pub(super) fn is_in_inner_site(&self, path: &str) -> bool {
        is_in_any(&self.inner_sites, path)
    }

    /// Prepares one version of the files for opening stacks, with the fetched modules.
    pub(super) fn checkout(
        &self,
        files: &Arc<dyn Files>,
        parsed: &Arc<ParsedModules>,
        sources: &Arc<SourceMap>,
    ) -> Checkout {
        let mut checkout = Checkout::new(files, &self.repository, parsed, sources);
        checkout.fetched = CachedPackages::of(self.cache.as_ref());
        checkout
    }

    /// Surveys the modules and units of a listing. It first reads them on all cores, to fill the caches.
    pub(super) fn survey<'s>(
        &'s self,
        files: &'s Arc<dyn Files>,
        listing: &'s Listing,
        parsed: &'s Arc<ParsedModules>,
        sources: &'s Arc<SourceMap>,
    ) -> Survey<'s> {
        parallel::map(&listing.modules, |directory| {
            parsed.preload(&**files, &self.repository.locate(directory), sources);
        });
        let survey = Survey::new(files, &self.repository, listing, parsed, sources)
            .with_fetched(CachedPackages::of(self.cache.as_ref()));
        let directories = [&listing.terragrunt_units[..], survey.generated_units()].concat();
        parallel::map_deep(&directories, |directory| survey.preload_units(directory));
        survey
    }

    /// Returns the stacks that the site file lists, or else guesses them.
    pub(crate) fn find(
        &self,
        files: &Arc<dyn Files>,
        parsed: &Arc<ParsedModules>,
        sources: &Arc<SourceMap>,
    ) -> Result<FoundStacks, Diagnostics> {
        if let Some(stacks) = self.listed(&self.settings) {
            return Ok(FoundStacks::listed(stacks));
        }
        let listing = Listing::read(&**files, &self.repository)?;
        self.guessed(&self.survey(files, &listing, parsed, sources))
    }

    /// Returns the stacks of a site file, with their paths from the top. Returns `None` if it lists none.
    pub(super) fn listed(&self, settings: &Settings) -> Option<Vec<StackDefinition>> {
        let stacks = StackSettings::stacks_in(settings);
        let from_top =
            |stack: &StackDefinition| stack.clone().seen_from_top(&self.repository.scope);
        if stacks.is_empty() { None } else { Some(stacks.iter().map(from_top).collect()) }
    }

    /// Returns an error for each stack of the site file whose directory has no code in any of the `versions`.
    pub(super) fn stacks_without_code(&self, versions: &[&dyn Files]) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for stack in self.listed(&self.settings).unwrap_or_default() {
            if !versions.iter().any(|files| self.may_have_code(*files, &stack.directory)) {
                let directory = one_line(&self.repository.locate(&stack.directory));
                let message = format!("a `[[stack]]` names `{directory}`, which has no code");
                let hint = "correct its `directory` in `strata.toml`, or remove it";
                errors.push(Diagnostic::error("site-setting", message).hint(hint));
            }
        }
        errors
    }

    /// Whether a directory has code, or Terragrunt may generate some there. An unreadable directory may have code.
    fn may_have_code(&self, files: &dyn Files, mut directory: &str) -> bool {
        let Ok(names) = files.list(&self.repository.locate(directory), Entries::Files) else {
            return true;
        };
        if names.iter().flatten().any(|name| Listing::is_code(name)) {
            return true;
        }
        // A `terragrunt.stack.hcl` in a directory above may generate a unit here.
        while directory != path::parent(directory) {
            directory = path::parent(directory);
            let generator = path::join(directory, "terragrunt.stack.hcl");
            if files.exists(&self.repository.locate(&generator)) {
                return true;
            }
        }
        false
    }

    /// Guesses the stacks in the scope, and writes a note that says from what.
    pub(super) fn guessed(&self, survey: &Survey<'_>) -> Result<FoundStacks, Diagnostics> {
        let (mut stacks, has_atlantis) = survey.stacks_below(&self.repository.scope)?;
        stacks.retain(|stack| !self.is_in_inner_site(&stack.directory));
        for stack in &mut stacks {
            stack.name_from(&self.repository.scope);
        }
        let mut signs = vec!["directories"];
        if stacks.iter().any(|stack| !stack.var_files.is_empty()) {
            signs.push("variable files");
        }
        if has_atlantis {
            signs.push("`atlantis.yaml`");
        } else if stacks.iter().any(|stack| stack.workspace.is_some()) {
            signs.push("the workspaces in the code");
        }
        if stacks.iter().any(|stack| !stack.environment.is_empty()) {
            signs.push("the uses of `get_env`");
        }
        let found = count(stacks.len(), "stack");
        let message =
            format!("guessed {found} from {}; `strata init` saves them", signs.join(", "));
        let note = Diagnostic::info("site-found", message);
        Ok(FoundStacks { stacks, is_guessed: true, note: Some(note) })
    }

    /// Whether a version has no stack but the directory of the site itself.
    ///
    /// The repository may be large, so this surveys all of it only if the files in or near that directory do not tell.
    pub(crate) fn has_only_own_module(&self, files: &Arc<dyn Files>) -> bool {
        let scope = &self.repository.scope;
        let Ok(whole_repository) = Listing::read(&**files, &self.repository) else { return false };
        let parsed = Arc::default();
        let sources = Arc::default();
        let has_other_stack = |listing: &Listing, counted| {
            self.has_other_stack(&self.survey(files, listing, &parsed, &sources), counted)
        };

        let mut nearby = whole_repository.clone();
        nearby.keep_near(scope);
        if !has_other_stack(&nearby, CountedStacks::All) {
            return true;
        }
        let mut in_scope = whole_repository.clone();
        in_scope.keep_below(scope);
        if has_other_stack(&in_scope, CountedStacks::WithBackend) {
            return false;
        }
        // A module without a backend is not a root if a module elsewhere calls it. Only a survey of the whole repository shows that.
        !has_other_stack(&whole_repository, CountedStacks::All)
    }

    /// Whether a survey finds a stack other than the site's directory without options. A failed guess counts as one.
    fn has_other_stack(&self, survey: &Survey<'_>, counted: CountedStacks) -> bool {
        let Ok(found) = self.guessed(survey) else { return true };
        for stack in found.stacks {
            let is_counted = match counted {
                CountedStacks::All => true,
                CountedStacks::WithBackend => survey.has_backend(&stack.directory),
            };
            if is_counted && stack.seen_from(&self.repository.scope) != StackDefinition::new(".") {
                return true;
            }
        }
        false
    }
}
