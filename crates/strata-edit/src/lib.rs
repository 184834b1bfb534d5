//! Format, edit and convert HCL source.
//!
//! The default feature `convert` adds everything that needs `strata-value`: the `convert` module
//! and `edit::Expr::Value`. Formatting and editing work without it. The feature `select` adds the
//! module of that name, which also reads YAML.

#[cfg(feature = "convert")]
pub mod convert;
pub mod edit;
pub mod format;
mod quote;
#[cfg(feature = "select")]
pub mod select;
