//! Compares two revisions of all stacks of a repository.
//!
//! Each side has its own stacks, which are paired by name. A stack is evaluated only if the text of its files
//! shows a way to a changed one. Each such stack gives its differences, and a verdict on each changed file.
//! The files that no stack has read are judged last.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, first_of};
use strata_files::{Files, path};
use strata_site::diff::{Diff, Gap, Ledger};
use strata_site::layered::host_of_stack;
use strata_site::parallel;
use strata_terraform::stacks::{
    ATLANTIS_FILE, Listing, Repository, StackDefinition, Survey, below,
};
use strata_terraform::{Footprint, ParsedModules};

use super::ASSUMED;
use super::account::AllStacks;
use super::continuity::{carry_over, drop_modules_of_units};
use super::fetched::ModuleNotes;
use super::hiding::secret_inputs_of;
use super::pair::{Outcome, Pair, Revised};
use super::rest::{ChangedPaths, Rest};
use super::site::{FoundStacks, StackSite};
use super::unseen::{ChangedValues, follow_outputs};
use crate::{DiffRequest, Select, Sides};

/// The differences between two revisions of a Terraform repository.
#[derive(Debug)]
#[non_exhaustive]
pub struct StacksComparison {
    /// The differences, without secrets. Its hosts are the stacks.
    pub diff: Diff,
    /// Those of both sides.
    pub stacks: Vec<StackDefinition>,
    /// The positions of those that exist on the new side, and that change or may.
    pub to_plan: Vec<usize>,
    /// The positions of the units of Terragrunt.
    pub units: Vec<usize>,
    /// The changed files and directories that may need a plan, and for which Strata cannot name a stack.
    pub unplanned: BTreeSet<String>,
    /// The paths of the stacks start at its top.
    pub repository: Repository,
    /// Says what was guessed.
    pub notes: Diagnostics,
}

/// Says which stacks are the hosts of a diff.
#[derive(Clone, Copy)]
pub(crate) enum Chosen<'c> {
    By(&'c Select),
    /// These, in this order. Any other one that may change is a gap.
    Exactly(&'c [&'c str]),
}

/// A stack as each side defines it.
#[derive(Clone, Copy)]
pub(super) struct Paired<'p> {
    pub name: &'p str,
    pub stacks: [Option<&'p StackDefinition>; 2],
}

