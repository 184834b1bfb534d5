//! [`TemplateTrace`]: which part of a template has written which part of a string.
//!
//! Strings do not remember how they were made, so the trace finds a result by its text. A part that is itself such a
//! result is replaced with its own pieces. So `%{ for p in ports }listen ${p};%{ endfor }` has the pieces `listen `,
//! `80`, `;`, `listen `, `443` and `;`.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::{SourceFile, Span};
use strata_value::Value;

/// Records the templates of the evaluations whose [scope](crate::Scope::with_trace) has it. Clones share their records.
#[derive(Clone, Default)]
pub struct TemplateTrace {
    by_text: Arc<Mutex<HashMap<String, Vec<TemplatePiece>>>>,
    file: Option<Arc<SourceFile>>,
}

/// A run of a string that one literal or one interpolation has written.
#[derive(Clone)]
pub struct TemplatePiece {
    /// In bytes.
    pub length: usize,
    /// The literal or the interpolated expression.
    pub span: Span,
    /// The file of that span, if the trace [has one](TemplateTrace::in_file).
    pub file: Option<Arc<SourceFile>>,
    /// The interpolated value, and the arguments of the calls that have made it. A literal has none.
    pub inputs: Vec<Value>,
}

/// Leaves out the texts, which may be secrets.
impl std::fmt::Debug for TemplateTrace {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("TemplateTrace").finish_non_exhaustive()
    }
}

impl TemplateTrace {
    /// Returns the same trace for a template whose spans are not in the caller's source map.
    #[must_use]
    pub fn in_file(&self, file: &Arc<SourceFile>) -> Self {
        Self { by_text: Arc::clone(&self.by_text), file: Some(Arc::clone(file)) }
    }

    /// Returns the pieces of the last template that had this result.
    pub fn pieces_of(&self, text: &str) -> Option<Vec<TemplatePiece>> {
        self.records().get(text).cloned()
    }

    /// Returns the pieces of one part of a template.
    pub(crate) fn part(&self, text: &str, span: Span, inputs: Vec<Value>) -> Vec<TemplatePiece> {
        // A word that is passed on may equal the result of some other template by chance.
        let is_passed_on = inputs.first().is_some_and(|value| value.origin().address().is_some());
        let may_be_template = !inputs.is_empty() && (text.contains('\n') || !is_passed_on);
        if may_be_template && let Some(pieces) = self.pieces_of(text) {
            return pieces;
        }
        vec![TemplatePiece { length: text.len(), span, file: self.file.clone(), inputs }]
    }

    pub(crate) fn record(&self, text: &str, pieces: Vec<TemplatePiece>) {
        self.records().insert(text.to_owned(), pieces);
    }

    fn records(&self) -> MutexGuard<'_, HashMap<String, Vec<TemplatePiece>>> {
        self.by_text.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
