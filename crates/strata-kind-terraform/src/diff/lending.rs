//! Plans the two sides of a stack, and evaluates once what is the same in both.
//!
//! The new side comes first. It *lends* the old side the items of the blocks and values that no difference can
//! [reach](Unreached). It records for whom its functions read each file, so a changed file reaches only those.
//!
//! If only inputs differ, and they reach no block, neither side evaluates the blocks.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_repository::Sides;
use strata_terraform::{Mention, Unreached};

use super::changed::Way;
use super::paths::aliases;
use super::plan::{FileRead, LoadedModule, Plan};

/// A side without a module gets an empty plan. Without `revisions`, both sides have the same files.
pub(super) fn plan_both(
    modules: OldAndNew<Option<&mut LoadedModule>>,
    revisions: Option<&Sides>,
    way: Way,
) -> OldAndNew<Plan> {
    let OldAndNew { old: Some(old), new: Some(new) } = modules else {
        return modules.map(|module| module.map_or_default(|it| it.plan(Unreached::default())));
    };
    let unreached = new.module.unreached_since(&old.module, &BTreeSet::new());
    if way == Way::Inputs && unreached.has_all_blocks() {
        return plan_without_blocks(old, new, unreached);
    }

    let new_plan = new.plan(Unreached::default());
    let mut readers = Some(BTreeSet::new());
    if let Some(revisions) = revisions {
        readers = readers_of_changed_files(&new_plan, revisions);
    }
    let unreached = match readers {
        Some(readers) if readers.is_empty() => unreached,
        Some(readers) => new.module.unreached_since(&old.module, &readers),
        None => Unreached::default(),
    };
    OldAndNew { old: plan_with_borrowed(old, &new_plan, unreached), new: new_plan }
}

/// Plans only the values of both sides, because the change reaches no block.
fn plan_without_blocks(
    old: &mut LoadedModule,
    new: &mut LoadedModule,
    unreached: Unreached,
) -> OldAndNew<Plan> {
    // If a value differs, the new side needs all values: any of them may be a secret in that one, or may fail.
    let skipped =
        if unreached.has_all_values() { unreached.clone() } else { unreached.without_values() };
    let new_plan = new.plan(skipped);
    let plans = OldAndNew { old: plan_with_borrowed(old, &new_plan, unreached), new: new_plan };
    plans.map(|plan| Plan { lacks_blocks: true, ..plan })
}

/// Plans the old side, which takes the items of what is `unreached` from the new plan.
fn plan_with_borrowed(old: &mut LoadedModule, new_plan: &Plan, mut unreached: Unreached) -> Plan {
    if is_past_limit(new_plan) {
        unreached = new_plan.skipped.clone();
    } else if new_plan.has_unread_code && !new_plan.skipped.has_all_values() {
        // The item `inputs` of such a unit is made of all its variables.
        unreached = unreached.without_values();
    }
    let mut plan = old.plan(unreached);
    plan.items.extend(plan.skipped.items_in(&new_plan.items));
    plan
}

/// The limit on instances counts all blocks together. So past it, even the item of an unchanged block may differ.
fn is_past_limit(plan: &Plan) -> bool {
    let mut errors = plan.items.iter().filter_map(|item| item.value.as_ref().err()).flatten();
    errors.any(|error| error.code == "module-limit")
}

/// Lists the blocks and values of the new side whose functions may get other results from the old revision.
///
/// Returns `None` if the review has not recorded who has looked at such a path.
fn readers_of_changed_files(plan: &Plan, revisions: &Sides) -> Option<BTreeSet<String>> {
    let mut addresses = BTreeSet::new();
    for FileRead { paths, readers } in &plan.file_reads {
        if !may_differ(paths, plan, revisions) {
            continue;
        }
        if readers.is_empty() {
            return None;
        }
        addresses.extend(readers.iter().cloned());
        // A function does not run if an argument is unknown, but it may read the file in a sketch.
        let top = &revisions.changes.root;
        let is_file = |mention: &Mention| paths.iter().any(|it| mention.covers(&it.slashed(), top));
        addresses.extend(plan.review.readers_of(is_file).into_iter().map(|reader| reader.address));
    }
    Some(addresses)
}

/// Whether the old revision may have something else at a path that the new side has looked at. `forms` are its spellings.
fn may_differ(forms: &BTreeSet<PathBuf>, plan: &Plan, revisions: &Sides) -> bool {
    for path in &revisions.changes.changed {
        for alias in aliases(Path::new(path), &revisions.changes) {
            // The new side has the file if it loaded it, which may be through the link `alias`. `path` is the file itself.
            let is_on_both_sides =
                || plan.loaded.contains(&alias) && revisions.files().old.exists(path);
            for looked_at in forms {
                // A function that lists a directory sees a file come or go. Assume that this one does, unless both sides have it.
                let may_change_listing = alias.starts_with(looked_at) && !is_on_both_sides();
                if may_change_listing || looked_at.starts_with(&alias) {
                    return true;
                }
            }
        }
    }
    false
}
