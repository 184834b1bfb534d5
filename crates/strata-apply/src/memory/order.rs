//! Puts leftovers in the order of their undo: each before all that it needs, and otherwise in reverse.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::path::Path;

use super::item::{Item, ItemKey};
use crate::original::Original;
use crate::source::dependency_order;

/// A dropped item.
pub(super) struct Dropped<'r> {
    pub(super) key: &'r ItemKey,
    pub(super) item: &'r Item,
    /// The other dropped items that it depended on, or that it is in.
    pub(super) needs: Vec<ItemKey>,
}

pub(super) fn sort<'r>(mut items: Vec<(&'r ItemKey, &'r Item)>) -> Vec<Dropped<'r>> {
    // One-offs are undone after the rest has gone, the latest first. Overwritten lines wait for their file.
    items.sort_by_key(|(key, item)| {
        let release = item.since.filter(|_| item.one_off.is_some());
        (item.one_off.is_some(), item.is_overwritten, Reverse((release, item.position, *key)))
    });
    let positions: HashMap<&ItemKey, usize> = items.iter().map(|(key, _)| *key).zip(0..).collect();
    let needs: Vec<_> = items.iter().map(|(key, item)| needs_of(key, item, &positions)).collect();
    let mut dependents = vec![Vec::new(); items.len()];
    for (at, needed) in needs.iter().enumerate() {
        for other in needed {
            dependents[*other].push(at);
        }
    }

    // Items of different runs may form a cycle.
    let mut sorted = Vec::with_capacity(items.len());
    for at in dependency_order(items.len(), |at| &dependents[at]) {
        let (key, item) = items[at];
        let needs = needs[at].iter().map(|other| items[*other].0.clone()).collect();
        sorted.push(Dropped { key, item, needs });
    }

    // A service that ran before goes on running, so it comes when its files are back.
    let starts_service =
        |it: &Dropped<'_>| it.item.snapshots.back_to(0).iter().any(Original::starts_service);
    sorted.sort_by_cached_key(starts_service);
    sorted
}

fn needs_of(key: &ItemKey, item: &Item, positions: &HashMap<&ItemKey, usize>) -> Vec<usize> {
    if item.one_off.is_some() || item.is_overwritten {
        return Vec::new();
    }
    let mut needs: Vec<_> =
        item.needs.iter().filter_map(|key| positions.get(key).copied()).collect();
    let edited = item.snapshots.originals().filter_map(Original::path);
    let created = item.files.iter().flatten().map(AsRef::as_ref);
    let holders: Vec<&Path> = match key.path() {
        Some(path) => path.parent().into_iter().collect(),
        None => edited.chain(created).collect(),
    };
    for holder in holders {
        let nearest =
            holder.ancestors().find_map(|it| positions.get(&ItemKey::Path(it.to_owned())));
        needs.extend(nearest);
    }
    needs.retain(|other| positions[key] != *other);
    needs
}
