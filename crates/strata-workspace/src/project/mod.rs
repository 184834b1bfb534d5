//! A *project* is a layered manifest or a CCM document.

pub mod compile;
mod editing;
mod kind;
mod lock;
mod outside;
mod revisions;
mod saved;
pub(crate) mod search;

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean, is_short_for, one_line};

use crate::Settings;
use crate::hosts::host_names;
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

    /// Returns a note if the site has facts for its hosts, but none for this name. With `--fact`, that is a new host.
    pub fn new_host_note(&self, name: &str) -> Result<Option<Diagnostic>, Diagnostics> {
        let Some(names) = self.find_facts()?.as_deref().and_then(host_names) else {
            return Ok(None);
        };
        if names.iter().any(|known| known == name || is_short_for(name, known)) {
            return Ok(None);
        }
        let message =
            format!("the site has no facts for `{}`, so it is a new host", one_line(name));
        let note = Diagnostic::info("site-no-facts", message);
        Ok(Some(match did_you_mean(name, names.iter().map(String::as_str)) {
            Some(close) => note.hint(format!("did you mean `{}`?", one_line(close))),
            None => note,
        }))
    }
}

/// Returns the error for a command or an option that a project does not have.
pub fn only_for_hiera(what: &str) -> Diagnostics {
    Diagnostic::error("usage", format!("{what} is only for a Hiera tree"))
        .note("the site is a layered manifest, a CCM document, a Terraform repository or plain settings")
        .hint("remove it, or name a tree with `--config`")
        .into()
}
