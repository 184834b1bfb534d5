//! A *project* is a layered manifest or a CCM document.

pub mod compile;
mod editing;
mod environment;
pub(crate) mod kind;
mod lock;
mod outside;
mod revisions;
mod saved;
pub(crate) mod search;

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::Settings;
pub use environment::EnvironmentFact;
pub(crate) use kind::KIND;
pub use lock::{LockUpdate, ModuleLocker};
pub(crate) use outside::Outside;
pub(crate) use saved::with_notes;

impl Settings {
    /// Returns the facts that the site file names, or else the directory `facts` beside the site file of a project.
    ///
    /// Without a site file, it looks for nothing.
    pub fn find_facts(&self) -> Result<Option<PathBuf>, Diagnostics> {
        if self.facts.is_some() || self.project.is_none() {
            return self.existing_facts();
        }
        let path = self.home().join("facts");
        Ok(path.is_dir().then_some(path))
    }
}

/// Returns the error for a command or an option that a project does not have.
pub fn only_for_hiera(what: &str) -> Diagnostics {
    Diagnostic::error("usage", format!("{what} is only for a Hiera tree"))
        .note("the site is a layered manifest, a CCM document, a Terraform repository or plain settings")
        .hint("remove it, or name a tree with `--config`")
        .into()
}
