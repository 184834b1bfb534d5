//! Puppet's data types, for Hiera and for the evaluator of Puppet code.
//!
//! [`parse()`] reads a type expression, [`assert()`] and [`Type::accepts`] check a value, and
//! [`convert()`] implements `convert_to`. The rules follow Puppet 7.23. Types that do not describe
//! data, such as resources and callables, parse but accept no data. [`code`] has the rest for code.
//!
//! [`Aliases::check`] runs the same checker on the types of class parameters. It reports all
//! mismatches, and separates them from anything it cannot decide.

mod aliases;
mod ast;
mod binary;
mod boolean;
mod branches;
mod build;
mod check;
pub mod code;
mod collection;
mod convert;
mod display;
mod error;
mod explain;
mod float;
mod format;
mod hint;
mod infer;
mod instance;
mod integer;
pub mod logic;
mod mismatch;
mod names;
mod numeral;
mod parameters;
mod parse;
mod patterns;
mod quote;
mod regexp;
pub mod ruby;
mod semver;
mod semver_range;
mod string;
mod string_container;
mod string_formats;
mod strptime;
mod subtype;
mod timespan;
mod timespan_format;
mod timestamp;
mod token;
mod tree;
mod uri;
mod view;
mod wording;
mod zone;

#[cfg(test)]
mod laws;
#[cfg(test)]
mod tests;

pub use aliases::{Aliases, Problem, Verdict};
pub use ast::{Field, Range, Type};
pub use convert::convert;
pub use error::{ConvertError, TypeError};
pub use infer::Inference;
pub use mismatch::{Mismatch, PathStep, assert};
pub use names::nearest;
pub use parse::parse;
pub use semver::Version;
pub use semver_range::VersionRange;
pub use strata_ruby_text::{BadPattern, Groups, Pattern};
pub use strata_value::opaque::UNKNOWN;

/// The maximum nesting depth of types and values. A deeper type or conversion is an error, and the
/// check of a deeper value is uncertain.
pub const MAX_DEPTH: usize = 200;

/// The maximum number of problems in a [`Verdict`]. Further ones are dropped.
pub const MAX_PROBLEMS: usize = 100;
