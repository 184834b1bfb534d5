//! A former crate name. New programs depend on `strata-ccm`.

#![expect(missing_docs, reason = "each note names the module that has the documentation")]

#[deprecated(note = "use `strata_ccm::environment`")]
pub mod environment {
    pub use strata_ccm::environment::*;
}

#[deprecated(note = "use `strata_ccm::interpolate`")]
pub mod interpolate {
    pub use strata_ccm::interpolate::*;
}

#[deprecated(note = "use `strata_ccm::jet`")]
pub mod jet {
    pub use strata_ccm::jet::*;
}
