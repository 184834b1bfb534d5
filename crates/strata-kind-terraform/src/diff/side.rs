//! Evaluates the two sides of a comparison of one stack, so that their results can be compared.
//!
//! Each side is loaded once. Both enter only the installed or fetched modules that both have. Otherwise, all of a
//! module would seem to come or go. `lending` then makes their plans.
//!
//! A *trail* follows secrets through an evaluation, and records each line of a result that has one. `hiding` uses it.

use std::collections::{BTreeSet, HashSet};
use std::sync::OnceLock;

use strata_diagnostics::Diagnostics;
use strata_eval::secrets::follow;
use strata_files::{DiffSide, OldAndNew};
use strata_repository::{Settings, Sides};
use strata_site::secrets::{Secrets, trail_of};
use strata_terraform::stacks::OpenStack;
use strata_terraform::{Footprint, Item, Module, Purpose, Unreached};
use strata_value::{Origin, SecretLine, SecretTrail, Value};

use super::changed::Way;
use super::lending::plan_both;
use super::plan::{LoadRecipe, LoadedModule, Plan};

/// The recipe for one side, or the errors from making it. It is `None` if that side lacks the stack.
pub(super) type SideRecipe = Option<Result<LoadRecipe, Diagnostics>>;

/// One side of a comparison. The default is a side that lacks the stack.
#[derive(Default)]
pub(crate) struct EvaluatedSide {
    /// The plan in the workspace that the user has chosen, or in `default`.
    pub plan: Plan,
    /// The plan with an unknown workspace, if the code uses the workspace and the user has not chosen one.
    pub in_any_workspace: Option<Plan>,
    /// The names of the sensitive variables in all its modules.
    ///
    /// They are listed only if a module is left out because one of the sides cannot enter it.
    pub secret_variables: BTreeSet<String>,
    loaded: Option<LoadedModule>,
    /// Follows the guessed secrets of both sides.
    trail: Option<SecretTrail>,
    /// The [sketch](Self::sketch), once a comparison has needed it.
    pub sketched: OnceLock<Sketch>,
}

/// An evaluation with stand-ins for the unknown values.
#[derive(Default)]
pub(crate) struct Sketch {
    pub items: Vec<Item>,
    /// The values that the code declares sensitive. Here, a partly unknown one has its known text.
    pub secrets: Vec<Value>,
}

impl EvaluatedSide {
    /// Evaluates both sides. Without `revisions`, they have the same files.
    ///
    /// Making the recipe for a unit of Terragrunt already computes its inputs, so the trail starts before that.
    pub(crate) fn evaluate_both(
        recipes: impl FnOnce() -> OldAndNew<SideRecipe>,
        revisions: Option<&Sides>,
        settings: &Settings,
    ) -> OldAndNew<Result<Self, Diagnostics>> {
        Self::evaluate_reached(recipes, revisions, settings, Way::Any)
    }

    /// Like [`Self::evaluate_both`], but with [`Way::Inputs`] the plans may [lack the blocks](Plan::lacks_blocks).
    pub(super) fn evaluate_reached(
        recipes: impl FnOnce() -> OldAndNew<SideRecipe>,
        revisions: Option<&Sides>,
        settings: &Settings,
        way: Way,
    ) -> OldAndNew<Result<Self, Diagnostics>> {
        let trail = trail_of(settings.guesses(), &[]);
        let sides = follow(&trail, || Self::of_recipes(recipes(), revisions, way));
        sides.map(|side| Ok(Self { trail: Some(trail.clone()), ..side? }))
    }

    /// Prepares the recipes for a comparison, with the installed modules that both sides have, and evaluates them.
    fn of_recipes(
        mut recipes: OldAndNew<SideRecipe>,
        revisions: Option<&Sides>,
        way: Way,
    ) -> OldAndNew<Result<Self, Diagnostics>> {
        let mut installed_in_both = Vec::new();
        if let OldAndNew { old: Some(Ok(old)), new: Some(Ok(new)) } = &recipes {
            let installed_in_old = old.installed_modules();
            for module in new.installed_modules() {
                if installed_in_old.iter().any(|other| other.directory == module.directory) {
                    installed_in_both.push(module);
                }
            }
        }
        for recipe in [&mut recipes.old, &mut recipes.new] {
            let Some(Ok(recipe)) = recipe else { continue };
            recipe.inputs.installed.clone_from(&installed_in_both);
            recipe.absent_submodules =
                revisions.map_or_default(|sides| sides.changes.absent.clone());
        }
        Self::of_comparable_recipes(recipes, revisions, way)
    }

