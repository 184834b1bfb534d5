//! Finds the differences between two states of a stack.
//!
//! 1. The items give the differences that have values, once the old ones are at the addresses that they move to.
//! 2. The reviews add each statement that starts to fail, that may read a changed file, or whose code differs
//!    with an unknown effect. Their other concerns usually repeat a difference, so they wait in [`Found::remaining`].
//! 3. `illustrate` gives the doubts values, where it can.
//!
//! If the workspace is open, the first two steps are taken again for an unknown one.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_site::diff::{Change, Kind, ResourceFate, Role};
use strata_site::{Location, State};
use strata_terraform::{
    Concern, ConcernKind, Doubt, Item, ItemKind, Mention, doubts, exact_numbers,
};
use strata_value::Value;

use super::plan::{Plan, Side};
use super::{fates, illustrate};

#[derive(Default)]
pub(super) struct Found {
    pub changes: Vec<Change>,
    /// The doubts that are worth showing only if nothing else differs.
    pub remaining: Vec<Change>,
    /// The items that fail on both sides, with their new errors.
    pub failing: BTreeMap<String, Diagnostics>,
    /// The doubts about code, with what that is on each side.
    pub code: Vec<(Change, Concern)>,
    /// The paths that may read a changed file.
    pub readers: Vec<Change>,
}

pub(super) struct Comparer<'c> {
    /// Says whether a path stands for a changed file. It is `None` unless the sides are revisions.
    pub is_changed: Option<&'c dyn Fn(&Mention) -> bool>,
    pub is_wanted: &'c dyn Fn(&str) -> bool,
    pub sources: &'c SourceMap,
    /// Whether the sides are among the stacks of a repository, which ignore the environment.
    pub has_site: bool,
}

/// The paths that have a change, without the keys of instances.
pub(super) struct Shown(BTreeSet<String>);

