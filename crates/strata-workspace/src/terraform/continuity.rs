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

/// Drops the roots of `own` that are there just because a unit no longer leads to them.
///
/// Suppose that `live/db` has the source `aws/db`, and that a commit breaks its `inputs`. A unit that fails names no
/// module, so the guess for that commit takes `aws/db` for a new root.
pub(super) fn drop_modules_of_units(
    other: &[StackDefinition],
    survey_of_other: &Survey<'_>,
    own: &mut Vec<StackDefinition>,
    survey: &Survey<'_>,
) {
    let is_unit = |stack: &StackDefinition| survey.footprint(stack).is_some();
    let is_new_root = |stack: &StackDefinition| {
        other.iter().all(|it| it.directory != stack.directory) && !is_unit(stack)
    };
    if !own.iter().any(is_new_root) {
        return;
    }
    let mut lost = BTreeSet::new();
    for unit in other.iter().filter(|it| is_unit(it)) {
        let before = survey_of_other.reach(unit).directories;
        let after = survey.reach(unit).directories;
        lost.extend(&before - &after);
    }
    own.retain(|it| !(lost.contains(&it.directory) && is_new_root(it)));
}
