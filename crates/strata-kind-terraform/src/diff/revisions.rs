//! Compares two revisions of all stacks of a repository.
//!
//! 1. Survey each revision, which reads its code without evaluating the modules. Pair the stacks (`moved`, `pairing`).
//! 2. Find the stacks whose files show a way to a changed file (`changed`).
//! 3. Evaluate and compare only these (`pair`). Each gives its differences, and a verdict on each changed file.
//! 4. Check between the stacks (`between`). Put a stack in doubt if the change may reach it in a way that its
//!    evaluation does not show (`unseen`, `readers`).
//! 5. Judge the files that no stack has read (`coverage`), and combine all results into one diff.
//!
//! A *unit* is a stack that Terragrunt defines. Its *footprint* lists what Terragrunt has read for it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, first_of};
use strata_files::{DiffSide, Disk, OldAndNew, path};
use strata_repository::diff::{Plans, SiteInputs};
use strata_repository::{DiffRequest, Select, Sides, SiteDiff, with_notes};
use strata_site::diff::{Ledger, Verdict};
use strata_site::parallel;
use strata_site::secrets::SecretTexts;
use strata_terraform::stacks::{Checkout, Listing, Survey};

use super::account::StackPaths;
use super::between::BetweenStacks;
use super::boundaries::Boundaries;
use super::changed::{ChangedPaths, Way};
use super::coverage::{self, CombinedReach};
use super::hiding::{self, SecretInputs};
use super::moved::follow_moves;
use super::outcome::StackOutcome;
use super::pair::StackPair;
use super::pairing::{PairedStack, pair_by_name, selected_among};
use super::parsed::ParsedRevisions;
use super::unseen::{ChangedVariableFile, doubt_readers_of_open_files, doubt_readers_of_outputs};
use super::{ASSUMED, tools};
use crate::fetched::ModuleNotes;
use crate::module::no_effect_note;
use crate::settle_stacks;
use crate::stacks::{FoundStacks, StackSite};

const LIST_THEM: &str = "list them as `[[stack]]` in `strata.toml`, or plan them by other means";

/// The two revisions after step 1. All stacks share this data in the later steps.
pub(super) struct DiffContext<'r> {
    pub site: &'r StackSite,
    pub request: &'r DiffRequest<'r>,
    pub select: &'r Select,
    pub sources: &'r Arc<SourceMap>,
    pub revisions: &'r Sides,
    pub changed: &'r ChangedPaths<'r>,
    pub listings: &'r OldAndNew<Listing>,
    pub surveys: &'r OldAndNew<Survey<'r>>,
    pub checkouts: &'r OldAndNew<Checkout>,
    pub boundaries: &'r Boundaries<'r>,
    /// The stacks of each revision.
    pub found: &'r OldAndNew<FoundStacks>,
    /// The same stacks in pairs, whether they are selected or not.
    pub all: &'r [PairedStack<'r>],
    /// The names of the stacks that had another name in the old revision.
    pub moved_stacks: BTreeSet<String>,
    /// The names of the stacks that the guess takes for examples or tests, but that have a backend and change.
    pub examples: BTreeSet<String>,
    pub stack_paths: StackPaths,
    pub secret_inputs: &'r SecretInputs<'r>,
}

impl StackSite {
    /// Compares the chosen stacks in two revisions.
    pub(crate) fn compare(
        &self,
        revisions: &Sides,
        select: &Select,
        request: &DiffRequest<'_>,
        sources: &Arc<SourceMap>,
    ) -> Result<SiteDiff, Diagnostics> {
        let files = revisions.files();
        // Refuse a listed stack only if no version has its code, as a revision may predate it. An absent submodule may have the code too.
        if revisions.changes.absent.is_empty() {
            let errors = self.stacks_without_code(&[&*files.new, &*files.old, &Disk::unconfined()]);
            if !errors.is_empty() {
                return Err(errors);
            }
        }
        let changed = ChangedPaths::of(revisions);
        let parse = || ParsedRevisions::new(self, revisions, &changed, sources);
        // Another site of the repository may have parsed the revisions already, perhaps with other rules for secrets.
        let mut shared = revisions.shared.get_or_make(parse)?;
        if shared.secrets != *self.settings.secrets() {
            shared = Arc::new(parse()?);
        }
        let result = self.compare_parsed(revisions, &shared, &changed, select, request);
        if Arc::ptr_eq(sources, &shared.sources) {
            return result;
        }
        // The errors point into another site's source map, which the caller lacks. So turn their locations into notes.
        result.map_err(|errors| with_notes(errors, &shared.sources))
    }

