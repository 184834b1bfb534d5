//! Finds the stacks that an editor needs for one file, and checks a module while it is typed.
//!
//! A *fleet* is a set of stacks whose variables can be looked up. The *identity* of a path is that path with its
//! links resolved.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, PathExt as _, below};
use strata_hiera::Facts;
use strata_kind_terraform::stack_of_host;
use strata_site::{AnyFleet, parallel};
use strata_terraform::stacks::{Listing, Repository};

use crate::Workspace;
use crate::version::Version;

impl Workspace {
    /// Returns the stacks with which to evaluate the names of a module.
    ///
    /// Unlike [`Self::fleet_around`], it has no keys for locals and for the arguments of modules.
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
        Ok(Arc::new(site.fleet_of(self, &reading, &hosts.into())))
    }

    /// Returns the stacks of all root modules that read a variable file, if there are several.
    pub(crate) fn fleet_of_shared_file(&self, file: &str) -> Option<Arc<dyn AnyFleet>> {
        let site = self.stack_site().ok()?;
        let roots = self.root_modules_of(file.as_ref());
        if roots.len() < 2 {
            return None;
        }
        let mut hosts = self.hosts().ok()?.all.to_vec();
        hosts.retain(|host| {
            let stack = stack_of_host(host, &site.repository);
            roots.contains(&site.repository.locate(&stack.directory))
        });
        Some(Arc::new(site.fleet_of(self, &self.reading(), &hosts.into())))
    }

    /// Checks the module of a file of code. It avoids errors about names that may be declared elsewhere.
    pub(super) fn findings_in_terraform(
        &self,
        repository: &Repository,
        path: &Path,
    ) -> Vec<Diagnostic> {
        let identity = self.identity_in_site(path);
        let mut findings = self.findings_in_module(repository, path::parent(&identity));
        let is_undeclared =
            |error: &Diagnostic| error.code == "module-undeclared" && self.is_in(error, &identity);
        if !findings.iter().any(is_undeclared) {
            return findings;
        }
        // Terragrunt may add files to any module. Only a unit knows them, and evaluating all units takes too long
        // for a keystroke.
        if let Ok(listing) = Listing::read(self.files(), repository)
            && !listing.terragrunt_units.is_empty()
        {
            findings.retain(|error| !is_undeclared(error));
            return findings;
        }
        // A file that modules share through links may use their names. So check it as a part of one such module.
        match self.module_linking_to(&identity) {
            Some(module) => self.findings_in_module(repository, &self.files().identity(&module)),
            None => findings,
        }
    }

    /// Finds a module that has a symbolic link to a file, given the identity of the file.
    fn module_linking_to(&self, identity: &str) -> Option<String> {
        for module in self.first_modules() {
            for file in self.module_files(&module) {
                if Path::new(&file).is_symlink() && self.files().identity(&file) == identity {
                    return Some(module);
                }
            }
        }
        None
    }

    fn findings_in_module(&self, repository: &Repository, directory: &str) -> Vec<Diagnostic> {
        // Use the same path as the stacks do, so that the module is parsed only once.
        let top = self.files().identity(&repository.top);
        let directory = repository.locate(below(&top, directory).unwrap_or(directory));
        let modules = &self.version.modules;
        let errors =
            strata_terraform::check_module(self.files(), &directory, modules, self.sources());
        errors.into_iter().collect()
    }

    /// Lists the stacks for the identity of a path: the directory of their root module, or one of their variable files.
    pub(super) fn stacks_of(
        &self,
        repository: &Repository,
        identity: &str,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let top = self.files().identity(&repository.top);
        let mut hosts = Vec::new();
        for host in self.hosts()?.all.iter() {
            let stack = stack_of_host(host, repository);
            let root = path::join(&top, &stack.directory);
            let is_var_file_in_root =
                root == path::parent(identity) && identity.contains(".tfvars");
            if root == identity
                || is_var_file_in_root
                || stack.var_files.iter().any(|file| path::join(&top, file) == identity)
            {
                hosts.push(host.clone());
            }
        }
        Ok(hosts)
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
        let reaches = self.reaches.get().into_iter().flatten();
        let mut callers = Vec::new();
        for (host, reach) in hosts.iter().zip(reaches) {
            if reach.directories.contains(directory) || reach.may_name(directory) {
                callers.push(host.clone());
            }
        }
        Ok(callers)
    }

    /// Returns the identity of a path, but does not follow a link to a file. Such a link is part of the module that has it.
    pub(super) fn identity_in_site(&self, file: &Path) -> String {
        let written = file.slashed();
        if let Some(name) = file.file_name()
            && file.is_file()
        {
            let directory = self.files().identity(path::parent(&written));
            return path::join(&directory, &name.to_string_lossy());
        }
        self.files().identity(&written)
    }
}
