//! Guesses which modules of a repository are *root modules*: the ones in which people run Terraform.
//!
//! A module is a root if it has a backend, or if no other module calls it. The module of a Terragrunt unit is
//! never a root. Three kinds of module are roots only if the repository has no others:
//!
//! * a module in a directory of examples or tests,
//! * a module below `modules` that has no backend, no provider and no variable file,
//! * a directory with only variables and settings.

use std::collections::BTreeSet;

use strata_files::path::below;

use super::survey::SurveyedModule;
use super::{StackDefinition, Survey};
use crate::terragrunt::EnvFallback;

/// A module below a directory with one of these names is for the readers or the tests of the repository.
const EXAMPLE_DIRECTORIES: [&str; 8] =
    ["example", "examples", "fixtures", "samples", "template", "templates", "testdata", "tests"];

impl<'s> Survey<'s> {
    /// Lists the directories of the root modules. `units` are the units of Terragrunt.
    pub(super) fn roots(&self, units: &[StackDefinition]) -> BTreeSet<&'s str> {
        let called = self.called_modules();
        let mut used_by_units = self.listing.terragrunt_units.clone();
        for unit in units {
            used_by_units.extend(self.module_of(unit, EnvFallback::Default));
        }
        let has_terragrunt = !used_by_units.is_empty() || !self.generated_units().is_empty();

        let mut likely = BTreeSet::new();
        let mut unlikely = BTreeSet::new();
        for (&directory, module) in &self.modules {
            let is_of_unit = used_by_units.iter().any(|used| used == directory);
            let is_child = called.contains(directory) && !module.declared.has_backend;
            if is_of_unit || is_child {
                continue;
            }
            let is_library_module = is_among_shared_modules(directory)
                && !self.is_configured(directory, module, has_terragrunt);
            if self.is_example(directory) || is_library_module || !module.declares_anything() {
                unlikely.insert(directory);
            } else {
                likely.insert(directory);
            }
        }
        // A library has only shared modules and examples.
        let is_library = likely.is_empty() && !has_terragrunt;
        if is_library { unlikely } else { likely }
    }

    /// Lists the directories of the modules that others call. A call from an example does not count.
    fn called_modules(&self) -> BTreeSet<&str> {
        let mut called = BTreeSet::new();
        for (directory, module) in &self.modules {
            if !self.is_example(directory) {
                called.extend(module.calls.iter().map(String::as_str));
            }
        }
        called
    }

    fn is_example(&self, directory: &str) -> bool {
        let mut names = self.repository.below_scope(directory).split('/');
        names.any(|name| EXAMPLE_DIRECTORIES.contains(&name.trim_start_matches('_')))
            || directory.ends_with("-templates")
    }

    /// Whether a module has a backend, a provider or a variable file. With Terragrunt, a provider
    /// does not count.
    fn is_configured(
        &self,
        directory: &str,
        module: &SurveyedModule,
        has_terragrunt: bool,
    ) -> bool {
        module.declared.has_backend
            || (module.declared.has_provider && !has_terragrunt)
            || self.tfvars_files.iter().any(|file| below(directory, file.path).is_some())
    }
}

fn is_among_shared_modules(directory: &str) -> bool {
    directory.split('/').any(|name| name.ends_with("modules") || name == "module")
}
