//! An Ansible project, as a kind of site.
//!
//! `find` finds the project, and `site` answers the commands about it. `strata-ansible` evaluates each host. `fleet` puts
//! the results into the table that all commands read, and `diff` compares two revisions.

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
