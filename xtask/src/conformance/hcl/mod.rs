//! The `hcl/*` suites, recorded from hashicorp/hcl.
//!
//! `README.md` and `hcl-structure.md` in `conformance/hcl` specify the vectors.

mod attribute;
pub(super) mod bodies;
pub(super) mod corpus;
pub(super) mod edit;
pub(super) mod evaluate;
pub(super) mod format;
mod location;
pub(super) mod schema;
pub(super) mod specsuite;
pub(super) mod static_analysis;
mod structure;
pub(super) mod types;
pub(super) mod value;
