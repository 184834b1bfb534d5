//! Warns of changes whose effect is probably not the intended one.

use strata_diagnostics::{Diagnostic, Severity};

use super::apply::Operation;
use super::change::{Kind, NewValue};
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

    /// Warns if a new value has something like the version `1.30`, which as a number is `1.3`.
    pub(super) fn lost_zero(&self, operations: &[(usize, Operation)]) -> Option<Diagnostic> {
        let (id, _) = operations.iter().find(|(id, operation)| match operation {
            Operation::Add(entry) => has_version(&entry.value),
            Operation::Replace(value) => {
                has_version(value) && !is_number(&self.text()[self.nodes[*id].value.clone()])
            }
            _ => false,
        })?;
        let warning = self
            .error("edit-type", *id, "the new value has a number whose last zero will be lost")
            .hint("if it is a version, quote it or add `--string`");
        Some(Diagnostic { severity: Severity::Warning, ..warning })
    }
}

fn has_version(value: &NewValue) -> bool {
    let is_version = |word: &str| {
        word.split_once('.').is_some_and(|(_, rest)| rest.len() > 1 && rest.ends_with('0'))
            && is_number(word)
    };
    let words = value.text.split([',', '[', ']', '{', '}', ':', '=', '\n']);
    // The lines of a block scalar or a heredoc are text.
    let is_text = value.text.starts_with(['|', '>', '<']) || value.text.contains(['"', '\'']);
    value.kind == Kind::Source && !is_text && words.map(str::trim).any(is_version)
}

fn is_number(word: &str) -> bool {
    word.parse::<f64>().is_ok()
}
