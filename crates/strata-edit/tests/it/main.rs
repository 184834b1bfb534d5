//! Integration tests.

#[cfg(feature = "convert")]
mod convert;
#[cfg(feature = "convert")]
mod edit;
mod format;
#[cfg(feature = "select")]
mod select;
