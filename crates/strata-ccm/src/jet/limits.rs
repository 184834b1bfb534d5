//! Rendering limits and their enforcement.

use super::error::{Error, ErrorKind, Location, Result};

/// Limits for one rendering. Exceeding one is an error that `try` does not catch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of steps. Each statement, operation, copied or compared element, and 64
    /// bytes of produced string costs one step.
    pub steps: u64,
    /// The maximum size of the output and of any intermediate string, in bytes.
    pub output: usize,
    /// The maximum nesting depth at run time, including blocks that yield blocks.
    pub depth: u32,
}

impl Default for Limits {
    // A level uses about 1 KiB of stack in a debug build, and `template` calls multiply the depth.
    // The total must fit a 2 MiB thread stack.
    fn default() -> Self {
        Self { steps: 10_000_000, output: 64 << 20, depth: 150 }
    }
}

/// The maximum nesting of actions, parentheses, arguments and conditions in the source. Deeper
/// nesting is an error.
pub const MAX_NESTING: u32 = 150;

const BYTES_PER_STEP: usize = 64;

#[derive(Debug)]
pub(super) struct Budget {
    pub(super) limits: Limits,
    steps: u64,
    depth: u32,
    /// The location to report if a limit is exceeded.
    pub(super) here: Location,
}

impl Budget {
    pub(super) const fn new(limits: Limits) -> Self {
        Self { limits, steps: 0, depth: 0, here: Location { start: 0, end: 0 } }
    }

    pub(super) fn spend(&mut self, steps: usize) -> Result<()> {
        self.steps = self.steps.saturating_add(steps as u64);
        if self.steps <= self.limits.steps {
            return Ok(());
        }
        let message = format!("the template takes more than {} steps", self.limits.steps);
        Err(Error::new(ErrorKind::Steps, self.here, message)
            .hint("check for infinite recursion in a block, or a very long loop"))
    }

    /// Charges for a new string, which must fit the output limit.
    pub(super) fn make_text(&mut self, bytes: usize) -> Result<()> {
        if bytes > self.limits.output {
            return Err(self.too_large());
        }
        self.spend(bytes / BYTES_PER_STEP)
    }

    pub(super) fn too_large(&self) -> Error {
        let message =
            format!("the template produces a string longer than {} bytes", self.limits.output);
        Error::new(ErrorKind::OutputSize, self.here, message)
            .hint("check for a string that doubles in a loop, or split the template")
    }

    pub(super) fn enter(&mut self) -> Result<()> {
        if self.depth == self.limits.depth {
            let message = format!("rendering is nested more than {} levels deep", self.depth);
            return Err(Error::new(ErrorKind::Depth, self.here, message)
                .hint("check for infinite recursion in a block"));
        }
        self.depth += 1;
        Ok(())
    }

    pub(super) const fn leave(&mut self) {
        self.depth -= 1;
    }

    pub(super) const fn depth(&self) -> u32 {
        self.depth
    }

    pub(super) const fn return_to(&mut self, depth: u32) {
        self.depth = depth;
    }
}
