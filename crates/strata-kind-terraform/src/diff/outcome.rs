//! Holds the result of comparing one stack of a repository.
//!
//! `pair` makes an outcome from the stack alone. Once all stacks are compared, it may still get a *doubt*: a change of
//! the whole stack that says why it may need a plan.

use std::collections::BTreeSet;

use strata_site::State;
use strata_site::diff::{Change, DoubtSource, Kind, WHOLE_HOST};
use strata_site::secrets::SecretTexts;

use super::verdicts::FileVerdicts;
use crate::StackChanges;
use crate::fetched::ModuleNotes;

/// The result for one stack. The default is a stack that the change does not reach.
#[derive(Default)]
pub(super) struct StackOutcome {
    pub changes: StackChanges,
    pub module_notes: ModuleNotes,
    pub verdicts: FileVerdicts,
    /// Whether the stack has code that Strata has not read.
    pub has_unread_code: bool,
    /// The addresses of the outputs that Strata has read. They are listed only if there is unread code.
    pub known_outputs: BTreeSet<String>,
    /// Whether the old side has an error.
    pub has_failed_before: bool,
    /// The changed files that fit a path of the unit, but that are taken to be for another environment.
    pub files_of_twins: BTreeSet<String>,
    /// The values that the stack uses as secrets, if the comparison has needed them.
    pub secrets: Option<SecretTexts>,
}

impl StackOutcome {
    /// Returns the outcome of a stack that goes, fails or recovers as a whole.
    pub(super) fn of_whole_stack(kind: Kind, old: State, new: State) -> Self {
        let mut outcome = Self::default();
        outcome.changes.planned.push(Change::of_host(kind, old, new));
        outcome
    }

    /// Whether the stack changes, or may.
    pub(super) fn needs_plan(&self) -> bool {
        !self.changes.planned.is_empty()
    }

    /// Puts the whole stack in doubt, unless it needs a plan anyway.
    pub(super) fn add_doubt(&mut self, reason: &str) {
        if !self.needs_plan() {
            self.changes.planned.push(Change::doubtful(WHOLE_HOST, WHOLE_HOST, reason, None));
        }
    }

    /// Like [`Self::add_doubt`], because the stack reads an output of the stack `source`.
    pub(super) fn inherit_doubt(&mut self, source: &str) {
        if !self.needs_plan() {
            self.add_doubt(&format!("it reads an output of `{source}` that may change"));
            self.changes.planned[0].doubt_details.source = DoubtSource::OtherStack;
        }
    }

    /// Whether the output `name` may change. Without a name, any change of the stack counts.
    pub(super) fn may_change_output(&self, name: Option<&str>) -> bool {
        let Some(name) = name else { return self.needs_plan() };
        let address = format!("output.{name}");
        // An output that Strata has not read may depend on anything.
        if self.has_unread_code && !self.known_outputs.contains(&address) {
            return self.needs_plan();
        }
        self.changes.planned.iter().any(|change| {
            let key = change.edit.key.as_str();
            // These two keys stand for the unread code, on which any output may depend.
            let changes_unread_code =
                self.has_unread_code && matches!(key, "inputs" | "terragrunt");
            changes_unread_code || key == WHOLE_HOST || key == address
        })
    }

    /// Whether any output may change.
    pub(super) fn may_change_any_output(&self) -> bool {
        self.changes.planned.iter().any(|change| {
            let key = &change.edit.key;
            self.has_unread_code || key == WHOLE_HOST || key.starts_with("output.")
        })
    }

    /// Puts the errors of a guessed stack in doubt if it evaluates on neither side. The guess is then probably wrong.
    pub(super) fn doubt_errors_of_wrong_guess(&mut self) {
        if !self.has_failed_before {
            return;
        }
        for Change { edit, .. } in &mut self.changes.planned {
            if edit.kind == Kind::Fails && edit.doubt.is_none() {
                edit.doubt = Some("the stack is a guess, and fails on both sides".to_owned());
            }
        }
    }
}
