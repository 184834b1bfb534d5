//! The questions of an editor, which asks about one file after each [change](Workspace::apply).

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, PathExt as _};
use strata_files::{Entries, Files};
use strata_hiera::Facts;
use strata_manifest::{Lock, outline};
use strata_site::layered::{LayeredFleet, OpenProject, Project, Reading, stack_of_host};
use strata_site::lint::{self, Rule};
use strata_site::{AnyFleet, Site};
use strata_terraform::stacks::{Listing, Repository, below};

use crate::project::{VariablesOnly, reading};
use crate::{Workspace, real};

/// With more hosts, their catalogs would delay the findings in a file of HCL.
const MAX_EVALUATED_HOSTS: usize = 200;

impl Workspace {
    /// The files as the site sees them: with unsaved texts, and with fetched modules in their places.
    pub fn files(&self) -> &dyn Files {
        &*self.version.files
    }

    /// Returns the [real] path at which an editor finds one of [`Self::files`]. For a fetched module, that is in the cache.
    pub fn on_disk(&self, path: &str) -> PathBuf {
        real(self.mounts.on_disk(path).as_deref().unwrap_or(path))
    }

    /// Like [`Self::inputs`], with the modules that are installed elsewhere or may be fetched.
    pub fn inputs_with_modules(&self) -> Vec<PathBuf> {
        let mut paths = self.inputs();
        if let Ok(tree) = self.version.tree(&self.options.tree, None) {
            paths.extend(
                tree.layout().module_path.iter().map(PathBuf::from).filter(|it| it.exists()),
            );
            paths.extend(self.options.tree.cache.as_ref().map(strata_fetch::Cache::records));
        }
        paths
    }

    /// Returns the Hiera tree of one environment with its code and its hosts, as `lint` sees it.
    pub fn site(&self) -> Result<&Site, Diagnostics> {
        if let Some((site, _)) = self.site.get() {
            return Ok(site);
        }
        let tree = self.version.tree(&self.options.tree, None)?;
        let environment = tree.environment().filter(|_| self.options.tree.has_environments());
        let (hosts, _) = self.read_hosts_quietly(environment)?;
        Ok(&self.site.get_or_init(|| (self.version.builder.site(tree, &hosts), hosts)).0)
    }

    /// Returns the findings of `lint` in one file. After an [edit](Self::apply), this is much faster than `lint`.
    ///
    /// A Terraform module is checked even if no stack uses it. Locations refer to [`Self::sources`].
    pub fn findings_in(&self, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        let identity = self.files().identity(&path.slashed());
        let settings = &self.settings.lint;
        let mut findings = match self.project() {
            None => return self.findings_in_tree(&identity),
            Some(Project::Stacks(repository)) if is_terraform_code(path) => {
                self.findings_in_terraform(repository, path)
            }
            Some(project) => {
                let mut fleet = self.whole_project(project, path)?;
                let is_layer = !outline::is_module_file(file_name(&identity));
                if is_layer {
                    fleet = self.with_variables_only(project, fleet);
                }
                let mut findings = if is_layer || !matches!(project, Project::Manifest { .. }) {
                    fleet.lint(settings, false).findings
                } else {
                    self.findings_with_catalogs(&fleet, &identity)
                };
                // Without the rest of the configuration, every variable looks unused.
                findings.retain(|it| !is_layer || it.code != Rule::UnusedKey.code());
                findings
            }
        };
        findings.retain(|finding| self.is_in(finding, &identity));
        Ok(findings)
    }

    /// Makes the fix of one of [those findings](Self::findings_in) in memory, unless `lint --fix` would refuse it.
    pub fn fix(&self, finding: &Diagnostic) -> Option<lint::Change> {
        finding.fix.as_ref()?;
        let site = self.site().ok()?;
        let is_a_guess = matches!(&self.options.tree.search, Some(Ok(it)) if it.is_a_guess());
        let is_sparse =
            self.repository().ok()?.sparse_notice(&self.inputs_with_modules()).is_some();
        if is_a_guess || is_sparse {
            return None;
        }
        lint::changes(site, std::slice::from_ref(finding)).pop()
    }

    /// Returns the hosts that a file or a directory may concern, with their values.
    ///
    /// If a configuration has errors outside its variables, the fleet has those variables and no resources.
    pub fn fleet_around(&self, path: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let Some(project) = self.project() else { return Ok(self.fleet()?) };
        let fleet = self.whole_project(project, path)?;
        Ok(self.with_variables_only(project, fleet))
    }

    /// Like [`Self::fleet_around`], to evaluate the names of a module. The settings in the code of stacks are left out.
    pub(crate) fn fleet_for_module(
        &self,
        directory: &str,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let (Some(project), Ok(site)) = (self.project(), self.stack_site()) else {
            return self.fleet_around(directory.as_ref());
        };
        let mut hosts = self.stacks_of(&site.repository, directory)?;
        if hosts.is_empty() {
            hosts = self.stacks_calling(directory)?;
        }
        let mut reading = self.reading();
        reading.wants_settings_in_code = false;
        Ok(Arc::new(LayeredFleet::new(project, &reading, &hosts.into())))
    }

