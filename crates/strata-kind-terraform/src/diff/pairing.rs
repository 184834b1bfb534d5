//! Finds the stacks of two revisions, pairs them by name, and picks the ones that the user asks for.
//!
//! The stacks of a revision are either *listed* in `strata.toml`, or *guessed* from its files by a survey.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, first_of};
use strata_files::{DiffSide, OldAndNew};
use strata_repository::{Select, Settings, Sides};
use strata_site::parallel;
use strata_terraform::Footprint;
use strata_terraform::stacks::{
    ATLANTIS_FILE, Listing, Reach, Repository, StackDefinition, Survey,
};

use super::changed::ChangedPaths;
use super::continuity::align_guesses;
use super::{ASSUMED, both_ok};
use crate::host_of_stack;
use crate::stacks::{FoundStacks, StackSite};

/// One stack in two revisions, with what the surveys know about it.
pub(super) struct PairedStack<'p> {
    pub name: &'p str,
    /// The definition in each revision. At least one revision has one.
    pub stacks: OldAndNew<Option<&'p StackDefinition>>,
    /// The paths that each definition can read.
    pub reach: OldAndNew<Option<Reach>>,
    /// What Terragrunt has read for the stack, if it is a unit in the new revision.
    pub footprint: Option<Footprint>,
}

impl PairedStack<'_> {
    /// Whether the new code may have a `terraform_remote_state`.
    pub(super) fn reads_states(&self) -> bool {
        self.reach.new.as_ref().is_some_and(|reach| reach.reads_states)
    }
}

impl StackSite {
    /// Finds the stacks of each revision.
    pub(super) fn stacks_of_both(
        &self,
        sides: &Sides,
        surveys: &OldAndNew<Survey<'_>>,
        changed: &ChangedPaths<'_>,
    ) -> Result<OldAndNew<FoundStacks>, Diagnostics> {
        let find = |side| self.stacks_in(sides.settings[side].as_ref(), &surveys[side]);
        let mut found = both_ok(OldAndNew::from_fn(find))?;
        // Do not align the guesses if `atlantis.yaml` has changed, because that edit may really add or remove a stack.
        if found.new.is_guessed && !changed.contains(ATLANTIS_FILE) {
            align_guesses(&mut found, surveys, &sides.files(), &self.repository);
        }
        Ok(found)
    }

    /// Finds the stacks of one revision. A revision from before the site file gets the stacks that are listed today.
    fn stacks_in(
        &self,
        settings: Option<&Settings>,
        survey: &Survey<'_>,
    ) -> Result<FoundStacks, Diagnostics> {
        let Some(listed_today) = self.listed(&self.settings) else { return self.guessed(survey) };
        let listed_then = settings.and_then(|settings| self.listed(settings));
        Ok(FoundStacks::listed(listed_then.unwrap_or(listed_today)))
    }

    /// Adds to both sides the stacks that the change may reach, and that the site file or the guess has left out.
    ///
    /// `survey` and `listing` are for the new side. Returns a note if the site file lacks a stack.
    pub(super) fn add_missing_stacks(
        &self,
        found: &mut OldAndNew<FoundStacks>,
        survey: &Survey<'_>,
        listing: &Listing,
        changed: &ChangedPaths<'_>,
    ) -> Result<Option<Diagnostic>, Diagnostics> {
        let known = &found.new.stacks;
        let is_listed = !found.new.is_guessed;
        let mut missing = Vec::new();
        if is_listed {
            missing = self.guessed(survey)?.stacks;
            missing.retain(|guess| is_changed_and_unlisted(guess, known, survey, changed));
        }
        // The guess never takes a module among examples or tests for a root. Add such a module here if it changes and has a backend.
        for directory in &listing.modules {
            let is_changed_root = changed.has_file_in(directory)
                && survey.has_backend(directory)
                && self.is_in_scope(directory);
            // In a directory with settings that units share, the backend is only a leftover of a run of Terragrunt.
            if !is_changed_root || survey.has_shared_file(directory) {
                continue;
            }
            let mut stacks = known.iter().chain(&missing);
            if !stacks.any(|stack| survey.reach(stack).directories.contains(directory)) {
                let mut stack = StackDefinition::new(directory);
                stack.name_from(&self.repository.scope);
                missing.push(stack);
            }
        }
        missing.retain(|stack| known.iter().all(|other| other.name != stack.name));

        found.old.stacks.extend_from_slice(&missing);
        found.new.stacks.extend_from_slice(&missing);
        if !is_listed || missing.is_empty() {
            return Ok(None);
        }
        let names: BTreeSet<_> = missing.iter().map(|stack| &stack.name).collect();
        let message = format!("`strata.toml` lacks {}, so this is a guess", first_of(names));
        Ok(Some(Diagnostic::info(ASSUMED, message).hint("add a `[[stack]]` for each")))
    }
}

