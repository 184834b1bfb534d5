//! The layers of Hiera. The levels of other kinds count as those of the environment.

use std::fmt;

/// A layer: one `hiera.yaml` and its data.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Layer {
    /// The global layer, which has the highest priority.
    Global,
    /// The environment layer, between the global layer and modules.
    Environment,
    /// A module's layer, searched only for keys in the module's namespace.
    Module(String),
}

impl Layer {
    /// Whether this is a module.
    pub const fn is_module(&self) -> bool {
        matches!(self, Self::Module(_))
    }
}

impl fmt::Display for Layer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Global => f.write_str("the global layer"),
            Self::Environment => f.write_str("the environment"),
            Self::Module(name) => write!(f, "the module `{name}`"),
        }
    }
}
