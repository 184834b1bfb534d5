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
    let mut unreached = new.module.unreached_since(&old.module, &BTreeSet::new());
    let lacks_blocks = way == Way::Inputs && unreached.has_all_blocks();
    if lacks_blocks && unreached.has_all_values() {
        return OldAndNew { old, new }
            .map(|it| Plan { lacks_blocks, ..it.plan(unreached.clone()) });
    }

    // One side must have all values: any of them may be a secret in a changed one, or may fail.
    let skipped = if lacks_blocks { unreached.without_values() } else { Unreached::default() };
    let new_plan = Plan { lacks_blocks, ..new.plan(skipped) };
    let readers = match revisions {
        Some(revisions) if !lacks_blocks => readers_of_changed_files(new, &new_plan, revisions),
        _ => Some(BTreeSet::new()),
    };
    match readers {
        _ if is_past_limit(&new_plan) => unreached = new_plan.skipped.clone(),
        Some(readers) if readers.is_empty() => {}
        Some(readers) => unreached = new.module.unreached_since(&old.module, &readers),
        None => unreached = Unreached::default(),
    }
    if new_plan.has_unread_code {
        // The item `inputs` of such a unit is made of all its variables.
        unreached = unreached.without_values();
    }
    let mut old_plan = Plan { lacks_blocks, ..old.plan(unreached) };
    old_plan.items.extend(old_plan.skipped.items_in(&new_plan.items));
    OldAndNew { old: old_plan, new: new_plan }
}

/// The limit on instances counts all blocks together. So past it, even the item of an unchanged block may differ.
fn is_past_limit(plan: &Plan) -> bool {
    let mut errors = plan.items.iter().filter_map(|item| item.value.as_ref().err()).flatten();
    errors.any(|error| error.code == "module-limit")
}

/// Lists the blocks and values of the new side whose functions may get other results from the old revision.
///
/// Returns `None` if the review has not recorded who has looked at such a path.
fn readers_of_changed_files(
    new: &LoadedModule,
    plan: &Plan,
    revisions: &Sides,
) -> Option<BTreeSet<String>> {
    let mut addresses = BTreeSet::new();
    for FileRead { paths, readers } in new.file_reads() {
        if !may_differ(&paths, plan, revisions) {
            continue;
        }
        if readers.is_empty() {
            return None;
        }
        addresses.extend(readers);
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
