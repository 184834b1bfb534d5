//! A former crate name. New programs depend on `strata-manifest`.

pub use strata_manifest::{
    Asset, Catalog, Configuration, InstanceKey, ModuleFiles, Output, PAGES, Resource, bundle,
    limits,
};
