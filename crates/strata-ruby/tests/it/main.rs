//! Compares the interpreter with real Ruby, and tests what Ruby cannot judge: limits, secrets and opaque values.

mod collections;
mod comparison;
mod laws;
mod libraries;
mod limits;
#[path = "../../examples/evaluate/outcome.rs"]
mod outcome;
mod pieces;
mod properties;
mod random;
mod syntax;
mod tools;