    /// Takes step 1, and then the others.
    fn compare_parsed(
        &self,
        revisions: &Sides,
        shared: &ParsedRevisions,
        changed: &ChangedPaths<'_>,
        select: &Select,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let ParsedRevisions { listings, parsed, sources, .. } = shared;
        let files = revisions.files();
        let surveys = OldAndNew::from_fn(|side| {
            self.survey(&files[side], &listings[side], &parsed[side], sources)
        });

        let mut found = self.stacks_of_both(revisions, &surveys, changed)?;
        let mut notes = Diagnostics::new();
        notes.extend(found.new.note.clone());
        let likely_stacks = found.new.stacks.len();
        notes.extend(self.add_missing_stacks(&mut found, &surveys.new, &listings.new, changed)?);
        let mut examples = BTreeSet::new();
        // A guess leaves out only examples and tests, so the stacks that were just appended to it are such.
        if found.new.is_guessed {
            let added = &found.new.stacks[likely_stacks..];
            examples.extend(added.iter().map(|stack| stack.name.clone()));
        }

        let checkouts =
            OldAndNew::from_fn(|side| self.checkout(&files[side], &parsed[side], sources));
        let boundaries = Boundaries::new(&checkouts, &revisions.changes.root);
        let moved_stacks = follow_moves(&mut found, &surveys, changed, &boundaries, revisions);
        let all = pair_by_name(&found, &surveys);

        let secret_inputs = SecretInputs::of(&[
            (&found.old.stacks, &checkouts.old),
            (&found.new.stacks, &checkouts.new),
        ]);
        let context = DiffContext {
            site: self,
            request,
            select,
            sources,
            revisions,
            changed,
            listings,
            surveys: &surveys,
            checkouts: &checkouts,
            boundaries: &boundaries,
            found: &found,
            all: &all,
            moved_stacks,
            examples,
            stack_paths: self.paths_of(&found, &revisions.changes.root),
            secret_inputs: &secret_inputs,
        };
        context.compare(notes)
    }

    /// Collects the absolute paths of the stacks of both sides. `top` is the top of the repository.
    fn paths_of(&self, found: &OldAndNew<FoundStacks>, top: &str) -> StackPaths {
        let tests = path::join(top, &path::join(&self.repository.scope, "tests")).into();
        let mut paths = StackPaths { tests, ..StackPaths::default() };
        for stack in found.old.stacks.iter().chain(&found.new.stacks) {
            paths.roots.insert(path::join(top, &stack.directory).into());
            for file in &stack.var_files {
                paths.var_files.insert(path::join(top, file).into());
            }
        }
        paths
    }
}

