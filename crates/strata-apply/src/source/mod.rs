//! Loads bundles and manifests into one list of validated resources.

mod bundle;
mod contradictions;
#[cfg(unix)]
mod manifest;
mod relations;
mod resource;

#[cfg(unix)]
pub use bundle::is_same_host;
pub use bundle::{CatalogCheck, health_check_names, property_names};
#[cfg(unix)]
pub use manifest::{LoadedManifest, ManifestFiles, ManifestSource};
#[cfg(unix)]
pub(crate) use relations::Relations;
pub use resource::Resources;
#[cfg(unix)]
pub(crate) use resource::{Body, Resource, declared_paths};
