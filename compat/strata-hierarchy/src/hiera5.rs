//! The former path of [`strata_hiera`].

pub use strata_hiera::*;
