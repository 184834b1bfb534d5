//! Brings a host to the state that a bundle or a Choria CCM manifest describes.
//!
//! Load the [`Resources`], then iterate over a [`Run`]. It yields one [`Event`] per resource.
//!
//! Each resource type has one `check`, which compares the resource with the host and returns the
//! steps that remove the difference. Applying performs the steps and checks again. Planning only
//! records their effects, so that later checks see the host as it will be.
//!
//! The engine needs Unix. On Windows, the crate only validates: see [`CatalogCheck`].
//!
//! ```
//! use strata_apply::{Mode, Options, Outcome, Resources, Run};
//! use strata_manifest::{Catalog, Resource};
//! use strata_value::{Key, Map, Value};
//!
//! let directory = Resource {
//!     id: "directory.www".into(),
//!     ty: Key::new("directory"),
//!     name: Key::new("www"),
//!     key: None,
//!     module: [].into(),
//!     attributes: Map::from_iter([(Key::new("path"), Value::text("/srv/www"))]),
//!     depends_on: Vec::new(),
//! };
//! let catalog = Catalog { resources: vec![directory], ..Catalog::default() };
//! let resources = Resources::of_catalog(&catalog, false).unwrap();
//!
//! let image = tempfile::tempdir().unwrap();
//! let mut options = Options::new(Mode::Plan);
//! options.root = Some(image.path().into());
//! let events: Vec<_> = Run::start(&resources, &options).unwrap().collect();
//! assert_eq!(events[0].outcome, Outcome::Created);
//! ```

#![cfg_attr(not(unix), allow(dead_code, reason = "only the engine uses what the schemas read"))]

#[cfg(unix)]
mod change;
mod diff;
#[cfg(unix)]
mod extract;
#[cfg(unix)]
mod health;
#[cfg(unix)]
mod host;
#[cfg(unix)]
mod memory;
mod options;
#[cfg(unix)]
mod original;
#[cfg(unix)]
mod problem;
mod properties;
#[cfg(unix)]
mod run;
mod schema;
mod secret;
mod source;
#[cfg(unix)]
mod types;

#[cfg(unix)]
pub use extract::extract;
#[cfg(unix)]
pub use memory::Leftover;
pub use options::{Diffs, Mode, Options};
#[cfg(unix)]
pub use run::{Event, Health, HealthResult, Outcome, Run, RunLock, StateDirectory, Tally, selects};
pub use schema::defaults::{defaults_of, with_health_check_defaults};
pub use schema::reboot::Reboot;
pub use schema::type_names;
pub use source::*;
pub use strata_diagnostics::messages::APPLY as PAGES;
