//! Connects the stacks that read outputs with the stacks that have them.
//!
//! A unit names the directory of its `dependency`, and a `terraform_remote_state` names the backend of a stack. The
//! stack that has the output is the *source* of the read. This file is a part of the checks in `between`.

use strata_diagnostics::Diagnostic;
use strata_files::{DiffSide, path};
use strata_terraform::boundary::{Likeness, OutputRead, OutputSource};
use strata_terraform::stacks::StackDefinition;

use super::between::{BetweenStacks, Finding, error};
use super::boundaries::StackBoundary;
use super::outcome::StackOutcome;
use super::pairing::PairedStack;

impl BetweenStacks<'_> {
    /// Puts the stacks in doubt that read a changing output through `terraform_remote_state`.
    ///
    /// Returns whether there was such a stack, whose own outputs may then change too.
    pub(super) fn doubt_readers_of_states(&self, outcomes: &mut [StackOutcome]) -> bool {
        if !self.all.iter().any(PairedStack::reads_states) {
            return false;
        }
        let mut sources = Vec::new();
        for (position, paired) in self.all.iter().enumerate() {
            // A retired stack has no new boundary, and is no source: its state stays as it is.
            if outcomes[position].may_change_any_output()
                && let Some(boundary) = self.boundary(DiffSide::New, paired)
            {
                sources.push((position, boundary));
            }
        }
        let mut has_new_doubts = false;
        for (position, paired) in self.all.iter().enumerate() {
            if sources.is_empty() || !paired.reads_states() || outcomes[position].needs_plan() {
                continue;
            }
            let Some(reader) = self.boundary(DiffSide::New, paired) else { continue };
            for (source, boundary) in &sources {
                if reads_changing_output(&reader, boundary, &outcomes[*source]) {
                    outcomes[position].inherit_doubt(self.all[*source].name);
                    has_new_doubts = true;
                }
            }
        }
        has_new_doubts
    }

    /// Finds the outputs that a stack needs, and that their stack lacks since this change.
    pub(super) fn missing_outputs(
        &self,
        old: Option<&StackBoundary>,
        new: &StackBoundary,
    ) -> Vec<Finding> {
        let mut findings = Vec::new();
        for read in &new.reads {
            let Some(name) = &read.name else { continue };
            if let Some(error) = self.missing_output(read, name)
                && !old.is_some_and(|old| self.may_have_failed_before(old, name))
            {
                findings.push(Finding { key: read.address.clone(), error });
            }
        }
        findings
    }

    /// Returns an error if each stack that a read may lead to is sure to lack the output `name`.
    fn missing_output(&self, read: &OutputRead, name: &str) -> Option<Diagnostic> {
        let sources = self.sources_of(DiffSide::New, read);
        for paired in &sources {
            let source = self.boundary(DiffSide::New, paired)?;
            // Unread code may declare the output, and a backend that only seems to fit may belong to another stack.
            // Both are unlikely if the old version of this stack had the output.
            let is_sure = !source.has_unread_code && is_surely_read(read, &source)
                || self.has_output(DiffSide::Old, paired, name);
            let is_missing = source.has_module && is_sure && !source.outputs.contains(name);
            if !is_missing || !read.is_required(!source.outputs.is_empty(), self.context.sources) {
                return None;
            }
        }
        let source = sources.first()?.name;
        let error = error(format!("`{source}` has no output `{name}`")).at(read.span, "");
        Some(error.hint("keep an output until no stack reads it"))
    }

    /// Whether the old version of a stack already read an output of this name, which no stack was known to have.
    fn may_have_failed_before(&self, old: &StackBoundary, name: &str) -> bool {
        for read in &old.reads {
            if read.name.as_deref() == Some(name) && read.is_required(true, self.context.sources) {
                let sources = self.sources_of(DiffSide::Old, read);
                if !sources.iter().any(|source| self.has_output(DiffSide::Old, source, name)) {
                    return true;
                }
            }
        }
        false
    }

    fn has_output(&self, side: DiffSide, paired: &PairedStack<'_>, name: &str) -> bool {
        self.boundary(side, paired).is_some_and(|boundary| boundary.outputs.contains(name))
    }

    /// Lists the stacks that a read is known to lead to. Several may share a directory or a backend.
    ///
    /// If no backend surely fits the read, each backend with the same key counts. A `-backend-config` may set the rest.
    fn sources_of(&self, side: DiffSide, read: &OutputRead) -> Vec<&PairedStack<'_>> {
        let state = match &read.source {
            OutputSource::State(state) => state,
            OutputSource::Unit(directory) => {
                let is_there = |stack| self.absolute(stack) == *directory;
                return self
                    .all
                    .iter()
                    .filter(|paired| paired.stacks[side].is_some_and(is_there))
                    .collect();
            }
        };
        let all = self.all_boundaries(side);
        let has_sure_source = all.iter().any(|(_, boundary)| is_surely_read(read, boundary));
        let mut sources = Vec::new();
        for (paired, boundary) in all {
            let is_best_guess = !has_sure_source && state.is_likely(&boundary.state);
            if is_best_guess || is_surely_read(read, boundary) {
                sources.push(*paired);
            }
        }
        sources
    }

    pub(super) fn absolute(&self, stack: &StackDefinition) -> String {
        path::join(&self.context.revisions.changes.root, &stack.directory)
    }
}

/// Whether a read is sure to lead to a `source` that may fit it. Only a backend leaves room for doubt.
fn is_surely_read(read: &OutputRead, source: &StackBoundary) -> bool {
    match &read.source {
        OutputSource::Unit(_) => true,
        OutputSource::State(state) => source.state.likeness_of_places(state) == Likeness::Same,
    }
}

/// Whether `reader` has a `terraform_remote_state` of `source`, and uses an output of it that may change.
fn reads_changing_output(
    reader: &StackBoundary,
    source: &StackBoundary,
    source_outcome: &StackOutcome,
) -> bool {
    reader.reads.iter().any(|read| {
        matches!(&read.source, OutputSource::State(state) if state.is_likely(&source.state))
            && source_outcome.may_change_output(read.name.as_deref())
    })
}
