//! Keeps the guessed units of two revisions from differing by more than their files do.
//!
//! The commit that first compares a variable with `live` makes Strata guess the variant `shop:live`. That
//! environment is not new, so the old revision gets the variant too.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::path::below;

use super::{StackDefinition, Survey};
use crate::terragrunt::EnvFallback;

impl Survey<'_> {
    /// Corrects the guessed units of two revisions, each with the help of the other. `stacks` belong to this survey.
    pub fn align_units(
        &self,
        stacks: &mut Vec<StackDefinition>,
        other: &Self,
        other_stacks: &mut Vec<StackDefinition>,
    ) {
        self.drop_shared_files(stacks, other);
        other.drop_shared_files(other_stacks, self);
        self.adopt_stack_files(stacks, other, other_stacks);
        other.adopt_stack_files(other_stacks, self, stacks);
        let own_groups = by_directory(stacks);
        let other_groups = by_directory(other_stacks);
        for (directory, own) in &own_groups {
            if let Some(others) = other_groups.get(directory)
                && own != others
                && self.is_unit(&own[0])
                && other.is_unit(&others[0])
            {
                stacks.retain(|stack| stack.directory != *directory);
                stacks.extend(self.joined_variants(own, others));
                other_stacks.retain(|stack| stack.directory != *directory);
                other_stacks.extend(other.joined_variants(others, own));
            }
        }
    }

    /// Shared settings do not become a unit when the last unit below them goes, or before the first one comes.
    fn drop_shared_files(&self, stacks: &mut Vec<StackDefinition>, other: &Self) {
        stacks.retain(|StackDefinition { directory, .. }| {
            !self.has_unit_file(directory)
                || self.is_unit_by_own_files(directory).is_some()
                || !other.has_shared_file(directory)
        });
    }

    /// Follows the other revision where it has a stand-in for a whole stack, or takes a unit for a template.
    fn adopt_stack_files(
        &self,
        stacks: &mut Vec<StackDefinition>,
        other: &Self,
        other_stacks: &[StackDefinition],
    ) {
        if other.listing.terragrunt_stacks.is_empty() {
            return;
        }
        let mut templates = BTreeSet::new();
        for (directory, variants) in by_directory(other_stacks) {
            let Some(expansion) = other.expansion_of(&variants[0]) else { continue };
            let component = &expansion.components[&directory];
            templates.extend(other.template_of(component));
            let is_expanded_here = self
                .expansion_of(&variants[0])
                .is_some_and(|own| own.components[&directory].is_expanded());
            if component.is_stack && is_expanded_here {
                stacks.retain(|stack| {
                    below(&directory, &stack.directory).is_none()
                        || self.expansion_of(stack).is_none()
                });
                stacks.extend(variants);
            }
        }
        stacks.retain(|stack| !templates.contains(&stack.directory));
    }

    /// Returns the variants of one unit in this revision, given the guesses for both.
    fn joined_variants(
        &self,
        own: &[StackDefinition],
        others: &[StackDefinition],
    ) -> Vec<StackDefinition> {
        // The code of this revision may not use the variables yet, or may be too broken to show them.
        if matches!(own, [only] if only.environment.is_empty()) && others.len() > 1 {
            return others.to_vec();
        }
        let mut joined = own.to_vec();
        let has_own_guess = own.iter().any(|stack| !stack.environment.is_empty());
        if matches!(others, [only] if only.environment.is_empty()) && own.len() > 1 {
            return joined;
        }
        for variant in others {
            match joined.iter_mut().find(|stack| stack.name == variant.name) {
                Some(same) if !has_own_guess => same.clone_from(variant),
                Some(_) => {}
                // A value that fails has lost its file or its key, so that variant is really new or gone.
                None if self.checkout.unit(variant, EnvFallback::Default).fails() => {}
                None => joined.push(variant.clone()),
            }
        }
        joined
    }
}

/// Groups stacks by their directories.
fn by_directory(stacks: &[StackDefinition]) -> BTreeMap<String, Vec<StackDefinition>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for stack in stacks {
        groups.entry(stack.directory.clone()).or_default().push(stack.clone());
    }
    groups
}
