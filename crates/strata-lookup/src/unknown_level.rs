//! [`UnknownLevel`]: a level that may have any key.

use strata_diagnostics::{Code, Diagnostic, shell};
use strata_value::Origin;

use crate::Layer;

/// A level whose data is unknown because Strata cannot run its function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownLevel {
    /// The layer that contains the level.
    pub layer: Layer,
    /// The name of the level.
    pub name: String,
    /// The name of the function.
    pub function: String,
    /// The location of the function name in `hiera.yaml`.
    pub origin: Origin,
    /// An error, if the function name looks like a typo.
    pub mistake: Option<Diagnostic>,
}

impl UnknownLevel {
    /// The diagnostic code for unknown levels.
    pub const CODE: Code = "hiera-unknown-level";

    /// Returns the shell-quoted `strata lookup` option that treats this level as empty.
    pub fn flag(&self) -> String {
        Self::flag_for(&self.name)
    }

    /// Returns that option for the level with this name.
    pub fn flag_for(name: &str) -> String {
        format!("--assume-missing {}", shell::word(name))
    }
}
