//! Finds the sites of a repository, and answers for all of them.
//!
//! [`Sites`] lists those that the [`Options`] of a command select, and runs a [diff](Sites::diff) or the
//! [tests](Sites::test) for all. A [`Workspace`] is one of them. It reads the hosts and the files once, for any number
//! of questions. Nothing here prints, or writes a file.
//!
//! ```
//! use strata_workspace::{Change, Options, Workspace};
//!
//! # let site = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/site");
//! let mut workspace = Workspace::open(&site, Options::default())?;
//! let before = workspace.fleet().expect("the site has hosts");
//!
//! workspace.apply([Change::Text(site.join("data/common.yaml"), "new: 1".into())])?;
//! assert!(workspace.fleet().is_ok_and(|fleet| fleet.keys().contains("new")));
//! assert!(!before.keys().contains("new"));
//! # Ok::<(), strata_diagnostics::Report>(())
//! ```

mod account;
pub mod diff;
pub mod draft;
mod find;
mod follow;
mod joined;
mod likeness;
pub mod lookup;
mod select;
mod test;
mod workspace;

use strata_repository::Kinds;

pub use find::Sites;
pub use joined::{JoinedFields, with_site};
pub use strata_repository::{Change, Options};
pub use test::{TestOptions, Tested};
pub use workspace::{Workspace, load_settings};

/// All kinds of site. An earlier one claims its files first. No other code of this crate names one.
pub const KINDS: Kinds = &[
    &strata_kind_project::ProjectKind,
    &strata_kind_puppet::repository::PuppetKind,
    &strata_kind_terraform::TerraformKind,
    &strata_kind_settings::SettingsKind,
    &strata_kind_ansible::AnsibleKind,
];
