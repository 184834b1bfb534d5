//! An Ansible project, as a kind of site.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod diff;
mod fleet;
mod lint;

pub use diff::{AnsibleDiff, PlaybookRun, diff};
pub use fleet::{ABOUT, fleet_of, hosts_of, listed_hosts_of, position_of, read_project};
pub use lint::lint;
