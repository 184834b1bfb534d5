//! Loads bundles and manifests into one list of validated resources.

mod bundle;
#[cfg(unix)]
mod manifest;
mod relations;
mod resource;

pub use bundle::Warnings;
#[cfg(unix)]
pub use manifest::{LoadedManifest, ManifestFiles, ManifestSource};
pub use resource::Resources;
#[cfg(unix)]
pub(crate) use resource::{Body, Resource};
