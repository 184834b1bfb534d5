//! Declares variables for tests.

use std::sync::Arc;

use strata_diagnostics::SourceMap;
use strata_manifest::{Configuration, Memory, Variables};

/// Loads `variable` blocks as the file `main.hcl`.
pub(crate) fn variables(sources: &SourceMap, hcl: &str) -> Arc<Variables> {
    let files = Arc::new(Memory::from_iter([("main.hcl", hcl)]));
    Configuration::new(sources, files).expect("valid declarations").variables()
}
