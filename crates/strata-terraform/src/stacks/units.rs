//! Finds the units of Terragrunt, and the files that each can read.
//!
//! A *unit* is a directory whose `terragrunt.hcl` names a module and gives it inputs. Each unit is one stack.

use std::collections::BTreeSet;

use strata_files::path;

use super::survey::SurveyedModule;
use super::{Reach, RepositoryHost, StackDefinition, Survey, below};
use crate::terragrunt::{EnvFallback, Footprint, ModuleOfUnit, UNIT_FILE};

impl Survey<'_> {
    /// Lists the directories of the units that Strata cannot evaluate, because
    /// `terragrunt.stack.hcl` makes them.
    pub fn generated_units(&self) -> &[String] {
        &self.listing.terragrunt_stacks
    }

    /// Returns the files that a unit reads with the defaults of its environment, or `None` for another stack.
    pub fn footprint(&self, stack: &StackDefinition) -> Option<Footprint> {
        if !self.has_unit_file(&stack.directory) {
            return None;
        }
        Some(self.checkout.unit(stack, EnvFallback::Default).footprint.clone())
    }

    /// Whether the listing has a `terragrunt.hcl` in a directory.
    pub(super) fn has_unit_file(&self, directory: &String) -> bool {
        self.listing.terragrunt_units.contains(directory)
    }

    /// Lists the units.
    pub(super) fn units(&self) -> Vec<StackDefinition> {
        let mut units = Vec::new();
        for directory in &self.listing.terragrunt_units {
            if self.is_real_unit(directory) {
                units.push(StackDefinition::new(directory));
            }
        }
        units
    }

    /// Whether the `terragrunt.hcl` in a directory is a unit, and neither a template nor the shared
    /// settings of others.
    ///
    /// A file above other units only holds their settings, unless it has an include or a module of its own.
    fn is_real_unit(&self, directory: &str) -> bool {
        let path = self.repository.locate(&path::join(directory, UNIT_FILE));
        if let Ok(file) = self.parsed.terragrunt.file(&**self.files, &path, self.sources) {
            if file.needs_values() {
                return false;
            }
            if file.has_includes() {
                return true;
            }
        }
        let has_own_module =
            self.modules.get(directory).is_some_and(SurveyedModule::declares_anything);
        let is_below = |other: &String| other != directory && below(directory, other).is_some();
        has_own_module || !self.listing.terragrunt_units.iter().any(is_below)
    }

    /// Returns the directory of a unit's local module, from the top of the repository.
    pub(super) fn module_of(
        &self,
        stack: &StackDefinition,
        env_fallback: EnvFallback,
    ) -> Option<String> {
        let ModuleOfUnit::Local(module) = &self.checkout.unit(stack, env_fallback).module else {
            return None;
        };
        from_top(&self.absolute_top(), module)
    }

    /// Adds the files that Terragrunt reads for a unit in any environment. Returns the directories
    /// of the unit's modules.
    pub(super) fn reach_of_unit(&self, stack: &StackDefinition, reach: &mut Reach) -> Vec<String> {
        let top = self.absolute_top();
        let mut modules = BTreeSet::new();
        for env_fallback in [EnvFallback::Default, EnvFallback::Unknown] {
            let unit = self.checkout.unit(stack, env_fallback);
            let footprint = &unit.footprint;
            let named = [unit.paths_in_inputs(&top), unit.dependency_files()].concat();
            for path in footprint.loaded.iter().chain(&footprint.looked_at).chain(&named) {
                reach.files.extend(from_top(&top, path));
            }
            reach.unseen.extend(footprint.unseen.iter().cloned());
            if unit.fails() {
                reach.exits.allow_any_path();
            }
            modules.extend(self.module_of(stack, env_fallback));
            // If the unit has taken no default, the second round would give the same result.
            if footprint.assumed.is_empty() {
                break;
            }
        }
        reach.files.insert(stack.directory.clone());
        // The unit's own directory is a module only if it has code.
        if self.modules.contains_key(stack.directory.as_str()) {
            modules.insert(stack.directory.clone());
        } else {
            modules.remove(&stack.directory);
        }
        modules.into_iter().collect()
    }

    fn absolute_top(&self) -> String {
        RepositoryHost::new(self.files.clone(), self.repository).top
    }
}

/// Makes an absolute path start at the top of the repository. Returns `None` for a path outside it.
fn from_top(top: &str, absolute: &str) -> Option<String> {
    Some(path::join(".", below(top, absolute)?))
}
