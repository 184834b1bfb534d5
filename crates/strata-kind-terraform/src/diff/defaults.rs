//! Finds the changes in blocks that only a default turns off, in a guessed stack whose variables come from elsewhere.
//!
//! If a root module has no variable file and lacks a required value, a script or another repository passes its
//! variables. That may also replace a default, and so turn on a block with `count = var.on ? 1 : 0`.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_site::diff::{Kind, WHOLE_HOST};
use strata_terraform::ItemKind;

use super::addresses::without_keys;
use super::both_ok;
use super::outcome::StackOutcome;
use super::pair::StackPair;
use super::paths::is_variable_file;
use super::plan::{LoadRecipe, Plan};
use super::side::{EvaluatedSide, all_items};

impl StackPair<'_> {
    /// Compares such a stack again with unknown variables, and adds the changes in those blocks as doubts.
    pub(super) fn add_blocks_that_defaults_turn_off(
        &self,
        outcome: &mut StackOutcome,
        sides: &OldAndNew<EvaluatedSide>,
    ) {
        let is_guessed = self.context.site.repository.has_guessed_stacks;
        if !is_guessed || !outcome.verdicts.has_compared_a_file() {
            return;
        }
        let Some(unset) = self.variable_from_elsewhere(&sides.new.plan) else { return };
        let Some(other_sides) = self.with_unknown_variables(sides) else { return };

        let mut blocks_with_instances = BTreeSet::new();
        for item in all_items(sides) {
            if item.kind != ItemKind::Text {
                blocks_with_instances.insert(without_keys(&item.address));
            }
        }
        let reason = format!(
            "the defaults turn it off, but whoever sets `{unset}` may set others; list them in `strata.toml`"
        );
        let other = self.compare_sides(&other_sides);
        for mut change in other.changes.planned {
            let edit = &mut change.edit;
            let is_of_block = edit.key != WHOLE_HOST && edit.kind != Kind::Fails;
            if is_of_block && !blocks_with_instances.contains(&without_keys(&edit.key)) {
                edit.doubt = Some(reason.clone());
                edit.fate = None;
                outcome.changes.planned.push(change);
            }
        }
    }

    /// Returns the address of a variable that a root module lacks, if it has no variable file either.
    fn variable_from_elsewhere<'p>(&self, plan: &'p Plan) -> Option<&'p str> {
        if plan.unit.is_some() || plan.loaded.iter().any(|file| is_variable_file(&file.slashed())) {
            return None;
        }
        let secret_names = self.context.site.settings.secrets();
        for (name, item) in plan.variables() {
            // A secret comes from the environment even if the repository has all other values, so it is no sign of a script.
            if let Ok(value) = &item.value
                && value.contains_unknown()
                && !value.contains_marks()
                && !secret_names.is_secret_name(name)
            {
                return Some(&item.address);
            }
        }
        None
    }

    fn with_unknown_variables(
        &self,
        sides: &OldAndNew<EvaluatedSide>,
    ) -> Option<OldAndNew<EvaluatedSide>> {
        let recipes = || {
            OldAndNew::from_fn(|side| {
                let mut stack = self.stacks[side]?.clone();
                // In `vars`, a name without a value makes the variable unknown.
                stack.vars.extend(sides[side].plan.variables().map(|(name, _)| name.to_owned()));
                Some(LoadRecipe::of_stack(&stack, &self.context.checkouts[side]))
            })
        };
        both_ok(self.evaluate(recipes)).ok()
    }
}
