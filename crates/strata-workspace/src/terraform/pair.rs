//! Compares the two revisions of one stack of a repository.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap, first_of};
use strata_files::path::{self, PathExt as _};
use strata_site::State;
use strata_site::diff::{
    Change, Diff, Evidence, Gap, Kind, Ledger, Role, StackChanges, WHOLE_HOST,
};
use strata_terraform::locked_versions;
use strata_terraform::stacks::{Checkout, StackDefinition, below};
use strata_value::Value;

use super::account::{Account, AllStacks, Verdicts, aliases};
use super::compare::{Comparer, Found};
use super::fetched::ModuleNotes;
use super::hiding;
use super::plan::{Recipe, Side};
use super::site::StackSite;
use super::unseen::unseen_read;
use crate::Sides;

const LOCK_FILE: &str = ".terraform.lock.hcl";

/// What the stacks of one comparison share.
pub(super) struct Revised<'r> {
    pub site: &'r StackSite,
    pub revisions: &'r Sides,
    pub checkouts: &'r [Checkout; 2],
    pub all: AllStacks,
    pub is_wanted: &'r (dyn Fn(&str) -> bool + Sync),
    pub secret_inputs: &'r hiding::SecretInputs<'r>,
    pub sources: &'r Arc<SourceMap>,
}

/// A stack as each side defines it.
pub(super) struct Pair<'p> {
    pub revised: &'p Revised<'p>,
    pub stacks: [Option<&'p StackDefinition>; 2],
}

#[derive(Default)]
pub(super) struct Outcome {
    pub changes: StackChanges,
    pub modules: ModuleNotes,
    verdicts: Verdicts,
    /// If the stack has code that Strata has not read, the addresses of the outputs that it has read.
    known_outputs: Option<BTreeSet<String>>,
}

impl Outcome {
    /// Puts each stack without a difference in doubt, if a changed file may reach it in a way that Strata cannot see.
    pub(super) fn add_doubts(all: &mut [Self]) {
        let read = all.iter().flat_map(|it| it.verdicts.read_by_functions()).cloned().collect();
        for outcome in all {
            outcome.verdicts.leave_to_others(&read);
            if let Some(reason) = outcome.verdicts.doubt() {
                outcome.add_doubt(&reason);
            }
        }
    }

    /// Whether the stack changes, or may.
    pub(super) fn changes(&self) -> bool {
        !self.changes.planned.is_empty()
    }

    /// Puts the whole stack in doubt, unless it needs a plan anyway.
    pub(super) fn add_doubt(&mut self, reason: &str) {
        if !self.changes() {
            self.changes.planned.push(Change::doubtful(WHOLE_HOST, WHOLE_HOST, reason, None));
        }
    }

    /// Without a name, any change counts.
    pub(super) fn may_change_output(&self, name: Option<&str>) -> bool {
        let Some(address) = name.map(|it| format!("output.{it}")) else { return self.changes() };
        let reaches_it = |key: &str| match &self.known_outputs {
            // These two stand for the code that was not read, on which any output may depend.
            Some(_) if matches!(key, "inputs" | "terragrunt") => true,
            Some(known) if !known.contains(&address) => true,
            _ => key == WHOLE_HOST || key == address,
        };
        self.changes.planned.iter().any(|it| reaches_it(&it.edit.key))
    }

    pub(super) fn enter(self, ledger: &mut Ledger<'_>) -> StackChanges {
        self.verdicts.enter(ledger);
        self.changes
    }

    fn of_whole(kind: Kind, old: State, new: State) -> Self {
        let mut outcome = Self::default();
        outcome.changes.planned.push(Change::of_host(kind, old, new));
        outcome
    }
}

