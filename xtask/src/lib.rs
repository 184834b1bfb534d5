//! Development tasks that compare Strata with the reference implementations.

pub mod compare;
pub mod conformance;
