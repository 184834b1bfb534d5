//! Resolves the root module's variables from layers of YAML and JSON.
//!
//! A manifest lists the layers from lowest to highest, and facts select their files. Every layer is
//! checked against the declared [types](crate::types) before anything is merged.
//! `conformance/manifest` specifies the rules.

mod cache;
mod data;
mod explanation;
mod fact_digests;
mod finish;
mod inputs;
mod inspector;
mod layer;
mod load;
mod misnamed;
pub(crate) mod opaque;
mod prefix;
mod schema;
mod select;
mod template;
mod usage;

pub use data::{check_facts, read_facts};
pub use explanation::{ExplainedPath, Explanation};
pub use fact_digests::FactDigests;
pub use inputs::{Inputs, Resolved};
pub use inspector::{Inspector, LayerFile, LayerRule};
pub use opaque::read_without_key;
pub use strata_diagnostics::messages::LAYERS as PAGES;