impl StackSite {
    pub(crate) fn compare(
        &self,
        revisions: &Sides,
        chosen: Chosen<'_>,
        request: &DiffRequest<'_>,
        sources: &Arc<SourceMap>,
    ) -> Result<StacksComparison, Diagnostics> {
        let files = revisions.files();
        let changed = ChangedPaths::of(revisions);
        let [old, new] = files.each_ref().map(|files| Listing::read(&**files, &self.repository));
        let listings = [old?, new?];
        let parsed: [Arc<ParsedModules>; 2] = Default::default();
        for directory in listings[1].modules.iter().filter(|it| !changed.has_file_in(it)) {
            parsed[0].share(&self.repository.locate(directory), &parsed[1]);
        }
        let surveys = [0, 1].map(|at| self.survey(&files[at], &listings[at], &parsed[at], sources));
        let mut found = self.stacks_of_both(&files, &surveys, &changed)?;
        let mut notes = Diagnostics::new();
        notes.extend(found[1].note.clone());
        if matches!(chosen, Chosen::By(_)) {
            notes.extend(self.add_missing(&mut found, &surveys, &listings[1], &changed)?);
        }
        let all = paired(&found);
        let checkouts = [0, 1].map(|at| self.checkout(&files[at], &parsed[at], sources));
        let secret_inputs = OnceLock::new();
        let revised = Revised {
            secret_inputs: &|| {
                secret_inputs
                    .get_or_init(|| secret_inputs_of(&found[1].stacks, &checkouts[1]))
                    .clone()
            },
            site: self,
            revisions,
            checkouts: &checkouts,
            all: self.paths_of(&found, &revisions.changes.root),
            is_wanted: &|address| request.wants(address),
            sources,
        };
        let mut rest = Rest {
            revised: &revised,
            listings: &listings,
            directories: BTreeSet::new(),
            files: BTreeSet::new(),
            unseen: BTreeSet::new(),
            generating: surveys.iter().flat_map(Survey::generated_units).cloned().collect(),
            is_partial: matches!(chosen, Chosen::By(select) if select.is_given()),
        };
        let open = reached(&all, &surveys, &changed, &mut rest);
        let selected = chosen.among(&all, &self.repository, sources)?;
        let units: Vec<_> = all.iter().map(|it| it.footprint(&surveys[1])).collect();
        let mut outcomes = parallel::map_deep(&all, |Paired { name, stacks }| {
            // A unit that is not selected may have an output for one that is.
            let is_needed = selected.iter().any(|it| it.name == *name)
                || stacks[1].is_some_and(|it| checkouts[1].is_unit(it));
            if is_needed && open.contains(name) {
                Pair { revised: &revised, stacks: *stacks }.compare()
            } else {
                Outcome::default()
            }
        });
        for Paired { stacks, .. } in &selected {
            if request.awaits_key.is_some_and(|awaits| awaits()) {
                Pair { revised: &revised, stacks: *stacks }.offer_addresses();
            }
        }
        revisions.check()?;
        Outcome::add_doubts(&mut outcomes);
        let mut explained = BTreeSet::new();
        if found[1].note.is_some() {
            let stacks = found.each_ref().map(|it| &*it.stacks);
            for file in ChangedValues::among(changed.all(), &revised, &surveys, stacks) {
                if file.add_doubts(&all, &units, &surveys[1], &mut outcomes) {
                    explained.insert(file.path);
                }
            }
        }
        follow_outputs(&all, &units, &mut outcomes);
        let mut by_name: BTreeMap<_, _> = all.iter().map(|it| it.name).zip(outcomes).collect();
        let outcomes: Vec<_> =
            selected.iter().map(|it| by_name.remove(it.name).unwrap_or_default()).collect();

        let positions = |test: &dyn Fn(&StackDefinition, &Outcome) -> bool| -> Vec<usize> {
            let fits =
                |at: &usize| selected[*at].stacks[1].is_some_and(|it| test(it, &outcomes[*at]));
            (0..selected.len()).filter(fits).collect()
        };
        let to_plan = positions(&|stack, outcome| outcome.changes() && checkouts[1].has(stack));
        let of_terragrunt = positions(&|stack, _| checkouts[1].is_unit(stack));
        let changing =
            to_plan.iter().map(|at| (selected[*at].footprint(&surveys[1]), &outcomes[*at]));
        notes.extend(assumptions(changing));
        let names: Vec<_> = selected.iter().map(|it| it.name).collect();
        let mut ledger = Ledger::of_changes(&revisions.changes, &names);
        if let Chosen::Exactly(names) = chosen {
            for name in open.iter().filter(|it| !names.contains(it)) {
                ledger.add_gap(Gap::OtherHost, *name);
            }
        }
        let unplanned = &rest.enter(&changed, &mut ledger) - &explained;
        let of_stacks = outcomes.into_iter().map(|it| it.enter(&mut ledger)).collect();
        Ok(StacksComparison {
            diff: ledger.settle_stacks(of_stacks),
            stacks: selected.iter().map(Paired::newest).collect(),
            to_plan,
            units: of_terragrunt,
            unplanned,
            repository: self.repository.clone(),
            notes,
        })
    }

