//! The parts of Ruby's standard library that Strata has. They are always loaded.

use crate::{Builtin, Method};

/// Their names for `require`.
pub(crate) const FEATURES: &str = "set";

pub(crate) static ALL: &[&[&Builtin]] = &[];

// What they add to the core classes.
pub(crate) const FUNCTIONS: &[Method] = &[];
pub(crate) const OF_OBJECT: &[Method] = &[];
pub(crate) const OF_STRING: &[Method] = &[];
pub(crate) const OF_ARRAY: &[Method] = &[];
