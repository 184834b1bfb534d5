//! Finds the units of Terragrunt, and says what each can read.

use std::collections::BTreeSet;

use strata_files::path;

use super::survey::SurveyedModule;
use super::{Reach, RepositoryHost, StackDefinition, Survey, below};
use crate::terragrunt::{Footprint, Guess, ModuleOfUnit, UNIT_FILE};

impl Survey<'_> {
    /// Lists the directories of the units that Strata cannot evaluate, because `terragrunt.stack.hcl` makes them.
    pub fn generated_units(&self) -> &[String] {
        &self.listing.terragrunt_stacks
    }

    /// Returns what a unit has read with the defaults of its environment, or `None` for another stack.
    pub fn footprint(&self, stack: &StackDefinition) -> Option<Footprint> {
        let is_unit = self.listing.terragrunt_units.contains(&stack.directory);
        is_unit.then(|| self.checkout.unit(stack, Guess::Defaults).footprint.clone())
    }

    /// A `terragrunt.hcl` above others has only what they share, unless it has an include or a module of its own.
    pub(super) fn units(&self) -> Vec<StackDefinition> {
        let all = &self.listing.terragrunt_units;
        let is_unit = |directory: &&String| {
            let path = self.repository.locate(&path::join(directory, UNIT_FILE));
            let file = self.parsed.terragrunt.file(&**self.files, &path, self.sources).ok();
            let has_others =
                all.iter().any(|it| it != *directory && below(directory, it).is_some());
            let is_complete = file.as_ref().is_some_and(|it| it.has_includes())
                || self
                    .modules
                    .get(directory.as_str())
                    .is_some_and(SurveyedModule::declares_anything);
            (is_complete || !has_others) && file.is_none_or(|it| !it.needs_values())
        };
        all.iter().filter(is_unit).map(|it| StackDefinition::new(it)).collect()
    }

    /// Returns the local module of a unit, from the top.
    pub(super) fn module_of(&self, stack: &StackDefinition, guess: Guess) -> Option<String> {
        let ModuleOfUnit::Local(module) = &self.checkout.unit(stack, guess).module else {
            return None;
        };
        below(&self.top(), module).map(|it| path::join(".", it))
    }

    /// Adds what Terragrunt reads for a unit in any environment, and returns the directories of its modules.
    pub(super) fn reach_of_unit(&self, stack: &StackDefinition, reach: &mut Reach) -> Vec<String> {
        let top = self.top();
        let mut modules = BTreeSet::new();
        for guess in [Guess::Defaults, Guess::Nothing] {
            let unit = self.checkout.unit(stack, guess);
            let footprint = &unit.footprint;
            let named = [unit.paths_in_inputs(&top), unit.dependency_files()].concat();
            let read = footprint.loaded.iter().chain(&footprint.looked_at).chain(&named);
            reach.files.extend(read.filter_map(|it| below(&top, it)).map(|it| path::join(".", it)));
            reach.unseen.extend(footprint.unseen.iter().cloned());
            if unit.fails() {
                reach.exits.open();
            }
            modules.extend(self.module_of(stack, guess));
            if footprint.assumed.is_empty() {
                break;
            }
        }
        modules.insert(stack.directory.clone());
        reach.files.insert(stack.directory.clone());
        modules.retain(|it| *it != stack.directory || self.modules.contains_key(it.as_str()));
        modules.into_iter().collect()
    }

    fn top(&self) -> String {
        RepositoryHost::new(self.files.clone(), self.repository).top
    }
}
