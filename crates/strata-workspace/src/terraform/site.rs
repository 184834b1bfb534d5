//! A Terraform repository as a site. The site file lists its stacks, or else a survey guesses them.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, count};
use strata_fetch::Cache;
use strata_files::path::{self, PathExt as _};
use strata_files::{Changes, Files};
use strata_hiera::Facts;
use strata_site::layered::{Project, host_of_stack, stack_of_host};
use strata_site::parallel;
use strata_terraform::ParsedModules;
use strata_terraform::stacks::{Checkout, Listing, Repository, StackDefinition, Survey, below};

use super::InCache;
use crate::kinds::DEPTH_BESIDE_SITE;
use crate::repository::real;
use crate::version::Version;
use crate::{Options, Settings, Sides, Workspace, settings};

/// Where the stacks are.
#[derive(Clone, Debug)]
pub(crate) struct StackSite {
    pub repository: Repository,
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
    pub(crate) fn around(settings: &Settings) -> Self {
        let home = Self::home(settings);
        let top = settings::find(home, ".git").unwrap_or_else(|| home.to_owned());
        let from_top = |directory: &Path| {
            Some(real(directory).strip_prefix(real(&top)).ok()?.slashed().into_owned())
        };
        let scope = from_top(home).unwrap_or_default();
        let here = from_top(Path::new("."));
        let mut repository = Repository::new(&top.slashed(), &scope, here.as_deref());
        repository.has_guessed_stacks = settings.stacks.is_empty();
        Self { repository, settings: settings.clone(), cache: None }
    }

    pub(crate) fn home(settings: &Settings) -> &Path {
        settings.file().and_then(Path::parent).unwrap_or(&settings.directory)
    }

    /// Whether the site file lists stacks, or there is Terraform code at its level or below.
    pub(crate) fn exists(settings: &Settings, is_beside_site: bool) -> bool {
        let depth = if is_beside_site { DEPTH_BESIDE_SITE } else { usize::MAX };
        !settings.stacks.is_empty() || has_code(&Self::home(settings).join("."), depth)
    }

    /// Returns the settings for the nearest module above the user, who may be among its variable files.
    pub(crate) fn module_above(settings: &Settings) -> Option<Settings> {
        let top = real(settings::find(&settings.directory, ".git")?.join("."));
        let mut above = settings.clone();
        for _ in real(settings.directory.join(".")).strip_prefix(top).ok()? {
            above.directory.push("..");
            if settings.file().is_none() && has_code(&above.directory, 0) {
                return Some(above);
            }
        }
        None
    }

    pub(crate) fn project(&self) -> Project {
        Project::Stacks(self.repository.clone())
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
        let message = format!("guessed {} from {}", count(stacks.len(), "stack"), signs.join(", "));
        let note = Diagnostic::info("site-found", message)
            .hint("`strata hosts` lists them, and `strata init` saves them for you to correct");
        Ok(FoundStacks { stacks, note: Some(note) })
    }
}

impl Workspace {
    /// Whether the site is a Terraform repository.
    pub fn has_stacks(&self) -> bool {
        self.options.tree.stack_site.is_some()
    }

    /// Opens the stacks of a repository that also has another kind of site, unless an option selects that one or its hosts.
    pub fn stacks_beside(&self) -> Option<Self> {
        if self.has_stacks() || self.given.selects() {
            return None;
        }
        let settings = self.settings_of_stacks()?;
        if !StackSite::exists(&settings, true) {
            return None;
        }
        let mut options = Options::default();
        options.tree.stacks = true;
        Self::with_settings(settings, options).ok()
    }

    /// Finds the nearest directory with stacks, from that of the user up to the one that also has this site.
    fn settings_of_stacks(&self) -> Option<Settings> {
        let mut settings = self.settings.clone();
        if !self.is_found_in_checkout() || settings.file().is_some() {
            return Some(settings);
        }
        let home = real(self.home().ok()?.join("."));
        let here = real(settings.directory.join("."));
        let levels = here.ancestors().take_while(|it| !home.starts_with(it)).count();
        for _ in 0..levels {
            if !self.find_stacks(&settings).is_empty() {
                let directory = path::join(".", &settings.directory.slashed());
                let message = format!("this leaves out any stacks outside `{directory}`");
                let hint = "for all, run it at the top of the repository";
                self.warn(Diagnostic::info("site-found", message).hint(hint).into());
                break;
            }
            settings.directory.push("..");
        }
        Some(settings)
    }

