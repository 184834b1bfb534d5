//! The rules of Go's standard library that Strata's languages and formats inherit.

pub mod calendar;
pub mod regexp;
