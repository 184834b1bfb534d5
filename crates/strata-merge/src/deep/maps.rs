//! Maps in a deep merge.

use strata_value::{Entry, Kind, Map, Step, Value};

use super::{Aliasing, Deep, check_depth};
use crate::error::MergeError;
use crate::join::{Join, Pick, same_kind_of_map};
use crate::log::{Decision, Log};
use crate::overlay::replaced;

impl<L: Log> Deep<'_, '_, L> {
    pub(super) fn join_maps(
        &mut self,
        (high, h): (&Value, &Map),
        (low, l): (&Value, &Map),
        depth: u32,
    ) -> Result<Pick, MergeError> {
        check_depth(high, depth)?;
        if h.is_empty() {
            self.record_ignored(high, low);
            return Ok(Pick::Low);
        }
        self.journal.record(|| Decision::Merged { high: high.origin(), low: low.origin() });
        let mut join = Join::new(h, l);
        for entry in h {
            let step = Step::Key(entry.key);
            self.journal.enter(step);
            if let Some(at) = join.position() {
                let below = &l.entries()[at].value;
                let pick = self.join_entry(&entry.value, below, depth + 1);
                join.meet(at, pick.map_err(|e| e.below(step))?);
            } else {
                let changed = self.self_merge(&entry.value, Aliasing::Copied, depth + 1);
                join.add(changed.map_err(|e| e.below(step))?);
            }
            self.journal.leave();
        }
        Ok(join.finish().into_pick(high))
    }

    /// Like [`Deep::join`], but a lower null or `false` counts as missing. Even null replaces it,
    /// and the higher value is treated as a new key's.
    pub(super) fn join_entry(
        &mut self,
        high: &Value,
        low: &Value,
        depth: u32,
    ) -> Result<Pick, MergeError> {
        if matches!(low.kind(), Kind::Null | Kind::Bool(false)) {
            self.journal.record(|| replaced(high, low));
            return Ok(Pick::or_high(self.self_merge(high, Aliasing::Copied, depth)?));
        }
        self.join(high, low, depth)
    }

    /// A non-empty map replaces any other kind of value.
    ///
    /// The gem replaces the value when it reaches the first key, then finds the map itself below
    /// for the remaining keys. Every value but the first is therefore merged with itself.
    pub(super) fn put_map_over(
        &mut self,
        (high, h): (&Value, &Map),
        low: &Value,
        depth: u32,
    ) -> Result<Pick, MergeError> {
        if h.is_empty() {
            self.record_ignored(high, low);
            return Ok(Pick::Low);
        }
        self.journal.record(|| replaced(high, low));
        Ok(Pick::or_high(self.self_merge_map(high, h, 1, depth)?))
    }

    /// Merges each value with itself, except the first `skip`.
    pub(super) fn self_merge_map(
        &mut self,
        value: &Value,
        map: &Map,
        skip: usize,
        depth: u32,
    ) -> Result<Option<Value>, MergeError> {
        check_depth(value, depth)?;
        let mut entries: Option<Vec<Entry>> = None;
        for (at, entry) in map.iter().enumerate().skip(skip) {
            let step = Step::Key(entry.key);
            self.journal.enter(step);
            let changed = self.self_merge(&entry.value, Aliasing::Shared, depth + 1);
            self.journal.leave();
            if let Some(changed) = changed.map_err(|e| e.below(step))? {
                entries.get_or_insert_with(|| map.entries().to_vec())[at].value = changed;
            }
        }
        Ok(entries.map(|entries| same_kind_of_map(value, Map::new(entries))))
    }
}
