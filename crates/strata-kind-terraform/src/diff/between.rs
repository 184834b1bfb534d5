//! Finds the errors between stacks, which the plan of a single stack shows late or never.
//!
//! These errors stop a pull request, so each check follows two rules. It reports only what the change brings, and it
//! reports nothing that rests on an unknown value. `readers` has the check of outputs.
//!
//! The checks compare *boundaries*. The boundary of a stack is what it takes from others and gives to them: its
//! variables, outputs and backend, and the paths and the outputs that it reads.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::Diagnostic;
use strata_files::path::{self, below};
use strata_files::{DiffSide, OldAndNew};
use strata_site::parallel;
use strata_terraform::boundary::{Likeness, MissingPath};
use strata_terraform::is_ignored_and_absent;
use strata_terraform::stacks::StackDefinition;

use super::boundaries::StackBoundary;
use super::changed::Way;
use super::new_error;
use super::outcome::StackOutcome;
use super::pairing::PairedStack;
use super::revisions::DiffContext;

/// The settings with which a script may give a stack another state, as an extended regular expression.
const STATE_OPTIONS: &str =
    "backend-config.{1,3}(key|prefix|path|address|bucket|container_name|storage_account_name)=";

type BoundariesOfSide<'b> = Vec<(&'b PairedStack<'b>, Arc<StackBoundary>)>;

/// Checks all stacks of two revisions. Each slice of outcomes is in the order of `all`.
pub(super) struct BetweenStacks<'b> {
    pub context: &'b DiffContext<'b>,
    pub all: &'b [PairedStack<'b>],
    /// The cache of [`Self::all_boundaries`].
    pub loaded: OldAndNew<OnceLock<BoundariesOfSide<'b>>>,
}

/// An error of one stack.
pub(super) struct Finding {
    /// The address that the error is shown at.
    pub key: String,
    pub error: Diagnostic,
}

pub(super) fn error(message: String) -> Diagnostic {
    Diagnostic::error("diff-breaks-stack", message)
}

impl<'b> BetweenStacks<'b> {
    /// Checks the `affected` stacks and the readers of their outputs, and adds the errors to their outcomes.
    pub(super) fn add_errors(&self, affected: &BTreeMap<&str, Way>, outcomes: &mut [StackOutcome]) {
        let mut losing_outputs = BTreeSet::new();
        for paired in self.all {
            if affected.contains_key(paired.name) && self.loses_output(paired) {
                losing_outputs.extend(paired.stacks.new.map(|stack| self.absolute(stack)));
            }
        }
        for (paired, outcome) in self.all.iter().zip(outcomes) {
            let mut dependencies = paired.footprint.iter().flat_map(|unit| &unit.outputs);
            let may_miss_output = (paired.reads_states() && !losing_outputs.is_empty())
                || dependencies.any(|(directory, _)| losing_outputs.contains(directory));
            if affected.contains_key(paired.name) || may_miss_output {
                self.add_findings(paired, outcome);
            }
        }
    }

    /// Adds the errors of a stack at the wanted addresses, each message only once.
    fn add_findings(&self, paired: &PairedStack<'_>, outcome: &mut StackOutcome) {
        let DiffContext { request, sources, .. } = self.context;
        let mut messages = BTreeSet::new();
        for Finding { key, error } in self.findings(paired) {
            if request.wants(&key) && messages.insert(error.message.clone()) {
                outcome.changes.planned.extend(new_error(&key, error, sources));
            }
        }
    }

    fn loses_output(&self, paired: &PairedStack<'_>) -> bool {
        match (self.boundary(DiffSide::Old, paired), self.boundary(DiffSide::New, paired)) {
            (Some(old), Some(new)) => !old.outputs.is_subset(&new.outputs),
            _ => false,
        }
    }

