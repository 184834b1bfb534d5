//! Notes the references that are no errors only because unseen code may declare their resources.
//!
//! With `include nginx` and without that module, `notify => Service['ngnix']` may be right, for all that Strata knows.
//! An opaque class name, or a statement that an error has cut short, has the same effect.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::collectors::reference_text;
use super::conditions::ALWAYS;
use super::stop::Stop;
use crate::loading::module_of;
use crate::opaque;
use crate::value::reference;
use crate::value::text::shown;

impl Evaluator<'_> {
    /// Takes a reference whose resource was not found, but may exist.
    pub(super) fn note_undeclared(&mut self, target: &Value, span: Span) {
        // An opaque condition may well test whether the resource is declared.
        let is_certain = self.conditions.holds_given(self.conditions.current, ALWAYS);
        if !is_certain || opaque::is(target) {
            return;
        }
        let Some(text) = reference_text(target) else { return };
        let Some((ty, title)) = reference::parts(&text) else { return };
        // A module nearly always declares its own classes, as `apt` does `Class['apt::update']`.
        let is_of_missing_module =
            ty == "Class" && self.log.missing_modules.contains(&module_of(title).to_lowercase());
        let has_other_excuse =
            self.resources.open_types.contains_key(&Key::new(ty)) || self.may_be_alias(&text);
        if !is_of_missing_module && !has_other_excuse {
            let error = Stop::error(span, format!("cannot find the resource `{}`", shown(target)));
            self.log.excused_errors.push_once(error.into_diagnostic());
        }
    }
}
