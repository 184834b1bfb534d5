//! Diagnostics as a standard error type.

use std::fmt;
use std::sync::Arc;

use crate::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span, concise};

/// An error that holds diagnostics and the files they point to.
///
/// `Display` and `Debug` both print one line per diagnostic and never quote source lines, so a
/// report can be logged or returned from `main`.
///
/// ```
/// use strata_diagnostics::{Diagnostic, Report, SourceMap};
///
/// let sources = SourceMap::default();
/// let file = sources.add("app.yaml", "port: http\n".into());
/// let error = Diagnostic::error("expr-type", "expected a number")
///     .at(file.span(6..10), "")
///     .hint("use a port number");
///
/// let report = Report::new(error, &sources);
/// assert_eq!(report.to_string(), "app.yaml:1:7: expected a number (help: use a port number)");
/// ```
#[derive(Clone)]
pub struct Report {
    diagnostics: Diagnostics,
    sources: Arc<SourceMap>,
}

impl Report {
    /// Creates a report that shares the files its diagnostics point to, and no others.
    pub fn new(diagnostics: impl Into<Diagnostics>, sources: &SourceMap) -> Self {
        let diagnostics = diagnostics.into();
        let spans = diagnostics.iter().flat_map(spans);
        let files = spans.filter_map(|span| sources.file_at(span.start)).collect();
        Self::with_files(diagnostics, files)
    }

    /// Creates a report for diagnostics that all point into one file.
    pub fn for_file(diagnostics: impl Into<Diagnostics>, file: &Arc<SourceFile>) -> Self {
        Self::with_files(diagnostics.into(), vec![Arc::clone(file)])
    }

    fn with_files(mut diagnostics: Diagnostics, files: Vec<Arc<SourceFile>>) -> Self {
        diagnostics.sort();
        Self { diagnostics, sources: Arc::new(SourceMap::from_files(files)) }
    }

    /// Returns the diagnostics, sorted by location.
    pub fn diagnostics(&self) -> &Diagnostics {
        &self.diagnostics
    }

    /// Returns the diagnostics and drops the files.
    pub fn into_diagnostics(self) -> Diagnostics {
        self.diagnostics
    }

    /// Returns the source map that resolves the diagnostics' spans.
    pub fn sources(&self) -> &SourceMap {
        &self.sources
    }

    /// Renders the report with annotated source lines. Values in data files stay masked.
    #[cfg(feature = "terminal")]
    pub fn render(&self, color: bool) -> String {
        let mut out = String::new();
        self.diagnostics.render(&self.sources, crate::Format::Terminal, color, &mut out);
        out
    }
}

/// Creates a report without locations.
impl From<Diagnostic> for Report {
    fn from(diagnostic: Diagnostic) -> Self {
        Self::with_files(diagnostic.into(), Vec::new())
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, diagnostic) in self.diagnostics.iter().enumerate() {
            if index > 0 {
                f.write_str("\n")?;
            }
            f.write_str(&concise::summary(diagnostic, &self.sources))?;
        }
        Ok(())
    }
}

// A derived implementation would print the files, secrets included.
impl fmt::Debug for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Report {}

fn spans(diagnostic: &Diagnostic) -> impl Iterator<Item = Span> {
    let labels = diagnostic.primary.iter().chain(&diagnostic.labels);
    let edits = diagnostic.fix.iter().flat_map(|fix| &fix.edits);
    labels.map(|label| label.span).chain(edits.map(|edit| edit.span))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Fix;

    #[test]
    fn a_report_outlives_its_sources_and_quotes_nothing() {
        let sources = SourceMap::default();
        let [a, _, c] = ["a", "b", "c"].map(|name| sources.add(name, "key: hunter2".into()));
        c.hide_values();
        let fix = Fix { title: "remove it".to_owned(), edits: Vec::new() };
        let mut diagnostics = Diagnostics::new();
        diagnostics.push(Diagnostic::error("e", "too short").at(c.span(5..12), "").path("key"));
        diagnostics.push(Diagnostic::warning("w", "unused").at(a.span(0..3), "").fix(fix));
        let report = Report::new(diagnostics, &sources);
        drop(sources);

        assert_eq!(report.sources().names(), ["a", "c"]);
        #[cfg(feature = "terminal")]
        assert!(report.render(false).contains("1 | key: …"));
        let error: Box<dyn std::error::Error + Send + Sync> = report.into();
        let expected = "a:1:1: warning: unused (help: remove it)\nc:1:6: too short (at `key`)";
        assert_eq!(format!("{error}"), expected);
        assert_eq!(format!("{error:#?}"), expected);
    }

    #[test]
    fn a_file_without_addresses_gives_no_location() {
        let file = Arc::new(SourceFile::without_place("f", "abc".into()));
        let error = Diagnostic::error("e", "failed").at(Span::at(1), "");
        assert_eq!(Report::for_file(error, &file).to_string(), "failed");
    }
}
