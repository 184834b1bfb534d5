//! The result of reading a file.

use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, Span};
use strata_value::Value;

use crate::duplicates::is_duplicate;
use crate::source::Source;
use crate::{Comments, yaml};

/// A parsed data file.
#[derive(Debug)]
pub struct Document {
    /// The value of the first document.
    pub value: Value,
    /// The number of documents in the file; only the first is read. It is always 1 for JSON and
    /// HOCON, and 0 for an empty YAML file.
    pub documents: usize,
    /// Warnings about valid but suspicious input, such as duplicate keys or ignored lines.
    pub warnings: Diagnostics,
    /// The comments in the file.
    pub comments: Comments,
}

impl Document {
    /// Adds a warning with this code if the file has more than one document.
    pub fn warn_of_later_documents(&mut self, code: Code, file: &SourceFile) {
        self.warnings.extend(self.later_documents_warning(code, file));
    }

    /// Returns the warning of [`Self::warn_of_later_documents`].
    pub fn later_documents_warning(&self, code: Code, file: &SourceFile) -> Option<Diagnostic> {
        let at = (self.documents > 1).then(|| yaml::second_document(file.text()))?;
        let message =
            format!("`{}` holds {} documents: only the first is read", file.name(), self.documents);
        Some(
            Diagnostic::warning(code, message)
                .at(file.span(at..at), "the second document starts here")
                .hint("remove the `---` to combine the documents"),
        )
    }

    /// Locates the start of the second document and the first data after it, if there is any.
    pub fn later_data(&self, file: &SourceFile) -> Option<(Span, Span)> {
        let start = (self.documents > 1).then(|| yaml::second_document(file.text()))?;
        let data = yaml::first_data(file.text(), start)?;
        Some((file.span(start..start), file.span(data..data)))
    }

    /// Suggests a fix for a file that should be a map but parsed as one string, if the cause is
    /// clear.
    ///
    /// `port:80` alone is valid YAML, and so is a title above `---`.
    pub fn mapping_hint(&self, file: &SourceFile) -> Option<String> {
        self.value.as_str()?;
        let at = self.value.origin().address()?.checked_sub(file.base())? as usize;
        file.text().get(at..)?;
        yaml::key_value_hint(at, Source::new(file)).or_else(|| {
            (self.documents > 1).then(|| "if it is a title, make it a comment with `#`".to_owned())
        })
    }

    /// Turns all warnings into errors.
    pub fn without_warnings(self) -> Result<Self, Diagnostics> {
        self.without(|_| true)
    }

    /// Turns duplicate-key warnings into errors.
    pub fn without_duplicates(self) -> Result<Self, Diagnostics> {
        self.without(is_duplicate)
    }

    fn without(self, is_rejected: fn(&Diagnostic) -> bool) -> Result<Self, Diagnostics> {
        if !self.warnings.iter().any(is_rejected) {
            return Ok(self);
        }
        let mut errors = Diagnostics::new();
        errors.extend(self.warnings.into_iter().filter(is_rejected).map(|mut diagnostic| {
            if is_duplicate(&diagnostic) {
                // The note says which value wins, which does not apply to an error.
                diagnostic.notes.clear();
            }
            diagnostic
        }));
        errors.deny_warnings();
        Err(errors)
    }
}
