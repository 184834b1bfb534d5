//! Translates Go's [RE2 syntax](https://pkg.go.dev/regexp/syntax) for the `regex` crate.
//!
//! HCL and Expr both use this syntax. The module requires the `regexp` feature.

mod class;
mod group;
mod repeat;
mod translate;

use std::fmt;

pub use translate::{Translated, translate};

/// Why a pattern is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PatternError(String);

impl PatternError {
    /// Creates an error from a one-line message without a full stop.
    pub fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }
}

impl fmt::Display for PatternError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for PatternError {}
