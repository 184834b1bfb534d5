//! Plans the two sides of a stack, and evaluates once what is the same in both.
//!
//! The new side comes first. It *lends* the old side the items of the blocks and values that no difference can
//! [reach](Unreached). If only inputs differ, and they reach no block, both plans are *partial*: they have only what
//! the inputs reach.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_repository::Sides;
use strata_terraform::Unreached;

use super::changed::Way;
use super::paths::aliases;
use super::plan::{LoadedModule, Plan};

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
    if way == Way::Inputs && unreached.has_all_blocks() {
        let plan = |module: &mut LoadedModule| module.plan(unreached.clone());
        return OldAndNew { old, new }.map(plan).map(|plan| Plan { is_partial: true, ..plan });
    }

    let new_plan = new.plan(Unreached::default());
    let readers = match revisions {
        Some(revisions) => readers_of_changed_files(new, &new_plan, revisions),
        None => Some(BTreeSet::new()),
    };
    match readers.filter(|_| !is_past_limit(&new_plan)) {
        Some(readers) if readers.is_empty() => {}
        Some(readers) => unreached = new.module.unreached_since(&old.module, &readers),
        None => unreached = Unreached::default(),
    }
    if new_plan.has_unread_code {
        // The item `inputs` of such a unit is made of all its variables.
        unreached = unreached.without_values();
    }
    let mut old_plan = old.plan(unreached);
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
/// Returns `None` if the code does not show who has looked at such a path.
fn readers_of_changed_files(
    new: &mut LoadedModule,
    plan: &Plan,
    revisions: &Sides,
) -> Option<BTreeSet<String>> {
    let mut changed_reads = new.looked_at();
    changed_reads.retain(|forms| may_differ(forms, plan, revisions));
    if changed_reads.is_empty() {
        return Some(BTreeSet::new());
    }
    let readers = new.file_readers();
    let mut addresses = BTreeSet::new();
    for forms in changed_reads {
        let mut has_reader = false;
        for (address, mention) in &readers {
            if forms.iter().any(|path| mention.covers(&path.slashed(), &revisions.changes.root)) {
                addresses.insert(address.clone());
                has_reader = true;
            }
        }
        if !has_reader {
            return None;
        }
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
