//! The facts of a host: what its kernel and files tell, what fact files add, what a caller sets.
//!
//! * [`Manager`] gathers, once or anew, within a deadline that a dead mount cannot stretch; it keeps
//!   the last good facts of what fails, and takes facts that a caller sets or merges.
//! * [`Options`] switch families off and name the directories of fact files.
//! * [`fact_files`] reads `facts.json`, `facts.yaml` and `facts.d/` of two directories.
//! * A [`Provider`] is a further origin of facts.
//! * [`Hosts`] are the hosts of a text, in any form in which people have facts.
//! * [`with_facter_names`] adds the names that `facter` has for the facts gathered here.
//!
//! All facts are one map of plain data. The built-in families are `host`, `network`, `partition`,
//! `cpu` and `memory`; every key of a family is always there. What goes wrong is a warning in the
//! answer, never a failure, and no warning holds the content of a file.

mod code;
mod facter;
mod families;
mod files;
mod gather;
mod host_files;
mod hosts;
mod jobs;
mod manager;
mod merge;
mod options;
mod provider;
mod record;

pub use facter::with_facter_names;
pub use files::{fact_files, read_facts};
pub use gather::Gathered;
pub use hosts::{Host, Hosts, choose, read_document};
pub use manager::{Manager, NotAMap};
pub use merge::merged;
pub use options::Options;
pub use provider::Provider;
pub use strata_diagnostics::messages::FACTS as PAGES;
