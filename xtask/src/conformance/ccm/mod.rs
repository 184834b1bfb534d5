//! The `ccm/*` suites, recorded from Choria CCM.

pub(super) mod cli;
pub(super) mod env_output;
pub(super) mod expr;
pub(super) mod file_facts;
pub(super) mod gjson;
pub(super) mod jet;
pub(super) mod manifest;
pub(super) mod resolve;
pub(super) mod templates;
pub(super) mod url;
mod value;
mod web;

use std::path::Path;

use serde_json::Value as Json;

use crate::conformance::Suite;
use crate::conformance::vectors::{check, id, read};

/// Runs the cases in a file. Skips those marked `quirk`, which depend on accidental behavior of the
/// reference.
fn run_cases(
    path: &Path,
    suite: &mut Suite,
    run: impl Fn(&Json) -> Result<(), String>,
) -> Result<(), String> {
    for case in read(path)?.iter().filter(|case| case["quirk"] != true) {
        check(suite, id(case)?, || run(case));
    }
    Ok(())
}
