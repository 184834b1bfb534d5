//! Lists the resources of one stack with their arguments, for the page of that stack in the explorer.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, one_line};
use strata_files::OldAndNew;
use strata_repository::OpenSite;
use strata_site::diff::{Change, Diff};
use strata_site::model::{PlannedResource, PlannedResources};
use strata_site::{Location, State};
use strata_terraform::stacks::StackDefinition;

use crate::diff::both_ok;
use crate::diff::compare::state_of;
use crate::diff::hiding::{self, SecretInputs};
use crate::diff::plan::{LoadRecipe, Plan};
use crate::diff::side::EvaluatedSide;
use crate::fetched::unread_packages;
use crate::stacks::StackSite;

impl StackSite {
    /// Lists the resources of a stack. It makes a diff in which each is new, so that it hides the same secrets as a diff.
    pub(crate) fn resources_of(
        &self,
        site: &OpenSite,
        stack: &StackDefinition,
    ) -> Result<PlannedResources, Diagnostics> {
        let files = &site.working_tree();
        let sources = site.sources();
        let checkout = self.checkout(files, &Arc::default(), sources);
        let recipes = || OldAndNew { old: None, new: Some(LoadRecipe::of_stack(stack, &checkout)) };
        let sides = both_ok(EvaluatedSide::evaluate_both(recipes, None, &site.settings))?;

        let mut changes = Vec::new();
        for item in sides.new.plan.items.iter().filter(|item| item.has_objects) {
            let states = OldAndNew { old: &State::Missing, new: &state_of(item, sources) };
            for mut change in Change::between_blocks(&item.address, states, sources) {
                change.new_locations = Location::at(item.span.start, sources).into_iter().collect();
                changes.push(change);
            }
        }
        let mut diff = Diff::of_changes(changes);
        let all = self.find(files, &checkout.parsed, sources)?.stacks;
        hiding::hide(&mut diff, &sides, &site.settings, &SecretInputs::of(&[(&all, &checkout)]));

        let mut resources = Vec::new();
        for change in diff.groups.into_iter().flat_map(|group| group.changes) {
            resources.push(PlannedResource {
                address: change.edit.key,
                location: change.new_locations.into_iter().next(),
                arguments: change.edit.new,
            });
        }
        Ok(PlannedResources { resources, gaps: gaps_of(&sides.new.plan) })
    }
}

/// Says why a plan may lack some resources.
fn gaps_of(plan: &Plan) -> Vec<String> {
    let mut unread: BTreeSet<_> = unread_packages(&plan.remote_calls).collect();
    unread.extend(unread_packages(plan.template_calls()));
    let mut gaps = Vec::new();
    for package in unread {
        let name = one_line(&package);
        gaps.push(format!("the resources of `{name}` are unknown; run `strata fetch modules`"));
    }
    if gaps.is_empty() && plan.has_unread_code {
        let gap = "some resources are unknown, because Strata cannot read all code of the unit";
        gaps.push(gap.to_owned());
    }
    gaps
}
