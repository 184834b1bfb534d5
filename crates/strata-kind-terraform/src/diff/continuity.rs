//! Keeps the guessed stacks of two revisions from differing by more than their files do.
//!
//! A guess depends on what files contain. So the commit that removes the last value from `live.tfvars` would also
//! seem to remove the stack `app:live`, and nobody would plan it. A stack ends only with its directory or a file.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::{DiffSide, Files, OldAndNew, path};
use strata_terraform::has_module;
use strata_terraform::stacks::{Repository, StackDefinition, Survey};

use crate::stacks::FoundStacks;

/// Corrects the guess for each revision with the help of the other.
pub(super) fn align_guesses(
    found: &mut OldAndNew<FoundStacks>,
    surveys: &OldAndNew<Survey<'_>>,
    files: &OldAndNew<Arc<dyn Files>>,
    repository: &Repository,
) {
    let old = &mut found.old.stacks;
    let new = &mut found.new.stacks;
    surveys.new.align_units(new, &surveys.old, old);
    drop_modules_of_units(new, &surveys.new, old, &surveys.old);
    drop_modules_of_units(old, &surveys.old, new, &surveys.new);
    carry_over(new, old, DiffSide::Old, &*files.old, repository);
    carry_over(old, new, DiffSide::New, &*files.new, repository);
}

/// Copies the stacks and the variable files of `source` to `target`, as far as the target's files allow.
fn carry_over(
    source: &[StackDefinition],
    target: &mut Vec<StackDefinition>,
    target_side: DiffSide,
    target_files: &dyn Files,
    repository: &Repository,
) {
    let exists = |file: &String| target_files.exists(&repository.locate(file));
    for stack in source {
        if let Some(same) = target.iter_mut().find(|other| other.name == stack.name) {
            for (position, file) in stack.var_files.iter().enumerate() {
                if !same.var_files.contains(file) && exists(file) {
                    same.var_files.insert(position.min(same.var_files.len()), file.clone());
                }
            }
            continue;
        }
        let may_exist_in_target = match target_side {
            // Only a stack with variable files may have been missed, as when one is repaired. A new workspace or root is really new.
            DiffSide::Old => !stack.var_files.is_empty() && stack.workspace.is_none(),
            DiffSide::New => true,
        };
        // Skip a directory with `terragrunt.hcl`, because `align_units` has already decided which stacks a unit has.
        if may_exist_in_target
            && !exists(&path::join(&stack.directory, "terragrunt.hcl"))
            && has_module(target_files, &repository.locate(&stack.directory))
            && stack.var_files.iter().all(exists)
        {
            target.push(stack.clone());
        }
    }
}

/// Drops the roots in `stacks` that were guessed only because a unit of Terragrunt no longer leads to them.
///
/// Suppose that `live/db` has the source `aws/db`, and that a commit breaks its `inputs`. A unit that fails names no
/// module, so the guess for that commit takes `aws/db` for a new root.
fn drop_modules_of_units(
    stacks: &mut Vec<StackDefinition>,
    survey: &Survey<'_>,
    other_stacks: &[StackDefinition],
    other_survey: &Survey<'_>,
) {
    let is_unit = |stack: &StackDefinition| survey.footprint(stack).is_some();
    let is_root_only_here = |stack: &StackDefinition| {
        let is_on_other_side = other_stacks.iter().any(|other| other.directory == stack.directory);
        !is_on_other_side && !is_unit(stack)
    };
    if !stacks.iter().any(is_root_only_here) {
        return;
    }
    let mut lost_modules = BTreeSet::new();
    for stack in other_stacks {
        if is_unit(stack) {
            let other_modules = other_survey.reach(stack).directories;
            let own_modules = survey.reach(stack).directories;
            for module in other_modules {
                // A unit may fail in one environment and reach its module in another. So a reached module without a backend counts too.
                if !own_modules.contains(&module) || !survey.has_backend(&module) {
                    lost_modules.insert(module);
                }
            }
        }
    }
    stacks.retain(|stack| !(lost_modules.contains(&stack.directory) && is_root_only_here(stack)));
}
