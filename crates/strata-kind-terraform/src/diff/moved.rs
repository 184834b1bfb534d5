//! Follows the stacks that move, because a stack is its state and not its directory.
//!
//! An old stack continues as the new one with the same backend. If the backends do not tell, git's renames decide.
//! The old stack then takes the new one's name, so that `pairing` can pair all stacks by name.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use strata_files::{DiffSide, OldAndNew, path};
use strata_repository::Sides;
use strata_site::diff::{Change, WHOLE_HOST};
use strata_site::{State, parallel};
use strata_terraform::boundary::{Likeness, StateAddress};
use strata_terraform::stacks::{Listing, StackDefinition, Survey};
use strata_value::Value;

use super::boundaries::Boundaries;
use super::changed::ChangedPaths;
use super::paths::last_name;
use super::revisions::DiffContext;
use crate::stacks::FoundStacks;

/// A stack that the change touches, and that no stack of the other revision has claimed yet.
struct Candidate<'c> {
    stack: &'c StackDefinition,
    state: StateAddress,
    /// Whether the other revision has a stack of this name.
    has_namesake: bool,
}

/// Gives each old stack that has moved the name of its new version. Returns those names.
pub(super) fn follow_moves(
    found: &mut OldAndNew<FoundStacks>,
    surveys: &OldAndNew<Survey<'_>>,
    changed: &ChangedPaths<'_>,
    boundaries: &Boundaries<'_>,
    revisions: &Sides,
) -> BTreeSet<String> {
    let mut open = OldAndNew::from_fn(|side| candidates(found, side, surveys, changed, boundaries));
    // Pair the stacks in four passes, from the strongest evidence to the weakest. Each pass removes its pairs from `open`.
    // 1. The same name, and no sign of another state. Most stacks are paired here, and need no new name.
    take_pairs(&mut open, |old, new| {
        old.stack.name == new.stack.name && !has_other_state(old, new)
    });
    // 2. The same backend and the same options, under another name.
    let mut new_names = take_pairs(&mut open, |old, new| {
        old.state.likeness(&new.state) == Likeness::Same && has_same_options(old.stack, new.stack)
    });
    new_names.extend(take_pairs(&mut open, |old, new| {
        // 3. The same backend in another directory, with other options. The stacks of a root often share its backend, and get their keys
        // from `-backend-config`. If both have variable files, they may thus be two environments, so one of them must have none.
        old.state.likeness(&new.state) == Likeness::Same
            && old.stack.directory != new.stack.directory
            && (old.stack.var_files.is_empty() || new.stack.var_files.is_empty())
    }));
    // 4. The backends do not tell, and each name is on one side only: git's renames decide.
    let renames = LazyCell::new(|| revisions.renames());
    new_names.extend(take_pairs(&mut open, |old, new| {
        !old.has_namesake
            && !new.has_namesake
            && !has_other_state(old, new)
            && is_renamed(old.stack, new.stack, &renames, changed)
    }));

    let taken: BTreeSet<_> = new_names.values().collect();
    // The site file may list the new name for the old revision too. Drop that stack if its directory did not exist yet.
    let old = &mut found.old.stacks;
    old.retain(|stack| !taken.contains(&stack.name) || boundaries.exists(DiffSide::Old, stack));
    for stack in old {
        if let Some(name) = new_names.get(&stack.name) {
            stack.name.clone_from(name);
        } else if taken.contains(&stack.name) {
            stack.name.push_str(" (old)");
        }
    }
    new_names.into_values().collect()
}

/// Lists the stacks of one side that may have moved: their definitions or their files differ on the other side.
fn candidates<'c>(
    found: &'c OldAndNew<FoundStacks>,
    side: DiffSide,
    surveys: &OldAndNew<Survey<'_>>,
    changed: &ChangedPaths<'_>,
    boundaries: &Boundaries<'_>,
) -> Vec<Candidate<'c>> {
    let others = found[side.other()].stacks.iter();
    let others: BTreeMap<_, _> = others.map(|stack| (stack.name.as_str(), stack)).collect();
    let mut touched = Vec::new();
    for stack in &found[side].stacks {
        let is_touched = others.get(stack.name.as_str()) != Some(&stack)
            || changed.touches(stack, &surveys[side].reach(stack));
        if is_touched && boundaries.exists(side, stack) {
            touched.push(stack);
        }
    }
    let states = parallel::map_deep(&touched, |stack| state_of(stack, side, boundaries));

    let mut candidates = Vec::new();
    for (stack, state) in touched.into_iter().zip(states) {
        let namesake = others.get(stack.name.as_str());
        let has_namesake = namesake.is_some_and(|other| boundaries.exists(side.other(), other));
        candidates.push(Candidate { stack, state, has_namesake });
    }
    candidates
}

