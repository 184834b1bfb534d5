//! Resource limits for paths. Passing one is an error.

use std::cell::Cell;
use std::fmt;

use strata_value::Marks;

/// The maximum length of a path, in bytes.
pub const MAX_PATH: usize = 1 << 16;

/// The maximum nesting depth of steps, queries, multipaths and the data that a modifier traverses.
pub const MAX_DEPTH: usize = 256;

/// The maximum number of bytes that a path may read or produce. Each visited element counts as 32
/// bytes.
///
/// No real document comes close. The limit stops paths like `[@this,@this]|[@this,@this]|…`, which
/// double their result at every step.
pub const MAX_WORK: usize = 1 << 28;

/// The approximate size of one collection element, in bytes.
const MEMBER: usize = 32;

/// The limit that a path exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The path is longer than [`MAX_PATH`].
    Length,
    /// The path or its data is nested deeper than [`MAX_DEPTH`].
    Depth,
    /// The search needs more than [`MAX_WORK`].
    Work,
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Length => write!(f, "the path is longer than {MAX_PATH} bytes; shorten it"),
            Self::Depth => write!(
                f,
                "the path or its data is nested more than {MAX_DEPTH} levels deep; narrow the path"
            ),
            Self::Work => {
                write!(f, "the path reads or produces more than {MAX_WORK} bytes; narrow the path")
            }
        }
    }
}

impl std::error::Error for Limit {}

/// The resources that one search has used, and the marks of the values it has inspected.
#[derive(Default)]
pub(super) struct Budget {
    work: Cell<usize>,
    depth: Cell<usize>,
    marks: Cell<Marks>,
}

impl Budget {
    pub(super) fn spend_members(&self, members: usize) -> Result<(), Limit> {
        self.spend(members.saturating_mul(MEMBER))
    }

    pub(super) fn spend(&self, work: usize) -> Result<(), Limit> {
        let all = self.work.get().saturating_add(work);
        self.work.set(all);
        if all > MAX_WORK { Err(Limit::Work) } else { Ok(()) }
    }

    pub(super) fn deeper<T>(&self, inner: impl FnOnce() -> Result<T, Limit>) -> Result<T, Limit> {
        let depth = self.depth.get();
        if depth >= MAX_DEPTH {
            return Err(Limit::Depth);
        }
        self.depth.set(depth + 1);
        let result = inner();
        self.depth.set(depth);
        result
    }

    /// Records the marks of an inspected value.
    pub(super) fn reveal(&self, marks: Marks) {
        self.marks.set(self.marks.get() | marks);
    }

    pub(super) const fn marks(&self) -> Marks {
        self.marks.get()
    }
}