impl Comparer<'_> {
    pub(super) fn sides(&self, sides: &[Side; 2]) -> Found {
        let mut found = self.plans(sides.each_ref().map(|side| &side.plan));
        illustrate::add_values(&mut found, sides, self);
        if sides.iter().any(|side| side.in_any_workspace.is_some()) {
            let plans =
                sides.each_ref().map(|side| side.in_any_workspace.as_ref().unwrap_or(&side.plan));
            let Found { mut changes, remaining, code, readers, .. } = self.plans(plans);
            changes.extend(code.into_iter().map(|(change, _)| change).chain(readers));
            let doubt = if self.has_site {
                "it depends on the workspace; give the stack one in `strata.toml`"
            } else {
                "it depends on the workspace; set `TF_WORKSPACE`"
            };
            if self.has_site {
                doubt_unconfirmed(&mut found.changes, &changes, doubt);
            }
            add_from_other_workspaces(&mut found.changes, changes, doubt);
            add_from_other_workspaces(&mut found.remaining, remaining, doubt);
        }
        doubt_settings_without_instances(&mut found.changes, sides);
        mark_settings_of_whole_blocks(&mut found.changes, sides);
        fates::doubt_errors_of_unknown_instances(&mut found.changes);
        found
    }

    fn plans(&self, [old, new]: [&Plan; 2]) -> Found {
        let mut found = self.items([old, new]);
        // `--key 'aws_instance.web?0?'` also asks for the statements of that block.
        let wanted = new.items.iter().filter(|it| (self.is_wanted)(&it.address));
        let wanted: BTreeSet<_> = wanted.map(|it| without_keys(&it.address)).collect();
        let mut concerns = old.review.concerns(&new.review);
        concerns.extend(self.is_changed.into_iter().flat_map(|it| new.review.readers_of(it)));
        for concern in concerns {
            let Concern { address, path, span, .. } = &concern;
            let is_named = (self.is_wanted)(address);
            if !is_named && !wanted.contains(address) {
                continue;
            }
            let doubt = |reason| {
                Change::doubtful(address, path, reason, Location::at(span.start, self.sources))
            };
            match &concern.kind {
                ConcernKind::Fails(errors) => {
                    // One error fails every statement that needs it.
                    let state = State::failed(errors, self.sources);
                    if found.changes.iter().all(|it| it.edit.new != state) {
                        found.changes.extend(Change::between(
                            address,
                            [&State::Missing, &state],
                            [self.sources; 2],
                        ));
                    }
                }
                ConcernKind::Code => {
                    found.code.push((doubt("its code differs, and a value is unknown"), concern));
                }
                ConcernKind::File => found.readers.push(doubt("a file that it may read differs")),
                _ if found.failing.contains_key(address)
                    && concern.code.iter().any(|it| !it.is_empty()) =>
                {
                    found.code.push((
                        doubt("its code differs, and its block fails on both sides"),
                        concern,
                    ));
                }
                _ if is_named => {
                    found.remaining.push(doubt("its code, its inputs or its type differ"));
                }
                _ => {}
            }
        }
        found
    }

    fn items(&self, [old_plan, new_plan]: [&Plan; 2]) -> Found {
        let new_items = &new_plan.items;
        let (old_items, former) = new_plan.moves.applied_to(&old_plan.items, new_items);
        let old = by_address(&old_items);
        let new = by_address(new_items);
        let moved: BTreeSet<_> = former.keys().map(|it| without_keys(it)).collect();
        let mut all_doubts: BTreeMap<String, Vec<Doubt>> = BTreeMap::new();
        for doubt in doubts(&old_items, new_items, false) {
            all_doubts.entry(doubt.address.clone()).or_default().push(doubt);
        }
        let removed = old_items.iter().filter(|it| !new.contains_key(&*it.address));
        let mut found = Found::default();
        for item in new_items.iter().chain(removed).filter(|it| (self.is_wanted)(&it.address)) {
            let sides = [old.get(&*item.address).copied(), new.get(&*item.address).copied()];
            match sides {
                [Some(Item { value: Err(_), .. }), Some(Item { value: Err(errors), .. })] => {
                    found.failing.insert(item.address.clone(), errors.clone());
                }
                [None, _] | [_, None] if fails_around(&old, item) || fails_around(&new, item) => {
                    continue;
                }
                // The moves themselves say more.
                _ if !moved.is_empty() && item.address.rsplit('.').next() == Some("moved") => {
                    continue;
                }
                _ => {}
            }
            if let Some(from) = former.get(&item.address) {
                let location = Location::at(item.span.start, self.sources);
                found.changes.push(Change::of_move(from, &item.address, location));
            }
            let doubts = all_doubts.remove(&item.address).unwrap_or_default();
            let mut changes = self.item(item, sides, &doubts);
            if let [Some(before), Some(_)] = sides {
                drop_renamed_references(&mut changes, [before, item], &moved);
            }
            if self.is_changed.is_some() && item.has_objects {
                fates::add(&mut changes, &item.address, &old_items, new_plan);
            }
            found.changes.extend(changes);
        }
        found
    }

    fn item(&self, item: &Item, sides: [Option<&Item>; 2], doubts: &[Doubt]) -> Vec<Change> {
        let states = sides.map(|item| match item.map(Item::with_placeholders) {
            Some(Ok(value)) => State::Value(exact_numbers(&value)),
            Some(Err(errors)) => State::failed(errors, self.sources),
            None => State::Missing,
        });
        let mut changes = Change::between_blocks(&item.address, states.each_ref(), self.sources);
        if item.kind == ItemKind::Text && !changes.is_empty() {
            return self.text(item, sides, changes);
        }
        if changes.is_empty() && item.kind == ItemKind::Value {
            changes.extend(self.sensitivity(&item.address, &states));
        }
        let Some(whole) = states[1].value() else { return changes };
        for doubt in doubts {
            let (path, part) = match doubt.path.get(whole) {
                Some(part) => (path_in(item, doubt.path.steps()), part),
                // A path into a secret would show its shape.
                None => (item.address.clone(), whole),
            };
            if changes.iter().all(|it| it.edit.path != path) {
                let location =
                    part.origin().address().and_then(|it| Location::at(it, self.sources));
                let mut change = Change::doubtful(&item.address, &path, &doubt.reason, location);
                change.is_indirect = doubt.is_indirect;
                changes.push(change);
            }
        }
        changes
    }

    /// Shows what differs in a block such as `lifecycle`, or else only that its digests do.
    fn text(
        &self,
        item: &Item,
        sides: [Option<&Item>; 2],
        mut of_digests: Vec<Change>,
    ) -> Vec<Change> {
        let mut values = sides.map(|it| Some(exact_numbers(it?.written.as_ref()?)));
        // An empty block on the other side makes each setting a change of its own.
        if let [Some(only), other @ None] | [other @ None, Some(only)] = &mut values {
            *other = match (only.as_map(), only.as_seq()) {
                (Some(_), _) => Some(Value::object(strata_value::Map::default())),
                (_, Some(_)) => Some(Value::tuple(Vec::new())),
                _ => None,
            };
        }
        let states = values.map(|it| it.map_or(State::Missing, State::Value));
        let changes = Change::between(&item.address, states.each_ref(), [self.sources; 2]);
        if !changes.is_empty() {
            return changes;
        }
        for change in &mut of_digests {
            change.edit.old = State::Missing;
            change.edit.new = State::Missing;
        }
        of_digests
    }

    /// A value that stops being sensitive appears in plans and logs.
    fn sensitivity(&self, address: &str, states: &[State; 2]) -> Option<Change> {
        let values = [states[0].value()?, states[1].value()?];
        let flags = values
            .map(|value| State::Value(Value::bool(value.contains_marks()).at(value.origin())));
        let mut change = Change::between(address, flags.each_ref(), [self.sources; 2]).pop()?;
        change.edit.path = format!("{address}.sensitive");
        Some(change)
    }
}

