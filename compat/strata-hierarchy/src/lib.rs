//! A former crate name. New programs depend on `strata-hiera`, `strata-manifest` or `strata-ccm`.

pub mod document;
pub mod hiera5;
pub mod manifest;
