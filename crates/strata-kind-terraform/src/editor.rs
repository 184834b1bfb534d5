//! Finds the stacks that an editor needs for one file, and checks a module while it is typed.
//!
//! A *fleet* is a set of stacks whose variables can be looked up. The *identity* of a path is that path with its
//! links resolved.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Entries;
use strata_files::path::{self, PathExt as _, below};
use strata_lookup::Facts;
use strata_repository::{Editor, HclModules, OpenSite};
use strata_site::layers::LayeredFleet;
use strata_site::{AnyFleet, parallel};
use strata_terraform::stacks::Listing;

use crate::stack_of_host;
use crate::stacks::StackSite;

impl Editor for StackSite {
    fn hosts_around(
        &self,
        site: &OpenSite,
        path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let identity = identity_in(site, path);
        let hosts = self.stacks_of(site, &identity)?;
        if !hosts.is_empty() {
            return Ok(Some(hosts));
        }
        // A directory that is the root of no stack may be a module that stacks call.
        let is_directory = matches!(site.files().list(&identity, Entries::Files), Ok(Some(_)));
        Ok(Some(if is_directory { self.stacks_calling(site, &identity)? } else { hosts }))
    }

    fn findings_in(&self, site: &OpenSite, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        if is_code(path) {
            return Ok(site.only_in(path, self.findings_in_terraform(site, path)));
        }
        Ok(site.findings_in_layer(&*site.layers_around(path)?, path))
    }

    fn modules(&self) -> Option<&dyn HclModules> {
        Some(self)
    }
}

impl HclModules for StackSite {
    fn root_modules_of(&self, site: &OpenSite, file: &Path) -> Vec<String> {
        let identity = identity_in(site, file);
        let hosts = self.stacks_of(site, &identity).unwrap_or_default();
        if hosts.is_empty() {
            return vec![path::parent(&identity).to_owned()];
        }
        let mut roots = Vec::new();
        for host in &hosts {
            let stack = stack_of_host(host, &self.repository);
            roots.push(self.repository.locate(&stack.directory));
        }
        roots.sort_unstable();
        roots.dedup();
        roots
    }

    fn first_modules(&self, site: &OpenSite) -> Vec<String> {
        let Ok(listing) = Listing::read(site.files(), &self.repository) else { return Vec::new() };
        listing.modules.iter().map(|directory| self.repository.locate(directory)).collect()
    }

    fn files_of(&self, site: &OpenSite, directory: &str) -> Vec<String> {
        strata_terraform::module_files(site.files(), directory).unwrap_or_default()
    }

    fn called_directory(
        &self,
        site: &OpenSite,
        directory: &str,
        call: &str,
        source: &str,
    ) -> Option<String> {
        strata_terraform::called_directory(site.files(), directory, call, source)
    }

    /// Unlike [`Editor::fleet_around`], it has no keys for locals and for the arguments of modules.
    fn fleet_for(
        &self,
        site: &OpenSite,
        directory: &str,
    ) -> Result<Option<Arc<LayeredFleet>>, Diagnostics> {
        let mut hosts = self.stacks_of(site, directory)?;
        if hosts.is_empty() {
            hosts = self.stacks_calling(site, directory)?;
        }
        let mut reading = site.reading();
        reading.wants_settings_in_code = false;
        Ok(Some(Arc::new(self.fleet_of(site, &reading, &hosts.into()))))
    }

    fn fleet_of_shared_file(&self, site: &OpenSite, file: &str) -> Option<Arc<dyn AnyFleet>> {
        let roots = self.root_modules_of(site, file.as_ref());
        if roots.len() < 2 {
            return None;
        }
        let mut hosts = site.hosts().ok()?.all.to_vec();
        hosts.retain(|host| {
            let stack = stack_of_host(host, &self.repository);
            roots.contains(&self.repository.locate(&stack.directory))
        });
        Some(Arc::new(self.fleet_of(site, &site.reading(), &hosts.into())))
    }
}

impl StackSite {
    /// Checks the module of a file of code. It avoids errors about names that may be declared elsewhere.
    fn findings_in_terraform(&self, site: &OpenSite, path: &Path) -> Vec<Diagnostic> {
        let identity = identity_in(site, path);
        let mut findings = self.findings_in_module(site, path::parent(&identity));
        let is_undeclared =
            |error: &Diagnostic| error.code == "module-undeclared" && site.is_in(error, &identity);
        if !findings.iter().any(is_undeclared) {
            return findings;
        }
        // Terragrunt may add files to any module. Only a unit knows them, and evaluating all units takes too long
        // for a keystroke.
        if let Ok(listing) = Listing::read(site.files(), &self.repository)
            && !listing.terragrunt_units.is_empty()
        {
            findings.retain(|error| !is_undeclared(error));
            return findings;
        }
        // A file that modules share through links may use their names. So check it as a part of one such module.
        match module_linking_to(site, &identity) {
            Some(module) => self.findings_in_module(site, &site.files().identity(&module)),
            None => findings,
        }
    }

    fn findings_in_module(&self, site: &OpenSite, directory: &str) -> Vec<Diagnostic> {
        // Use the same path as the stacks do, so that the module is parsed only once.
        let top = site.files().identity(&self.repository.top);
        let directory = self.repository.locate(below(&top, directory).unwrap_or(directory));
        let modules = &self.parsed;
        let errors =
            strata_terraform::check_module(site.files(), &directory, modules, site.sources());
        errors.into_iter().collect()
    }

    /// Lists the stacks for the identity of a path: the directory of their root module, or one of their variable files.
    fn stacks_of(&self, site: &OpenSite, identity: &str) -> Result<Vec<Facts>, Diagnostics> {
        let top = site.files().identity(&self.repository.top);
        let mut hosts = Vec::new();
        for host in site.hosts()?.all.iter() {
            let stack = stack_of_host(host, &self.repository);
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
    fn stacks_calling(&self, site: &OpenSite, directory: &str) -> Result<Vec<Facts>, Diagnostics> {
        let hosts = &site.hosts()?.all;
        let files = &site.working_tree();
        let top = files.identity(&self.repository.top);
        // Any stack may call a module that was fetched.
        let Some(directory) = below(&top, directory) else { return Ok(hosts.to_vec()) };
        if self.reaches.get().is_none() {
            let listing = Listing::read(&**files, &self.repository)?;
            let survey = self.survey(files, &listing, &self.parsed, site.sources());
            let reach = |host| survey.reach(&stack_of_host(host, &self.repository));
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
}

/// Returns the identity of a path, but does not follow a link to a file. Such a link is part of the module that has it.
fn identity_in(site: &OpenSite, file: &Path) -> String {
    let written = file.slashed();
    if let Some(name) = file.file_name()
        && file.is_file()
    {
        let directory = site.files().identity(path::parent(&written));
        return path::join(&directory, &name.to_string_lossy());
    }
    site.files().identity(&written)
}

fn is_code(path: &Path) -> bool {
    path.file_name().is_some_and(|name| Listing::is_code(&name.to_string_lossy()))
}

/// Finds a module that has a symbolic link to a file, given the identity of the file.
fn module_linking_to(site: &OpenSite, identity: &str) -> Option<String> {
    for module in site.first_modules() {
        for file in site.module_files(&module) {
            if Path::new(&file).is_symlink() && site.files().identity(&file) == identity {
                return Some(module);
            }
        }
    }
    None
}