impl Shown {
    pub(super) fn of<'c>(changes: impl IntoIterator<Item = &'c Change>) -> Self {
        let of_values = changes
            .into_iter()
            .filter(|it| it.edit.fate.is_none() || it.edit.kind != Kind::Changed);
        Self(of_values.map(|it| without_keys(&it.edit.path)).collect())
    }

    /// Whether there is a change at, above or below the path of another.
    pub(super) fn covers(&self, other: &Change) -> bool {
        let below = format!("{}.", without_keys(&other.edit.path));
        below.match_indices('.').any(|(at, _)| self.0.contains(&below[..at]))
            || self.0.range(below.clone()..).next().is_some_and(|it| it.starts_with(&below))
    }
}

pub(super) fn path_in(item: &Item, steps: &[strata_value::Step]) -> String {
    if steps.is_empty() {
        return item.address.clone();
    }
    format!("{}.{}", item.address, steps.iter().copied().collect::<strata_value::Path>())
}

/// A reference to a resource that moves has other code, but the same value. The move keeps the diff from being clear.
fn drop_renamed_references(
    changes: &mut [Change],
    [old, new]: [&Item; 2],
    moved: &BTreeSet<String>,
) {
    for steps in new.unknown_paths() {
        let blocks = [old, new].map(|it| it.blocks_behind(steps).count());
        if blocks[0] == blocks[1]
            && new.blocks_behind(steps).any(|it| moved.contains(&without_keys(it)))
        {
            let path = path_in(new, steps);
            for change in changes.iter_mut().filter(|it| it.edit.path == path) {
                change.edit.old = State::Missing;
                change.edit.new = State::Missing;
                change.edit.doubt = Some("it refers to a resource that moves".to_owned());
            }
        }
    }
}

/// A stack without a workspace need not be in `default`. So a change there is certain only if any other has it too.
fn doubt_unconfirmed(changes: &mut [Change], in_any: &[Change], doubt: &str) {
    let certain = in_any.iter().map(|it| &it.edit).filter(|it| it.doubt.is_none());
    let certain: BTreeMap<_, _> = certain.map(|it| (&it.path, it)).collect();
    for Change { edit, .. } in changes.iter_mut().filter(|it| it.edit.doubt.is_none()) {
        let other =
            certain.get(&edit.path).filter(|it| it.kind == edit.kind && it.fate == edit.fate);
        // A resource that comes or goes in any workspace may have other arguments in each.
        if other.is_none_or(|it| edit.kind == Kind::Changed && it.new != edit.new) {
            edit.doubt = Some(doubt.to_owned());
            edit.fate.take_if(|it| *it == ResourceFate::Destroyed);
        }
    }
}