    /// Evaluates as little of the prepared recipes as the comparison needs.
    fn of_comparable_recipes(
        recipes: OldAndNew<SideRecipe>,
        revisions: Option<&Sides>,
        way: Way,
    ) -> OldAndNew<Result<Self, Diagnostics>> {
        let modules = recipes.map(|recipe| recipe.map(|recipe| recipe?.load()).transpose());
        let opaque = modules_to_leave_out(&modules);
        let way = if opaque.is_some() { Way::Any } else { way };
        let mut sides = modules.map(|module| Self::of_module(module?, opaque.as_ref()));

        let modules = sides.as_mut().map(|side| side.as_mut().ok()?.loaded.as_mut());
        let plans = plan_both(modules, revisions, way);
        let has_open_workspace = plans.iter().any(|plan| plan.review.has_open_workspace);
        let way = plans.new.way();
        for (side, plan) in sides.as_mut().into_iter().zip(plans) {
            if let Ok(side) = side {
                side.plan = plan;
            }
        }
        if has_open_workspace {
            Self::add_any_workspace(&mut sides, revisions, way);
        }
        sides
    }

    /// Returns a side that has no plan yet, and that does not enter the `opaque` modules.
    fn of_module(
        module: Option<LoadedModule>,
        opaque: Option<&BTreeSet<String>>,
    ) -> Result<Self, Diagnostics> {
        let (Some(whole), Some(opaque)) = (&module, opaque) else {
            return Ok(Self { loaded: module, ..Self::default() });
        };
        // Only the code of a module says which of its arguments are secrets, so ask before leaving it out.
        let secret_variables = whole.module.secret_variables().into_iter().flatten().collect();
        let mut recipe = whole.recipe.reopened(|stack| stack.without_modules(opaque.clone()))?;
        recipe.inputs.opaque.clone_from(opaque);
        Ok(Self { loaded: Some(recipe.load()?), secret_variables, ..Self::default() })
    }

    /// Plans both sides again, with an unknown workspace.
    fn add_any_workspace(
        sides: &mut OldAndNew<Result<Self, Diagnostics>>,
        revisions: Option<&Sides>,
        way: Way,
    ) {
        let mut modules = OldAndNew::default();
        for side in DiffSide::BOTH {
            let Ok(Self { loaded: Some(loaded), .. }) = &sides[side] else { continue };
            let mut recipe = LoadRecipe::clone(&loaded.recipe);
            recipe.inputs.is_any_workspace = true;
            match recipe.load() {
                Ok(module) => modules[side] = Some(module),
                Err(errors) => sides[side] = Err(errors),
            }
        }
        let plans = plan_both(modules.as_mut().map(Option::as_mut), revisions, way);
        for (side, plan) in sides.as_mut().into_iter().zip(plans) {
            if let Ok(side @ Self { loaded: Some(_), .. }) = side {
                side.in_any_workspace = Some(plan);
            }
        }
    }

    /// Evaluates both sides again without the defaults of `get_env`. Returns `None` if they took no default.
    pub(super) fn in_any_environment(
        sides: &OldAndNew<Self>,
        revisions: &Sides,
    ) -> Option<OldAndNew<Result<Self, Diagnostics>>> {
        if all_units(sides).all(|unit| unit.assumed.is_empty()) {
            return None;
        }
        let recipes = sides
            .as_ref()
            .map(|side| Some(side.loaded.as_ref()?.recipe.reopened(OpenStack::in_any_environment)));
        Some(Self::of_comparable_recipes(recipes, Some(revisions), sides.new.plan.way()))
    }

    /// Yields the plan, and then the plan for an unknown workspace if there is one.
    pub(super) fn plans(&self) -> impl Iterator<Item = &Plan> {
        [&self.plan].into_iter().chain(&self.in_any_workspace)
    }

    /// Returns the plan for an unknown workspace, or the only plan if the workspace does not matter.
    pub(super) fn plan_for_any_workspace(&self) -> &Plan {
        self.in_any_workspace.as_ref().unwrap_or(&self.plan)
    }

    /// Lists the lines that have a guessed secret, a private key or the password of a URL.
    pub(super) fn lines_with_secrets(&self) -> BTreeSet<SecretLine> {
        let Some(trail) = &self.trail else { return BTreeSet::new() };
        // An unknown argument such as `password = var.on ? var.a : var.b` may be either variable. So record those again.
        for (name, value) in &self.plan.review.arguments {
            trail.add_named(name.as_str().unwrap_or_default(), value);
        }
        for (name, item) in self.plan.variables() {
            if let Ok(value) = &item.value {
                trail.record(name, value);
            }
        }
        trail.lines()
    }

