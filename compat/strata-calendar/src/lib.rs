//! A former crate name. New programs depend on `strata-go`.

pub use strata_go::calendar::*;
