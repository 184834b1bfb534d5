//! The variables that choose the files of a host.

use strata_value::Value;

use crate::Location;

/// A variable that chooses the files of a host.
#[derive(Debug)]
pub struct Variable {
    /// As a level writes it, such as `facts.role`.
    pub name: String,
    /// `None` if it is undefined or unknown.
    pub value: Option<Value>,
    pub source: Source,
}

/// Where a variable comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// The facts, the certificate or the name of the environment.
    Host,
    /// `--scope`.
    Given,
    Classifier,
    /// A line of the main manifest.
    Code(Option<Location>),
}
