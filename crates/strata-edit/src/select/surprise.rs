//! Warns of changes whose effect is probably not the intended one.

use strata_diagnostics::{Diagnostic, Severity};

use super::outline::Outline;

impl Outline {
    /// Warns if Puppet does not get the value of a node. Most other readers of YAML do.
    pub(super) fn overridden(&self, id: usize) -> Option<Diagnostic> {
        let entry = self.overridden_around(id)?;
        let warning = self
            .error("edit-overridden", entry, "for Puppet, a later `<<` replaces this key")
            .hint("move the `<<` above it, so that all readers of YAML agree");
        Some(Diagnostic { severity: Severity::Warning, ..warning })
    }
}
