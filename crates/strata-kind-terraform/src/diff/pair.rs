//! Compares the two revisions of one stack of a repository.
//!
//! The result separates the *planned* changes, which `terraform plan` shows, from the changes of *inputs*: the
//! variables and locals of the root module. Only a planned change means that the stack needs a plan.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::Path;

use strata_diagnostics::{Diagnostics, SourceMap, first_of};
use strata_files::path::{PathExt as _, below};
use strata_files::{DiffSide, OldAndNew};
use strata_site::State;
use strata_site::diff::{Change, Diff, Kind, Role, WHOLE_HOST};
use strata_site::secrets::SecretTexts;
use strata_terraform::stacks::{Checkout, StackDefinition};
use strata_terraform::{Footprint, is_same_code};
use strata_value::Value;

use super::account::{FileAccount, FoundChanges};
use super::changed::Way;
use super::compare::{StackComparer, StackDifferences};
use super::moved::changes_of_move;
use super::outcome::StackOutcome;
use super::paths::{aliases, has_extension, is_terraform_file};
use super::plan::LoadRecipe;
use super::revisions::DiffContext;
use super::side::{EvaluatedSide, SideRecipe, all_items, all_units, has_unread_code};
use super::unseen::may_read_unseen;
use super::verdicts::FileVerdicts;
use super::{both_ok, gaps, hiding, lock};
use crate::StackChanges;
use crate::fetched::ModuleNotes;

impl DiffContext<'_> {
    /// Whether a changed file is HCL, and has the same code in both revisions.
    pub(super) fn differs_only_in_comments(&self, path: &str) -> bool {
        if !has_extension(Path::new(path), &["tf", "tofu", "tfvars", "hcl"]) {
            return false;
        }
        let texts = self.revisions.files().map(|files| {
            let contents = files.read(path, u64::MAX).ok()??;
            String::from_utf8(contents.into_vec()).ok()
        });
        let OldAndNew { old: Some(old), new: Some(new) } = texts else { return false };
        is_same_code(&old, &new)
    }
}

/// One stack in two revisions, ready to be compared.
pub(super) struct StackPair<'p> {
    pub context: &'p DiffContext<'p>,
    /// The stack as each revision defines it.
    pub stacks: OldAndNew<Option<&'p StackDefinition>>,
}

