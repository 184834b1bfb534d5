//! Guesses the values of the environment variables of a unit. Each combination is a stack: a *variant* of the unit.
//!
//! A probe finds the values that the files of Terragrunt name, and the module may name more. They
//! are *complete* if any other value makes the unit fail.
//!
//! * Each variable with complete values multiplies the variants. Its default is one of the values.
//! * If there is no such variable, the one with the most values gives the variants. Other values may exist, so the
//!   unit also stays without that variable.
//!
//! The variant with all the defaults keeps the name of the unit. The others have a label, as in `shop:live`.

use std::collections::BTreeSet;

use strata_files::path::below;

use super::{StackDefinition, Survey, workspaces};
use crate::limits::MAX_VARIANTS;
use crate::terragrunt::{EnvFallback, FoundValues, Unit};

/// The most values of a guess that is not complete. A longer list, such as all regions, names no environments.
const MAX_OPEN_VALUES: usize = 8;

/// A value that no code expects.
const UNEXPECTED: &str = "strata-unexpected-value";

/// A unit with some of its variables set.
#[derive(Clone)]
struct Variant {
    stack: StackDefinition,
    /// The values that tell it from the other variants.
    label: Vec<String>,
    has_only_defaults: bool,
}

/// The guess for one variable.
struct VariableGuess {
    name: String,
    values: BTreeSet<String>,
    default: Option<String>,
    is_complete: bool,
}

/// Says how the path of a unit relates to the values of a variable.
enum DirectoryPerValue {
    /// The values have no directories of units.
    Absent,
    /// The unit is in the directory of this value.
    Own(String),
    /// The unit is beside those directories, so it is for a value that Strata has not found.
    Other,
}

impl Survey<'_> {
    /// Returns the variants of the unit in a directory. There is at least one.
    pub(super) fn variants_of_unit(&self, directory: &str) -> Vec<StackDefinition> {
        let stack = StackDefinition::new(directory);
        let mut pending = vec![Variant { stack, label: Vec::new(), has_only_defaults: true }];
        let mut finished = Vec::new();
        while let Some(mut variant) = pending.pop() {
            let room = MAX_VARIANTS.saturating_sub(finished.len() + pending.len());
            let guess = self.next_guess(&variant).filter(|guess| guess.values.len() <= room);
            let Some(mut guess) = guess else {
                finished.push(variant);
                continue;
            };
            match (self.directory_per_value(directory, &guess.values), &guess.default) {
                (DirectoryPerValue::Absent, _) => {}
                (DirectoryPerValue::Own(own), Some(default)) => {
                    guess.values = BTreeSet::from([own, default.clone()]);
                }
                (DirectoryPerValue::Own(own), None) => {
                    variant.stack.environment.insert(guess.name, own);
                    pending.push(variant);
                    continue;
                }
                (DirectoryPerValue::Other, _) => {
                    finished.push(variant);
                    continue;
                }
            }
            if guess.is_complete {
                pending.extend(guess.values.iter().map(|value| variant.with(&guess, value)));
                continue;
            }
            for value in &guess.values {
                if guess.default.as_ref() != Some(value) {
                    finished.push(variant.with(&guess, value));
                }
            }
            finished.push(variant);
        }
        let mut stacks: Vec<_> = finished.into_iter().map(Variant::into_stack).collect();
        stacks.sort_by(|one, other| one.name.cmp(&other.name));
        stacks
    }

    /// Picks the variable that splits a variant next.
    fn next_guess(&self, variant: &Variant) -> Option<VariableGuess> {
        let unit = self.checkout.unit(&variant.stack, EnvFallback::Default);
        if unit.footprint.defaults.is_empty() {
            return None;
        }
        let mut best: Option<VariableGuess> = None;
        for (name, found) in &self.checkout.unit(&variant.stack, EnvFallback::Probe).found_values {
            let found = &self.with_values_of_module(found, &variant.stack);
            if found.with_data.is_empty() && found.compared.is_empty() {
                continue;
            }
            let Some(guess) = self.guess_variable(&variant.stack, &unit, name, found) else {
                continue;
            };
            if guess.is_complete {
                return Some(guess);
            }
            let is_best = best.as_ref().is_none_or(|best| best.values.len() < guess.values.len());
            if is_best && guess.values.len() <= MAX_OPEN_VALUES {
                best = Some(guess);
            }
        }
        best.filter(|_| variant.stack.environment.is_empty())
    }

    /// Adds the values that the local module of a unit expects in the inputs that pass a variable on.
    fn with_values_of_module(&self, found: &FoundValues, stack: &StackDefinition) -> FoundValues {
        let mut found = found.clone();
        if !found.inputs.is_empty()
            && let Some(directory) = self.module_of(stack, EnvFallback::Default)
            && let Some(module) = self.modules.get(directory.as_str())
        {
            for name in workspaces::names_for_variables(&module.declared, &found.inputs) {
                found.add_compared(&name);
            }
        }
        found
    }

    /// Makes the guess for one variable. `unit` is the evaluation of `stack`.
    ///
    /// Returns `None` if the unit fails with every value, because that says nothing about the variable.
    fn guess_variable(
        &self,
        stack: &StackDefinition,
        unit: &Unit,
        name: &str,
        found: &FoundValues,
    ) -> Option<VariableGuess> {
        let fails_with = |value: &str| {
            let mut stack = stack.clone();
            stack.environment.insert(name.to_owned(), value.to_owned());
            self.checkout.unit(&stack, EnvFallback::Default).fails()
        };
        let defaults: Vec<_> = unit.footprint.defaults.get(name).into_iter().flatten().collect();
        // If the calls differ in their defaults, no value has the effect of leaving the variable unset.
        let (default, has_one_default) = match defaults[..] {
            [only] => (only.clone(), true),
            _ => (None, false),
        };
        let mut values = found.with_data.clone();
        values.extend(found.compared.iter().cloned());
        values.extend(default.clone());
        if values.iter().all(|value| fails_with(value)) {
            return None;
        }
        let is_complete = has_one_default && fails_with(UNEXPECTED);
        if is_complete {
            values.retain(|value| {
                found.with_data.contains(value)
                    || default.as_ref() == Some(value)
                    || !fails_with(value)
            });
        }
        Some(VariableGuess { name: name.to_owned(), values, default, is_complete })
    }

    /// Looks for directories such as `envs/live` and `envs/test` above a unit, which have units of their own.
    fn directory_per_value(&self, unit: &str, values: &BTreeSet<String>) -> DirectoryPerValue {
        let mut parent = String::new();
        for name in unit.split('/') {
            let has_units = |value: &&String| {
                let directory = format!("{parent}{value}");
                let listing = self.listing;
                let mut all = listing.terragrunt_units.iter().chain(&listing.terragrunt_stacks);
                !value.is_empty() && all.any(|other| below(&directory, other).is_some())
            };
            if values.iter().filter(has_units).count() > 1 {
                return match values.get(name) {
                    Some(value) => DirectoryPerValue::Own(value.clone()),
                    None => DirectoryPerValue::Other,
                };
            }
            parent = format!("{parent}{name}/");
        }
        DirectoryPerValue::Absent
    }
}

impl Variant {
    fn with(&self, guess: &VariableGuess, value: &str) -> Self {
        let mut variant = self.clone();
        variant.stack.environment.insert(guess.name.clone(), value.to_owned());
        variant.label.push(value.to_owned());
        variant.has_only_defaults &= guess.default.as_deref() == Some(value);
        variant
    }

    fn into_stack(self) -> StackDefinition {
        if self.has_only_defaults { self.stack } else { self.stack.labeled(&self.label.join("/")) }
    }
}