impl Pair<'_> {
    pub(super) fn compare(&self) -> Outcome {
        let Revised { revisions, sources, .. } = self.revised;
        let recipes = [0, 1].map(|side| self.recipe(side));
        let exists = recipes.each_ref().map(Option::is_some);
        let failed = |errors: &Diagnostics| State::failed(errors, sources);
        let sides = match Side::pair(recipes, Some(revisions)) {
            [Ok(_), Ok(_)] if !exists[1] && exists[0] => {
                return Outcome::of_whole(Kind::Removed, State::Missing, State::Missing);
            }
            [Ok(old), Ok(new)] => [old, new],
            [Ok(_), Err(errors)] => {
                return Outcome::of_whole(Kind::Fails, State::Missing, failed(&errors));
            }
            [Err(errors), Ok(_)] => {
                let kind = if exists[1] { Kind::Recovers } else { Kind::Removed };
                return Outcome::of_whole(kind, failed(&errors), State::Missing);
            }
            [Err(_), Err(errors)] => {
                let mut outcome = Outcome::default();
                outcome.add_doubt(&format!("it loads on neither side: {}", message_of(&errors)));
                return outcome;
            }
        };
        let mut outcome = self.compare_sides(&sides, exists);
        if !outcome.changes() {
            self.add_other_environments(&mut outcome, &sides, exists);
        }
        outcome
    }

    /// Asks about each address of each side that loads, and compares nothing.
    pub(super) fn offer_addresses(&self) {
        let recipes = [0, 1].map(|side| self.recipe(side));
        for side in Side::pair(recipes, Some(self.revised.revisions)).into_iter().flatten() {
            for item in &side.plan.items {
                (self.revised.is_wanted)(&item.address);
            }
        }
    }

    /// A default of `get_env` is an assumption. Without it, a unit may take a branch that has changed.
    fn add_other_environments(&self, outcome: &mut Outcome, sides: &[Side; 2], exists: [bool; 2]) {
        let Some(others) = Side::in_any_environment(sides) else { return };
        let assumed = sides.iter().flat_map(|it| &it.plan.unit).flat_map(|it| &it.assumed);
        let names = first_of(&assumed.cloned().collect::<BTreeSet<_>>());
        let reason = format!("it depends on {names}; give the stack an `env` in `strata.toml`");
        let [Ok(old), Ok(new)] = others else { return outcome.add_doubt(&reason) };
        let Outcome { changes, verdicts, .. } = self.compare_sides(&[old, new], exists);
        outcome.verdicts.files.extend(verdicts.files);
        for mut change in changes.planned {
            if change.edit.key != WHOLE_HOST {
                change.edit.doubt = Some(reason.clone());
            }
            change.edit.fate = None;
            outcome.changes.planned.push(change);
        }
    }

    fn compare_sides(&self, sides: &[Side; 2], exists: [bool; 2]) -> Outcome {
        let Revised { revisions, sources, .. } = self.revised;
        let account = Account::new(sides, revisions).among(&self.revised.all);
        let is_changed = account.changed_reads();
        let comparer = Comparer {
            is_changed: Some(&is_changed),
            is_wanted: self.revised.is_wanted,
            sources,
            has_site: true,
        };
        let Found { mut changes, remaining, failing, .. } = comparer.sides(sides);
        let has_unread_code = sides.iter().any(|it| it.plan.has_unread_code);
        // The block `inputs` has the same.
        changes.retain(|it| !(has_unread_code && is_input(it)));

        let mut verdicts = account.verdicts(!changes.is_empty());
        changes.extend(self.providers(&mut verdicts));
        if changes.iter().all(is_input) {
            changes.extend(remaining.into_iter().map(as_planned));
        }
        if let Some(errors) = failing.values().next().filter(|_| verdicts.has_compared()) {
            if changes.iter().all(is_input) {
                let reason = format!("a value fails on both sides: {}", message_of(errors));
                let location =
                    State::failed(errors, sources).error().and_then(|it| it.location.clone());
                changes.push(Change::doubtful(WHOLE_HOST, WHOLE_HOST, &reason, location));
            }
            verdicts.gaps.extend(self.stacks[1].map(|it| (Gap::FailingStack, it.name.clone())));
        }

        let mut diff = Diff::of_changes(changes);
        hiding::hide(&mut diff, sides, &self.revised.site.settings, self.revised.secret_inputs);
        let mut changes = sorted(diff.groups.into_iter().flat_map(|it| it.changes), &verdicts);
        let mut items = sides.iter().flat_map(|side| &side.plan.items);
        changes.is_partial = items.any(|item| !(self.revised.is_wanted)(&item.address));
        if !exists[0] && exists[1] {
            // Everything is new, and the resources say what that is.
            changes.inputs.clear();
            changes
                .planned
                .retain(|it| it.edit.kind == Kind::Fails || is_resource(&it.edit.key, &sides[1]));
            changes.planned.insert(0, Change::of_host(Kind::Added, State::Missing, State::Missing));
        }
        let modules = ModuleNotes::of(sides.each_ref().map(|it| &*it.plan.calls));
        let outputs = sides[1].plan.items.iter().filter(|it| it.address.starts_with("output."));
        let known_outputs = has_unread_code.then(|| outputs.map(|it| it.address.clone()).collect());
        let mut outcome = Outcome { changes, modules, verdicts, known_outputs };
        if let Some(path) = self.unseen_change(sides) {
            outcome.add_doubt(&format!("it may read `{path}`, with a result that is unknown"));
        }
        outcome
    }

    /// Finds a changed file that a unit may read, and names it from the top.
    fn unseen_change(&self, sides: &[Side; 2]) -> Option<&str> {
        let changes = &self.revised.revisions.changes;
        let units = || sides.iter().filter_map(|it| it.plan.unit.as_ref());
        let path = changes.changed.iter().find(|path| {
            units().any(|unit| {
                aliases(Path::new(path), changes)
                    .iter()
                    .any(|it| unseen_read(&unit.unseen, &it.slashed(), &changes.root))
            }) && !self.revised.differs_only_in_comments(path)
        })?;
        Some(below(&changes.root, path).unwrap_or(path))
    }

    /// Returns `None` if the side does not have the stack.
    fn recipe(&self, side: usize) -> Option<Result<Recipe, Diagnostics>> {
        let (stack, checkout) = (self.stacks[side]?, &self.revised.checkouts[side]);
        // The site file may be newer than the revision.
        let lacks_file = |file: &String| !checkout.files.exists(&checkout.repository.locate(file));
        let is_absent = !checkout.has(stack) || side == 0 && stack.var_files.iter().any(lacks_file);
        (!is_absent).then(|| Recipe::of_stack(stack, checkout))
    }

    /// Compares the versions in the lock file. Its other content only verifies the downloads.
    fn providers(&self, verdicts: &mut Verdicts) -> Vec<Change> {
        let Revised { site, revisions, sources, .. } = self.revised;
        let Some(stack) = self.stacks[1] else { return Vec::new() };
        let name = site.repository.locate(&path::join(&stack.directory, LOCK_FILE));
        let files = revisions.files();
        let identities = files.each_ref().map(|it| it.identity(&name));
        let Some(verdict) = verdicts.files.iter_mut().find(|it| identities.contains(&it.path))
        else {
            return Vec::new();
        };
        let versions = files.map(|files| {
            let text = String::from_utf8(
                files
                    .read(&name, u64::MAX)
                    .ok()?
                    .map_or_else(Vec::new, strata_files::Contents::into_vec),
            );
            let versions = locked_versions(&sources.add(name.as_str(), text.ok()?.into()))?;
            Some(State::Value(Value::object(versions)))
        });
        let [Some(old), Some(new)] = &versions else { return Vec::new() };
        verdict.result = Ok(Evidence::Compared);
        Change::between("locked_providers", [old, new], [sources; 2])
    }
}