    /// An error counts as no stacks.
    fn find_stacks(&self, settings: &Settings) -> Vec<StackDefinition> {
        if !StackSite::exists(settings, true) {
            return Vec::new();
        }
        let found =
            StackSite::around(settings).find(&self.version.files, &Arc::default(), &Arc::default());
        found.map(|it| it.stacks).unwrap_or_default()
    }

    /// Whether some names are all those of stacks beside another kind of site.
    pub fn are_stacks_beside(&self, names: &[String]) -> bool {
        // A host can have the name of a directory, but hardly such a one.
        let may_be = !names.is_empty() && names.iter().all(|it| it.contains([':', '/']));
        if !may_be || self.has_stacks() {
            return false;
        }
        let stacks = self.find_stacks(&self.settings);
        names.iter().all(|name| stacks.iter().any(|it| it.name == *name))
    }

    /// Whether the user is in a module, and the revisions have no stack but that, without variable files.
    ///
    /// `arguments` are as for git-diff(1).
    pub fn is_in_one_module(&self, arguments: &[String], is_staged: bool) -> bool {
        let Some(site) = &self.options.tree.stack_site else { return false };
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

    /// Lists the stacks that may call the module in a directory, given its identity.
    pub(crate) fn stacks_calling(&self, directory: &str) -> Result<Vec<Facts>, Diagnostics> {
        let site = self.stack_site()?;
        let hosts = &self.hosts()?.all;
        let Version { files, modules, .. } = &self.version;
        let top = files.identity(&site.repository.top);
        // Any stack may call a module that was fetched.
        let Some(directory) = below(&top, directory) else { return Ok(hosts.to_vec()) };
        if self.reaches.get().is_none() {
            let listing = Listing::read(&**files, &site.repository)?;
            let survey = site.survey(files, &listing, modules, self.sources());
            let reach = |host| survey.reach(&stack_of_host(host, &site.repository));
            self.reaches.get_or_init(|| parallel::map_deep(hosts, reach));
        }
        let reaches = hosts.iter().zip(self.reaches.get().into_iter().flatten());
        let callers =
            reaches.filter(|(_, it)| it.directories.contains(directory) || it.may_name(directory));
        Ok(callers.map(|(host, _)| host.clone()).collect())
    }

    pub(crate) fn stacks_as_hosts(
        &self,
        site: &StackSite,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let FoundStacks { stacks, note } =
            site.find(&self.version.files, &self.version.modules, self.sources())?;
        Ok((
            stacks.iter().map(|it| host_of_stack(it, &site.repository)).collect(),
            note.map(Diagnostics::from).unwrap_or_default(),
        ))
    }
}

/// Lists the changed files of Terraform if the working tree has none left, so that no site of stacks compares them.
pub(crate) fn lost_code<'c>(root: &Path, changes: &'c Changes) -> Vec<&'c String> {
    let is_lost = |path: &&String| {
        Listing::is_code(path.rsplit('/').next().unwrap_or(path)) && !Path::new(path).exists()
    };
    let lost: Vec<_> = changes.changed.iter().filter(is_lost).collect();
    if lost.is_empty() || has_code(root, DEPTH_BESIDE_SITE) { Vec::new() } else { lost }
}

/// A module of Puppet has none that counts, and most of the directories of a control repository.
fn has_code(directory: &Path, depth: usize) -> bool {
    let mut children = Vec::new();
    let mut is_foreign = false;
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let name = name.to_string_lossy();
        is_foreign |=
            depth < DEPTH_BESIDE_SITE && name == "manifests" || name == Listing::CACHE_TAG;
        if !entry.file_type().is_ok_and(|it| it.is_dir()) {
            if Listing::is_code(&name) {
                return true;
            }
        } else if depth > 0 && Listing::enters(&name) {
            children.push(entry.path());
        }
    }
    !is_foreign && children.iter().any(|it| has_code(it, depth - 1))
}
