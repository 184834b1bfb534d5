//! Finds the errors between stacks, which the plan of a single stack shows late or never.
//!
//! These errors stop a pull request, so each check follows two rules. It reports only what the change brings, and it
//! reports nothing that rests on an unknown value. `readers` has the check of outputs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::Diagnostic;
use strata_files::path::{self, below};
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::Change;
use strata_site::{State, parallel};
use strata_terraform::boundary::{Likeness, MissingPath};
use strata_terraform::stacks::StackDefinition;
use strata_terraform::{Footprint, is_ignored_and_absent};

use super::boundaries::StackBoundary;
use super::changed::Way;
use super::outcome::StackOutcome;
use super::pair::DiffContext;
use super::pairing::PairedStack;

/// The settings with which a script may give a stack another state, as an extended regular expression.
const STATE_OPTIONS: &str =
    "backend-config.{1,3}(key|prefix|path|address|bucket|container_name|storage_account_name)=";

type BoundariesOfSide<'b> = Vec<(&'b PairedStack<'b>, Arc<StackBoundary>)>;

/// All stacks of two revisions. The slices have one entry for each stack, in the same order.
pub(super) struct BetweenStacks<'b> {
    pub context: &'b DiffContext<'b>,
    pub all: &'b [PairedStack<'b>],
    /// Whether the new code of each stack may have a `terraform_remote_state`.
    pub reads_states: &'b [bool],
    /// The names of the stacks that are only examples or tests.
    pub examples: &'b BTreeSet<String>,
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
    pub(super) fn add_errors(
        &self,
        affected: &BTreeMap<&str, Way>,
        footprints: &[Option<Footprint>],
        outcomes: &mut [StackOutcome],
    ) {
        let mut losing_outputs = BTreeSet::new();
        for paired in self.all {
            if affected.contains_key(paired.name) && self.loses_output(paired) {
                losing_outputs.extend(paired.stacks.new.map(|stack| self.absolute(stack)));
            }
        }
        for (position, paired) in self.all.iter().enumerate() {
            let mut dependencies = footprints[position].iter().flat_map(|unit| &unit.outputs);
            let may_miss_output = (self.reads_states[position] && !losing_outputs.is_empty())
                || dependencies.any(|(directory, _)| losing_outputs.contains(directory));
            if affected.contains_key(paired.name) || may_miss_output {
                self.add_findings(self.findings(paired), &mut outcomes[position]);
            }
        }
    }

    fn add_findings(&self, findings: Vec<Finding>, outcome: &mut StackOutcome) {
        let sources = &**self.context.sources;
        let mut messages = BTreeSet::new();
        let mut changes = Vec::new();
        for Finding { key, error } in findings {
            if (self.context.is_wanted)(&key) && messages.insert(error.message.clone()) {
                let failed = State::failed(&error.into(), sources);
                changes.extend(Change::between(
                    &key,
                    OldAndNew { old: &State::Missing, new: &failed },
                    OldAndNew::same(sources),
                ));
            }
        }
        outcome.changes.planned.extend(changes);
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
        let has_existed = paired
            .stacks
            .old
            .is_some_and(|stack| self.context.boundaries.exists(DiffSide::Old, stack));
        // If the old version does not load, nothing tells which errors are new.
        if (has_existed && old.is_none())
            || new.may_be_excluded
            || self.examples.contains(paired.name)
        {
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
    /// Whoever runs Terraform may pass any variable. So a sibling counts only if it lacks what the stack has lacked all along.
    fn unset_variables(&self, old: Option<&StackBoundary>, new: &StackBoundary) -> Vec<Finding> {
        let secret_names = self.context.site.settings.secrets();
        let mut newly_unset = Vec::new();
        let mut unset_before = Vec::new();
        for (name, variable) in &new.variables {
            // Secrets usually come from the environment, except in a stack for tests.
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
            // A new file with a few values may be a part of some environment, and no stack at all.
            newly_unset.retain(|name| siblings.iter().all(|(_, sibling)| sibling.writes(name)));
            let written = new.variables.keys().filter(|name| new.writes(name)).count();
            if newly_unset.iter().filter(|name| setter_of(name).is_some()).count() > written {
                return Vec::new();
            }
        }

        let mut findings = Vec::new();
        for name in newly_unset {
            if let Some((sibling, _)) = setter_of(name)
                && !self
                    .context
                    .revisions
                    .may_contain(&format!("(TF_VAR_|-var.{{1,3}}){name}([^[:alnum:]_]|$)"))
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

    /// Returns an absolute path from the top, if it is missing and no checkout or tool would bring it.
    fn surely_missing<'p>(&self, absolute: &'p str) -> Option<&'p str> {
        let changes = &self.context.revisions.changes;
        let files = &*self.context.checkouts.new.files;
        let from_top = below(&changes.root, absolute)?;
        // Tools keep their copies of code in hidden directories, and go-getter takes a query after a path.
        // Strata knows the units that a stack file generates, which git usually ignores.
        let written = from_top.replace("/.terragrunt-stack/", "/");
        let written = written.trim_start_matches(".terragrunt-stack/");
        let is_generated = written != from_top && from_top.ends_with("/terragrunt.hcl");
        let path = if is_generated { written } else { from_top };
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
        let is_known = is_same(new);
        if !is_known || old.is_some_and(is_same) {
            return None;
        }
        let mut owner = None;
        for (paired, other) in self.all_boundaries(DiffSide::New) {
            let is_elsewhere =
                paired.stacks.new.is_some_and(|other| other.directory != stack.directory);
            if is_elsewhere
                && is_same(other)
                && !other.may_be_excluded
                && !self.examples.contains(paired.name)
            {
                owner.get_or_insert(paired.name);
            }
        }
        let owner = owner?;
        // If several directories have had this backend all along, it only holds the place for the real one.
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
            let boundaries = parallel::map_deep(self.all, |paired| self.boundary(side, paired));
            let mut loaded = Vec::new();
            for (paired, boundary) in self.all.iter().zip(boundaries) {
                if let Some(boundary) = boundary {
                    loaded.push((paired, boundary));
                }
            }
            loaded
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
