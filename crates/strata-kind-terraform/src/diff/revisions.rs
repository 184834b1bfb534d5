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
use strata_terraform::Footprint;
use strata_terraform::stacks::{Listing, Survey};

use super::ASSUMED;
use super::account::StackPaths;
use super::between::BetweenStacks;
use super::boundaries::Boundaries;
use super::changed::{ChangedPaths, Way};
use super::coverage::{CombinedReach, StackCoverage};
use super::hiding::{self, SecretInputs};
use super::moved::follow_moves;
use super::outcome::StackOutcome;
use super::pair::{DiffContext, StackPair};
use super::pairing::{PairedStack, ReachBySide, pair_by_name, selected_among};
use super::parsed::ParsedRevisions;
use super::tools::{Plan, PlanTool};
use super::unseen::{ChangedVariableFile, doubt_readers_of_open_files, doubt_readers_of_outputs};
use crate::fetched::ModuleNotes;
use crate::module::no_effect_note;
use crate::settle_stacks;
use crate::stacks::{FoundStacks, StackSite};

const LIST_THEM: &str = "list them as `[[stack]]` in `strata.toml`, or plan them by other means";

/// Two revisions after step 1.
struct SurveyedRevisions<'r> {
    context: &'r DiffContext<'r>,
    changed: &'r ChangedPaths<'r>,
    listings: &'r OldAndNew<Listing>,
    surveys: &'r OldAndNew<Survey<'r>>,
    found: &'r OldAndNew<FoundStacks>,
    /// All stacks of both revisions, whether they are selected or not.
    all: &'r [PairedStack<'r>],
    /// The names of the stacks that the guess takes for examples or tests, but that have a backend and change.
    examples: BTreeSet<String>,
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
        // A submodule that is not checked out may have the code. An old revision may predate a stack.
        if revisions.changes.absent.is_empty() {
            let errors = self.stacks_without_code(&[&*files.new, &*files.old, &Disk::unconfined()]);
            if !errors.is_empty() {
                return Err(errors);
            }
        }
        let changed = ChangedPaths::of(revisions);
        let parse = || ParsedRevisions::new(self, revisions, &changed, sources);
        let mut shared = revisions.shared.get_or_make(parse)?;
        if shared.secrets != *self.settings.secrets() {
            shared = Arc::new(parse()?);
        }
        let result = self.compare_parsed(revisions, &shared, &changed, select, request);
        if Arc::ptr_eq(sources, &shared.sources) {
            return result;
        }
        // The caller lacks the files that the errors point into.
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
        let surveys = OldAndNew {
            old: self.survey(&files.old, &listings.old, &parsed.old, sources),
            new: self.survey(&files.new, &listings.new, &parsed.new, sources),
        };

        let mut found = self.stacks_of_both(revisions, &surveys, changed)?;
        let mut notes = Diagnostics::new();
        notes.extend(found.new.note.clone());
        let likely_stacks = found.new.stacks.len();
        notes.extend(self.add_missing_stacks(&mut found, &surveys.new, &listings.new, changed)?);
        let mut examples = BTreeSet::new();
        if found.new.is_guessed {
            examples
                .extend(found.new.stacks[likely_stacks..].iter().map(|stack| stack.name.clone()));
        }

        let checkouts = OldAndNew {
            old: self.checkout(&files.old, &parsed.old, sources),
            new: self.checkout(&files.new, &parsed.new, sources),
        };
        let boundaries = Boundaries::new(&checkouts, &revisions.changes.root);
        let moved_stacks = follow_moves(&mut found, &surveys, changed, &boundaries, revisions);
        let all = pair_by_name(&found);

        let secret_inputs = SecretInputs::of(&[
            (&found.old.stacks, &checkouts.old),
            (&found.new.stacks, &checkouts.new),
        ]);
        let context = DiffContext {
            site: self,
            revisions,
            checkouts: &checkouts,
            boundaries: &boundaries,
            moved_stacks,
            stack_paths: self.paths_of(&found, &revisions.changes.root),
            new_stacks: &found.new.stacks,
            is_wanted: &|address| request.wants(address),
            paths: request.paths,
            secret_inputs: &secret_inputs,
            sources,
        };
        let surveyed = SurveyedRevisions {
            context: &context,
            changed,
            listings,
            surveys: &surveys,
            found: &found,
            all: &all,
            examples,
        };
        surveyed.compare(select, request, notes)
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

