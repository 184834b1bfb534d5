//! Finds the differences between two states of a stack.
//!
//! The items give the differences that have values. The reviews add each statement that starts to fail, or whose
//! code differs with an unknown effect. Their other concerns usually repeat a difference, so they are shown only
//! if there is none. If the workspace is open, all this is done again for an unknown one.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_site::diff::Change;
use strata_site::{Location, State};
use strata_terraform::{Concern, ConcernKind, Doubt, Item, ItemKind, doubts, exact_numbers};
use strata_value::Value;

use super::plan::{Plan, Side};

#[derive(Default)]
pub(super) struct Found {
    pub changes: Vec<Change>,
    /// The items that fail on both sides, with their new errors.
    pub failing: BTreeMap<String, Diagnostics>,
}

/// `has_other_files` says whether a function may read a changed file for an unknown result.
pub(super) fn sides(
    sides: &[Side; 2],
    has_other_files: bool,
    is_wanted: &dyn Fn(&str) -> bool,
    sources: &SourceMap,
) -> Found {
    let comparer = Comparer { has_other_files, is_wanted, sources };
    let (mut found, mut remaining) = comparer.plans(sides.each_ref().map(|side| &side.plan));
    if sides.iter().any(|side| side.in_any_workspace.is_some()) {
        let plans =
            sides.each_ref().map(|side| side.in_any_workspace.as_ref().unwrap_or(&side.plan));
        let (elsewhere, remaining_elsewhere) = comparer.plans(plans);
        add_from_other_workspaces(&mut found.changes, elsewhere.changes);
        add_from_other_workspaces(&mut remaining, remaining_elsewhere);
    }
    if found.changes.is_empty() {
        found.changes = remaining;
    }
    found
}

struct Comparer<'c> {
    has_other_files: bool,
    is_wanted: &'c dyn Fn(&str) -> bool,
    sources: &'c SourceMap,
}

/// The paths that have a change, without the keys of instances.
struct Shown(BTreeSet<String>);

impl Comparer<'_> {
    /// Also returns the doubts that are worth showing only if nothing else differs.
    fn plans(&self, [old, new]: [&Plan; 2]) -> (Found, Vec<Change>) {
        let mut found = self.items(&old.items, &new.items);
        let shown = Shown::of(&found.changes);
        // `--key 'aws_instance.web?0?'` also asks for the statements of that block.
        let wanted = new.items.iter().filter(|it| (self.is_wanted)(&it.address));
        let wanted: BTreeSet<_> = wanted.map(|it| without_keys(&it.address)).collect();
        let mut remaining = Vec::new();
        for Concern { address, path, span, kind, .. } in old.review.concerns(&new.review) {
            let is_named = (self.is_wanted)(&address);
            if !is_named && !wanted.contains(&address) {
                continue;
            }
            let doubt = |reason| {
                Change::doubtful(&address, &path, reason, Location::at(span.start, self.sources))
            };
            match kind {
                ConcernKind::Fails(errors) => {
                    // One error fails every statement that needs it.
                    let state = State::failed(&errors, self.sources);
                    if found.changes.iter().all(|it| it.edit.new != state) {
                        found.changes.extend(Change::between(
                            &address,
                            [&State::Missing, &state],
                            [self.sources; 2],
                        ));
                    }
                }
                ConcernKind::Code if !shown.covers(&path) => {
                    found.changes.push(doubt("its code differs, and a value is unknown"));
                }
                _ if is_named => remaining.push(doubt("its code, its inputs or its type differ")),
                _ => {}
            }
        }
        (found, remaining)
    }

    fn items(&self, old_items: &[Item], new_items: &[Item]) -> Found {
        let old = by_address(old_items);
        let new = by_address(new_items);
        let mut all_doubts: BTreeMap<String, Vec<Doubt>> = BTreeMap::new();
        for doubt in doubts(old_items, new_items, self.has_other_files) {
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
                _ => {}
            }
            let doubts = all_doubts.remove(&item.address).unwrap_or_default();
            found.changes.extend(self.item(item, sides, &doubts));
        }
        found
    }

    fn item(&self, item: &Item, sides: [Option<&Item>; 2], doubts: &[Doubt]) -> Vec<Change> {
        let states = sides.map(|item| match item.map(Item::with_placeholders) {
            Some(Ok(value)) => State::Value(exact_numbers(&value)),
            Some(Err(errors)) => State::failed(errors, self.sources),
            None => State::Missing,
        });
        let mut changes = Change::between(&item.address, states.each_ref(), [self.sources; 2]);
        if item.kind == ItemKind::Text {
            // Its values are digests.
            for change in &mut changes {
                change.edit.old = State::Missing;
                change.edit.new = State::Missing;
            }
        }
        if changes.is_empty() && item.kind == ItemKind::Value {
            changes.extend(self.sensitivity(&item.address, &states));
        }
        let Some(whole) = states[1].value() else { return changes };
        for doubt in doubts {
            let (path, part) = match doubt.path.get(whole) {
                Some(part) if !doubt.path.is_empty() => {
                    (format!("{}.{}", item.address, doubt.path), part)
                }
                // A path into a secret would show its shape.
                _ => (item.address.clone(), whole),
            };
            if changes.iter().all(|it| it.edit.path != path) {
                let location =
                    part.origin().address().and_then(|it| Location::at(it, self.sources));
                changes.push(Change::doubtful(&item.address, &path, &doubt.reason, location));
            }
        }
        changes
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
    fn of(changes: &[Change]) -> Self {
        Self(changes.iter().map(|it| without_keys(&it.edit.path)).collect())
    }

    /// Whether there is a change at, above or below a path.
    fn covers(&self, path: &str) -> bool {
        let below = format!("{path}.");
        below.match_indices('.').any(|(at, _)| self.0.contains(&below[..at]))
            || self.0.range(below.clone()..).next().is_some_and(|it| it.starts_with(&below))
    }
}

/// Adds the changes for an unknown workspace as doubts, unless `default` has one at the same place.
fn add_from_other_workspaces(changes: &mut Vec<Change>, others: Vec<Change>) {
    let shown = Shown::of(changes);
    for mut change in others {
        if !shown.covers(&without_keys(&change.edit.path)) {
            change.edit.doubt = Some("it depends on the workspace; set `TF_WORKSPACE`".to_owned());
            changes.push(change);
        }
    }
}

/// Turns `module.net["a"].aws_subnet.all[0]` into `module.net.aws_subnet.all`.
fn without_keys(address: &str) -> String {
    let mut plain = String::new();
    let mut rest = address;
    while let Some((before, key)) = rest.split_once('[') {
        plain.push_str(before);
        let end = if key.starts_with('"') { "\"]" } else { "]" };
        rest = key.split_once(end).map_or("", |(_, after)| after);
    }
    plain + rest
}

fn by_address(items: &[Item]) -> BTreeMap<&str, &Item> {
    items.iter().map(|item| (item.address.as_str(), item)).collect()
}

/// Whether an item belongs to a block whose instances fail on a side. It is then neither new nor gone.
fn fails_around(side: &BTreeMap<&str, &Item>, item: &Item) -> bool {
    let mut starts = item.address.match_indices(['[', '.']).map(|(at, _)| &item.address[..at]);
    starts.any(|start| side.get(start).is_some_and(|it| it.value.is_err()))
}
