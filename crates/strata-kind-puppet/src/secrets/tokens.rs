//! Keeps messages from quoting a token that is part of a secret.
//!
//! A generated password can have `%{` in it by chance. For `Xy%{9fK(2q)Lm}w`, Hiera's error would
//! repeat most of it.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::{Kind, code};
use strata_value::Entry;

use super::DeclaredSecrets;

/// The messages of these kinds quote a token.
const QUOTING: [Kind; 3] = [Kind::Interpolation, Kind::UndefinedVariable, Kind::Dig];

impl<'s> DeclaredSecrets<'s> {
    /// Whether the text of a token in an entry may be part of a secret.
    pub(crate) fn has_token(self, entry: &Entry) -> bool {
        if self.of_key(entry.key) {
            return true;
        }
        entry.value.leaves().any(|(_, leaf)| {
            leaf.as_str().is_some_and(|text| text.contains("%{")) && self.is_secret_leaf(leaf)
        })
    }

    /// Rewords the messages of a lookup that are about such a token.
    pub(crate) fn hide_tokens(self, messages: Diagnostics) -> Diagnostics {
        let mut reworded = Diagnostics::new();
        for mut message in messages {
            if QUOTING.iter().any(|kind| code(*kind) == message.code)
                && let Some(entry) = self.entry_of(&message)
                && self.has_token(entry)
            {
                message.message =
                    format!("the secret `{}` has a `%{{…}}` that cannot be resolved", entry.key);
                message.hint = Some("if it is plain text, write `%{` as `%{literal('%')}{`".into());
                message.notes.clear();
                message.hide_source = true;
            }
            reworded.push(message);
        }
        reworded
    }

    /// Returns the root entry of a data file that a message points into.
    fn entry_of(self, message: &Diagnostic) -> Option<&'s Entry> {
        let address = message.primary.as_ref()?.span.start;
        let source = self.site.sources().file_at(address)?;
        let entries = self.site.hierarchy.file_at_path(source.name())?.map.iter();
        let before =
            entries.filter(|entry| entry.key_origin.address().is_some_and(|at| at <= address));
        before.max_by_key(|entry| entry.key_origin)
    }
}
