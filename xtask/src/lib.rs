//! Development tasks that compare Strata with the reference implementations.

pub mod compare;
pub mod conformance;
pub mod guard;

/// Compiles and runs the examples in the library manual.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct LibraryManual;
