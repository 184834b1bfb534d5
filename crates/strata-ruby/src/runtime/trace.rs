//! What a value was computed from: whether from a secret, and from which places.
//!
//! While a built-in method runs, the run collects the traces of all that it *reads*. Whatever leaves the
//! method gets them: its result, the arguments of its block, its error, and an object that it changes.
//!
//! ```ruby
//! [user, password].first    # reads only the array, so the result is not a secret
//! password.split(':')       # reads a secret, so the array is one
//! password.split(':').first # reads that array, so the element is one too
//! ```
//!
//! `true`, `false` and `nil` do not become secrets, and neither does the choice of a branch.

use std::cell::{Cell, RefCell};

use hashbrown::HashSet;
use strata_value::Origin;

use super::value::Repr;
use crate::{Result, Ruby, Value};

const SECRET: u32 = 1 << 31;

/// Nobody reads more origins of one value, and listing them must not take quadratic time.
const MAX_LISTED_STEPS: usize = 512;

/// The bit [`SECRET`], and the number of a [`Step`] from 1.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Trace(u32);

impl Trace {
    pub(crate) const NONE: Self = Self(0);

    pub(super) const fn secret(self) -> Self {
        Self(self.0 | SECRET)
    }

    pub(crate) const fn is_secret(self) -> bool {
        self.0 & SECRET != 0
    }

    pub(crate) const fn only_origins(self) -> Self {
        Self(self.0 & !SECRET)
    }
}

enum Step {
    Place(Origin),
    Both(u32, u32),
}

#[derive(Default)]
pub(super) struct Traces {
    steps: RefCell<Vec<Step>>,
    read: Cell<Trace>,
}

impl Ruby {
    /// Adds an origin to a value.
    #[inline]
    pub fn at(&self, value: Value, origin: Origin) -> Value {
        if !self.options.explains || origin == Origin::NONE {
            return value;
        }
        self.tainted(value, self.step(Step::Place(origin)))
    }

    /// Whether a value is a secret as a whole. Its elements and its [pieces](Self::pieces) have their own answers.
    pub fn is_secret(&self, value: Value) -> bool {
        value.trace.is_secret() || self.written_trace(value).is_secret()
    }

    /// Lists the origins of a value as a whole.
    pub fn origins(&self, value: Value) -> Vec<Origin> {
        self.origins_of(self.join(value.trace, self.written_trace(value)))
    }

    pub(super) fn origins_of(&self, trace: Trace) -> Vec<Origin> {
        let mut origins = Vec::new();
        if trace.only_origins() == Trace::NONE {
            return origins;
        }
        let steps = self.traces.steps.borrow();
        let mut seen = HashSet::new();
        let mut pending = vec![trace.only_origins().0];
        while let Some(number) = pending.pop()
            && seen.len() < MAX_LISTED_STEPS
        {
            if seen.insert(number) {
                match steps[number as usize - 1] {
                    Step::Place(origin) => origins.push(origin),
                    Step::Both(first, second) => pending.extend([second, first]),
                }
            }
        }
        origins
    }

    /// Gives the result all that `compute` reads, and keeps that from the running method.
    ///
    /// A method that writes a text uses this for each piece, so that a secret spoils only its own.
    #[inline]
    pub fn traced(&self, compute: impl FnOnce() -> Result) -> Result {
        let (result, read) = self.reading(compute);
        result.map(|value| self.tainted(value, read))
    }

    /// Keeps the reads of `run` and those of the running method apart, for a host that passes on marks itself.
    pub fn apart<T>(&self, run: impl FnOnce() -> T) -> T {
        self.reading(run).0
    }

    /// Runs a comparison. Its secrets count, but its origins do not: a sorted list does not explain each element with all others.
    pub(crate) fn comparing<T>(&self, compare: impl FnOnce() -> T) -> T {
        let (result, read) = self.reading(compare);
        self.note(Trace(read.0 & SECRET));
        result
    }

    /// Returns what `run` reads, and keeps that from the running method.
    #[inline]
    pub(crate) fn reading<T>(&self, run: impl FnOnce() -> T) -> (T, Trace) {
        let outer = self.traces.read.take();
        let result = run();
        (result, self.traces.read.replace(outer))
    }

    /// What the running method has read so far.
    #[inline]
    pub(crate) fn read_so_far(&self) -> Trace {
        self.traces.read.get()
    }

    /// Marks a value that leaves the running method in another way than the usual ones.
    #[inline]
    pub fn derived(&self, value: Value) -> Value {
        self.tainted(value, self.read_so_far())
    }

    #[inline]
    pub(crate) fn note(&self, trace: Trace) {
        self.traces.read.set(self.join(self.read_so_far(), trace));
    }

    #[inline]
    pub(crate) fn tainted(&self, value: Value, trace: Trace) -> Value {
        if trace == Trace::NONE {
            return value;
        }
        let is_answer = matches!(value.repr, Repr::Nil | Repr::Bool(_));
        let trace = if is_answer { trace.only_origins() } else { trace };
        Value { repr: value.repr, trace: self.join(value.trace, trace) }
    }

    #[inline]
    pub(crate) fn join(&self, one: Trace, other: Trace) -> Trace {
        let first = one.0 & !SECRET;
        let second = other.0 & !SECRET;
        if first == 0 || second == 0 || first == second {
            return Trace(one.0 | other.0);
        }
        Trace(self.step(Step::Both(first, second)).0 | (one.0 | other.0) & SECRET)
    }

    fn step(&self, step: Step) -> Trace {
        let mut steps = self.traces.steps.borrow_mut();
        steps.push(step);
        Trace(steps.len() as u32)
    }
}