/// Adds the changes for an unknown workspace as doubts, unless `default` has one at the same place.
fn add_from_other_workspaces(changes: &mut Vec<Change>, others: Vec<Change>, doubt: &str) {
    let shown = Shown::of(&*changes);
    let is_move = |it: &Change| matches!(it.edit.fate, Some(ResourceFate::MovedFrom(_)));
    let has_moves = changes.iter().any(is_move);
    let mut paths = BTreeSet::new();
    for mut change in others {
        let is_repeated =
            change.edit.doubt.is_some() && !paths.insert(without_keys(&change.edit.path));
        if !(shown.covers(&change) || is_repeated || has_moves && is_move(&change)) {
            change.edit.doubt = Some(doubt.to_owned());
            change.edit.fate.take_if(|it| *it == ResourceFate::Destroyed);
            changes.push(change);
        }
    }
}

/// Turns `module.net["a"].aws_subnet.all[0]` into `module.net.aws_subnet.all`.
pub(super) fn without_keys(address: &str) -> String {
    let mut plain = String::new();
    let mut rest = address;
    while let Some((before, key)) = rest.split_once('[') {
        plain.push_str(before);
        let end = if key.starts_with('"') { "\"]" } else { "]" };
        rest = key.split_once(end).map_or("", |(_, after)| after);
    }
    plain + rest
}

pub(super) fn by_address(items: &[Item]) -> BTreeMap<&str, &Item> {
    items.iter().map(|item| (item.address.as_str(), item)).collect()
}

/// Whether an item belongs to a block whose instances fail on a side. It is then neither new nor gone.
fn fails_around(side: &BTreeMap<&str, &Item>, item: &Item) -> bool {
    let mut starts = item.address.match_indices(['[', '.']).map(|(at, _)| &item.address[..at]);
    starts.any(|start| side.get(start).is_some_and(|it| it.value.is_err()))
}

/// The `lifecycle` and the like of a resource are items of their own, which say nothing if all of it comes or goes.
fn mark_settings_of_whole_blocks(changes: &mut [Change], sides: &[Side; 2]) {
    let blocks = LazyCell::new(|| {
        sides.each_ref().map(|side| {
            let items = side.plan.items.iter().filter(|it| it.kind == ItemKind::Block);
            items.map(|it| without_keys(&it.address)).collect::<BTreeSet<_>>()
        })
    });
    // A block that moves has its address on only one side too, but its settings still count.
    let mut new_or_gone = BTreeSet::new();
    for Change { edit, .. } in &*changes {
        if matches!(edit.kind, Kind::Added | Kind::Removed) && edit.path == edit.key {
            new_or_gone.insert(without_keys(&edit.key));
        }
    }
    for Change { edit, .. } in changes {
        if let Some(block) = edit.block_of_setting().map(without_keys)
            && new_or_gone.contains(&block)
            && blocks[0].contains(&block) != blocks[1].contains(&block)
        {
            edit.role = Role::Repeated;
        }
    }
}

/// Terraform still validates those.
fn doubt_settings_without_instances(changes: &mut [Change], sides: &[Side; 2]) {
    for change in changes {
        let Some(block) = change.edit.block_of_setting().map(without_keys) else { continue };
        let mut items = sides.iter().flat_map(|it| &it.plan.items);
        let is_resource = block.rsplit('.').nth(1) != Some("module");
        let is_setting =
            items.clone().any(|it| it.address == change.edit.key && it.kind == ItemKind::Text);
        if is_resource && is_setting && !items.any(|it| without_keys(&it.address) == block) {
            change.edit.doubt = Some("the block has no instances".to_owned());
        }
    }
}
