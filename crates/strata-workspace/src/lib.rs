//! Finds a site on the disk, opens it, and follows its changes. It is a Hiera tree, a layered manifest, a CCM document,
//! a Terraform repository or plain settings.
//!
//! [`Sites`] lists those of a repository. A [`Workspace`] is one of them. It takes the [`Options`] of a command, and adds the [`Settings`] of the site file. It reads
//! the hosts and the files once, for any number of questions. It prints nothing and writes no file.
//! [`compile`] makes the catalogs of a layered project, with its keys and its assets.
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
//! # Ok::<(), strata_hiera::Report>(())
//! ```

mod ansible;
mod changes;
mod checkout;
mod compare;
#[expect(missing_docs, reason = "only the editor uses it")]
pub mod disclosure;
mod editing;
mod hiera;
mod host_files;
pub mod hosts;
pub mod input;
mod kinds;
mod layers;
pub mod lint;
pub mod lookup;
mod modules;
mod options;
mod overlay;
mod plain;
mod project;
mod repository;
mod settings;
mod sides;
mod survey;
pub mod terraform;
mod test_files;
mod testing;
mod version;
mod watch;
mod workspace;

pub use changes::Change;
pub use checkout::Checkout;
pub use compare::{Comparison, DiffRequest, SiteDiff};
use hiera::layout;
pub use hosts::new_host::NewHost;
pub use kinds::Sites;
pub use options::{Options, Select, TreeOptions};
pub use project::{EnvironmentFact, LockUpdate, ModuleLocker, compile, only_for_hiera};
pub use repository::{Repository, real};
pub use settings::{PatternDraft, Settings, rule_named};
pub use sides::Sides;
pub use survey::Survey;
pub use testing::{TestOptions, Tested};
pub use watch::Watcher;
pub use workspace::Workspace;
