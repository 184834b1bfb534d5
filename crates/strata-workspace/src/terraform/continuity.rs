//! Keeps the guesses of two revisions from differing by more than their files do.
//!
//! A guess depends on what files contain. So the commit that removes the last value from `live.tfvars` would also
//! seem to remove the stack `app:live`, and nobody would plan it. A stack ends only with its directory or a file.

use strata_files::Files;
use strata_terraform::has_module;
use strata_terraform::stacks::{Repository, StackDefinition};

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
