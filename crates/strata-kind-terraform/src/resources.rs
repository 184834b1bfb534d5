//! The resources of one stack, with their arguments.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, one_line};
use strata_files::OldAndNew;
use strata_repository::OpenSite;
use strata_site::diff::{Change, Diff};
use strata_site::model::{PlannedResource, PlannedResources};
use strata_site::{Location, State};
use strata_terraform::stacks::StackDefinition;

use crate::diff::compare::state_of;
use crate::diff::hiding::{self, SecretInputs};
use crate::diff::plan::{LoadRecipe, Plan};
use crate::diff::side::EvaluatedSide;
use crate::stacks::StackSite;

impl StackSite {
    /// Treats each resource as new, so that it hides the same secrets as a diff.
    pub(crate) fn resources_of(
        &self,
        site: &OpenSite,
        stack: &StackDefinition,
    ) -> Result<PlannedResources, Diagnostics> {
        let files = &site.working_tree();
        let sources = site.sources();
        let checkout = self.checkout(files, &Arc::default(), sources);
        let recipes = || OldAndNew { old: None, new: Some(LoadRecipe::of_stack(stack, &checkout)) };
        let sides =
            crate::diff::both_ok(EvaluatedSide::evaluate_both(recipes, None, &site.settings))?;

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

fn gaps_of(plan: &Plan) -> Vec<String> {
    let generation = plan.unit.as_ref().and_then(|unit| unit.generation.as_ref());
    let calls = plan.remote_calls.iter().chain(generation.iter().flat_map(|it| &it.calls));
    let unread: BTreeSet<_> = calls
        .filter(|call| call.read.is_none())
        .map(|call| call.source.package.to_string())
        .collect();
    let mut gaps = Vec::new();
    for package in unread {
        let name = one_line(&package);
        gaps.push(format!("the resources of `{name}` are unknown; run `strata fetch modules`"));
    }
    if gaps.is_empty() && plan.has_unread_code {
        gaps.push(
            "some resources are unknown, because Strata cannot read all code of the unit"
                .to_owned(),
        );
    }
    gaps
}
