//! Keeps an evaluation within its [limits](crate::limits).

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_value::{Kind, Value};

use super::Evaluator;
use super::stop::{Outcome, Stop};
use crate::limits::{MAX_ELEMENTS, MAX_KEPT_BYTES, MAX_NESTING, MAX_STEPS, MAX_STRING_BYTES};
use crate::value::content;

/// Reading or writing so much text counts as one step.
pub(super) const BYTES_OF_A_STEP: usize = 64;

impl Evaluator<'_> {
    /// Leaves only some of the steps that a catalog may take.
    pub(crate) const fn limit_steps(&mut self, steps: u64) {
        self.steps = MAX_STEPS - steps;
    }

    #[inline]
    pub(crate) fn spend(&mut self, steps: usize, span: Span) -> Outcome<()> {
        self.steps = self.steps.saturating_add(steps as u64);
        if self.steps > MAX_STEPS {
            return Err(too_many_steps(span));
        }
        Ok(())
    }

    /// Pays for an operation that may read all of a value.
    #[inline]
    pub(crate) fn spend_on(&mut self, value: &Value, span: Span) -> Outcome<()> {
        match content(value) {
            Kind::String(text) => self.spend(text.len() / BYTES_OF_A_STEP, span),
            _ => self.spend(value.content_len() as usize / 16, span),
        }
    }

    #[inline]
    pub(crate) fn nested<T>(
        &mut self,
        span: Span,
        run: impl FnOnce(&mut Self) -> Outcome<T>,
    ) -> Outcome<T> {
        if self.nesting == MAX_NESTING {
            return Err(too_deep(span));
        }
        self.nesting += 1;
        let result = run(self);
        self.nesting -= 1;
        result
    }
}

/// Adds up the memory of values that stay alive. The limit on steps alone would let them take several gigabytes.
#[derive(Default)]
pub(crate) struct KeptValues {
    bytes: u64,
    /// A value that many resources share counts once.
    addresses: HashSet<usize>,
}

impl KeptValues {
    #[inline]
    pub(crate) fn add(&mut self, value: &Value, span: Span) -> Outcome<()> {
        /// The limit on steps is enough for smaller values.
        const LARGE: u64 = 1024;
        const BYTES_OF_AN_ELEMENT: u64 = 32;
        let address = match content(value) {
            Kind::String(text) if text.len() as u64 >= LARGE => text.as_ptr().addr(),
            Kind::List(list) => list.as_ptr().addr(),
            Kind::Map(map) => map.entries().as_ptr().addr(),
            _ => return Ok(()),
        };
        let bytes = u64::from(value.content_len()) * BYTES_OF_AN_ELEMENT + value.text_len();
        if bytes >= LARGE && self.addresses.insert(address) {
            self.bytes += bytes;
        }
        if self.bytes > MAX_KEPT_BYTES {
            let message = format!("the values take more than {} MiB", MAX_KEPT_BYTES >> 20);
            return Err(Stop::limit(span, message));
        }
        Ok(())
    }
}

#[cold]
fn too_many_steps(span: Span) -> Stop {
    Stop::limit(span, format!("the catalog takes more than {MAX_STEPS} steps"))
}

#[cold]
fn too_deep(span: Span) -> Stop {
    Stop::limit(span, format!("evaluation is nested more than {MAX_NESTING} levels deep"))
}

/// Refuses a new value that is too large.
pub(crate) fn bounded(value: Value, span: Span) -> Outcome<Value> {
    if let Kind::String(text) = content(&value) {
        check_length(text.len(), span)?;
    } else if value.depth() > Value::MAX_DEPTH {
        return Err(Stop::limit(
            span,
            format!("a value is nested more than {} levels deep", Value::MAX_DEPTH),
        ));
    }
    check_count(value.content_len() as usize, span)?;
    Ok(value)
}

pub(crate) fn check_length(bytes: usize, span: Span) -> Outcome<()> {
    if bytes > MAX_STRING_BYTES {
        return Err(Stop::limit(span, format!("a string is longer than {MAX_STRING_BYTES} bytes")));
    }
    Ok(())
}

pub(crate) fn check_count(elements: usize, span: Span) -> Outcome<()> {
    if elements > MAX_ELEMENTS as usize {
        return Err(Stop::limit(span, format!("a value has more than {MAX_ELEMENTS} elements")));
    }
    Ok(())
}
