//! Bounds the time, the memory and the stack of one evaluation. Beyond them, a value is unknown.

use std::cell::Cell;

use strata_value::Value;

use super::{Failure, Outcome};

/// A step is one expression, or one element that a filter visits.
const MAX_STEPS: u64 = 1_000_000;
/// Scanning or copying this many bytes costs as much as a step.
const BYTES_PER_STEP: u64 = 64;
/// Counts nested expressions, blocks and collections, also across variables.
const MAX_DEPTH: u32 = 160;
pub(super) const MAX_ELEMENTS: usize = 500_000;
pub(super) const MAX_BYTES: usize = 4 << 20;

#[derive(Default)]
pub(super) struct Budget {
    steps: Cell<u64>,
    depth: Cell<u32>,
    /// Counts the cycles and exceeded limits. A result that met one depends on where the evaluation began.
    interruptions: Cell<u64>,
}

/// Leaves a level of nesting when it is dropped.
pub(super) struct Nesting<'b>(&'b Cell<u32>);

impl Drop for Nesting<'_> {
    fn drop(&mut self) {
        self.0.set(self.0.get() - 1);
    }
}

impl Budget {
    pub(super) fn restart(&self) {
        self.steps.set(0);
    }

    pub(super) fn steps(&self) -> u64 {
        self.steps.get()
    }

    pub(super) fn interruptions(&self) -> u64 {
        self.interruptions.get()
    }

    pub(super) fn interrupt(&self, failure: Failure) -> Failure {
        self.interruptions.set(self.interruptions.get() + 1);
        failure
    }

    pub(super) fn spend(&self, steps: u64) -> Outcome<()> {
        self.steps.set(self.steps.get().saturating_add(steps));
        if self.steps.get() > MAX_STEPS {
            return Err(self.interrupt(Failure::Unknown("it takes too many steps".to_owned())));
        }
        Ok(())
    }

    /// Pays for one pass over a value.
    pub(super) fn spend_on(&self, value: &Value) -> Outcome<()> {
        check_size(value)?;
        self.spend(u64::from(value.content_len()) / 4 + value.text_len() / BYTES_PER_STEP)
    }

    pub(super) fn enter(&self) -> Outcome<Nesting<'_>> {
        self.spend(1)?;
        let too_deep = || self.interrupt(Failure::Unknown("it is nested too deeply".to_owned()));
        self.nest().ok_or_else(too_deep)
    }

    /// Like [`Self::enter`], also after the last step.
    pub(super) fn nest(&self) -> Option<Nesting<'_>> {
        (self.depth.get() < MAX_DEPTH).then(|| {
            self.depth.set(self.depth.get() + 1);
            Nesting(&self.depth)
        })
    }
}

pub(super) fn check_size(value: &Value) -> Outcome<()> {
    if value.depth() > Value::MAX_DEPTH
        || value.content_len() as usize > MAX_ELEMENTS
        || value.text_len() > MAX_BYTES as u64
    {
        return Err(too_large());
    }
    Ok(())
}

pub(super) fn too_large() -> Failure {
    Failure::Unknown("it is too large".to_owned())
}

/// Checks the size of a string before it is built from `count` parts.
pub(super) fn fits(count: usize, bytes_each: usize) -> Option<()> {
    (count.checked_mul(bytes_each)? <= MAX_BYTES).then_some(())
}