    fn findings(&self, paired: &PairedStack<'_>) -> Vec<Finding> {
        let (Some(stack), Some(new)) = (paired.stacks.new, self.boundary(DiffSide::New, paired))
        else {
            return Vec::new();
        };
        let old = self.boundary(DiffSide::Old, paired);
        let old = old.as_deref();
        let has_existed = paired.stacks.old.is_some_and(|old| self.context.checkouts.old.has(old));
        // If the old version does not load, nothing tells which errors are new, so report none.
        let is_old_broken = has_existed && old.is_none();
        if is_old_broken || new.may_be_excluded || self.context.examples.contains(paired.name) {
            return Vec::new();
        }
        let mut findings = old.map_or_default(|old| renamed_variables(old, &new));
        for finding in self.unset_variables(old, &new) {
            if findings.iter().all(|renamed| renamed.key != finding.key) {
                findings.push(finding);
            }
        }
        findings.extend(self.missing_outputs(old, &new));
        findings.extend(self.missing_paths(old, &new));
        findings.extend(self.shared_state(stack, old, &new));
        findings
    }

    /// Finds the required variables that a stack lacks, although a *sibling* sets them: a stack with the same variables.
    ///
    /// If a commit adds `var.zone` and sets it in `test.tfvars` but not in `live.tfvars`, the stack `live` gets an error.
    /// But a script may pass any variable. So a sibling is ignored if it sets a variable that was unset here all along:
    /// the two stacks then get their values in different ways.
    fn unset_variables(&self, old: Option<&StackBoundary>, new: &StackBoundary) -> Vec<Finding> {
        let secret_names = self.context.site.settings.secrets();
        let mut newly_unset = Vec::new();
        let mut unset_before = Vec::new();
        for (name, variable) in &new.variables {
            // Skip secrets: they usually come from the environment, even if a sibling for tests sets them in a file.
            if !variable.is_unset || variable.is_secret || secret_names.is_secret_name(name) {
                continue;
            }
            match old.and_then(|old| old.variables.get(name)) {
                Some(before) if before.is_unset => unset_before.push(name),
                _ => newly_unset.push(name),
            }
        }
        let is_fully_read = !new.has_unread_code && old.is_none_or(|old| old.has_module);
        if newly_unset.is_empty() || !is_fully_read {
            return Vec::new();
        }

        let mut siblings = Vec::new();
        for (paired, other) in self.all_boundaries(DiffSide::New) {
            let is_itself = std::ptr::eq(&raw const **other, new);
            if !is_itself && other.variables.keys().eq(new.variables.keys()) {
                siblings.push((paired.name, other));
            }
        }
        siblings.retain(|(_, sibling)| !unset_before.iter().any(|name| sibling.writes(name)));
        let setter_of = |name: &str| siblings.iter().find(|(_, sibling)| sibling.writes(name));
        if old.is_none() {
            // A new file may be only a part of an environment. So require what all siblings set, and only if it lacks no more than it sets.
            newly_unset.retain(|name| siblings.iter().all(|(_, sibling)| sibling.writes(name)));
            let written = new.variables.keys().filter(|name| new.writes(name)).count();
            if newly_unset.iter().filter(|name| setter_of(name).is_some()).count() > written {
                return Vec::new();
            }
        }

        let mut findings = Vec::new();
        for name in newly_unset {
            let passed_by_script = format!("(TF_VAR_|-var.{{1,3}}){name}([^[:alnum:]_]|$)");
            if let Some((sibling, _)) = setter_of(name)
                && !self.context.revisions.may_contain(&passed_by_script)
            {
                let error =
                    error(format!("`var.{name}` has no value here, but has one in `{sibling}`"))
                        .at(new.variables[name].span, "")
                        .hint("set it for this stack too, or give it a default");
                findings.push(Finding { key: format!("var.{name}"), error });
            }
        }
        findings
    }

    /// Finds the sources and dependencies that the repository lacks since this change.
    fn missing_paths(&self, old: Option<&StackBoundary>, new: &StackBoundary) -> Vec<Finding> {
        let mut findings = Vec::new();
        for MissingPath { address, path, span, .. } in &new.missing {
            let is_old = old.is_some_and(|old| old.missing.iter().any(|other| other.path == *path));
            if !is_old && let Some(from_top) = self.surely_missing(path) {
                let error = error(format!("`{from_top}` does not exist"))
                    .at(*span, "")
                    .hint("correct the `source` or the `config_path` that names it");
                findings.push(Finding { key: address.clone(), error });
            }
        }
        findings
    }