impl StackPair<'_> {
    pub(super) fn evaluate(
        &self,
        recipes: impl FnOnce() -> OldAndNew<SideRecipe>,
    ) -> OldAndNew<Result<EvaluatedSide, Diagnostics>> {
        let context = self.context;
        EvaluatedSide::evaluate_both(recipes, Some(context.revisions), &context.site.settings)
    }

    /// Evaluates and compares the stack. `way` says how the change may reach it.
    pub(super) fn compare(&self, way: Way) -> StackOutcome {
        // Making a recipe already evaluates a unit, so it must happen inside `evaluate_reached`, which follows secrets.
        let mut exists = OldAndNew::default();
        let recipes = || {
            let recipes = self.recipes(self.stacks);
            exists = recipes.as_ref().map(Option::is_some);
            recipes
        };
        let DiffContext { site, revisions, sources, .. } = self.context;
        let failed = |errors: &Diagnostics| State::failed(errors, sources);
        let evaluated =
            EvaluatedSide::evaluate_reached(recipes, Some(revisions), &site.settings, way);
        let sides = match (evaluated.old, evaluated.new) {
            (Ok(_), Ok(_)) if exists.old && !exists.new => {
                return StackOutcome::of_whole_stack(Kind::Removed, State::Missing, State::Missing);
            }
            (Ok(old), Ok(new)) => OldAndNew { old, new },
            (Ok(old), Err(errors)) => {
                let mut outcome =
                    StackOutcome::of_whole_stack(Kind::Fails, State::Missing, failed(&errors));
                if !exists.old {
                    let new = Change::of_host(Kind::Added, State::Missing, State::Missing);
                    outcome.changes.planned.push(new);
                }
                return StackOutcome { has_failed_before: has_error(&old), ..outcome };
            }
            (Err(errors), Ok(_)) => {
                let kind = if exists.new { Kind::Recovers } else { Kind::Removed };
                let mut outcome =
                    StackOutcome::of_whole_stack(kind, failed(&errors), State::Missing);
                outcome.changes.planned.extend(self.changes_of_move());
                return outcome;
            }
            (Err(_), Err(errors)) => {
                return self.outcome_if_unreached().unwrap_or_else(|| {
                    let mut outcome = StackOutcome::default();
                    let summary = "it loads on neither side";
                    outcome.changes.planned.push(doubt_about_failure(summary, &errors, sources));
                    outcome
                });
            }
        };
        let mut outcome = self.compare_sides(&sides);
        if exists.old {
            outcome.changes.planned.splice(..0, self.changes_of_move());
        } else if exists.new {
            show_as_new_stack(&mut outcome.changes, &sides.new);
        }
        if self.stacks.old.is_none() {
            outcome.has_failed_before = self.would_have_failed(&outcome);
        }
        if !outcome.needs_plan() {
            self.add_other_environments(&mut outcome, &sides);
            self.add_blocks_that_defaults_turn_off(&mut outcome, &sides);
        }
        if sides.new.plan.lacks_blocks {
            // Only a whole plan shows which inputs are used as secrets. So if there is anything to show, compare again.
            if outcome.needs_plan() || hiding::may_show_secret(&outcome.changes) {
                return self.compare(Way::Any);
            }
            outcome.secrets = None;
        } else if outcome.secrets.is_none() && !outcome.has_unread_code {
            // Another stack may show one of the secrets, and finding them later would take another evaluation.
            // With unread code, they wait: the search loads all stacks.
            let secrets = hiding::secrets_of(&sides, &site.settings, self.context.secret_inputs);
            outcome.secrets = Some(secrets);
        }
        outcome
    }

    fn changes_of_move(&self) -> Vec<Change> {
        let OldAndNew { old: Some(old), new: Some(new) } = self.stacks else { return Vec::new() };
        changes_of_move(OldAndNew { old, new }, self.context)
    }

    /// Whether a new stack with errors would have had one in the old revision too. Then only the guess is new.
    fn would_have_failed(&self, outcome: &StackOutcome) -> bool {
        let has_new_error =
            outcome.changes.planned.iter().any(|change| change.edit.kind == Kind::Fails);
        // Skip a stack with a workspace: a new workspace is really new, and the old code need not know it.
        if !has_new_error || self.stacks.new.is_none_or(|stack| stack.workspace.is_some()) {
            return false;
        }
        let stacks = OldAndNew { old: self.stacks.new, new: None };
        self.evaluate(|| self.recipes(stacks)).old.is_ok_and(|old| has_error(&old))
    }

    /// Lists the values that the stack uses as secrets. If only one side loads, it lists the secrets of that side.
    pub(super) fn secrets(&self) -> SecretTexts {
        let DiffContext { site, secret_inputs, .. } = self.context;
        let OldAndNew { old, new } = self.stacks;
        for stacks in [self.stacks, OldAndNew { old, new: None }, OldAndNew { old: None, new }] {
            if let Ok(sides) = both_ok(self.evaluate(|| self.recipes(stacks))) {
                return hiding::secrets_of(&sides, &site.settings, secret_inputs);
            }
        }
        SecretTexts::default()
    }

    /// Passes each address of each side that loads to the filter of keys, and compares nothing.
    ///
    /// This lets a caller check that the keys which it asks for exist.
    pub(super) fn offer_addresses(&self) {
        let sides = self.evaluate(|| self.recipes(self.stacks));
        for side in sides.into_iter().flatten() {
            for item in &side.plan.items {
                self.context.request.wants(&item.address);
            }
        }
    }

    /// Compares a unit again without the defaults of `get_env`, and adds the differences as doubts.
    ///
    /// Such a default is an assumption. With another value, the unit may take a branch that has changed.
    fn add_other_environments(&self, outcome: &mut StackOutcome, sides: &OldAndNew<EvaluatedSide>) {
        let Some(other_sides) = EvaluatedSide::in_any_environment(sides, self.context.revisions)
        else {
            return;
        };
        let assumed: BTreeSet<_> = all_units(sides).flat_map(|unit| &unit.assumed).collect();
        let names = first_of(assumed);
        let reason = format!("it depends on {names}; give the stack an `env` in `strata.toml`");
        let Ok(other_sides) = both_ok(other_sides) else {
            outcome.add_doubt(&reason);
            return;
        };
        let other = self.compare_sides(&other_sides);
        outcome.verdicts.files.extend(other.verdicts.files);
        for mut change in other.changes.planned {
            if change.edit.key != WHOLE_HOST {
                change.edit.doubt = Some(reason.clone());
            }
            change.edit.fate = None;
            outcome.changes.planned.push(change);
        }
    }

    pub(super) fn compare_sides(&self, sides: &OldAndNew<EvaluatedSide>) -> StackOutcome {
        let context = self.context;
        let (changes, verdicts) = self.changes_and_verdicts(sides);

        let mut diff = Diff::of_changes(changes);
        let secrets = hiding::hide(&mut diff, sides, &context.site.settings, context.secret_inputs);
        let mut changes = separate_inputs(diff);
        tidy(&mut changes);
        for change in changes.planned.iter_mut().chain(&mut changes.inputs) {
            for state in [&mut change.edit.old, &mut change.edit.new] {
                shorten_paths(state, &context.revisions.changes.root);
            }
        }
        if verdicts.has_compared_only_variable_files() {
            name_single_cause(&mut changes);
        }
        changes.is_partial = !context.request.paths.is_empty()
            || all_items(sides).any(|item| !context.request.wants(&item.address));

        let mut outcome = StackOutcome {
            changes,
            module_notes: ModuleNotes::of(sides),
            verdicts,
            has_unread_code: has_unread_code(sides),
            has_failed_before: has_error(&sides.old),
            secrets,
            ..StackOutcome::default()
        };
        if outcome.has_unread_code {
            for item in &sides.new.plan.items {
                if item.address.starts_with("output.") {
                    outcome.known_outputs.insert(item.address.clone());
                }
            }
        }
        self.doubt_unseen_changes(&mut outcome, sides);
        outcome
    }

    /// Finds all changes, still with their secrets, and judges the changed files.
    fn changes_and_verdicts(
        &self,
        sides: &OldAndNew<EvaluatedSide>,
    ) -> (Vec<Change>, FileVerdicts) {
        let DiffContext { request, revisions, sources, stack_paths, .. } = self.context;
        let account = FileAccount::new(sides, revisions, Some(stack_paths));
        let changed_reads = Some(&account.changed_reads());
        let comparer = StackComparer { changed_reads, request, sources, has_site: true };
        let StackDifferences { mut changes, fallback, failing, .. } = comparer.compare(sides);
        if has_unread_code(sides) {
            // Drop the changes of variables and locals, because the unit's item `inputs` shows the same ones.
            changes.retain(|change| !is_input(change));
        }

        let found = if changes.is_empty() {
            FoundChanges::None
        } else if changes.iter().all(is_input) {
            FoundChanges::OnlyInputs
        } else {
            FoundChanges::Planned
        };
        let mut verdicts = account.verdicts(found);
        changes.extend(self.compare_lock_files(&mut verdicts));
        if changes.iter().all(is_input) {
            changes.extend(fallback.into_iter().map(as_planned));
        }
        // A value that fails on both sides may hide the effect of a changed file.
        if let Some(errors) = failing.values().next()
            && verdicts.has_compared_a_file()
        {
            if changes.iter().all(is_input) {
                changes.push(doubt_about_failure("a value fails on both sides", errors, sources));
            }
            if let Some(stack) = self.stacks.new {
                verdicts.add_gap(gaps::FAILING_STACK, stack.name.clone());
            }
        }
        (changes, verdicts)
    }

    /// Puts a unit in doubt if it may read a changed file without Strata seeing the effect.
    fn doubt_unseen_changes(&self, outcome: &mut StackOutcome, sides: &OldAndNew<EvaluatedSide>) {
        let changes = &self.context.revisions.changes;
        for path in &changes.changed {
            let may_be_read = all_units(sides).any(|unit| self.unit_may_read(unit, path));
            if !may_be_read || self.context.differs_only_in_comments(path) {
                continue;
            }
            let name = below(&changes.root, path).unwrap_or(path);
            if self.is_file_of_twin(path, sides) {
                outcome.files_of_twins.insert(name.to_owned());
            } else {
                let mut reason = format!("it may read `{name}`, with a result that is unknown");
                if all_units(sides).any(Footprint::lacks_remote_template) {
                    reason += "; to rule that out, run `strata fetch modules`";
                }
                outcome.add_doubt(&reason);
                return;
            }
        }
    }

    fn unit_may_read(&self, unit: &Footprint, path: &str) -> bool {
        let changes = &self.context.revisions.changes;
        let aliases = aliases(Path::new(path), changes);
        aliases.iter().any(|alias| may_read_unseen(&unit.unseen, &alias.slashed(), &changes.root))
    }

    fn recipes(&self, stacks: OldAndNew<Option<&StackDefinition>>) -> OldAndNew<SideRecipe> {
        OldAndNew::from_fn(|side| self.recipe(stacks[side]?, side))
    }

    /// Returns the recipe of one side, or `None` if that side lacks the stack.
    fn recipe(&self, stack: &StackDefinition, side: DiffSide) -> SideRecipe {
        let checkout = &self.context.checkouts[side];
        if !checkout.has(stack) {
            return None;
        }
        // The site file may be newer than the old revision. If it lists a variable file that did not exist yet, the stack is new.
        let is_missing = |file: &String| {
            let Checkout { files, repository, .. } = checkout;
            !files.exists(&repository.locate(file)) && !repository.ignores(&**files, file)
        };
        if side == DiffSide::Old && stack.var_files.iter().any(is_missing) {
            return None;
        }
        Some(LoadRecipe::of_stack(stack, checkout))
    }

    fn compare_lock_files(&self, verdicts: &mut FileVerdicts) -> Vec<Change> {
        let DiffContext { site, revisions, request, sources, .. } = self.context;
        let Some(stack) = self.stacks.new else { return Vec::new() };
        let directories =
            self.stacks.map(|own| site.repository.locate(&own.unwrap_or(stack).directory));
        lock::compare(
            directories.as_ref().map(String::as_str),
            revisions,
            request,
            sources,
            verdicts,
        )
    }
}

