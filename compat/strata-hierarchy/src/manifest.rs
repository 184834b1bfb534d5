//! The former path of [`strata_manifest::layers`].

pub use strata_manifest::layers::*;