impl SurveyedRevisions<'_> {
    /// Takes steps 2 to 5. `notes` has the notes of step 1.
    fn compare(
        &self,
        select: &Select,
        request: &DiffRequest<'_>,
        mut notes: Diagnostics,
    ) -> Result<SiteDiff, Diagnostics> {
        let Self { context, changed, listings, surveys, all, .. } = *self;
        let DiffContext { site, revisions, sources, .. } = context;

        let reaches = parallel::map_deep(all, |paired| paired.reach(surveys));
        let combined_reach = CombinedReach::of(&reaches);
        let affected =
            changed.reached_stacks(all, &reaches, &combined_reach.module_directories, &surveys.new);

        let selected = selected_among(all, select, &site.repository, sources)?;
        let footprints: Vec<_> =
            all.iter().map(|paired| paired.new_footprint(&surveys.new)).collect();
        let reads_states: Vec<_> = reaches
            .iter()
            .map(|reach| reach.new.as_ref().is_some_and(|reach| reach.reads_states))
            .collect();
        let mut outcomes = self.compare_stacks(&selected, &affected, reads_states.contains(&true));
        let between = BetweenStacks {
            context,
            all,
            reads_states: &reads_states,
            examples: &self.examples,
            loaded: OldAndNew::default(),
        };
        between.add_errors(&affected, &footprints, &mut outcomes);
        self.hide_secrets_of_others(&affected, &mut outcomes);
        self.offer_addresses(&selected, request);

        let explained = self.add_doubts(&between, &footprints, &mut outcomes);
        let outcomes = outcomes_of_selected(all, outcomes, &selected);
        let to_plan = self.stacks_to_plan(&selected, &outcomes);
        notes.extend(self.assumptions(&to_plan, &selected, &outcomes).notes());

        let names: Vec<_> = selected.iter().map(|paired| paired.name).collect();
        let mut ledger = Ledger::of_changes(&revisions.changes, &names);
        let coverage = StackCoverage {
            context,
            changed,
            listings,
            reach: &combined_reach,
            is_partial: select.is_given(),
        };
        let unplanned = &coverage.enter(&mut ledger) - &explained;
        let mut compared_files = BTreeSet::new();
        let mut changes = Vec::new();
        for outcome in outcomes {
            compared_files.extend(outcome.verdicts.changed_code());
            changes.push(outcome.enter(&mut ledger));
        }
        let is_partial = select.is_given() || changes.iter().any(|stack| stack.is_partial);
        let diff = settle_stacks(ledger, changes);
        if diff.verdict() == Verdict::Clear && !is_partial && !compared_files.is_empty() {
            let hint = "if you plan with other variables, list them in `strata.toml`";
            notes.push(no_effect_note(&compared_files).hint(hint));
        }
        let mut plans = Plans {
            unplanned,
            hint_for_unplanned: LIST_THEM,
            notes: notes.clone(),
            ..Plans::default()
        };
        if request.wants_plans {
            self.add_commands(&to_plan, &selected, &mut plans);
        }
        let names = names.into_iter().map(str::to_owned).collect();
        let notes = notes.into_iter().collect();
        Ok(SiteDiff { notes, plans, inputs: self.inputs(&reaches), ..SiteDiff::new(diff, names) })
    }

    /// Lists the directories that have code or variables, and the variables of the root modules.
    fn inputs(&self, reaches: &[ReachBySide]) -> SiteInputs {
        let mut directories = BTreeSet::new();
        for reach in reaches.iter().flatten().flatten() {
            directories.extend(reach.directories.iter().map(String::as_str));
        }
        let mut inputs = SiteInputs::default();
        for stack in self.found.iter().flat_map(|found| &found.stacks) {
            directories.insert(&stack.directory);
            directories.extend(stack.var_files.iter().map(|file| path::parent(file)));
        }
        for directory in directories {
            inputs
                .directories
                .insert(path::join(&self.context.revisions.changes.root, directory).into());
        }
        for stack in &self.found.new.stacks {
            let variables = self.surveys.new.variables(&stack.directory);
            inputs.keys.extend(variables.map(|(name, _)| name.to_owned()));
        }
        inputs
    }

    /// Adds a command for each of the selected stacks at the positions `to_plan`.
    fn add_commands(&self, to_plan: &[usize], selected: &[PairedStack<'_>], plans: &mut Plans) {
        let DiffContext { site, checkouts, .. } = self.context;
        let mut tools = Vec::new();
        for &position in to_plan {
            let stack = selected[position].newest();
            let footprint = selected[position].new_footprint(&self.surveys.new);
            let tool = PlanTool::of(&stack, footprint, &checkouts.new, &site.settings);
            plans.commands.push(Plan::of(&stack, &site.repository, &tool).command());
            tools.push(tool);
        }
        plans.notes.extend(PlanTool::notes(&tools));
    }

    /// Compares the `affected` stacks on all cores. The result has an outcome for every stack, compared or not.
    fn compare_stacks(
        &self,
        selected: &[PairedStack<'_>],
        affected: &BTreeMap<&str, Way>,
        has_readers_of_states: bool,
    ) -> Vec<StackOutcome> {
        parallel::map_deep(self.all, |paired| {
            let is_selected = selected.iter().any(|other| other.name == paired.name);
            // A stack that is not selected may have an output for one that is.
            let is_needed = is_selected || has_readers_of_states || self.is_unit(paired);
            let stack = StackPair { context: self.context, stacks: paired.stacks };
            let way = affected.get(paired.name).filter(|_| is_needed);
            way.map_or_default(|way| stack.compare(*way))
        })
    }

    /// Hides in each stack what any other uses as a secret, whether or not that one is selected.
    ///
    /// A changed value reaches all stacks that have it. A new stack also shows values that have not changed.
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
            let has_reader = showing.iter().any(|(other, _)| other.name != paired.name);
            if !has_reader || !(has_new_stack || affected.contains_key(paired.name)) {
                return SecretTexts::default();
            }
            match known {
                Some(secrets) => secrets.clone(),
                None => StackPair { context: self.context, stacks: paired.stacks }.secrets(),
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

    /// Shows the caller the addresses of one stack after another, while it waits for a key that it has not seen.
    fn offer_addresses(&self, selected: &[PairedStack<'_>], request: &DiffRequest<'_>) {
        let Some(awaits_key) = request.awaits_key else { return };
        for paired in selected {
            if awaits_key() {
                StackPair { context: self.context, stacks: paired.stacks }.offer_addresses();
            }
        }
    }

    /// Takes step 4. Both slices are in the order of all stacks.
    ///
    /// Returns the changed variable files that have put a stack in doubt, and so are no longer without a stack.
    fn add_doubts(
        &self,
        between: &BetweenStacks<'_>,
        footprints: &[Option<Footprint>],
        outcomes: &mut [StackOutcome],
    ) -> BTreeSet<String> {
        let Self { context, changed, surveys, found, all, .. } = *self;
        doubt_readers_of_open_files(outcomes);
        let mut explained = BTreeSet::new();
        if found.new.is_guessed {
            outcomes.iter_mut().for_each(StackOutcome::doubt_errors_of_wrong_guess);
            for file in ChangedVariableFile::among(changed, context, surveys, found) {
                if !self.goes_with_its_stacks(&file.path)
                    && file.add_doubts(all, footprints, &surveys.new, outcomes)
                {
                    explained.insert(file.path);
                }
            }
        }
        doubt_readers_of_outputs(all, footprints, outcomes);
        while between.doubt_readers_of_states(outcomes) {
            doubt_readers_of_outputs(all, footprints, outcomes);
        }
        explained
    }

    /// Whether a variable file comes or goes only because the stacks that get it move or are retired.
    fn goes_with_its_stacks(&self, file: &str) -> bool {
        let DiffContext { site, checkouts, moved_stacks, .. } = self.context;
        let exists =
            checkouts.as_ref().map(|checkout| checkout.files.exists(&site.repository.locate(file)));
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
            let is_retired = !paired.stacks.new.is_some_and(|stack| checkouts.new.has(stack));
            if !is_retired && !moved_stacks.contains(paired.name) {
                return false;
            }
            has_stack = true;
        }
        has_stack
    }

    /// Returns the positions of the selected stacks that need a plan and still exist.
    fn stacks_to_plan(
        &self,
        selected: &[PairedStack<'_>],
        outcomes: &[StackOutcome],
    ) -> Vec<usize> {
        let mut positions = Vec::new();
        for (position, paired) in selected.iter().enumerate() {
            if let Some(stack) = paired.stacks.new
                && outcomes[position].needs_plan()
                && self.context.checkouts.new.has(stack)
            {
                positions.push(position);
            }
        }
        positions
    }

    /// Collects the assumptions of the selected stacks at the positions `to_plan`.
    fn assumptions(
        &self,
        to_plan: &[usize],
        selected: &[PairedStack<'_>],
        outcomes: &[StackOutcome],
    ) -> Assumptions {
        let mut assumptions = Assumptions::default();
        for &position in to_plan {
            let footprint = selected[position].new_footprint(&self.surveys.new);
            assumptions.add(&outcomes[position], footprint);
        }
        for (paired, outcome) in selected.iter().zip(outcomes) {
            if !outcome.needs_plan() && !outcome.files_of_twins.is_empty() {
                assumptions.files_of_twins.extend(outcome.files_of_twins.iter().cloned());
                assumptions.units_with_twins.insert(paired.name.to_owned());
            }
        }
        assumptions
    }

    /// Whether a stack is a unit on the new side.
    fn is_unit(&self, paired: &PairedStack<'_>) -> bool {
        paired.stacks.new.is_some_and(|stack| self.context.checkouts.new.is_unit(stack))
    }
}

/// Picks the outcomes of the `selected` stacks, in their order, from the outcomes of `all` stacks.
fn outcomes_of_selected(
    all: &[PairedStack<'_>],
    outcomes: Vec<StackOutcome>,
    selected: &[PairedStack<'_>],
) -> Vec<StackOutcome> {
    let mut by_name = BTreeMap::new();
    for (paired, outcome) in all.iter().zip(outcomes) {
        by_name.insert(paired.name, outcome);
    }
    selected.iter().map(|paired| by_name.remove(paired.name).unwrap_or_default()).collect()
}

/// The assumptions on which the results of the changing stacks rest.
#[derive(Default)]
struct Assumptions {
    modules: ModuleNotes,
    /// The environment variables for which a unit has taken the default.
    environment_variables: BTreeSet<String>,
    /// Whether a unit has taken its local module, although an unknown condition chooses the source.
    has_assumed_source: bool,
    /// The changed files that are taken to be for another environment than that of `units_with_twins`.
    files_of_twins: BTreeSet<String>,
    units_with_twins: BTreeSet<String>,
}

impl Assumptions {
    fn add(&mut self, outcome: &StackOutcome, footprint: Option<Footprint>) {
        self.modules.add(&outcome.module_notes);
        if let Some(footprint) = footprint {
            self.has_assumed_source |= footprint.has_assumed_source;
            self.environment_variables.extend(footprint.assumed);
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
        // This one is about the changed files, so it shows without `--verbose`.
        if !self.files_of_twins.is_empty() {
            let files = first_of(&self.files_of_twins);
            let message =
                format!("assumed no use of {files} in {}", first_of(&self.units_with_twins));
            notes.push(Diagnostic::info("diff-unread", message).hint(hint));
        }
        notes
    }
}
