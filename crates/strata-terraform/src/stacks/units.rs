//! Finds the units of Terragrunt, and the files that each can read.
//!
//! A *unit* is a directory whose `terragrunt.hcl` names a module and gives it inputs. Each unit is one stack,
//! or one for each of its variants. A `terragrunt.stack.hcl` generates further units from *templates*.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::path::{self, below};

use super::outlook::Exits;
use super::survey::SurveyedModule;
use super::{Reach, RepositoryHost, StackDefinition, Survey};
use crate::terragrunt::{
    Component, EnvFallback, Expansion, Footprint, Generation, ModuleOfUnit, STACK_DIRECTORY,
    UNIT_FILE, VALUES_FILE,
};

impl Survey<'_> {
    /// Lists the directories with `terragrunt.stack.hcl`.
    pub fn generated_units(&self) -> &[String] {
        &self.listing.terragrunt_stacks
    }

    /// Returns the files that a unit reads with the defaults of its environment, or `None` for another stack.
    pub fn footprint(&self, stack: &StackDefinition) -> Option<Footprint> {
        if !self.is_unit(stack) {
            return None;
        }
        let unit = self.checkout.unit(stack, EnvFallback::Default);
        let mut footprint = unit.footprint.clone();
        if unit.fails() {
            // The error may have come before the dependencies.
            let tolerant = self.checkout.unit(stack, EnvFallback::Tolerant);
            footprint.outputs.extend(tolerant.footprint.outputs.iter().cloned());
        }
        Some(footprint)
    }

    /// Evaluates the units of a directory now, so that the caller can spread the work over threads.
    pub fn preload_units(&self, directory: &str) {
        let mut directories = vec![directory.to_owned()];
        if let Some(expansion) = self.expansion_of(&StackDefinition::new(directory)) {
            directories = units_of(&expansion).cloned().collect();
        }
        for directory in directories {
            for variant in self.variants_of_unit(&directory) {
                self.checkout.unit(&variant, EnvFallback::Default);
            }
        }
    }

    /// Whether the listing has a `terragrunt.hcl` in a directory.
    pub(super) fn has_unit_file(&self, directory: &String) -> bool {
        self.listing.terragrunt_units.contains(directory)
    }

    /// Whether a stack is a unit, written or generated.
    pub(super) fn is_unit(&self, stack: &StackDefinition) -> bool {
        self.has_unit_file(&stack.directory) || self.expansion_of(stack).is_some()
    }

    /// Finds the expansion of a stack file that has a component for a stack.
    pub(super) fn expansion_of(&self, stack: &StackDefinition) -> Option<Arc<Expansion>> {
        if self.listing.terragrunt_stacks.is_empty() {
            return None;
        }
        self.checkout.expansion_of(stack)
    }

    /// Returns the directory of a component's local template, from the top of the repository.
    pub(super) fn template_of(&self, component: &Component) -> Option<String> {
        from_top(&self.absolute_top(), component.template.as_ref()?)
    }

    /// Lists the units, each in all its variants.
    pub(super) fn units(&self) -> Vec<StackDefinition> {
        let mut expansions = Vec::new();
        let mut templates = BTreeSet::new();
        for directory in &self.listing.terragrunt_stacks {
            let Some(expansion) = self.expansion_of(&StackDefinition::new(directory)) else {
                continue;
            };
            for component in expansion.components.values() {
                templates.extend(self.template_of(component));
            }
            expansions.push(expansion);
        }
        let mut directories = BTreeSet::new();
        for expansion in &expansions {
            // A stack that has itself as its source must still show that error.
            let copies_itself = expansion.components.values().any(|component| {
                self.template_of(component).as_ref() == Some(&expansion.directory)
            });
            if copies_itself || !templates.contains(&expansion.directory) {
                directories.extend(units_of(expansion));
            }
        }
        for directory in &self.listing.terragrunt_units {
            if !templates.contains(directory) && self.is_real_unit(directory) {
                directories.insert(directory);
            }
        }
        let mut units = Vec::new();
        let mut names: BTreeSet<_> = directories.iter().copied().cloned().collect();
        for directory in directories {
            let short = short_name(directory);
            let is_free = !self.modules.contains_key(short.as_str()) && names.insert(short.clone());
            for mut unit in self.variants_of_unit(directory) {
                if is_free {
                    unit.name = unit.name.replacen(directory, &short, 1);
                }
                units.push(unit);
            }
        }
        units
    }

    /// Whether the `terragrunt.hcl` in a directory is a unit, and neither a template nor the shared
    /// settings of others.
    ///
    /// A file above other units only holds their settings, unless it has an include or a module of its own.
    fn is_real_unit(&self, directory: &str) -> bool {
        self.is_unit_by_own_files(directory).unwrap_or_else(|| !self.has_units_below(directory))
    }

    /// Whether a `terragrunt.hcl` holds only the settings of the units below it.
    pub fn has_shared_file(&self, directory: &String) -> bool {
        self.has_unit_file(directory)
            && self.is_unit_by_own_files(directory).is_none()
            && self.has_units_below(directory)
    }

    /// Whether the files in a directory make it a unit. Returns `None` if that depends on the units below it.
    pub(super) fn is_unit_by_own_files(&self, directory: &str) -> Option<bool> {
        let from_top = path::join(directory, UNIT_FILE);
        let path = self.repository.locate(&from_top);
        let cache = self.parsed.for_file(&from_top);
        if let Ok(file) = cache.terragrunt.file(&path, &**self.files, &path, self.sources) {
            if file.needs_values() {
                return Some(self.files.exists(&path::join(path::parent(&path), VALUES_FILE)));
            }
            if file.has_includes() {
                return Some(true);
            }
        }
        let has_own_module =
            self.modules.get(directory).is_some_and(SurveyedModule::declares_anything);
        if has_own_module { Some(true) } else { None }
    }

    fn has_units_below(&self, directory: &str) -> bool {
        let is_below = |other: &String| other != directory && below(directory, other).is_some();
        let mut others =
            self.listing.terragrunt_units.iter().chain(&self.listing.terragrunt_stacks);
        others.any(is_below)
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
        for mut env_fallback in [EnvFallback::Default, EnvFallback::Unknown] {
            if self.checkout.unit(stack, env_fallback).fails() {
                env_fallback = EnvFallback::Tolerant;
            }
            let unit = self.checkout.unit(stack, env_fallback);
            let footprint = &unit.footprint;
            let mut named = unit.paths_in_inputs(&top);
            reach.passed.extend(named.iter().filter_map(|path| from_top(&top, path)));
            for text in unit.passed_texts() {
                reach.passed_exits.extend(&Exits::of_data(&text));
                // Code can cut an absolute path, instead of adding `..` to it.
                if text.contains(&top) {
                    reach.passed_exits.allow_any_path();
                }
            }
            named.extend(unit.dependency_files().into_iter().map(|(file, _)| file));
            for path in footprint.loaded.iter().chain(&footprint.looked_at).chain(&named) {
                reach.files.extend(from_top(&top, path));
            }
            reach.unseen.extend(footprint.unseen.iter().cloned());
            if unit.fails() {
                let loaded = footprint.loaded.iter().filter_map(|file| from_top(&top, file));
                self.add_names_of_unit(&stack.directory, &Vec::from_iter(loaded), reach);
                reach.is_broken = true;
            }
            modules.extend(self.module_of(stack, env_fallback));
            if let Some(Generation { template: Some(template), .. }) = &footprint.generation
                && let Some(template) = from_top(&top, template)
            {
                if self.modules.contains_key(template.as_str()) {
                    modules.insert(template.clone());
                }
                reach.passed.insert(template.clone());
                reach.files.insert(template);
            }
            // If the unit has taken no default, the second round would give the same result.
            if footprint.assumed.is_empty() {
                break;
            }
        }
        reach.files.insert(stack.directory.clone());
        reach.passed.insert(stack.directory.clone());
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

/// Returns the name of a generated unit: `live/shop` for the directory `live/.terragrunt-stack/shop`.
pub(super) fn short_name(directory: &str) -> String {
    directory.replace(&format!("{STACK_DIRECTORY}/"), "")
}

/// Lists the directories of the units of an expansion, and of the stacks that stand for their units.
fn units_of(expansion: &Expansion) -> impl Iterator<Item = &String> {
    let components = expansion.components.iter();
    components.filter(|(_, component)| !component.is_expanded()).map(|(directory, _)| directory)
}

/// Makes an absolute path start at the top of the repository. Returns `None` for a path outside it.
fn from_top(top: &str, absolute: &str) -> Option<String> {
    Some(path::join(".", below(top, absolute)?))
}