    /// Returns the stacks of all root modules that read a variable file, if there are several.
    pub(crate) fn fleet_of_shared_file(&self, file: &str) -> Option<Arc<dyn AnyFleet>> {
        let repository = &self.stack_site().ok()?.repository;
        let roots = Some(self.root_modules_of(file.as_ref())).filter(|it| it.len() > 1)?;
        let mut hosts = self.hosts().ok()?.all.to_vec();
        hosts.retain(|it| {
            roots.contains(&repository.locate(&stack_of_host(it, repository).directory))
        });
        Some(Arc::new(LayeredFleet::new(self.project()?, &self.reading(), &hosts.into())))
    }

    /// Whether the [fleet](Self::fleet_around) of a layered project has only its variables.
    pub(crate) fn has_invalid_configuration(&self) -> bool {
        let Some(project @ Project::Manifest { .. }) = self.project() else { return false };
        self.all_hosts_of(project).is_ok_and(|it| it.errors().is_some())
    }

    /// Returns the hosts or the stacks whose root module is a [real] directory, if it is one.
    #[doc(hidden)]
    pub fn fleet_of_root(&self, directory: &str) -> Option<Arc<dyn AnyFleet>> {
        let roots = self.root_modules_of(directory.as_ref());
        roots.iter().find(|it| real(it).slashed() == directory)?;
        self.fleet_around(directory.as_ref()).ok()
    }

    /// Lists the directories of the root modules whose variables a layer or a variable file sets.
    pub fn root_modules_of(&self, file: &Path) -> Vec<String> {
        match self.project() {
            Some(Project::Manifest { configuration, .. }) => vec![configuration.clone()],
            Some(Project::Stacks(repository)) => {
                let identity = self.identity_in_site(file);
                let hosts = self.stacks_of(repository, &identity).unwrap_or_default();
                let stacks = hosts.iter().map(|host| stack_of_host(host, repository));
                let mut all: Vec<_> = stacks.map(|it| repository.locate(&it.directory)).collect();
                all.sort_unstable();
                all.dedup();
                if all.is_empty() { vec![path::parent(&identity).to_owned()] } else { all }
            }
            _ => Vec::new(),
        }
    }

