//! The merged result of a host's first few layers.
//!
//! Hosts that select the same files up to some layer share the result up to that layer. Hosts that
//! select the same files throughout share their final values. A variable is completed once for all
//! prefixes that leave it unchanged.

use std::sync::{Arc, OnceLock};

use strata_merge::{Lists, Log, Strategy};
use strata_value::{Kind, Origin, Value};

use super::Resolved;
use super::layer::Content;
use super::schema::{Layer, Removal};
use crate::types::{Form, Mismatch};
use crate::{Failure, Variable};

pub(super) struct Prefix {
    /// Unique within a run.
    pub(super) id: u64,
    /// Indexed by variable.
    pub(super) slots: Vec<Option<Arc<Slot>>>,
    /// The approximate number of values not shared with another prefix.
    pub(super) weight: u64,
    /// The final values, computed for the first host whose layers end here.
    pub(super) resolved: OnceLock<Result<Arc<Resolved>, Failure>>,
}

/// A variable's merged value, shared between prefixes until a layer changes it.
pub(super) struct Slot {
    pub(super) data: Value,
    /// Whether any encrypted layer so far has set any part of the variable.
    pub(super) is_secret: bool,
    complete: OnceLock<Result<Value, Vec<Mismatch>>>,
}

pub(super) struct NothingToRemove<'l> {
    pub(super) removal: &'l Removal,
}

impl Prefix {
    pub(super) fn start(variables: usize) -> Self {
        Self { id: 0, slots: vec![None; variables], weight: 0, resolved: OnceLock::new() }
    }

    /// Applies a layer: first its removals, then its values.
    pub(super) fn above<'l>(
        &self,
        id: u64,
        layer: &'l Layer,
        content: &Content,
        deep: &[bool],
        log: &mut impl RemovalLog,
    ) -> Result<Self, NothingToRemove<'l>> {
        let mut slots = self.slots.clone();
        for removal in &layer.removals {
            let below = slots[removal.variable].take().ok_or(NothingToRemove { removal })?;
            let mut log = log.of(removal);
            let data = strata_merge::remove(&below.data, &removal.path, Origin::NONE, &mut log)
                .map_err(|_| NothingToRemove { removal })?;
            slots[removal.variable] = Some(Arc::new(Slot::new(data, below.is_secret)));
        }
        let mut weight = slots.len() as u64 / 4 + 16;
        for (at, value) in &content.values {
            let below = slots[*at].take();
            let is_secret = content.is_secret || below.as_ref().is_some_and(|slot| slot.is_secret);
            let data = match below {
                Some(below) if deep[*at] => merged(value, &below.data),
                _ => value.clone(),
            };
            // Count both the raw and the completed value.
            weight += 2 * count(&data);
            slots[*at] = Some(Arc::new(Slot::new(data, is_secret)));
        }
        Ok(Self { id, slots, weight, resolved: OnceLock::new() })
    }
}

impl Slot {
    fn new(data: Value, is_secret: bool) -> Self {
        Self { data, is_secret, complete: OnceLock::new() }
    }

    /// Completes the value. This can fail only for deep-merged variables; the others were checked
    /// in full.
    pub(super) fn complete(
        &self,
        variable: &Variable,
        deep: bool,
    ) -> &Result<Value, Vec<Mismatch>> {
        self.complete.get_or_init(|| {
            if deep {
                variable.complete(&self.data, Form::Data)
            } else {
                Ok(variable.completed(&self.data))
            }
        })
    }
}

pub(super) trait RemovalLog {
    fn of<'a>(&'a mut self, removal: &'a Removal) -> impl Log + 'a;
}

pub(super) struct NoRemovalLog;

impl RemovalLog for NoRemovalLog {
    fn of<'a>(&'a mut self, _: &'a Removal) -> impl Log + 'a {
        strata_merge::NoLog
    }
}

fn merged(high: &Value, low: &Value) -> Value {
    let layers = [high.clone(), low.clone()];
    let overlay = Strategy::Overlay(Lists::Replace);
    strata_merge::merge(&overlay, &layers, &mut strata_merge::NoLog)
        .expect("overlays accept any value, and inputs stay within the merge's depth limit")
        .expect("there are two layers")
}

fn count(value: &Value) -> u64 {
    match value.kind() {
        Kind::List(seq) => seq.iter().map(count).sum::<u64>() + 1,
        Kind::Map(map) => map.iter().map(|entry| count(&entry.value)).sum::<u64>() + 1,
        _ => 1,
    }
}