/// Whether a change is that of a variable or a local of the root module, which a plan does not show.
fn is_input(change: &Change) -> bool {
    (change.edit.key.starts_with("var.") || change.edit.key.starts_with("local."))
        && !matches!(change.edit.kind, Kind::Fails | Kind::Recovers)
}

/// The type of an unset variable can fail a plan, although it is an input.
fn as_planned(mut change: Change) -> Change {
    if is_input(&change) {
        let reason = format!("`{}` may differ, or fail", change.edit.path);
        change =
            Change::doubtful(WHOLE_HOST, WHOLE_HOST, &reason, change.new_locations.pop_first());
    }
    change
}

fn is_resource(address: &str, side: &Side) -> bool {
    address == "inputs" || side.plan.items.iter().any(|it| it.address == address && it.has_objects)
}

fn message_of(errors: &Diagnostics) -> &str {
    errors.iter().next().map_or("", |it| &it.message)
}

/// Separates what a plan shows from its inputs.
fn sorted(all: impl Iterator<Item = Change>, verdicts: &Verdicts) -> StackChanges {
    let mut changes = StackChanges::default();
    for change in all {
        let repeats_error = change.edit.kind == Kind::Fails
            && changes.planned.iter().any(|it| it.edit.new == change.edit.new);
        if is_input(&change) {
            changes.inputs.push(change);
        } else if !repeats_error {
            changes.planned.push(change);
        }
    }
    changes
        .planned
        .retain(|it| it.edit.role != Role::Repeated || it.edit.block_of_setting().is_none());
    // People remove these blocks once they have had their effect.
    changes.planned.sort_by_key(|it| matches!(&*it.edit.key, "import" | "moved" | "removed"));
    // A local only passes a change on.
    if changes.planned.iter().any(|it| it.edit.doubt.is_none() || it.edit.new.value().is_some()) {
        changes.inputs.retain(|it| it.edit.key.starts_with("var."));
    }
    let variables: BTreeSet<_> = changes.inputs.iter().map(|it| it.edit.key.clone()).collect();
    if variables.len() == 1 && verdicts.has_only_variable_files() {
        for change in &mut changes.planned {
            change.edit.cause = variables.first().cloned();
        }
    }
    changes
}