/// Whether the change touches a guessed stack in a way that none of the `listed` stacks covers.
fn is_changed_and_unlisted(
    guess: &StackDefinition,
    listed: &[StackDefinition],
    survey: &Survey<'_>,
    changed: &ChangedPaths<'_>,
) -> bool {
    let is_root_listed = listed.iter().any(|stack| stack.directory == guess.directory);
    if !is_root_listed {
        return changed.touches(guess, &survey.reach(guess));
    }
    // A unit has one *variant* for each value of `get_env`. A new file may bring a value that no listed variant has.
    let is_same_variant = |stack: &StackDefinition| {
        stack.directory == guess.directory
            && (stack.environment.is_empty() || stack.environment == guess.environment)
    };
    if !guess.environment.is_empty() && !listed.iter().any(is_same_variant) {
        let mut own_files = survey.reach(guess).files;
        for stack in listed.iter().filter(|stack| stack.directory == guess.directory) {
            own_files = &own_files - &survey.reach(stack).files;
        }
        return own_files.iter().any(|file| changed.contains(file));
    }
    // The listed stacks cover the code, so only a variable file that none of them gets is missing.
    let is_listed = |file| listed.iter().any(|stack| stack.var_files.contains(file));
    guess.var_files.iter().any(|file| changed.contains(file) && !is_listed(file))
}

/// Pairs the stacks of both revisions, in the natural order of their names.
pub(super) fn pair_by_name<'p>(
    found: &'p OldAndNew<FoundStacks>,
    surveys: &OldAndNew<Survey<'_>>,
) -> Vec<PairedStack<'p>> {
    let mut by_name: BTreeMap<&str, OldAndNew<Option<&StackDefinition>>> = BTreeMap::new();
    for side in DiffSide::BOTH {
        for stack in &found[side].stacks {
            by_name.entry(&stack.name).or_default()[side] = Some(stack);
        }
    }
    let mut all = Vec::from_iter(by_name);
    all.sort_by_cached_key(|(name, _)| strata_repository::hosts::natural_order(name));
    parallel::map_deep(&all, |&(name, stacks)| PairedStack {
        name,
        stacks,
        reach: OldAndNew::from_fn(|side| Some(surveys[side].reach(stacks[side]?))),
        footprint: stacks.new.and_then(|stack| surveys.new.footprint(stack)),
    })
}

/// Returns the stacks that the options select, or all if there are no such options.
pub(super) fn selected_among<'p>(
    all: &'p [PairedStack<'p>],
    select: &Select,
    repository: &Repository,
    sources: &SourceMap,
) -> Result<Vec<&'p PairedStack<'p>>, Diagnostics> {
    if !select.is_given() {
        return Ok(all.iter().collect());
    }
    let mut hosts = Vec::new();
    for PairedStack { stacks, .. } in all {
        let newest = stacks.new.or(stacks.old).expect("some revision defines the stack");
        hosts.push(host_of_stack(newest, repository));
    }
    let positions = select.compile(sources)?.with_noun("stack").of(&hosts, None)?;
    Ok(positions.into_iter().map(|position| &all[position]).collect())
}
