//! Evaluates the two sides of a comparison of one stack, so that their results can be compared.
//!
//! The sides are not independent:
//!
//! * Both enter only the installed or fetched modules that both have. Otherwise, all of a module would seem to come or go.
//! * The new side is evaluated first. To save time, the old side borrows from it the items of the blocks that no
//!   difference can reach. If that holds for every block, neither side evaluates any.
//!
//! Each step of the evaluation adds one concern, and calls the next:
//!
//! 1. `evaluate_both` and `evaluate_reached` start the trail, and `of_recipes` gives both recipes the same options.
//! 2. `of_comparable_recipes` decides which modules and blocks to skip, and whether the old side may borrow.
//! 3. For one side, `evaluate_without` leaves out those modules, and `evaluate` makes the plans.
//!
//! A *trail* follows secrets through an evaluation, and records each line of a result that has one. `hiding` uses it.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::OnceLock;

use strata_diagnostics::Diagnostics;
use strata_eval::secrets::follow;
use strata_files::OldAndNew;
use strata_repository::{Settings, Sides};
use strata_site::secrets::trail_of;
use strata_terraform::stacks::OpenStack;
use strata_terraform::{Footprint, Item, Purpose, Unreached};
use strata_value::{SecretLine, SecretTrail, Value};

use super::changed::Way;
use super::paths::aliases;
use super::plan::{LoadRecipe, Plan};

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
    /// Whether its blocks are left out, because no difference can reach one.
    pub lacks_blocks: bool,
    recipe: Option<LoadRecipe>,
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

    /// Like [`Self::evaluate_both`], but with [`Way::Inputs`] the sides may [lack their blocks](Self::lacks_blocks).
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
            recipe.inputs.purpose = Purpose::Comparison;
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
        let opaque = modules_to_leave_out(&recipes);
        if way == Way::Inputs
            && opaque.is_none()
            && let Some(sides) = Self::without_blocks(&recipes)
        {
            return sides;
        }
        let new = Self::evaluate_without(recipes.new, opaque.as_ref(), None);
        let lender = new.as_ref().ok().filter(|new| new.may_lend_items(revisions));
        let old = Self::evaluate_without(recipes.old, opaque.as_ref(), lender);
        OldAndNew { old, new }
    }

    /// Evaluates only the variables, the locals and the outputs. Returns `None` if a difference can reach a block.
    fn without_blocks(
        recipes: &OldAndNew<SideRecipe>,
    ) -> Option<OldAndNew<Result<Self, Diagnostics>>> {
        let OldAndNew { old: Some(Ok(old)), new: Some(Ok(new)) } = recipes else { return None };
        let unreached = new.load().ok()?.module.unreached_since(&old.load().ok()?.module);
        if !unreached.has_all_blocks() {
            return None;
        }
        Some(OldAndNew { old, new }.map(|recipe| {
            let mut recipe = recipe.clone();
            recipe.inputs.skipped = unreached.clone();
            Ok(Self { lacks_blocks: true, ..Self::evaluate(recipe, None)? })
        }))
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
            .map(|side| Some(side.recipe.as_ref()?.reopened(OpenStack::in_any_environment)));
        let way = if sides.new.lacks_blocks { Way::Inputs } else { Way::Any };
        Some(Self::of_comparable_recipes(recipes, Some(revisions), way))
    }

    /// Evaluates one side without entering the `opaque` modules.
    fn evaluate_without(
        recipe: SideRecipe,
        opaque: Option<&BTreeSet<String>>,
        lender: Option<&Self>,
    ) -> Result<Self, Diagnostics> {
        let Some(recipe) = recipe.transpose()? else { return Ok(Self::default()) };
        let Some(opaque) = opaque else { return Self::evaluate(recipe, lender) };
        // Only the code of a module says which of its arguments are secrets, so ask before leaving it out.
        let secrets_by_module = recipe.load()?.module.secret_variables();
        let mut recipe = recipe.reopened(|stack| stack.without_modules(opaque.clone()))?;
        recipe.inputs.opaque.clone_from(opaque);
        let mut side = Self::evaluate(recipe, lender)?;
        side.secret_variables = secrets_by_module.into_iter().flatten().collect();
        Ok(side)
    }

    /// Evaluates one side. If there is a `lender`, it provides the blocks that no difference between the two can reach.
    fn evaluate(mut recipe: LoadRecipe, lender: Option<&Self>) -> Result<Self, Diagnostics> {
        if let Some(Self { recipe: Some(lender_recipe), .. }) = lender {
            let newer = lender_recipe.load()?;
            recipe.inputs.skipped = newer.module.unreached_since(&recipe.load()?.module);
        }
        let plan = recipe.plan(lender.map(|lender| &lender.plan))?;

        let lender_uses_workspace = lender.is_some_and(|side| side.in_any_workspace.is_some());
        let mut in_any_workspace = None;
        if plan.review.has_open_workspace || lender_uses_workspace {
            recipe.inputs.is_any_workspace = true;
            in_any_workspace = Some(recipe.plan(lender.map(Self::plan_for_any_workspace))?);
            recipe.inputs.is_any_workspace = false;
        }
        Ok(Self { plan, in_any_workspace, recipe: Some(recipe), ..Self::default() })
    }

    /// Whether the old side may borrow items from this new side.
    fn may_lend_items(&self, revisions: Option<&Sides>) -> bool {
        // The limit on instances counts all blocks together. So past it, even the item of an unchanged block may differ on the old side.
        for item in self.plans().flat_map(|plan| &plan.items) {
            if let Err(errors) = &item.value
                && errors.iter().any(|error| error.code == "module-limit")
            {
                return false;
            }
        }
        revisions.is_none_or(|revisions| !self.may_read_changed_file(revisions))
    }

    /// Whether the functions of this new side may get other results from the files of the old revision.
    fn may_read_changed_file(&self, revisions: &Sides) -> bool {
        let old_files = revisions.files().old;
        for path in &revisions.changes.changed {
            for alias in aliases(Path::new(path), &revisions.changes) {
                // The new side has the file if it loaded it, which may be through the link `alias`. `path` is the file itself.
                let is_on_both_sides = self.plan.loaded.contains(&alias) && old_files.exists(path);
                for looked_at in self.plans().flat_map(|plan| &plan.read_by_modules) {
                    // A function that lists a directory sees a file come or go. Assume that this one does, unless both sides have it.
                    let may_change_listing = !is_on_both_sides && alias.starts_with(looked_at);
                    if may_change_listing || looked_at.starts_with(&alias) {
                        return true;
                    }
                }
            }
        }
        false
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
        // An argument such as `password = var.stage` makes a secret of a variable that was evaluated earlier. So record those again.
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

    /// Whether an item or an argument has a value that `trail` looks for. `hiding` passes a second trail, for the inputs that the
    /// finished plans use as secrets. The side's own trail could not follow those, because it started before they were known.
    pub(super) fn has_input_on(&self, trail: &SecretTrail) -> bool {
        let items = self.plan.items.iter().filter_map(|item| item.value.as_ref().ok());
        let mut values = items.chain(self.plan.review.arguments.iter().map(|(_, value)| value));
        values.any(|value| trail.finds_secret_in(value))
    }

    /// Evaluates all items again, so that `trail` records the lines that are computed from its secrets. See `has_input_on`.
    pub(super) fn evaluate_again(&self, trail: &SecretTrail) {
        let Some(mut recipe) = self.recipe.clone() else { return };
        recipe.inputs.skipped = Unreached::default();
        if let Ok(mut loaded) = recipe.load() {
            follow(trail, || loaded.items());
        }
    }

    /// Evaluates the items again, with stand-ins for the unknown values. Later calls reuse the result.
    pub(super) fn sketch(&self) -> &[Item] {
        let sketch = self.sketched.get_or_init(|| {
            let Some(mut recipe) = self.recipe.clone() else { return Sketch::default() };
            recipe.inputs.purpose = Purpose::Sketch;
            let Ok(mut loaded) = recipe.load() else { return Sketch::default() };
            let items = match &self.trail {
                Some(trail) => follow(trail, || loaded.items()),
                None => loaded.items(),
            };
            let mut sketch = Sketch { items, secrets: Vec::new() };
            if !self.plan.review.secrets.is_empty() {
                sketch.secrets = loaded.declared_secrets();
            }
            sketch
        });
        &sketch.items
    }

    /// Loads the module again, without evaluating it.
    pub(super) fn module(&self) -> Option<strata_terraform::Module> {
        Some(self.recipe.as_ref()?.load().ok()?.module)
    }
}

/// Lists the modules that either side cannot enter. Returns `None` if the sides already agree on them.
fn modules_to_leave_out(recipes: &OldAndNew<SideRecipe>) -> Option<BTreeSet<String>> {
    let unread = recipes.as_ref().map(|recipe| match recipe {
        Some(Ok(recipe)) => Some(recipe.unread_modules()),
        _ => None,
    });
    match unread {
        OldAndNew { old: Some(old), new: Some(new) } if old != new => Some(&old | &new),
        _ => None,
    }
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
