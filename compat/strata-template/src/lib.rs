//! A former crate name. New programs depend on `strata-ccm`.

pub use strata_ccm::{environment, interpolate, jet};
