//! A Terraform repository as a site. The site file lists its stacks, or else a survey guesses them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_fetch::Cache;
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_site::layered::Project;
use strata_site::parallel;
use strata_terraform::ParsedModules;
use strata_terraform::stacks::{Checkout, Listing, Repository, StackDefinition, Survey, below};

use super::InCache;
use crate::repository::real;
use crate::{Settings, Sides, Workspace, settings};

/// Where the stacks are.
#[derive(Clone, Debug)]
pub(crate) struct StackSite {
    pub repository: Repository,
    pub project: Project,
    /// From the top of the repository.
    inner_sites: Vec<String>,
    pub settings: Settings,
    /// It has the modules that were fetched.
    pub cache: Option<Cache>,
}

/// The stacks of one version of the files.
pub(crate) struct FoundStacks {
    pub stacks: Vec<StackDefinition>,
    /// Says what was guessed. It is `None` if the site file lists them.
    pub note: Option<Diagnostic>,
}

impl StackSite {
    /// `inner_sites` are the directories that have a site file of their own.
    pub(super) fn new(settings: Settings, inner_sites: &[PathBuf], cache: Option<Cache>) -> Self {
        let home = settings.home();
        let top = settings::find(home, ".git").unwrap_or_else(|| home.to_owned());
        let from_top = |directory: &Path| {
            Some(real(directory).strip_prefix(real(&top)).ok()?.slashed().into_owned())
        };
        let scope = from_top(home).unwrap_or_default();
        let here = from_top(Path::new("."));
        let mut repository = Repository::new(&top.slashed(), &scope, here.as_deref());
        repository.has_guessed_stacks = settings.stacks.is_empty();
        let inner_sites = inner_sites.iter().filter_map(|it| from_top(it)).collect();
        Self {
            project: Project::Stacks(repository.clone()),
            repository,
            inner_sites,
            settings,
            cache,
        }
    }

    /// Whether a path from the top is at or below the site's directory, and in no inner site.
    pub(super) fn is_in_scope(&self, path: &str) -> bool {
        below(&self.repository.scope, path).is_some() && !self.is_in_inner_site(path)
    }

    pub(super) fn is_in_inner_site(&self, path: &str) -> bool {
        self.inner_sites.iter().any(|inner| below(inner, path).is_some())
    }

    pub(super) fn checkout(
        &self,
        files: &Arc<dyn Files>,
        parsed: &Arc<ParsedModules>,
        sources: &Arc<SourceMap>,
    ) -> Checkout {
        let mut checkout = Checkout::new(files, &self.repository, parsed, sources);
        checkout.fetched = InCache::of(self.cache.as_ref());
        checkout
    }

    /// Reads the listed modules and units on all cores.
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
        let checkout = Checkout::new(files, &self.repository, parsed, sources);
        parallel::map_deep(&listing.terragrunt_units, |directory| {
            checkout.render(&StackDefinition::new(directory)).is_ok()
        });
        Survey::new(files, &self.repository, listing, parsed, sources)
    }

    pub(crate) fn find(
        &self,
        files: &Arc<dyn Files>,
        parsed: &Arc<ParsedModules>,
        sources: &Arc<SourceMap>,
    ) -> Result<FoundStacks, Diagnostics> {
        if let Some(stacks) = self.listed(&self.settings) {
            return Ok(FoundStacks { stacks, note: None });
        }
        let listing = Listing::read(&**files, &self.repository)?;
        self.guessed(&self.survey(files, &listing, parsed, sources))
    }

    /// Returns the stacks of a site file, with their paths from the top.
    pub(super) fn listed(&self, settings: &Settings) -> Option<Vec<StackDefinition>> {
        let all = settings.stacks.iter().cloned();
        let stacks: Vec<_> = all.map(|it| it.seen_from_top(&self.repository.scope)).collect();
        (!stacks.is_empty()).then_some(stacks)
    }

    pub(super) fn guessed(&self, survey: &Survey<'_>) -> Result<FoundStacks, Diagnostics> {
        let (mut stacks, has_atlantis) = survey.stacks_below(&self.repository.scope)?;
        stacks.retain(|stack| {
            self.inner_sites.iter().all(|inner| below(inner, &stack.directory).is_none())
        });
        for stack in &mut stacks {
            stack.name_from(&self.repository.scope);
        }
        let mut signs = vec!["directories"];
        if stacks.iter().any(|it| !it.var_files.is_empty()) {
            signs.push("variable files");
        }
        if has_atlantis {
            signs.push("`atlantis.yaml`");
        } else if stacks.iter().any(|it| it.workspace.is_some()) {
            signs.push("the workspaces in the code");
        }
        let stacks_in_words = count(stacks.len(), "stack");
        let message = format!(
            "guessed {stacks_in_words} from {}; `strata init` saves them",
            signs.join(", ")
        );
        Ok(FoundStacks { stacks, note: Some(Diagnostic::info("site-found", message)) })
    }
}

impl Workspace {
    /// Whether the user is in a module, and the revisions have no stack but that, without variable files.
    ///
    /// `arguments` are as for git-diff(1).
    pub fn is_in_one_module(&self, arguments: &[String], is_staged: bool) -> bool {
        let Ok(site) = self.stack_site() else { return false };
        let here = path::join(".", &self.settings.directory.slashed());
        if self.given.tree.stacks
            || !self.settings.stacks.is_empty()
            || !strata_terraform::has_module(&*self.version.files, &here)
            || self.version.files.exists(&path::join(&here, "terragrunt.hcl"))
        {
            return false;
        }

        match Sides::open(site.repository.top.as_ref(), arguments, is_staged) {
            Ok(revisions) => revisions.files().iter().all(|it| site.has_only_own_module(it)),
            Err(_) => site.has_only_own_module(&self.version.files),
        }
    }
}

/// Whether a path is that of code which the working tree lacks. If no stack is left, nothing compares it.
pub(crate) fn is_deleted_code(path: &Path) -> bool {
    path.file_name().is_some_and(|name| Listing::is_code(&name.to_string_lossy())) && !path.exists()
}
