//! The log of merge decisions.

use strata_value::{Origin, Path, Step};

/// One merge decision. It holds origins, never values.
///
/// A value that only one layer has needs no decision and is not logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// A higher value overrode a lower one.
    Shadowed {
        /// The origin of the winning value.
        kept: Origin,
        /// The origin of the discarded value.
        lost: Origin,
    },
    /// Like `Shadowed`, for values of different kinds, such as a list over a map.
    Replaced {
        /// The origin of the winning value.
        kept: Origin,
        /// The origin of the discarded value.
        lost: Origin,
    },
    /// A higher null or empty map had no effect in a deep merge.
    Ignored {
        /// The origin of the lower value, which is kept.
        kept: Origin,
        /// The origin of the higher value, which changed nothing.
        lost: Origin,
    },
    /// Two collections were merged. Decisions about their contents have this path or a longer one.
    Merged {
        /// The origin of the higher collection.
        high: Origin,
        /// The origin of the lower collection.
        low: Origin,
    },
    /// An element was already present in the same list or a lower one.
    Duplicate {
        /// The origin of the element that was kept.
        kept: Origin,
        /// The origin of the element that was dropped.
        lost: Origin,
    },
    /// A knockout marker removed an element of the list at this path. If the marker is itself the
    /// value at this path, it replaced the lower value with an empty string.
    KnockedOut {
        /// The origin of the marker.
        by: Origin,
        /// The origin of the removed value, or of the marker if there was none.
        lost: Origin,
    },
    /// A knockout marker in a list matched nothing.
    Idle {
        /// The origin of the marker.
        by: Origin,
    },
    /// A removal deleted the value at this path. Each removed leaf is logged separately.
    Removed {
        /// The origin of the removal.
        by: Origin,
        /// The origin of the removed value.
        lost: Origin,
    },
}

/// A receiver of merge decisions.
///
/// Paths are relative to the merged value. Decisions arrive as they are made, higher layers first
/// for any one path. A path is reported once for each pair of values merged there.
pub trait Log {
    /// Whether logging is enabled. If not, the merge builds no paths or decisions.
    const ON: bool;
    /// Records a decision about the value at a path.
    fn decide(&mut self, path: &[Step], decision: Decision);
}

/// A log that discards everything at no cost.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoLog;

impl Log for NoLog {
    const ON: bool = false;
    fn decide(&mut self, _: &[Step], _: Decision) {}
}

impl<L: Log> Log for &mut L {
    const ON: bool = L::ON;
    fn decide(&mut self, path: &[Step], decision: Decision) {
        L::decide(self, path, decision);
    }
}

/// A log that keeps all decisions in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DecisionLog(Vec<(Path, Decision)>);

impl DecisionLog {
    /// Creates an empty log.
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Iterates over the decisions and their paths.
    pub fn iter(&self) -> std::slice::Iter<'_, (Path, Decision)> {
        self.0.iter()
    }
}

impl Log for DecisionLog {
    const ON: bool = true;
    fn decide(&mut self, path: &[Step], decision: Decision) {
        self.0.push((path.iter().copied().collect(), decision));
    }
}

impl<'a> IntoIterator for &'a DecisionLog {
    type Item = &'a (Path, Decision);
    type IntoIter = std::slice::Iter<'a, (Path, Decision)>;
    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

/// A log that tracks the current path.
pub(crate) struct Journal<'l, L> {
    log: &'l mut L,
    path: Vec<Step>,
}

impl<'l, L: Log> Journal<'l, L> {
    pub(crate) fn new(log: &'l mut L) -> Self {
        Self { log, path: Vec::new() }
    }

    pub(crate) fn enter(&mut self, step: Step) {
        if L::ON {
            self.path.push(step);
        }
    }

    pub(crate) fn leave(&mut self) {
        if L::ON {
            self.path.pop();
        }
    }

    pub(crate) fn record(&mut self, decision: impl FnOnce() -> Decision) {
        if L::ON {
            self.log.decide(&self.path, decision());
        }
    }
}