    fn stacks_of_both(
        &self,
        files: &[Arc<dyn Files>; 2],
        surveys: &[Survey<'_>; 2],
        changed: &ChangedPaths<'_>,
    ) -> Result<[FoundStacks; 2], Diagnostics> {
        let [old, new] = [0, 1].map(|at| self.stacks_in(&*files[at], &surveys[at]));
        let mut found = [old?, new?];
        if found[1].note.is_some() && changed.all().all(|it| it != ATLANTIS_FILE) {
            let [old, new] = found.each_mut().map(|it| &mut it.stacks);
            drop_modules_of_units(old, &surveys[0], new, &surveys[1]);
            drop_modules_of_units(new, &surveys[1], old, &surveys[0]);
            // A new workspace or root is a new stack, but a file that is repaired is not.
            let has_files =
                |it: &StackDefinition| !it.var_files.is_empty() && it.workspace.is_none();
            carry_over(new, old, &*files[0], &self.repository, has_files);
            carry_over(old, new, &*files[1], &self.repository, |_| true);
        }
        Ok(found)
    }

    /// Adds the stacks that the change may reach, and that the site file or the guess has left out.
    fn add_missing(
        &self,
        found: &mut [FoundStacks; 2],
        surveys: &[Survey<'_>; 2],
        listing: &Listing,
        changed: &ChangedPaths<'_>,
    ) -> Result<Option<Diagnostic>, Diagnostics> {
        let (known, survey) = (&found[1].stacks, &surveys[1]);
        let is_listed = found[1].note.is_none();
        let mut others = if is_listed { self.guessed(survey)?.stacks } else { Vec::new() };
        let is_new_file = |file: &String| {
            changed.all().any(|it| it == file)
                && known.iter().all(|it| !it.var_files.contains(file))
        };
        others.retain(|other| {
            if known.iter().any(|it| it.directory == other.directory) {
                return other.var_files.iter().any(is_new_file);
            }
            changed.touches(other, &survey.reach(other))
        });
        // The guess takes a module among examples or tests for no root, even with a backend.
        for directory in listing.modules.iter().filter(|it| changed.has_file_in(it)) {
            let mut stacks = known.iter().chain(&others);
            if survey.has_backend(directory)
                && self.is_in_scope(directory)
                && stacks.all(|it| !survey.reach(it).directories.contains(directory))
            {
                let mut stack = StackDefinition::new(directory);
                stack.name_from(&self.repository.scope);
                others.push(stack);
            }
        }
        others.retain(|other| known.iter().all(|it| it.name != other.name));
        let names: BTreeSet<_> = others.iter().map(|it| it.name.clone()).collect();
        for FoundStacks { stacks, .. } in found {
            stacks.extend(others.iter().cloned());
        }
        Ok((is_listed && !names.is_empty()).then(|| {
            let message = format!("`strata.toml` lacks {}, so this is a guess", first_of(&names));
            Diagnostic::info(ASSUMED, message).hint("add a `[[stack]]` for each")
        }))
    }

    fn paths_of(&self, found: &[FoundStacks; 2], top: &str) -> AllStacks {
        let tests = path::join(top, &path::join(&self.repository.scope, "tests")).into();
        let mut all = AllStacks { tests, ..AllStacks::default() };
        for stack in found.iter().flat_map(|it| &it.stacks) {
            all.roots.insert(path::join(top, &stack.directory).into());
            all.var_files.extend(stack.var_files.iter().map(|it| path::join(top, it).into()));
        }
        all
    }

    /// Whether a version has no stack but the directory of the site itself.
    ///
    /// The repository may be large, and the files in or near that directory usually tell.
    pub(super) fn has_only_own_module(&self, files: &Arc<dyn Files>) -> bool {
        let scope = &self.repository.scope;
        let Ok(all) = Listing::read(&**files, &self.repository) else { return false };
        let (parsed, sources) = Default::default();
        let has_other = |listing: &Listing, needs_backend: bool| {
            let survey = self.survey(files, listing, &parsed, &sources);
            let Ok(FoundStacks { stacks, .. }) = self.guessed(&survey) else { return true };
            stacks.into_iter().any(|it| {
                (!needs_backend || survey.has_backend(&it.directory))
                    && it.seen_from(scope) != StackDefinition::new(".")
            })
        };
        let (mut near, mut inside) = (all.clone(), all.clone());
        near.keep_near(scope);
        inside.keep_below(scope);
        // Without a backend, a module is no root if one elsewhere calls it.
        !has_other(&near, false) || !has_other(&inside, true) && !has_other(&all, false)
    }

    /// A revision from before the site file has the stacks that it lists today.
    fn stacks_in(
        &self,
        files: &dyn Files,
        survey: &Survey<'_>,
    ) -> Result<FoundStacks, Diagnostics> {
        let Some(today) = self.listed(&self.settings) else { return self.guessed(survey) };
        let own = self.settings.in_version(files).and_then(|it| self.listed(&it));
        Ok(FoundStacks { stacks: own.unwrap_or(today), note: None })
    }
}

/// Names the stacks that the change may reach, and tells `rest` what any stack reads.
fn reached<'p>(
    all: &[Paired<'p>],
    surveys: &[Survey<'_>; 2],
    changed: &ChangedPaths<'_>,
    rest: &mut Rest<'_>,
) -> BTreeSet<&'p str> {
    let reaches =
        parallel::map_deep(all, |it| [0, 1].map(|at| Some(surveys[at].reach(it.stacks[at]?))));
    for reach in reaches.iter().flatten().flatten() {
        rest.directories.extend(reach.directories.iter().cloned());
        rest.files.extend(reach.files.iter().cloned());
        rest.unseen.extend(reach.unseen.iter().cloned());
    }
    // If a changed file is in no stack's directory, it is there to be shared, and every stack that reads files is asked.
    let data: Vec<_> = changed.data().collect();
    let is_owned = |path: &&str| rest.directories.iter().any(|it| below(it, path).is_some());
    let is_shared = !data.iter().all(is_owned);
    let with_reaches: Vec<_> = all.iter().zip(&reaches).collect();
    let answers = parallel::map(&with_reaches, |(paired, reaches)| {
        let ([Some(old), Some(new)], [Some(old_reach), Some(new_reach)]) = (paired.stacks, reaches)
        else {
            return true;
        };
        if old != new || changed.may_reach(old, old_reach) || changed.may_reach(new, new_reach) {
            return true;
        }
        if data.is_empty() || !new_reach.reads_files {
            return false;
        }
        // The first changed file on a way is reached through unchanged ones, so one side tells.
        is_shared || surveys[1].may_name_in_data(new, new_reach, &data)
    });
    let mut open = BTreeSet::new();
    for (paired, is_reached) in all.iter().zip(answers) {
        if is_reached {
            open.insert(paired.name);
        }
    }
    open
}

/// States what the results of the stacks that change rest on.
fn assumptions<'o>(
    changing: impl Iterator<Item = (Option<Footprint>, &'o Outcome)>,
) -> Vec<Diagnostic> {
    let mut modules = ModuleNotes::default();
    let mut variables = BTreeSet::new();
    let mut has_assumed_source = false;
    for (unit, outcome) in changing {
        modules.add(&outcome.modules);
        has_assumed_source |= unit.as_ref().is_some_and(|it| it.has_assumed_source);
        variables.extend(unit.into_iter().flat_map(|it| it.assumed));
    }
    let mut assumed = Vec::new();
    if !variables.is_empty() {
        assumed.push(format!("the default of `get_env` for {}", first_of(&variables)));
    }
    if has_assumed_source {
        assumed.push("the local module where an unknown condition chooses the `source`".to_owned());
    }
    let mut notes = modules.diagnostics();
    if !assumed.is_empty() {
        let note = Diagnostic::info(ASSUMED, format!("assumed {}", assumed.join(", and ")));
        notes.push(note.hint("to set variables, give each `[[stack]]` in `strata.toml` an `env`"));
    }
    notes
}

fn paired(found: &[FoundStacks; 2]) -> Vec<Paired<'_>> {
    let mut by_name: BTreeMap<&str, [Option<&StackDefinition>; 2]> = BTreeMap::new();
    for (side, FoundStacks { stacks, .. }) in found.iter().enumerate() {
        for stack in stacks {
            by_name.entry(&stack.name).or_default()[side] = Some(stack);
        }
    }
    let mut all: Vec<_> =
        by_name.into_iter().map(|(name, stacks)| Paired { name, stacks }).collect();
    all.sort_by_cached_key(|it| crate::hosts::natural_order(it.name));
    all
}

impl Paired<'_> {
    fn footprint(&self, survey: &Survey<'_>) -> Option<Footprint> {
        survey.footprint(self.stacks[1]?)
    }

    fn newest(&self) -> StackDefinition {
        self.stacks[1]
            .or(self.stacks[0])
            .cloned()
            .unwrap_or_else(|| StackDefinition::new(self.name))
    }
}

impl<'c> Chosen<'c> {
    fn among(
        self,
        all: &[Paired<'c>],
        repository: &Repository,
        sources: &SourceMap,
    ) -> Result<Vec<Paired<'c>>, Diagnostics> {
        match self {
            Self::Exactly(names) => {
                let absent = |name| Paired { name, stacks: [None; 2] };
                let find = |name: &&'c str| {
                    all.iter().find(|it| it.name == *name).map_or(absent(*name), |it| *it)
                };
                Ok(names.iter().map(find).collect())
            }
            Self::By(select) if select.is_given() => {
                let hosts: Vec<_> =
                    all.iter().map(|it| host_of_stack(&it.newest(), repository)).collect();
                Ok(select
                    .compile(sources)?
                    .with_noun("stack")
                    .of(&hosts, None)?
                    .into_iter()
                    .map(|at| all[at])
                    .collect())
            }
            Self::By(_) => Ok(all.to_vec()),
        }
    }
}
