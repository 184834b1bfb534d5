//! The key index of a map, and duplicate detection.

use triomphe::{Arc, ThinArc};

use crate::map::{Duplicate, Entry};

/// `(key, position)` pairs sorted by key id and shared by maps with the same keys. Small maps have
/// none.
pub(crate) type Index = Option<ThinArc<(), (u32, u32)>>;

/// Up to this many entries, linear search beats an index.
const SMALL: usize = 8;

pub(crate) fn index_of(entries: &[Entry]) -> Index {
    if entries.len() <= SMALL {
        return None;
    }
    let mut index = ThinArc::from_header_and_iter((), pairs(entries, 0));
    index.with_arc_mut(|arc| {
        sort(Arc::get_mut(arc).expect("the index is not shared yet").slice_mut());
    });
    Some(index)
}

/// Positions start at `base`.
fn pairs(entries: &[Entry], base: usize) -> impl ExactSizeIterator<Item = (u32, u32)> {
    entries.iter().enumerate().map(move |(at, entry)| (entry.key.id(), (base + at) as u32))
}

fn sorted(entries: &[Entry], base: usize) -> Vec<(u32, u32)> {
    let mut index: Vec<_> = pairs(entries, base).collect();
    sort(&mut index);
    index
}

fn sort(index: &mut [(u32, u32)]) {
    // One comparison of numbers needs no branch, unlike that of pairs.
    index.sort_unstable_by_key(|(id, at)| u64::from(*id) << 32 | u64::from(*at));
}

/// Extends `old`, which covers the first `len` entries, to all entries.
pub(crate) fn extended(old: &Index, len: usize, entries: &[Entry]) -> Index {
    let Some(old) = old else { return index_of(entries) };
    let new = sorted(&entries[len..], len);
    let mut merged = Vec::with_capacity(entries.len());
    let mut old = old.slice.iter().copied().peekable();
    for entry in new {
        while let Some(before) = old.next_if(|o| *o < entry) {
            merged.push(before);
        }
        merged.push(entry);
    }
    merged.extend(old);
    Some(ThinArc::from_header_and_slice((), &merged))
}

/// `index` must belong to `entries`.
pub(crate) fn has_duplicates(index: &Index, entries: &[Entry]) -> bool {
    match index {
        None => (1..entries.len())
            .any(|later| entries[..later].iter().any(|e| e.key == entries[later].key)),
        Some(index) => index.slice.windows(2).any(|pair| pair[0].0 == pair[1].0),
    }
}

/// Returns pairs of consecutive occurrences of a key, ordered by the later one.
pub(crate) fn duplicates(entries: &[Entry]) -> Vec<Duplicate> {
    let mut found: Vec<Duplicate> = sorted(entries, 0)
        .windows(2)
        .filter(|pair| pair[0].0 == pair[1].0)
        .map(|pair| Duplicate { earlier: pair[0].1 as usize, later: pair[1].1 as usize })
        .collect();
    found.sort_unstable_by_key(|d| d.later);
    found
}

/// Each key keeps its first position and its last value.
pub(crate) fn remove_duplicates(entries: &mut Vec<Entry>, duplicates: &[Duplicate]) {
    // Iterate backwards, so that the last value moves all the way to the first position.
    let mut keep = vec![true; entries.len()];
    for d in duplicates.iter().rev() {
        keep[d.later] = false;
        let later = entries[d.later].clone();
        entries[d.earlier].value = later.value;
        entries[d.earlier].key_origin = later.key_origin;
    }
    let mut keep = keep.into_iter();
    entries.retain(|_| keep.next().unwrap_or(true));
}
