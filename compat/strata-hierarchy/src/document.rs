//! The former path of [`strata_ccm::document`].

pub use strata_ccm::document::*;
