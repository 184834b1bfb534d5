//! Loads bundles and manifests into one list of validated resources.

mod bundle;
mod resource;

pub use bundle::check_catalog;
pub use resource::Resources;
pub(crate) use resource::{Body, Resource};
