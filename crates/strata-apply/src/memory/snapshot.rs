//! The [originals](crate::original) of an item, for each time that a run has begun to manage it.
//!
//! Most items have one *snapshot*. Suppose that release 1 sets `Port 2222`, release 2 drops that line without a prune,
//! and release 3 replaces it with `Port 2223`:
//!
//! ```text
//! since 1: `Port 22`       a prune goes back to this one
//! since 3: `Port 2222`     a rollback of release 3 goes back to this one
//! ```

use serde::{Deserialize, Serialize};

use super::item::is_default;
use crate::original::Original;
use crate::source::Owner;

/// Beyond this number, the second one becomes a part of the first. A rollback to before it then goes back to the first.
const MAX_SNAPSHOTS: usize = 8;

/// Oldest first. An item from the record of an earlier Strata has none.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Snapshots(Vec<Snapshot>);

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Snapshot {
    #[serde(skip_serializing_if = "is_default")]
    since: Option<u64>,
    /// Whether Strata had managed the thing before, so that this is not how it was first.
    #[serde(skip_serializing_if = "is_default")]
    is_later: bool,
    /// There are none if the run has found the thing as desired.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    originals: Vec<Original>,
}

impl Snapshots {
    pub(super) fn first(since: Option<u64>) -> Self {
        Self(vec![Snapshot { since, ..Snapshot::default() }])
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether they go back to before Strata.
    pub(super) fn are_complete(&self) -> bool {
        self.0.first().is_some_and(|first| !first.is_later)
    }

    /// Whether the thing is in its first time under Strata.
    pub(super) const fn is_first_time(&self) -> bool {
        matches!(&self.0.as_slice(), [Snapshot { is_later: false, .. }])
    }

    /// Starts one for a leftover that is declared again.
    pub(super) fn begin(&mut self, since: Option<u64>) {
        self.0.push(Snapshot { since, is_later: true, originals: Vec::new() });
        self.shorten();
    }

    /// Notes a change in the latest one.
    pub(super) fn add(&mut self, original: Original, is_repair: bool) {
        let [earlier @ .., latest] = &mut self.0[..] else { return };
        let last_written = earlier.iter().rev().find_map(|snapshot| snapshot.originals.first());
        let is_by_hand = latest.originals.is_empty()
            && last_written.is_some_and(|written| written.is_changed_before(&original));
        add_to(&mut latest.originals, original, is_repair);
        if is_by_hand {
            self.keep_only_latest();
        }
    }

    /// Takes the latest one for the first, after somebody has made a leftover their own.
    pub(super) fn keep_only_latest(&mut self) {
        self.0.drain(..self.0.len().saturating_sub(1));
        for snapshot in &mut self.0 {
            snapshot.is_later = false;
        }
    }

    /// Puts those of a thing that this one has replaced before its own.
    pub(super) fn continue_from(&mut self, earlier: Self) {
        for snapshot in &mut self.0 {
            snapshot.is_later = true;
        }
        self.0.splice(..0, earlier.0);
        self.shorten();
    }

    fn shorten(&mut self) {
        while self.0.len() > MAX_SNAPSHOTS {
            for original in self.0.remove(1).originals {
                add_to(&mut self.0[0].originals, original, false);
            }
        }
    }

    /// Returns the position of the first one that a rollback has undone.
    pub(super) fn first_undone(&self, owner: &Owner) -> Option<usize> {
        self.0.iter().position(|snapshot| owner.has_undone(snapshot.since))
    }

    /// Returns the originals that lead from the present state back to the snapshot at a position.
    pub(super) fn back_to(&self, position: usize) -> Vec<Original> {
        let mut originals = Vec::new();
        for original in self.0.iter().skip(position).flat_map(|snapshot| &snapshot.originals) {
            add_to(&mut originals, original.clone(), false);
        }
        originals
    }

    /// Drops the content from the originals of a file that has it again.
    pub(super) fn forget_content(&mut self) {
        for original in self.originals_mut() {
            if let Original::Path(original) = original {
                original.forget_content();
            }
        }
    }

    pub(super) fn truncate(&mut self, length: usize) {
        self.0.truncate(length);
    }

    /// Lets the present release take over from those for which `is_replaced` holds.
    pub(super) fn renumber(
        &mut self,
        release: Option<u64>,
        is_replaced: impl Fn(Option<u64>) -> bool,
    ) {
        for snapshot in self.0.iter_mut().filter(|snapshot| is_replaced(snapshot.since)) {
            snapshot.since = release;
        }
    }

    pub(super) fn originals(&self) -> impl DoubleEndedIterator<Item = &Original> {
        self.0.iter().flat_map(|snapshot| &snapshot.originals)
    }

    pub(super) fn originals_mut(&mut self) -> impl Iterator<Item = &mut Original> {
        self.0.iter_mut().flat_map(|snapshot| &mut snapshot.originals)
    }
}

fn add_to(originals: &mut Vec<Original>, later: Original, is_repair: bool) {
    let is_known = originals.iter_mut().any(|own| own.follow(&later, is_repair));
    if !is_known && !is_repair {
        originals.push(later);
    }
}
