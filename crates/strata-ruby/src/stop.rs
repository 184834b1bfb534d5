//! The ways in which evaluation ends without a value.

use strata_value::Origin;

use crate::syntax::Jump;
use crate::{Data, Value};

/// The result of running Ruby.
pub type Result<T = Value> = std::result::Result<T, Stop>;

/// Why Ruby has not returned a value. `rescue` sees only the first.
pub enum Stop {
    /// An exception.
    Raise(Value),
    /// Strata cannot know how the code goes on.
    Opaque(Box<Obstacle>),
    /// The name of one of the [`limits`](crate::limits), and where the code has passed it.
    Limit(&'static str, Origin),
    /// A `break` or the like on its way. If it leaves the outermost call, the result is unknown.
    Leap(Box<Leap>),
    /// The host has a reason of its own, which it keeps.
    Host,
}

/// Something that makes a result opaque.
#[derive(Clone)]
pub struct Obstacle {
    /// What it is.
    pub cause: Cause,
    /// Where the code has met it.
    pub place: Origin,
}

/// The kinds of [`Obstacle`]. A string names a construct, such as `` `File.read` ``, and never a value.
#[derive(Clone)]
pub enum Cause {
    /// The code has looked into this opaque value of the host.
    Input(Data),
    /// It needs files, the clock, a command, the network or a gem.
    Outside(String),
    /// Strata does not have it.
    Unsupported(String),
}

/// A transfer of control, with its value.
pub struct Leap {
    pub(crate) target: Target,
    pub(crate) value: Value,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Target {
    /// The nearest loop, block or method that takes this jump.
    Nearest(Jump),
    /// One call that is still running. See `Ruby::label`.
    Label(u64),
}

impl Target {
    pub(crate) fn leap(self, value: Value) -> Stop {
        Stop::Leap(Box::new(Leap { target: self, value }))
    }

    /// Turns a leap to this target into its value.
    pub(crate) fn land(self, result: Result) -> Result {
        match result {
            Err(Stop::Leap(leap)) if leap.target == self => Ok(leap.value),
            other => other,
        }
    }
}