fn state_of(stack: &StackDefinition, side: DiffSide, boundaries: &Boundaries<'_>) -> StateAddress {
    boundaries.get(side, stack).map_or_default(|boundary| boundary.state.clone())
}

/// Removes each pair of an old and a new stack that fit each other, and no third. Returns the new name for each old name.
fn take_pairs(
    open: &mut OldAndNew<Vec<Candidate<'_>>>,
    fits: impl Fn(&Candidate<'_>, &Candidate<'_>) -> bool,
) -> BTreeMap<String, String> {
    let mut new_names = BTreeMap::new();
    for old in &open.old {
        let mut fitting = open.new.iter().filter(|new| fits(old, new));
        if let (Some(new), None) = (fitting.next(), fitting.next())
            && open.old.iter().filter(|rival| fits(rival, new)).count() == 1
        {
            new_names.insert(old.stack.name.clone(), new.stack.name.clone());
        }
    }
    let taken: BTreeSet<_> = new_names.values().collect();
    open.old.retain(|old| !new_names.contains_key(&old.stack.name));
    open.new.retain(|new| !taken.contains(&new.stack.name));
    new_names
}

/// Whether two backends are known to differ. Local states inside their modules move with them, so they are not.
fn has_other_state(old: &Candidate<'_>, new: &Candidate<'_>) -> bool {
    let moves_with_directory = old.state.is_in_module() && new.state.is_in_module();
    !moves_with_directory && old.state.likeness(&new.state) == Likeness::Different
}

/// Whether two stacks are the same environment of their root modules.
fn has_same_options(old: &StackDefinition, new: &StackDefinition) -> bool {
    let from_root = |stack: &StackDefinition| stack.clone().seen_from(&stack.directory).var_files;
    let has_same_files = old.var_files == new.var_files || from_root(old) == from_root(new);
    has_same_files && has_same_settings(old, new)
}

fn has_same_settings(old: &StackDefinition, new: &StackDefinition) -> bool {
    old.workspace == new.workspace && old.vars == new.vars && old.environment == new.environment
}

/// Whether git takes the files of a new stack for the files of an old one. `renames` has the new path for each old one.
fn is_renamed(
    old: &StackDefinition,
    new: &StackDefinition,
    renames: &BTreeMap<String, String>,
    changed: &ChangedPaths<'_>,
) -> bool {
    let renamed_files = old.var_files.iter().map(|file| renames.get(file).unwrap_or(file));
    let has_same_files = renamed_files.eq(&new.var_files) && has_same_settings(old, new);
    if old.directory == new.directory {
        return has_same_files;
    }
    // Require that most of the code has moved. One file proves little, because unrelated stacks often have the same `versions.tf`.
    let mut moved = 0;
    let mut lost = 0;
    for file in changed.all() {
        if path::parent(file) != old.directory || !Listing::is_code(last_name(file)) {
            continue;
        }
        match renames.get(file) {
            Some(target) if path::parent(target) == new.directory => moved += 1,
            _ => lost += 1,
        }
    }
    moved > lost && (has_same_files || has_same_options(old, new))
}

/// Lists the changes that say where a stack has moved from, and whether it may have lost its state on the way.
pub(super) fn changes_of_move(
    stacks: OldAndNew<&StackDefinition>,
    context: &DiffContext<'_>,
) -> Vec<Change> {
    let mut changes = Vec::new();
    if stacks.old.directory != stacks.new.directory {
        let directories = stacks.map(|stack| State::Value(Value::text(&stack.directory)));
        let sources = OldAndNew::same(&**context.sources);
        changes = Change::between("directory", directories.as_ref(), sources);
        let states = OldAndNew::from_fn(|side| state_of(stacks[side], side, context.boundaries));
        if states.old.likeness(&states.new) == Likeness::Same {
            return changes;
        }
    } else if !context.moved_stacks.contains(&stacks.new.name) {
        return changes;
    }
    let reason = "it has moved, and its backend does not show that it keeps its state";
    changes.push(Change::doubtful(WHOLE_HOST, WHOLE_HOST, reason, None));
    changes
}
