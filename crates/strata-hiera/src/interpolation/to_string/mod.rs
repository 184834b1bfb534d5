//! Formats a value that is interpolated into a string.
//!
//! Puppet uses Ruby's `to_s` and go-hiera uses Go's `%v` (`docs/dialects.md`, rows 20 to 24). Both
//! insert a string unchanged, but they format floats, lists and maps differently.

mod go;

use strata_diagnostics::{Code, Diagnostic};
use strata_lookup::DECRYPTED;
use strata_puppet_types::code::SECRET;
pub(crate) use strata_puppet_types::ruby::{Marked, to_s as puppet};
use strata_value::{Kind as ValueKind, Marks, Value};

use super::Occurrence;
use crate::host::Host;
use crate::types::UNKNOWN;

/// Deeper nesting is written as `...`.
pub(crate) const MAX_DEPTH: usize = 200;

const SPLICED: Code = "hiera-spliced";

impl Host<'_> {
    /// Appends a value to a string and returns the marks that the string inherits.
    pub(super) fn splice(&self, value: &Value, at: Occurrence<'_>, out: &mut String) -> Marks {
        let inherited = if self.has_unknowns() || self.has_unresolved_token.get() {
            DECRYPTED | UNKNOWN | SECRET
        } else {
            DECRYPTED
        };
        let is_inherited = inherited.contains(value.all_marks());
        let (value, marks) =
            if is_inherited { value.unmark_deep() } else { (value.clone(), Marks::NONE) };
        if value.contains_marks() {
            self.warn(SPLICED, || self.sensitive_interpolated(at));
        } else if let ValueKind::List(_) | ValueKind::Map(_) | ValueKind::Float(_) = value.kind() {
            self.warn(SPLICED, || self.non_string_interpolated(&value, at));
        }
        let rendered =
            if self.dialect.is_puppet() { puppet(&value, out) } else { go::hiera(&value, out) };
        if rendered.is_err() {
            // A secret anywhere in a collection hides the whole collection.
            out.push_str("Sensitive [value redacted]");
            return Marks::NONE;
        }
        marks
    }

    fn non_string_interpolated(&self, value: &Value, at: Occurrence<'_>) -> Diagnostic {
        let message = format!("{} is converted to a string by `{}`", value.kind_phrase(), at.token);
        Diagnostic::warning(SPLICED, message)
            .at(self.token_span(at), "")
            .note("Puppet and Hiera format it differently")
            .hint("use `alias` to keep the value's type, or look up a single element")
    }

    fn sensitive_interpolated(&self, at: Occurrence<'_>) -> Diagnostic {
        let message =
            format!("the value of `{}` is Sensitive and cannot be interpolated", at.token);
        Diagnostic::warning(SPLICED, message)
            .at(self.token_span(at), "")
            .note("as in Puppet, the string contains `Sensitive [value redacted]` instead")
            .hint("look up the secret in Puppet code and build the string there")
    }
}