/// Whether a change is in a variable or a local of the root module, which a plan does not show.
fn is_input(change: &Change) -> bool {
    (change.edit.key.starts_with("var.") || change.edit.key.starts_with("local."))
        && !matches!(change.edit.kind, Kind::Fails | Kind::Recovers)
}

/// Turns a doubt about an input into one about the whole stack, because the type of an unset variable can fail a plan.
fn as_planned(mut change: Change) -> Change {
    if !is_input(&change) {
        return change;
    }
    let reason = format!("`{}` may differ, or fail", change.edit.path);
    Change::doubtful(WHOLE_HOST, WHOLE_HOST, &reason, change.new_locations.pop_first())
}

/// Returns a doubt about the whole stack, with the message and the place of the first error.
fn doubt_about_failure(summary: &str, errors: &Diagnostics, sources: &SourceMap) -> Change {
    let message = errors.iter().next().map_or("", |error| &error.message);
    let reason = format!("{summary}: {message}");
    let location = State::failed(errors, sources).error().and_then(|error| error.location.clone());
    Change::doubtful(WHOLE_HOST, WHOLE_HOST, &reason, location)
}

fn has_error(side: &EvaluatedSide) -> bool {
    side.plan.items.iter().any(|item| item.value.is_err())
}

/// Separates the planned changes from the inputs, and keeps each error only once.
fn separate_inputs(diff: Diff) -> StackChanges {
    let mut changes = StackChanges::default();
    for change in diff.groups.into_iter().flat_map(|group| group.changes) {
        let repeats_error = change.edit.kind == Kind::Fails
            && changes.planned.iter().any(|earlier| earlier.edit.new == change.edit.new);
        if is_input(&change) {
            changes.inputs.push(change);
        } else if !repeats_error {
            changes.planned.push(change);
        }
    }
    changes
}

