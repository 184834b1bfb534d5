//! Deterministic data sets for the benchmarks.
//!
//! [`Fleet`] is a Hiera 5 tree with hosts, and [`SingleDocument`] is a CCM document. [`document()`]
//! generates YAML, [`hcl()`] generates HCL to parse, and [`expressions()`] generates HCL to
//! evaluate.

mod clock;
mod digest;
mod document;
mod expressions;
mod fleet;
mod hcl;
mod host;
mod manifest;
mod random;
mod real_facts;
mod single_document;

pub use clock::{Stopwatch, peak_memory, resident_memory};
pub use digest::Digest;
pub use document::document;
pub use expressions::{Expressions, expressions, variables, variables_of_json};
pub use fleet::{Fleet, Shape};
pub use hcl::hcl;
pub use host::FleetHost;
pub use manifest::manifest;
pub use single_document::SingleDocument;
