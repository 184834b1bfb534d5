//! Puts a stack in doubt if a change may reach it in a way that its own evaluation does not show.
//!
//! Each rule here covers a guess or an unknown value. If it is wrong, that costs a plan that shows nothing.
//!
//! For example, a root module may change if it declares a variable that changes in another file, and gets it from no
//! file of its own. But if that file is the `terraform.tfvars` of another root, a default is enough to rule this out.
//!
//! A *unit* is a stack that Terragrunt defines. Each slice of `outcomes` is in the order of all stacks.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::DiffSide;
use strata_files::path::below;
use strata_terraform::stacks::{StackDefinition, Survey};
use strata_terraform::{Footprint, Mention, MentionKind, changed_names};

use super::outcome::StackOutcome;
use super::pairing::PairedStack;
use super::paths::{has_extension, is_incidental, is_terraform_file, is_variable_file};
use super::revisions::DiffContext;

/// Puts each stack without a difference in doubt, if its verdicts leave a changed file open.
pub(super) fn doubt_readers_of_open_files(outcomes: &mut [StackOutcome]) {
    let mut read_by_functions = BTreeSet::new();
    for file in outcomes.iter().flat_map(|outcome| &outcome.verdicts.files) {
        if file.is_looked_at {
            read_by_functions.insert(file.path.clone());
        }
    }
    for outcome in outcomes {
        outcome.verdicts.leave_to_others(&read_by_functions);
        if let Some(reason) = outcome.verdicts.doubt() {
            outcome.add_doubt(&reason);
        }
    }
}

/// A changed file of variables, which the user may pass to more stacks than Strata has guessed.
pub(super) struct ChangedVariableFile {
    /// The path from the top of the repository.
    pub path: String,
    /// The variables whose values differ. `None` stands for any, because the file cannot be read.
    changed_names: Option<BTreeSet<String>>,
    known_use: KnownUse,
}

/// Says how the guessed stacks get a file of variables.
#[derive(Clone, Copy)]
enum KnownUse {
    /// No stack gets it.
    Unused,
    /// Some stack gets it with `-var-file`.
    Passed,
    /// Terraform loads it by itself, or a unit reads it.
    Automatic,
}

impl KnownUse {
    fn of(path: &str, context: &DiffContext<'_>) -> Self {
        let DiffContext { surveys, found, .. } = context;
        for stack in found.old.stacks.iter().chain(&found.new.stacks) {
            if stack.var_files.iter().any(|file| file == path) {
                return Self::Passed;
            }
        }
        for side in DiffSide::BOTH {
            let survey = &surveys[side];
            for stack in &found[side].stacks {
                if survey.assignments(stack).any(|(file, _)| file == path)
                    || survey.reach(stack).files.contains(path)
                {
                    return Self::Automatic;
                }
            }
        }
        Self::Unused
    }
}

impl ChangedVariableFile {
    /// Lists the site's variable files among the changed files.
    pub(super) fn all(context: &DiffContext<'_>) -> Vec<Self> {
        let site = context.site;
        let revisions = context.revisions.files();
        let mut files = Vec::new();
        for path in context.changed.all() {
            if !is_variable_file(path)
                || is_incidental(Path::new(path))
                || site.is_in_inner_site(path)
            {
                continue;
            }
            let located = site.repository.locate(path);
            files.push(Self {
                path: path.to_owned(),
                changed_names: changed_names([&*revisions.old, &*revisions.new], &located),
                known_use: KnownUse::of(path, context),
            });
        }
        files
    }

    /// Puts all stacks of a root module in doubt, if that root may get a changed value from this file.
    ///
    /// Returns whether there is such a root.
    pub(super) fn add_doubts(
        &self,
        context: &DiffContext<'_>,
        outcomes: &mut [StackOutcome],
    ) -> bool {
        let mut stacks = Vec::new();
        let mut their_outcomes = Vec::new();
        for (paired, outcome) in context.all.iter().zip(outcomes) {
            // Skip the units, because their own files say which others they get.
            if let (Some(stack), None) = (paired.stacks.new, &paired.footprint) {
                stacks.push(stack);
                their_outcomes.push(outcome);
            }
        }
        let new_survey = &context.surveys.new;
        let mut has_doubts = false;
        for (stack, outcome) in stacks.iter().zip(their_outcomes) {
            if let Some(name) = self.variable_for_root(&stack.directory, &stacks, new_survey) {
                outcome.add_doubt(&format!("it may get `var.{name}` from `{}`", self.path));
                has_doubts = true;
            }
        }
        has_doubts
    }

