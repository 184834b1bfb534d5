//! HCL for Rust programs.
//!
// The examples in the README need the default features.
#![cfg_attr(all(feature = "serde", feature = "functions"), doc = include_str!("../README.md"))]

#[cfg(feature = "eval")]
mod evaluate;
mod file;
#[cfg(feature = "serde")]
mod serde;

pub use strata_diagnostics::{self as diagnostics, Report as Error};
#[cfg(feature = "convert")]
pub use strata_edit::convert;
pub use strata_edit::{edit, format};
#[cfg(feature = "serde")]
pub use strata_eval::serde::{Block, Sensitive, Verbatim};
#[cfg(feature = "eval")]
pub use strata_eval::{self as eval, Scope};
pub use strata_syntax::{self as syntax, ast};
#[cfg(any(feature = "eval", feature = "convert"))]
pub use strata_value::{self as value, Value};

#[cfg(feature = "eval")]
pub use self::evaluate::{evaluate, evaluate_template, scope};
pub use self::file::{File, format, parse};
#[cfg(feature = "serde")]
pub use self::serde::{from_json, from_str, from_value, to_string, to_value};

/// A result whose error defaults to [`Error`].
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// The file name in errors for source that has none.
const UNNAMED: &str = "<input>";
