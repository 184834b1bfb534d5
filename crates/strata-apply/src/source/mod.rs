//! Loads bundles and manifests into one list of validated resources.

mod bundle;
mod manifest;
mod resource;

pub use bundle::Warnings;
pub use manifest::{LoadedManifest, ManifestFiles, ManifestSource};
pub use resource::Resources;
pub(crate) use resource::{Body, Resource};
