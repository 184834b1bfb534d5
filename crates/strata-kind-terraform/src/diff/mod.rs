//! Compares two states of Terraform code.
//!
//! The two *sides* of a comparison are two revisions, two variable files or two stacks. A *doubt* is a change that may
//! happen, with the reason why it is not certain.
//!
//! For all stacks of a repository, `revisions` leads through the steps, and names the file for each. For one stack:
//!
//! * `plan` evaluates one state, and `side` evaluates two so that they can be compared. `lending` lets those share work.
//! * `compare` finds the differences. `any_workspace`, `block_settings`, `fates` and `illustrate` refine them, and `lock` adds the providers.
//! * `account` decides whether the differences cover each changed file, and `verdicts` holds its answers.
//! * `hiding` removes the secrets.

pub(crate) mod account;
mod addresses;
mod any_workspace;
mod between;
mod block_settings;
mod boundaries;
mod changed;
pub(crate) mod compare;
mod continuity;
mod coverage;
mod defaults;
mod failing;
mod fates;
pub mod gaps;
mod hidden_directories;
pub(crate) mod hiding;
mod illustrate;
pub(crate) mod join;
mod known_keys;
mod known_text;
mod lending;
pub(crate) mod lock;
mod moved;
mod outcome;
mod pair;
pub(crate) mod pairing;
mod parsed;
pub(crate) mod paths;
pub(crate) mod plan;
mod readers;
mod revisions;
pub(crate) mod side;
mod tools;
mod twins;
mod unseen;
mod verdicts;
mod wrappers;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::OldAndNew;
use strata_site::State;
use strata_site::diff::Change;

/// The code of a note that says what a result rests on.
pub(crate) const ASSUMED: &str = "diff-assumed";

/// Returns the values of both sides, or else the errors of the first side that has failed.
pub(crate) fn both_ok<T>(
    results: OldAndNew<Result<T, Diagnostics>>,
) -> Result<OldAndNew<T>, Diagnostics> {
    Ok(OldAndNew { old: results.old?, new: results.new? })
}

/// Returns the change that shows a new error at an address.
fn new_error(address: &str, error: Diagnostic, sources: &SourceMap) -> Vec<Change> {
    let states = OldAndNew { old: &State::Missing, new: &State::failed(&error.into(), sources) };
    Change::between(address, states, OldAndNew::same(sources))
}
