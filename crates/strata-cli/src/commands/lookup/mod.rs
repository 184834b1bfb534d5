//! `strata lookup`: prints what [`strata_workspace::lookup`] answers, for one host, for many, or as a table.

mod args;
mod explain;
mod format;
mod hosts;
mod one_host;
pub(crate) mod open;
mod table;
mod variables;
mod vault;

use strata_repository::Settings;
use strata_workspace::lookup::LookupStatus;

use crate::fleet;
use crate::report::{Failure, Report, Status};
pub(crate) use args::Args;

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    // Freeing a large site takes time, and the program is about to end.
    let sites = &*args.sites(site)?.leak();
    if args.wants_table() {
        table::run(args, sites, report)
    } else if args.wants_hosts(&sites[0]) {
        hosts::run(args, sites, report)
    } else {
        one_host::run(args, &fleet::only_first(sites, report)[0], report)
    }
}

impl From<LookupStatus> for Status {
    fn from(status: LookupStatus) -> Self {
        match status {
            LookupStatus::NotFound => Self::NotFound,
            LookupStatus::Found => Self::Success,
            LookupStatus::Unknown => Self::Operational,
            LookupStatus::Invalid => Self::Invalid,
        }
    }
}
