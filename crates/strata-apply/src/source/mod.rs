//! Loads bundles and manifests into one list of validated resources.

mod bundle;
mod contradictions;
mod decisions;
#[cfg(unix)]
mod manifest;
mod owner;
mod relations;
mod removal;
mod resource;

#[cfg(unix)]
pub use bundle::is_same_host;
pub use bundle::{CatalogCheck, health_check_names, property_names};
pub use decisions::{Decisions, EarlierDecisions, StillDeclared};
#[cfg(unix)]
pub use manifest::{LoadedManifest, ManifestFiles, ManifestSource};
pub use owner::Owner;
#[cfg(unix)]
pub(crate) use owner::OwnerName;
#[cfg(unix)]
pub(crate) use relations::{Relations, dependency_order};
#[cfg(unix)]
pub(crate) use removal::Removal;
pub use removal::{NamedThing, things_of};
pub use resource::Resources;
#[cfg(unix)]
pub(crate) use resource::{Body, Resource, declared_paths};
