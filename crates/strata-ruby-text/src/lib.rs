//! Ruby's rules for text, which Hiera, Puppet's functions and the interpreter for Ruby share.
//!
//! This crate serves the other crates of Strata. Items that they do not re-export may change with any release.

pub mod format;
mod inspect;
mod pattern;

pub use inspect::{inspect_binary, inspect_symbol, ruby_float, ruby_inspect};
pub use pattern::{BadPattern, Groups, Pattern};