    /// Finds a variable that the root module in `directory` may get from this file, although none of its stacks does.
    fn variable_for_root<'s>(
        &self,
        directory: &'s str,
        stacks: &[&'s StackDefinition],
        survey: &'s Survey<'_>,
    ) -> Option<&'s str> {
        // These are the files that any stack of the root gets, each with the variables that it sets.
        let mut own_files = BTreeMap::new();
        for stack in stacks {
            if stack.directory == directory {
                own_files.extend(survey.assignments(stack));
            }
        }
        if own_files.contains_key(&*self.path) {
            return None;
        }
        for (name, has_default) in survey.variables(directory) {
            let is_unset = own_files.values().all(|names| !names.contains(name));
            let may_come_from_here = match self.known_use {
                KnownUse::Unused => true,
                KnownUse::Passed => is_unset,
                // The file has an owner, so it is hardly meant for a variable that has a default.
                KnownUse::Automatic => is_unset && !has_default,
            };
            if may_come_from_here && self.may_change(name) {
                return Some(name);
            }
        }
        None
    }

    fn may_change(&self, variable: &str) -> bool {
        self.changed_names.as_ref().is_none_or(|names| names.contains(variable))
    }
}

/// Whether a unit may read a changed file through a command, a key or an unknown path.
///
/// `unseen` lists such reads of the unit. The paths of the file and of the repository's `top` are absolute.
pub(super) fn may_read_unseen(unseen: &BTreeSet<Mention>, changed: &str, top: &str) -> bool {
    let is_for_people = Path::new(changed).strip_prefix(top).is_ok_and(is_incidental);
    let is_hcl = has_extension(Path::new(changed), &["hcl"]);
    let is_code = (is_terraform_file(changed) && !is_variable_file(changed))
        || changed.ends_with("/terragrunt.hcl")
        || changed.ends_with("/terragrunt.stack.hcl")
        || changed.ends_with("/.terraform.lock.hcl");
    for mention in unseen {
        // A vague path says nothing about its file, so it does not stand for a file that has another use.
        let has_other_use = if mention.kind == MentionKind::Module { is_hcl } else { is_code };
        let is_unlikely = mention.is_vague && (is_for_people || has_other_use);
        if !is_unlikely && mention.covers(changed, top) {
            return true;
        }
    }
    false
}

/// Puts the units in doubt that read an output which may change, and then the units that read their outputs.
pub(super) fn doubt_readers_of_outputs(all: &[PairedStack<'_>], outcomes: &mut [StackOutcome]) {
    // These are the positions of the changing stacks whose readers have not been checked yet.
    let mut pending: Vec<_> = (0..all.len()).filter(|&at| outcomes[at].needs_plan()).collect();
    while let Some(source) = pending.pop() {
        let Some(source_unit) = &all[source].footprint else { continue };
        for (reader, paired) in all.iter().enumerate() {
            if let Some(reader_unit) = &paired.footprint
                && !outcomes[reader].needs_plan()
                && may_share_environment(paired, &all[source])
                && reads_changing_output(reader_unit, source_unit, &outcomes[source])
            {
                outcomes[reader].inherit_doubt(all[source].name);
                pending.push(reader);
            }
        }
    }
}

/// Whether two stacks agree on the environment variables that both set. With `STAGE=live` and `STAGE=test`, they do not.
fn may_share_environment(one: &PairedStack<'_>, other: &PairedStack<'_>) -> bool {
    let (Some(one), Some(other)) = (one.stacks.new, other.stacks.new) else { return true };
    let mut variables = one.environment.iter();
    variables.all(|(name, value)| other.environment.get(name).is_none_or(|theirs| theirs == value))
}

/// Whether the unit `reader` has a `dependency` on the unit `source`, and uses an output of it that may change.
fn reads_changing_output(
    reader: &Footprint,
    source: &Footprint,
    source_outcome: &StackOutcome,
) -> bool {
    let is_whole_stack = source.generation.as_ref().is_some_and(|found| found.is_whole_stack);
    reader.outputs.iter().any(|(directory, output)| {
        let is_source = *directory == source.directory
            || (is_whole_stack && below(&source.directory, directory).is_some());
        // A dependency on a stack file has the outputs of each unit under the name of that unit.
        let is_in_stack = source.generation.is_some()
            && below(directory, &source.directory).is_some_and(|rest| !rest.is_empty());
        is_source && source_outcome.may_change_output(output.as_deref())
            || is_in_stack && source_outcome.may_change_any_output()
    })
}