impl DiffContext<'_> {
    /// Takes steps 2 to 5. `notes` has the notes of step 1.
    fn compare(&self, mut notes: Diagnostics) -> Result<SiteDiff, Diagnostics> {
        let Self { site, select, sources, revisions, changed, surveys, all, .. } = *self;

        // Step 2.
        let reach = CombinedReach::of(all);
        let affected = changed.reached_stacks(all, &reach.module_directories, &surveys.new);
        let selected = selected_among(all, select, &site.repository, sources)?;

        // Steps 3 and 4.
        let mut outcomes = self.compare_stacks(&selected, &affected);
        let between = BetweenStacks { context: self, all, loaded: OldAndNew::default() };
        between.add_errors(&affected, &mut outcomes);
        self.hide_secrets_of_others(&affected, &mut outcomes);
        self.offer_addresses(&selected);
        let explained = self.add_doubts(&between, &mut outcomes);
        let outcomes = outcomes_of_selected(all, outcomes, &selected);

        let mut to_plan = Vec::new();
        let mut assumptions = Assumptions::default();
        for (&paired, outcome) in selected.iter().zip(&outcomes) {
            if !outcome.needs_plan() {
                assumptions.add_unchanged(paired, outcome);
            } else if !self.is_retired(paired) {
                assumptions.add_changing(paired, outcome);
                to_plan.push(paired);
            }
        }
        notes.extend(assumptions.notes());

        // Step 5. A file is unplanned if it may need a plan, but neither belongs to a stack nor has put one in doubt.
        let names: Vec<_> = selected.iter().map(|paired| paired.name).collect();
        let mut ledger = Ledger::of_changes(&revisions.changes, &names);
        let unplanned = &coverage::enter_files(self, &reach, &mut ledger) - &explained;
        let mut compared_files = BTreeSet::new();
        let mut changes = Vec::new();
        for outcome in outcomes {
            compared_files.extend(outcome.verdicts.changed_code());
            outcome.verdicts.enter(&mut ledger);
            changes.push(outcome.changes);
        }
        let is_partial = select.is_given() || changes.iter().any(|stack| stack.is_partial);
        let diff = settle_stacks(ledger, changes);
        if diff.verdict() == Verdict::Clear && !is_partial && !compared_files.is_empty() {
            let hint = "if you plan with other variables, list them in `strata.toml`";
            notes.push(no_effect_note(&compared_files).hint(hint));
        }
        let mut plans = Plans {
            commands: Vec::new(),
            unplanned,
            hint_for_unplanned: LIST_THEM,
            notes: notes.clone(),
        };
        if self.request.wants_plans {
            tools::add_commands(&to_plan, self, &mut plans);
        }
        let names = names.into_iter().map(str::to_owned).collect();
        let notes = notes.into_iter().collect();
        Ok(SiteDiff { notes, plans, inputs: self.inputs(&reach), ..SiteDiff::new(diff, names) })
    }

    /// Lists the directories that have code or variables, and the variables of the root modules.
    fn inputs(&self, reach: &CombinedReach) -> SiteInputs {
        let mut directories: BTreeSet<_> =
            reach.module_directories.iter().map(String::as_str).collect();
        for stack in self.found.iter().flat_map(|found| &found.stacks) {
            directories.insert(&stack.directory);
            directories.extend(stack.var_files.iter().map(|file| path::parent(file)));
        }
        let mut inputs = SiteInputs::default();
        for directory in directories {
            inputs.directories.insert(path::join(&self.revisions.changes.root, directory).into());
        }
        for stack in &self.found.new.stacks {
            let variables = self.surveys.new.variables(&stack.directory);
            inputs.keys.extend(variables.map(|(name, _)| name.to_owned()));
        }
        inputs
    }

    /// Compares the `affected` stacks on all cores. The result has an outcome for every stack, compared or not.
    fn compare_stacks(
        &self,
        selected: &[&PairedStack<'_>],
        affected: &BTreeMap<&str, Way>,
    ) -> Vec<StackOutcome> {
        let has_readers_of_states = self.all.iter().any(PairedStack::reads_states);
        parallel::map_deep(self.all, |paired| {
            let is_selected = selected.iter().any(|other| other.name == paired.name);
            // A stack that is not selected is still needed if a selected one may read its outputs, through a state or as a unit.
            let is_needed = is_selected || has_readers_of_states || self.is_unit(paired);
            match affected.get(paired.name) {
                Some(&way) if is_needed => self.pair(paired).compare(way),
                _ => StackOutcome::default(),
            }
        })
    }

    /// Hides in the changes of each stack the secrets of the other stacks, whether those are selected or not.
    ///
    /// A changed value affects all stacks that have it, so only the secrets of the `affected` stacks matter.
    /// But a new stack also shows values that have not changed, and then the secrets of all stacks matter.
    fn hide_secrets_of_others(
        &self,
        affected: &BTreeMap<&str, Way>,
        outcomes: &mut [StackOutcome],
    ) {
        let mut showing = Vec::new();
        let mut known_secrets = Vec::new();
        for (paired, outcome) in self.all.iter().zip(outcomes) {
            known_secrets.push((paired, outcome.secrets.take()));
            if hiding::may_show_secret(&outcome.changes) {
                showing.push((paired, outcome));
            }
        }
        let has_new_stack = showing.iter().any(|(paired, _)| paired.stacks.old.is_none());
        let of_stacks = parallel::map_deep(&known_secrets, |(paired, known)| {
            let is_another_showing = showing.iter().any(|(other, _)| other.name != paired.name);
            if is_another_showing && (has_new_stack || affected.contains_key(paired.name)) {
                known.clone().unwrap_or_else(|| self.pair(paired).secrets())
            } else {
                SecretTexts::default()
            }
        });
        let mut secrets = SecretTexts::default();
        for texts in of_stacks {
            secrets.extend(texts);
        }
        if secrets.is_empty() {
            return;
        }
        for (_, outcome) in showing {
            hiding::hide_of_others(&mut outcome.changes, &secrets);
        }
    }

    /// Shows the filter of `--key` the addresses of one stack after another, until each of its keys has matched one.
    fn offer_addresses(&self, selected: &[&PairedStack<'_>]) {
        let Some(awaits_key) = self.request.awaits_key else { return };
        for paired in selected {
            if awaits_key() {
                self.pair(paired).offer_addresses();
            }
        }
    }

    /// Adds the doubts of step 4. `outcomes` is in the order of all stacks.
    ///
    /// Returns the changed variable files that belong to no stack, but have now put one in doubt.
    fn add_doubts(
        &self,
        between: &BetweenStacks<'_>,
        outcomes: &mut [StackOutcome],
    ) -> BTreeSet<String> {
        doubt_readers_of_open_files(outcomes);
        let mut explained = BTreeSet::new();
        if self.found.new.is_guessed {
            outcomes.iter_mut().for_each(StackOutcome::doubt_errors_of_wrong_guess);
            for file in ChangedVariableFile::all(self) {
                if !self.goes_with_its_stacks(&file.path) && file.add_doubts(self, outcomes) {
                    explained.insert(file.path);
                }
            }
        }
        doubt_readers_of_outputs(self.all, outcomes);
        while between.doubt_readers_of_states(outcomes) {
            doubt_readers_of_outputs(self.all, outcomes);
        }
        explained
    }

    /// Whether a variable file comes or goes only because the stacks that get it move or are retired.
    fn goes_with_its_stacks(&self, file: &str) -> bool {
        let located = self.site.repository.locate(file);
        let exists = self.checkouts.as_ref().map(|checkout| checkout.files.exists(&located));
        if exists.old && exists.new {
            return false;
        }
        let side = if exists.old { DiffSide::Old } else { DiffSide::New };
        let mut has_stack = false;
        for paired in self.all {
            let Some(stack) = paired.stacks[side] else { continue };
            if !self.surveys[side].assignments(stack).any(|(own, _)| own == file) {
                continue;
            }
            if !self.is_retired(paired) && !self.moved_stacks.contains(paired.name) {
                return false;
            }
            has_stack = true;
        }
        has_stack
    }

    /// Whether the new revision lacks the definition or the directory of a stack.
    fn is_retired(&self, paired: &PairedStack<'_>) -> bool {
        !paired.stacks.new.is_some_and(|stack| self.checkouts.new.has(stack))
    }

    /// Whether a stack is a unit on the new side.
    fn is_unit(&self, paired: &PairedStack<'_>) -> bool {
        paired.stacks.new.is_some_and(|stack| self.checkouts.new.is_unit(stack))
    }

    const fn pair<'p>(&'p self, paired: &PairedStack<'p>) -> StackPair<'p> {
        StackPair { context: self, stacks: paired.stacks }
    }
}

/// Picks the outcomes of the `selected` stacks, in their order, from the outcomes of `all` stacks.
fn outcomes_of_selected(
    all: &[PairedStack<'_>],
    outcomes: Vec<StackOutcome>,
    selected: &[&PairedStack<'_>],
) -> Vec<StackOutcome> {
    let mut by_name = BTreeMap::new();
    for (paired, outcome) in all.iter().zip(outcomes) {
        by_name.insert(paired.name, outcome);
    }
    selected.iter().map(|paired| by_name.remove(paired.name).unwrap_or_default()).collect()
}

/// The assumptions on which the results of the selected stacks rest. Each becomes a note.
#[derive(Default)]
struct Assumptions {
    modules: ModuleNotes,
    /// The environment variables for which a unit has taken the default.
    environment_variables: BTreeSet<String>,
    /// Whether a unit has taken its local module, although an unknown condition chooses the source.
    has_assumed_source: bool,
    /// The changed files that the `units_with_twins` are taken not to read. A *twin* is the same unit in another environment.
    files_of_twins: BTreeSet<String>,
    units_with_twins: BTreeSet<String>,
}

impl Assumptions {
    fn add_changing(&mut self, paired: &PairedStack<'_>, outcome: &StackOutcome) {
        self.modules.add(&outcome.module_notes);
        if let Some(footprint) = &paired.footprint {
            self.has_assumed_source |= footprint.has_assumed_source;
            self.environment_variables.extend(footprint.assumed.iter().cloned());
        }
    }

    fn add_unchanged(&mut self, paired: &PairedStack<'_>, outcome: &StackOutcome) {
        if !outcome.files_of_twins.is_empty() {
            self.files_of_twins.extend(outcome.files_of_twins.iter().cloned());
            self.units_with_twins.insert(paired.name.to_owned());
        }
    }

    fn notes(&self) -> Vec<Diagnostic> {
        let mut phrases = Vec::new();
        if !self.environment_variables.is_empty() {
            let names = first_of(&self.environment_variables);
            phrases.push(format!("the default of `get_env` for {names}"));
        }
        if self.has_assumed_source {
            phrases.push(
                "the local module where an unknown condition chooses the `source`".to_owned(),
            );
        }
        let mut notes = self.modules.diagnostics();
        let hint = "to set variables, give each `[[stack]]` in `strata.toml` an `env`";
        if !phrases.is_empty() {
            let message = format!("assumed {}", phrases.join(", and "));
            notes.push(Diagnostic::info(ASSUMED, message).hint(hint));
        }
        // This note is about changed files, so it shows without `--verbose`.
        if !self.files_of_twins.is_empty() {
            let files = first_of(&self.files_of_twins);
            let message =
                format!("assumed no use of {files} in {}", first_of(&self.units_with_twins));
            notes.push(Diagnostic::info("diff-unread", message).hint(hint));
        }
        notes
    }
}