    /// Lists the directories from which calls lead to all modules of HCL.
    pub fn first_modules(&self) -> Vec<String> {
        match self.project() {
            Some(Project::Manifest { configuration, .. }) => vec![configuration.clone()],
            Some(Project::Stacks(repository)) => {
                let listed = Listing::read(self.files(), repository).map(|it| it.modules);
                listed.unwrap_or_default().iter().map(|it| repository.locate(it)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Lists the files of the HCL module in a directory.
    pub fn module_files(&self, directory: &str) -> Vec<String> {
        let names = if self.has_stacks() {
            strata_terraform::module_files(self.files(), directory).unwrap_or_default()
        } else {
            let all = self.files().list(directory, Entries::Files).ok().flatten();
            all.into_iter().flatten().filter(|name| outline::is_module_file(name)).collect()
        };
        names.iter().map(|name| path::join(directory, name)).collect()
    }

    /// Returns the directory of the module that a call in `directory` names, if its files are here.
    pub fn called_directory(&self, directory: &str, call: &str, source: &str) -> Option<String> {
        let Some(Project::Manifest { configuration, .. }) = self.project() else {
            return strata_terraform::called_directory(self.files(), directory, call, source);
        };
        let Some((repository, inner)) = outline::repository_of(source) else {
            return Some(path::join(directory, source));
        };
        let Lock { commits, .. } =
            OpenProject::lock(&self.reading(), configuration.as_ref()).ok()?;
        let tree = self.options.tree.cache.as_ref()?.tree(commits.get(&repository)?)?;
        Some(path::join(&tree.slashed(), &inner))
    }

    fn findings_in_tree(&self, identity: &str) -> Result<Vec<Diagnostic>, Diagnostics> {
        let site = self.site()?;
        let settings = &self.settings.lint;
        let of_data = site.paths_of(identity).first().copied();
        if let Some(name) = of_data.or_else(|| Some(site.code_index().place_of(identity)?.path)) {
            return Ok(site.lint_file(name, settings));
        }
        if file_name(identity) != "hiera.yaml" {
            return Ok(Vec::new());
        }
        let mut findings = site.lint(settings).findings;
        findings.retain(|finding| self.is_in(finding, identity));
        Ok(findings)
    }

    /// Adds a note at the top of the file if it leaves out any evaluation.
    fn findings_with_catalogs(&self, fleet: &LayeredFleet, identity: &str) -> Vec<Diagnostic> {
        let is_too_large = fleet.hosts().len() > MAX_EVALUATED_HOSTS;
        let mut report = if is_too_large {
            fleet.lint(&self.settings.lint, false)
        } else {
            fleet.lint_without_values(&self.settings.lint)
        };
        let reason = if is_too_large {
            format!("an editor evaluates at most {MAX_EVALUATED_HOSTS} hosts")
        } else if !report.notices.is_empty() {
            "the evaluation depends on an encrypted value".to_owned()
        } else {
            return report.findings;
        };
        let top = self.sources().add_private(identity, "".into()).span(0..0);
        let note = Diagnostic::info(Rule::FailingHost.code(), "this file is not fully checked");
        report.findings.push(note.at(top, "").note(reason).hint("run `strata validate`"));
        report.findings
    }

    /// A file that modules share through links may use their names. So it gets the errors that it has in one of those.
    ///
    /// Terragrunt may add files to any module. Only a unit knows them, and evaluating all takes too long for a keystroke.
    fn findings_in_terraform(&self, repository: &Repository, path: &Path) -> Vec<Diagnostic> {
        let identity = self.identity_in_site(path);
        let mut findings = self.findings_in_module(repository, path::parent(&identity));
        let is_undeclared =
            |it: &Diagnostic| it.code == "module-undeclared" && self.is_in(it, &identity);
        if !findings.iter().any(is_undeclared) {
            return findings;
        }
        if Listing::read(self.files(), repository).is_ok_and(|it| !it.terragrunt_units.is_empty()) {
            findings.retain(|it| !is_undeclared(it));
            return findings;
        }
        let is_link_to_it =
            |file: &String| Path::new(file).is_symlink() && self.files().identity(file) == identity;
        let mut modules = self.first_modules().into_iter();
        match modules.find(|it| self.module_files(it).iter().any(is_link_to_it)) {
            Some(module) => self.findings_in_module(repository, &self.files().identity(&module)),
            None => findings,
        }
    }

    fn findings_in_module(&self, repository: &Repository, directory: &str) -> Vec<Diagnostic> {
        // With the path that the stacks use, it is parsed only once.
        let top = self.files().identity(&repository.top);
        let directory = repository.locate(below(&top, directory).unwrap_or(directory));
        let modules = &self.version.modules;
        let errors =
            strata_terraform::check_module(self.files(), &directory, modules, self.sources());
        errors.into_iter().collect()
    }

    /// For Terraform, a link to a file is part of the module that has the link.
    fn identity_in_site(&self, file: &Path) -> String {
        let name = file.slashed();
        if self.has_stacks() && file.is_file() {
            return path::join(&self.files().identity(path::parent(&name)), file_name(&name));
        }
        self.files().identity(&name)
    }

    /// Of stacks and environments, it has only those that the path may concern.
    fn whole_project(
        &self,
        project: &Project,
        path: &Path,
    ) -> Result<Arc<LayeredFleet>, Diagnostics> {
        let Some(kind) = self.options.tree.guessed_kind() else {
            return self.all_hosts_of(project);
        };
        let hosts = kind.hosts_around(self, &self.identity_in_site(path))?.into();
        Ok(Arc::new(LayeredFleet::new(project, &self.reading(), &hosts)))
    }

    fn all_hosts_of(&self, project: &Project) -> Result<Arc<LayeredFleet>, Diagnostics> {
        let hosts = &self.hosts()?.all;
        let read = || Arc::new(LayeredFleet::new(project, &self.reading(), hosts));
        Ok(Arc::clone(self.layered.get_or_init(read)))
    }

    /// Lists the stacks whose root module is a directory, or that read a variable file.
    pub(crate) fn stacks_of(
        &self,
        repository: &Repository,
        identity: &str,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let top = self.files().identity(&repository.top);
        let is_concerned = |host: &&Facts| {
            let stack = stack_of_host(host, repository);
            let directory = path::join(&top, &stack.directory);
            directory == identity
                || directory == path::parent(identity) && identity.contains(".tfvars")
                || stack.var_files.iter().any(|file| path::join(&top, file) == identity)
        };
        Ok(self.hosts()?.all.iter().filter(is_concerned).cloned().collect())
    }

    fn with_variables_only(
        &self,
        project: &Project,
        whole: Arc<LayeredFleet>,
    ) -> Arc<LayeredFleet> {
        if whole.errors().is_none() || !matches!(project, Project::Manifest { .. }) {
            return whole;
        }
        let mut reading = self.reading();
        reading.files = Arc::new(VariablesOnly(reading.files));
        Arc::new(LayeredFleet::new(project, &reading, &whole.hosts().into()))
    }

    fn reading(&self) -> Reading {
        let mut reading = reading(&self.version.files, &self.outside(), self.sources());
        reading.modules = Arc::clone(&self.version.modules);
        reading
    }

    fn is_in(&self, finding: &Diagnostic, identity: &str) -> bool {
        let file = finding.primary.as_ref().and_then(|it| self.sources().file_at(it.span.start));
        file.is_some_and(|file| self.files().identity(file.name()) == identity)
    }
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn is_terraform_code(path: &Path) -> bool {
    path.file_name().is_some_and(|name| Listing::is_code(&name.to_string_lossy()))
}
