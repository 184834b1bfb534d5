//! Keeps the guesses of two revisions from differing by more than their files do.
//!
//! A guess depends on what files contain. So the commit that removes the last value from `live.tfvars` would also
//! seem to remove the stack `app:live`, and nobody would plan it. A stack ends only with its directory or a file.

use std::collections::BTreeSet;

use strata_files::Files;
use strata_terraform::has_module;
use strata_terraform::stacks::{Repository, StackDefinition, Survey};

/// Gives `own` the stacks and the variable files of `other` that its files still allow.
pub(super) fn carry_over(
    other: &[StackDefinition],
    own: &mut Vec<StackDefinition>,
    files: &dyn Files,
    repository: &Repository,
    takes_stack: fn(&StackDefinition) -> bool,
) {
    let exists = |file: &String| files.exists(&repository.locate(file));
    for stack in other {
        if let Some(same) = own.iter_mut().find(|it| it.name == stack.name) {
            for (at, file) in stack.var_files.iter().enumerate() {
                if !same.var_files.contains(file) && exists(file) {
                    same.var_files.insert(at.min(same.var_files.len()), file.clone());
                }
            }
        } else if takes_stack(stack)
            && has_module(files, &repository.locate(&stack.directory))
            && stack.var_files.iter().all(exists)
        {
            own.push(stack.clone());
        }
    }
}

/// Drops the roots of `own` that are the modules of a unit in `other`. A unit that fails names no module, which would
/// make that look like a new stack.
pub(super) fn drop_modules_of_units(
    other: &[StackDefinition],
    survey_of_other: &Survey<'_>,
    own: &mut Vec<StackDefinition>,
    survey: &Survey<'_>,
) {
    let has =
        |all: &[StackDefinition], directory: &str| all.iter().any(|it| it.directory == directory);
    let is_new_root =
        |it: &StackDefinition| !has(other, &it.directory) && survey.footprint(it).is_none();
    if !own.iter().any(is_new_root) {
        return;
    }
    let mut modules = BTreeSet::new();
    for unit in other.iter().filter(|it| survey.footprint(it).is_some()) {
        modules.extend(survey_of_other.reach(unit).directories);
    }
    own.retain(|it| !(modules.contains(&it.directory) && is_new_root(it)));
}
