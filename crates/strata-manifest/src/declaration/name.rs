//! Checks that declared names are valid and unique.

use std::collections::HashMap;
use std::hash::Hash;

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::Label;
use strata_syntax::is_identifier;
use strata_value::Key;

pub(super) struct Names<K> {
    /// The kind of declaration, for example `variable`.
    what: &'static str,
    first: HashMap<K, Span>,
}

impl<K: Eq + Hash> Names<K> {
    pub(super) fn new(what: &'static str) -> Self {
        Self { what, first: HashMap::new() }
    }

    /// Records a name. Reports an error and returns `false` if it is a duplicate.
    pub(super) fn add(
        &mut self,
        name: K,
        shown: &str,
        span: Span,
        errors: &mut Vec<Diagnostic>,
    ) -> bool {
        let first = *self.first.entry(name).or_insert(span);
        if first == span {
            return true;
        }
        let message = format!("the {} `{shown}` is declared twice", self.what);
        errors.push(
            Diagnostic::error("config-duplicate", message)
                .at(span, "declared again")
                .label(first, "first declared here")
                .hint("rename or remove one of them; all files in a directory form one module"),
        );
        false
    }
}

/// Reads a label that becomes part of an address, and so must be an identifier.
pub(super) fn identifier(label: &Label<'_>, what: &str, errors: &mut Vec<Diagnostic>) -> Key {
    if !is_identifier(&label.value) {
        errors.push(
            Diagnostic::error("config-name", format!("this is not a valid {what} name"))
                .at(label.span, "not an identifier")
                .hint("use letters, digits, `_` and `-`, and begin with a letter or `_`"),
        );
    }
    Key::text(&label.value)
}
