//! An Ansible project, as a kind of site.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod diff;
mod find;
mod fleet;
mod given;
mod lint;
mod settings;
mod site;

pub use find::AnsibleKind;
use fleet::{ABOUT, listed_hosts_of, position_of};
pub use fleet::{fleet_of, hosts_of, read_project};
pub use lint::lint;