    /// Lists the values in one of its plans that became secrets after others may have read them.
    ///
    /// The trail knows `var.password` from the start. But it learns of `var.seed` only at `password = var.seed`.
    pub(super) fn late_secrets(&self, plan: &Plan, judge: &Secrets) -> Vec<Value> {
        let Some(trail) = &self.trail else { return Vec::new() };
        let mut named = Vec::new();
        for (name, value) in &plan.review.arguments {
            named.push((name.as_str().unwrap_or_default(), value));
        }
        let mut early = HashSet::new();
        for item in &plan.items {
            match (item.address.split_once('.'), &item.value) {
                (Some(("var", name)), Ok(value)) => {
                    early.extend(judge.leaves_in(name, value));
                    named.push((name, value));
                }
                (Some(("local", name)), Ok(value)) => named.push((name, value)),
                _ => {}
            }
        }

        let mut late = Vec::new();
        for (name, value) in named {
            let mut secrets = Vec::new();
            for (_, leaf) in value.leaves() {
                // A leaf without an origin is only one of the strings that an unknown argument may be.
                if leaf.origin() != Origin::NONE && trail.has_whole(leaf) && !early.contains(leaf) {
                    secrets.push(leaf);
                }
            }
            if !secrets.is_empty() {
                let by_own_name: HashSet<_> = judge.leaves_in(name, value).into_iter().collect();
                secrets.retain(|leaf| !by_own_name.contains(*leaf));
            }
            late.extend(secrets.into_iter().cloned());
        }
        late
    }

    /// Whether an item or an argument has a value that `trail` looks for. `hiding` passes a second trail, for the inputs that the
    /// finished plans use as secrets. The side's own trail could not follow those, because it started before they were known.
    pub(super) fn has_input_on(&self, trail: &SecretTrail) -> bool {
        let items = self.plan.items.iter().filter_map(|item| item.value.as_ref().ok());
        let mut values = items.chain(self.plan.review.arguments.iter().map(|(_, value)| value));
        values.any(|value| trail.finds_secret_in(value))
    }

    /// Evaluates its own items again, so that `trail` records the lines that are computed from its secrets. See `has_input_on`.
    pub(super) fn evaluate_again(&self, trail: &SecretTrail) {
        let Some(loaded) = &self.loaded else { return };
        follow(trail, || loaded.restarted(Purpose::Comparison, self.plan.skipped.clone()).items());
    }

    /// Plans the side again without borrowing, so that all values have their own origins. Returns `None` if it has borrowed nothing.
    pub(super) fn own_plan(&self) -> Option<Plan> {
        if self.plan.skipped.is_empty() || self.plan.lacks_blocks {
            return None;
        }
        let mut loaded = self.loaded.as_ref()?.restarted(Purpose::Comparison, Unreached::default());
        Some(self.on_trail(|| loaded.plan(Unreached::default())))
    }

    /// Evaluates the items again, with stand-ins for the unknown values. Later calls reuse the result.
    pub(super) fn sketch(&self) -> &[Item] {
        let sketch = self.sketched.get_or_init(|| {
            let Some(loaded) = &self.loaded else { return Sketch::default() };
            let mut loaded = loaded.restarted(Purpose::Sketch, self.plan.skipped.clone());
            let items = self.on_trail(|| loaded.items());
            let mut sketch = Sketch { items, secrets: Vec::new() };
            if !self.plan.review.secrets.is_empty() {
                sketch.secrets = loaded.review().secrets;
            }
            sketch
        });
        &sketch.items
    }

    fn on_trail<T>(&self, evaluate: impl FnOnce() -> T) -> T {
        match &self.trail {
            Some(trail) => follow(trail, evaluate),
            None => evaluate(),
        }
    }

    pub(super) fn module(&self) -> Option<&Module> {
        Some(&self.loaded.as_ref()?.module)
    }
}

/// Lists the modules that either side cannot enter. Returns `None` if the sides already agree on them.
fn modules_to_leave_out(
    modules: &OldAndNew<Result<Option<LoadedModule>, Diagnostics>>,
) -> Option<BTreeSet<String>> {
    let OldAndNew { old: Ok(Some(old)), new: Ok(Some(new)) } = modules else { return None };
    let unread = OldAndNew { old, new }.map(LoadedModule::unread_modules);
    (unread.old != unread.new).then(|| &unread.old | &unread.new)
}

/// Yields the plans of both sides, for all workspaces.
pub(super) fn all_plans(sides: &OldAndNew<EvaluatedSide>) -> impl Iterator<Item = &Plan> {
    sides.old.plans().chain(sides.new.plans())
}

/// Yields the items of both sides, in the chosen workspace.
pub(super) fn all_items(sides: &OldAndNew<EvaluatedSide>) -> impl Iterator<Item = &Item> {
    sides.old.plan.items.iter().chain(&sides.new.plan.items)
}

/// Yields what Terragrunt has read, for each side on which the stack is a unit.
pub(super) fn all_units(sides: &OldAndNew<EvaluatedSide>) -> impl Iterator<Item = &Footprint> {
    sides.old.plan.unit.iter().chain(&sides.new.plan.unit)
}

/// Whether either side is a unit with code that Strata has not read.
pub(super) const fn has_unread_code(sides: &OldAndNew<EvaluatedSide>) -> bool {
    sides.old.plan.has_unread_code || sides.new.plan.has_unread_code
}
