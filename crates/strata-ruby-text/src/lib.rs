//! Ruby's rules for text, which Hiera, Puppet's functions and the interpreter for Ruby share.
//!
//! This crate serves the other crates of Strata. Items that they do not re-export may change with any release.

pub mod case;
pub mod format;
mod inspect;
pub mod matches;
mod pattern;
mod selector;
pub mod trim;

pub use inspect::{
    dump, inspect_binary, inspect_broken, inspect_symbol, is_printable, ruby_float, ruby_inspect,
};
pub use pattern::{BadPattern, Fidelity, Groups, Pattern, Search};
pub use pattern::{Need, Sieve};
pub use selector::{Selector, squeeze};