    /// Checks that a path is missing, and that no checkout or tool would bring it. If so, returns it from the top.
    fn surely_missing<'p>(&self, absolute: &'p str) -> Option<&'p str> {
        let changes = &self.context.revisions.changes;
        let files = &*self.context.checkouts.new.files;
        let from_top = below(&changes.root, absolute)?;
        // Git usually ignores the units in `.terragrunt-stack`, but Strata knows which ones the stack file generates.
        let written = from_top.replace("/.terragrunt-stack/", "/");
        let written = written.trim_start_matches(".terragrunt-stack/");
        let is_generated = written != from_top && from_top.ends_with("/terragrunt.hcl");
        let path = if is_generated { written } else { from_top };
        // Tools keep their copies of code in hidden directories, and a `source` may have a query after its path.
        let may_be_made = path.starts_with('.') || path.contains("/.") || path.contains('?');
        let is_in_submodule =
            changes.absent.iter().any(|submodule| below(submodule, absolute).is_some());
        let has_other_unit_file = absolute.ends_with("/terragrunt.hcl")
            && ["terragrunt.hcl.json", "terragrunt.stack.hcl"]
                .iter()
                .any(|name| files.exists(&path::join(path::parent(absolute), name)));
        let is_missing = !may_be_made
            && !is_in_submodule
            && !has_other_unit_file
            && !files.exists(absolute)
            && (is_generated || !is_ignored_and_absent(files, &changes.root, absolute));
        is_missing.then_some(from_top)
    }

    /// Finds another directory whose state a stack takes with this change.
    ///
    /// The stacks of one directory do not count. They share its backend, and get their states from whoever runs them.
    fn shared_state(
        &self,
        stack: &StackDefinition,
        old: Option<&StackBoundary>,
        new: &StackBoundary,
    ) -> Option<Finding> {
        let is_same = |other: &StackBoundary| other.state.likeness(&new.state) == Likeness::Same;
        // A backend with an unknown setting is not even the same as itself.
        let is_known = is_same(new);
        if !is_known || old.is_some_and(is_same) {
            return None;
        }
        let (owner, _) = self.all_boundaries(DiffSide::New).iter().find(|(paired, other)| {
            paired.stacks.new.is_some_and(|other| other.directory != stack.directory)
                && is_same(other)
                && !other.may_be_excluded
                && !self.context.examples.contains(paired.name)
        })?;
        let owner = owner.name;
        // If several directories have had this backend all along, it is a dummy that a script replaces.
        let mut old_directories = BTreeSet::new();
        for (paired, other) in self.all_boundaries(DiffSide::Old) {
            if is_same(other) {
                old_directories.extend(paired.stacks.old.map(|stack| &stack.directory));
            }
        }
        if old_directories.len() > 1 || self.context.revisions.may_contain(STATE_OPTIONS) {
            return None;
        }
        let error = error(format!(
            "`{owner}` has the same state, so each would destroy the other's resources"
        ))
        .hint("give each stack its own key in the backend");
        Some(Finding { key: "backend".to_owned(), error })
    }

    pub(super) fn boundary(
        &self,
        side: DiffSide,
        paired: &PairedStack<'_>,
    ) -> Option<Arc<StackBoundary>> {
        self.context.boundaries.get(side, paired.stacks[side]?)
    }

    /// Lists all stacks of one revision that load.
    pub(super) fn all_boundaries(&self, side: DiffSide) -> &BoundariesOfSide<'b> {
        self.loaded[side].get_or_init(|| {
            let load = |paired| Some((paired, self.boundary(side, paired)?));
            parallel::map_deep(self.all, load).into_iter().flatten().collect()
        })
    }
}

/// Finds the values that a stack still passes under the name which the module has given up.
fn renamed_variables(old: &StackBoundary, new: &StackBoundary) -> Vec<Finding> {
    let mut findings = Vec::new();
    if !old.has_module || !new.has_module {
        return findings;
    }
    for stale in new.stale_values(old) {
        let message =
            format!("the module has renamed `{}` to `{}`", stale.old_name, stale.new_name);
        let error = error(message).at(stale.span, "").hint("rename the value too, or remove it");
        findings.push(Finding { key: format!("var.{}", stale.new_name), error });
    }
    findings
}
