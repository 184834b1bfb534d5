//! Resource limits.

use strata_value::Value;

const BYTES_PER_STEP: usize = 64;

/// The limits of a single evaluation.
pub mod limits {
    /// The maximum number of steps. A step evaluates one node, visits one element or reads 64 bytes
    /// of a string. More are an error.
    pub const MAX_STEPS: u64 = 10_000_000;

    /// The maximum number of list and map elements created, including intermediate results. More
    /// are an error.
    pub const MAX_ELEMENTS: usize = 1_000_000;

    /// The maximum number of string bytes created, including intermediate results. More are an
    /// error.
    pub const MAX_TEXT: usize = 64 << 20;

    /// The maximum nesting depth of the lists and maps created. Deeper ones are an error.
    pub const MAX_VALUE_DEPTH: u32 = 500;
}

/// The remaining allowance under each limit.
#[derive(Debug)]
pub(crate) struct Budget {
    steps: u64,
    elements: usize,
    text: usize,
}

impl Budget {
    pub(crate) const fn new() -> Self {
        Self { steps: limits::MAX_STEPS, elements: limits::MAX_ELEMENTS, text: limits::MAX_TEXT }
    }

    #[inline]
    pub(crate) fn step(&mut self) -> Result<(), String> {
        self.steps(1)
    }

    #[inline]
    pub(crate) fn steps(&mut self, count: usize) -> Result<(), String> {
        match self.steps.checked_sub(count as u64) {
            Some(left) => {
                self.steps = left;
                Ok(())
            }
            None => Err(exceeded(limits::MAX_STEPS, "steps")),
        }
    }

    /// Charges for scanning a string.
    pub(crate) fn read(&mut self, bytes: usize) -> Result<(), String> {
        self.steps(bytes / BYTES_PER_STEP)
    }

    /// Charges for scanning a value if it is a string. The next step reports an exceeded limit,
    /// which keeps recursive frames small.
    #[inline]
    pub(crate) fn charge_string(&mut self, value: &Value) {
        let bytes = value.as_str().map_or(0, str::len);
        self.steps = self.steps.saturating_sub((bytes / BYTES_PER_STEP) as u64);
    }

    pub(crate) fn elements(&mut self, count: usize) -> Result<(), String> {
        self.steps(count)?;
        match self.elements.checked_sub(count) {
            Some(left) => {
                self.elements = left;
                Ok(())
            }
            None => Err(exceeded(limits::MAX_ELEMENTS as u64, "elements in arrays and maps")),
        }
    }

    pub(crate) fn text(&mut self, bytes: usize) -> Result<(), String> {
        match self.text.checked_sub(bytes) {
            Some(left) => {
                self.text = left;
                Ok(())
            }
            None => Err(exceeded(limits::MAX_TEXT as u64, "bytes of string data")),
        }
    }
}

#[cold]
fn exceeded(limit: u64, what: &str) -> String {
    format!("the expression exceeds the limit of {limit} {what}")
}