/// Drops the changes that only repeat others, and puts the least interesting ones last.
fn tidy(changes: &mut StackChanges) {
    changes.planned.retain(|change| !is_repeated_setting(change));
    // These blocks come last, because people remove them once they have had their effect.
    let is_one_off = |change: &Change| matches!(&*change.edit.key, "import" | "moved" | "removed");
    changes.planned.sort_by_key(is_one_off);
    // A local only passes a change on, so it is worth showing only if the planned changes say nothing definite.
    if changes.planned.iter().any(is_certain_or_has_value) {
        changes.inputs.retain(|change| change.edit.key.starts_with("var."));
    }
}

/// Writes `(repository)` for the absolute path of the checkout, which is long and differs on each machine.
fn shorten_paths(state: &mut State, top: &str) {
    // Leave a `top` as short as `/app` alone, because the same path in a value may be one in a container.
    if top.matches('/').count() <= 1 {
        return;
    }
    let State::Value(value) = state else { return };
    let start = format!("{top}/");
    let Ok(shortened) = value.replace_leaves::<Infallible>(&mut |_, leaf| {
        let text = match leaf.as_str() {
            Some(text) if text == top => "(repository)".to_owned(),
            Some(text) if text.contains(&start) => text.replace(&start, "(repository)/"),
            _ => return Ok(None),
        };
        Ok(Some(Value::string(text).at(leaf.origin())))
    });
    *value = shortened;
}

