//! Layered projects and CCM documents, as kinds of site.
//!
//! ```
//! use std::sync::Arc;
//! use strata_files::Memory;
//! use strata_kind_project::{Project, ProjectReading};
//! use strata_lookup::{Facts, LookupKey};
//! use strata_site::AnyFleet;
//! use strata_site::layers::Reading;
//!
//! let files = Memory::from_iter([
//!     ("main.hcl", r#"variable "port" { type = number }"#),
//!     ("hierarchy.yaml", "layers: [{path: '${facts.role}.yaml'}]"),
//!     ("web.yaml", "port: 443"),
//!     ("db.yaml", "port: 5432"),
//! ]);
//! let project = Project::Manifest { configuration: ".".into(), manifest: "hierarchy.yaml".into() };
//! let hosts = ["web", "db", "web"].map(|role| Facts::from([("role", role)])).into();
//! let site = Reading::new(Arc::new(files), Arc::default());
//! let fleet = project.fleet(&ProjectReading { site, outside: None }, &hosts);
//!
//! let rows = (&fleet as &dyn AnyFleet).rows(&LookupKey::root_only("port"), None, None).unwrap();
//! assert_eq!(rows[0].hosts, [0, 2]);
//! ```

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

pub mod catalog;
mod check;
pub mod compile;
mod credentials;
mod diff;
mod directory;
mod document;
mod editor;
mod find;
mod first_project;
pub mod lint;
mod lock;
mod manifest;
mod open;
mod outside;
mod project;
mod settings;
mod site;
mod test;
mod ungathered;
mod without_layers;

pub use diff::{compare, diff};
pub use find::ProjectKind;
pub use first_project::first_project;
pub use lock::{LockUpdate, ModuleLocker};
pub use manifest::ABOUT;
pub use open::{OpenProject, ProjectFiles, ProjectReading};
pub use outside::Outside;
pub use project::{Project, has_ccm_resources};
pub use settings::{EnvironmentFact, find_facts};
