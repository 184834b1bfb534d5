//! Finds the stacks that an editor needs for one file, and checks a module while it is typed.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_site::layered::{LayeredFleet, stack_of_host};
use strata_site::{AnyFleet, parallel};
use strata_terraform::stacks::{Listing, Repository, below};

use crate::Workspace;
use crate::version::Version;

impl Workspace {
    /// Like [`Self::fleet_around`], to evaluate the names of a module. The settings in the code of stacks are left out.
    pub(crate) fn fleet_for_module(
        &self,
        directory: &str,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let Ok(site) = self.stack_site() else {
            return self.fleet_around(directory.as_ref());
        };
        let mut hosts = self.stacks_of(&site.repository, directory)?;
        if hosts.is_empty() {
            hosts = self.stacks_calling(directory)?;
        }
        let mut reading = self.reading();
        reading.wants_settings_in_code = false;
        Ok(Arc::new(LayeredFleet::new(&site.project, &reading, &hosts.into())))
    }

    /// Returns the stacks of all root modules that read a variable file, if there are several.
    pub(crate) fn fleet_of_shared_file(&self, file: &str) -> Option<Arc<dyn AnyFleet>> {
        let repository = &self.stack_site().ok()?.repository;
        let roots = Some(self.root_modules_of(file.as_ref())).filter(|it| it.len() > 1)?;
        let mut hosts = self.hosts().ok()?.all.to_vec();
        hosts.retain(|it| {
            roots.contains(&repository.locate(&stack_of_host(it, repository).directory))
        });
        Some(Arc::new(LayeredFleet::new(
            &self.stack_site().ok()?.project,
            &self.reading(),
            &hosts.into(),
        )))
    }

    /// A file that modules share through links may use their names. So it gets the errors that it has in one of those.
    ///
    /// Terragrunt may add files to any module. Only a unit knows them, and evaluating all takes too long for a keystroke.
    pub(super) fn findings_in_terraform(
        &self,
        repository: &Repository,
        path: &Path,
    ) -> Vec<Diagnostic> {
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

    /// Lists the stacks whose root module is a directory, or that read a variable file.
    pub(super) fn stacks_of(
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

    /// Lists the stacks that may call the module in a directory, given its identity.
    pub(super) fn stacks_calling(&self, directory: &str) -> Result<Vec<Facts>, Diagnostics> {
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

    /// A link to a file is part of the module that has the link.
    pub(super) fn identity_in_site(&self, file: &Path) -> String {
        let name = file.slashed();
        match file.file_name().filter(|_| file.is_file()) {
            Some(own) => {
                path::join(&self.files().identity(path::parent(&name)), &own.to_string_lossy())
            }
            None => self.files().identity(&name),
        }
    }
}
