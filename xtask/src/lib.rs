//! Development tasks that compare Strata with the reference implementations, and package it.

#[cfg(unix)]
pub mod compare;
#[cfg(unix)]
pub mod conformance;
pub mod dist;
pub mod guard;

/// Compiles and runs the examples in the library manual.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct LibraryManual;