fn is_repeated_setting(change: &Change) -> bool {
    change.edit.role == Role::Repeated && change.edit.block_of_setting().is_some()
}

fn is_certain_or_has_value(change: &Change) -> bool {
    change.edit.doubt.is_none() || change.edit.new.value().is_some()
}

/// If exactly one input changes, names it as the cause of all planned changes.
fn name_single_cause(changes: &mut StackChanges) {
    let Some(first) = changes.inputs.first() else { return };
    let key = &first.edit.key;
    if changes.inputs.iter().all(|input| input.edit.key == *key) {
        for change in &mut changes.planned {
            change.edit.cause = Some(key.clone());
        }
    }
}

/// Reduces the changes of a new stack to its resources and errors, and the inputs of a unit. These say what is new.
fn show_as_new_stack(changes: &mut StackChanges, new_side: &EvaluatedSide) {
    let is_default =
        |change: &Change| change.new_locations.iter().all(|at| is_terraform_file(&at.file));
    changes.inputs.retain(|change| new_side.plan.unit.is_some() && !is_default(change));
    changes.planned.retain(|change| {
        change.edit.kind == Kind::Fails || is_resource(&change.edit.key, new_side)
    });
    changes.planned.insert(0, Change::of_host(Kind::Added, State::Missing, State::Missing));
}

/// Whether an address stands for resources. `inputs` does, for a unit whose module was not read.
fn is_resource(address: &str, side: &EvaluatedSide) -> bool {
    address == "inputs"
        || side.plan.items.iter().any(|item| item.address == address && item.has_objects)
}
