//! Puppet's data types, which `convert_to` and [`Query::value_type`](strata_lookup::Query::value_type) use.
//!
//! They live in [`strata_puppet_types`].

pub(crate) use strata_puppet_types::nearest;
pub use strata_puppet_types::{
    Aliases, BadPattern, ConvertError, Field, MAX_DEPTH, MAX_PROBLEMS, Mismatch, PathStep, Pattern,
    Problem, Range, Type, TypeError, UNKNOWN, Verdict, Version, VersionRange, assert, convert,
    parse,
};
