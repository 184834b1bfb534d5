//!
//! `#[deprecated]` has no effect on a re-export, so these names are aliases where they can be.

#![expect(missing_docs, reason = "each note names the item that has the documentation")]

#[expect(deprecated, reason = "the former path")]
pub use strata_manifest::ModuleFiles;
pub use strata_manifest::{InstanceKey, PAGES};

#[deprecated(note = "use `strata_manifest::Asset`")]
pub type Asset = strata_manifest::Asset;

#[deprecated(note = "use `strata_manifest::Catalog`")]
pub type Catalog = strata_manifest::Catalog;

#[deprecated(note = "use `strata_manifest::Configuration`")]
pub type Configuration = strata_manifest::Configuration;

#[deprecated(note = "use `strata_manifest::Output`")]
pub type Output = strata_manifest::Output;

#[deprecated(note = "use `strata_manifest::Resource`")]
pub type Resource = strata_manifest::Resource;

#[deprecated(note = "use `strata_manifest::bundle`")]
pub mod bundle {
    pub use strata_manifest::bundle::*;
}

#[deprecated(note = "use `strata_manifest::limits`")]
pub mod limits {
    pub use strata_manifest::limits::*;
}
