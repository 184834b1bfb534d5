//! A former crate name. New programs depend on `strata-hiera`, `strata-manifest` or `strata-ccm`.

#[deprecated(note = "use `strata_ccm::document`")]
pub mod document;
#[deprecated(note = "use `strata_hiera`")]
pub mod hiera5;
#[deprecated(note = "use `strata_manifest`")]
pub mod manifest;
