//! The state of a run: objects, their traces, and the budget.
//!
//! Objects live in one arena until the run ends, and a [`Value`] is a copyable handle. So cycles leak
//! nothing, no drop recurses, and the budget of steps also bounds the memory.
//!
//! Only this module can see into a value. Methods read through [`Ruby::view`] and its typed forms, which
//! [record the read](trace) and stop at an opaque value. No method can therefore forget a mark.

mod arrays;
mod characters;
mod digest;
mod hashes;
mod heap;
mod objects;
mod slices;
mod strings;
mod text;
mod trace;
mod value;
mod visits;

use std::cell::{Cell, RefCell};

use strata_value::Origin;

pub use arrays::Items;
pub(crate) use digest::Digest;
pub use hashes::Table;
pub use heap::View;
pub use objects::Native;
pub(crate) use slices::Source;
pub use strings::Piece;
pub use text::{Encoding, Str, Text};
pub(crate) use trace::Trace;
pub(crate) use value::Id;
pub use value::{Type, Value};
pub(crate) use visits::Visit;

use crate::classes::Definitions;
use crate::core::regexp::Patterns;
use crate::eval::State;
use crate::limits::{MAX_NESTING, MAX_STEPS};
use crate::stop::Target;
use crate::{Builtin, Cause, Obstacle, Result, Stop};

/// The release of Ruby to follow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// Ruby 3.1
    #[default]
    Ruby31,
    /// Ruby 3.2
    Ruby32,
}

/// The settings of a run.
#[derive(Clone, Default)]
pub struct Options {
    /// The release to follow.
    pub version: Version,
    /// Whether values keep their origins.
    pub explains: bool,
    /// The host's classes and modules.
    pub classes: &'static [&'static Builtin],
    /// Returns the part of an opaque value that says whether it equals another. By default, that is all of it.
    pub identity: Option<fn(&crate::Data) -> crate::Data>,
}

/// One run of Ruby, which may span many files and calls. Making one allocates nothing.
#[derive(Default)]
pub struct Ruby {
    pub(crate) options: Options,
    pub(crate) definitions: RefCell<Definitions>,
    pub(crate) state: State,
    pub(crate) patterns: Patterns,
    /// The last call that has begun.
    pub(crate) place: Cell<Origin>,
    pub(crate) has_compared_objects: Cell<bool>,
    /// How many HMACs it has computed.
    pub(crate) hmacs: Cell<u32>,
    heap: RefCell<heap::Heap>,
    absent_key: RefCell<Option<hashes::AbsentKey>>,
    traces: trace::Traces,
    pins: digest::Pins,
    visits: RefCell<hashbrown::HashSet<(Visit, Option<u32>)>>,
    steps: Cell<u64>,
    depth: Cell<u32>,
    labels: Cell<u64>,
}

impl Ruby {
    /// Starts a run.
    pub fn new(options: Options) -> Self {
        Self { options, ..Self::default() }
    }

    /// The place of the running call.
    pub fn place(&self) -> Origin {
        self.place.get()
    }

    /// Stops because Strata lacks a construct. Its name must not have any of the code's data.
    pub fn unsupported(&self, construct: impl Into<String>) -> Stop {
        self.obstacle(Cause::Unsupported(construct.into()))
    }

    /// Like [`Self::unsupported`], for a construct that needs the outside.
    pub fn outside(&self, construct: impl Into<String>) -> Stop {
        self.obstacle(Cause::Outside(construct.into()))
    }

    /// Stops at the running call.
    #[cold]
    pub fn obstacle(&self, cause: Cause) -> Stop {
        Stop::Opaque(Box::new(Obstacle { cause, place: self.place() }))
    }

    #[cold]
    pub(crate) fn limit(&self, name: &'static str) -> Stop {
        Stop::Limit(name, self.place())
    }

    /// Pays for work. Making a value pays for its size, but reading one is free, so a method pays for its own loops.
    #[inline]
    pub fn spend(&self, steps: usize) -> Result<()> {
        self.charge(steps);
        if self.steps.get() > MAX_STEPS { Err(self.limit("MAX_STEPS")) } else { Ok(()) }
    }

    /// Like [`Self::spend`], but leaves the check to the next step.
    #[inline]
    fn charge(&self, steps: usize) {
        self.steps.set(self.steps.get().saturating_add(steps as u64));
    }

    /// Goes one level deeper, for a step. Every recursion must pass through here, because a value may contain itself.
    #[inline]
    pub fn nested<T>(&self, run: impl FnOnce() -> Result<T>) -> Result<T> {
        self.spend(1)?;
        let depth = self.depth.get();
        if depth >= MAX_NESTING {
            return Err(self.limit("MAX_NESTING"));
        }
        self.depth.set(depth + 1);
        let result = if depth % 32 == 31 { with_stack(run) } else { run() };
        self.depth.set(depth);
        result
    }

    /// Runs code of the host that needs up to 8 MiB of stack, which deeply nested Ruby may have used.
    pub fn with_large_stack<T>(&self, run: impl FnOnce() -> T) -> T {
        #[cfg(not(target_family = "wasm"))]
        if self.depth.get() > 64 {
            return stacker::maybe_grow(8 << 20, 32 << 20, run);
        }
        run()
    }

    /// Whether no code is running.
    pub(crate) fn is_idle(&self) -> bool {
        self.depth.get() == 0
    }

    /// Returns a new target, with which a block can end the method that calls it.
    pub(crate) fn label(&self) -> Target {
        Target::Label(self.labels.replace(self.labels.get() + 1))
    }
}

/// Makes sure of the stack for 32 more levels, so that the limit does not depend on the caller's thread.
#[inline(never)]
fn with_stack<T>(run: impl FnOnce() -> T) -> T {
    #[cfg(not(target_family = "wasm"))]
    return stacker::maybe_grow(1 << 20, 32 << 20, run);
    #[cfg(target_family = "wasm")]
    run()
}
