//! Lists of diagnostics.

use crate::{Diagnostic, Severity, SourceMap, Span};

/// An output format for diagnostics.
///
/// The enum is non-exhaustive while a feature is off, so enabling one never breaks a `match`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(all(feature = "terminal", feature = "json")), non_exhaustive)]
pub enum Format {
    /// Annotated source lines, notes and help. Needs the `terminal` feature.
    #[cfg(feature = "terminal")]
    Terminal,
    /// One line per diagnostic: `file:line:column: severity[code]: message`.
    Concise,
    /// One JSON object per line. Needs the `json` feature.
    #[cfg(feature = "json")]
    Json,
}

/// A list of diagnostics. Wrap it in a [`Report`](crate::Report) to use it as an error.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagnostics(Vec<Diagnostic>);

impl Diagnostics {
    /// Creates an empty list.
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Appends a diagnostic.
    pub fn push(&mut self, diagnostic: Diagnostic) {
        self.0.push(diagnostic);
    }

    /// Appends a diagnostic unless the list already contains an equal one.
    pub fn push_once(&mut self, diagnostic: Diagnostic) {
        if !self.0.contains(&diagnostic) {
            self.0.push(diagnostic);
        }
    }

    /// Returns whether the list is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether any diagnostic is an error.
    pub fn has_errors(&self) -> bool {
        self.0.iter().any(|d| d.severity == Severity::Error)
    }

    /// Iterates over the diagnostics.
    pub fn iter(&self) -> std::slice::Iter<'_, Diagnostic> {
        self.0.iter()
    }

    /// Sorts by file, in the order the files were read, then by position. Diagnostics without a
    /// location come first.
    pub fn sort(&mut self) {
        self.0.sort_by_key(primary_span);
    }

    /// Appends all diagnostics to `out`, in the order of [`Diagnostics::sort`].
    ///
    /// Each one ends with a newline. `color` only affects `Format::Terminal`.
    #[cfg_attr(not(feature = "terminal"), expect(unused_variables, reason = "terminal only"))]
    pub fn render(&self, sources: &SourceMap, format: Format, color: bool, out: &mut String) {
        let mut ordered: Vec<&Diagnostic> = self.0.iter().collect();
        ordered.sort_by_key(|d| primary_span(d));
        for (at, diagnostic) in ordered.into_iter().enumerate() {
            let text = match format {
                #[cfg(feature = "terminal")]
                Format::Terminal => {
                    if at > 0 {
                        out.push('\n');
                    }
                    diagnostic.for_terminal(sources, crate::Look { color, ..Default::default() })
                }
                Format::Concise => crate::concise::line(diagnostic, sources),
                #[cfg(feature = "json")]
                Format::Json => crate::json::line(diagnostic, sources),
            };
            out.push_str(text.trim_end_matches('\n'));
            out.push('\n');
        }
    }

    /// Returns the number of diagnostics.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Turns all warnings into errors.
    pub fn deny_warnings(&mut self) {
        for diagnostic in &mut self.0 {
            if diagnostic.severity == Severity::Warning {
                diagnostic.severity = Severity::Error;
            }
        }
    }

    /// Formats each diagnostic as
    /// ``file:line:column: severity[code]: message (at `path`; help: hint)``.
    pub fn concise<'a>(&'a self, sources: &'a SourceMap) -> impl Iterator<Item = String> + 'a {
        self.iter().map(|d| crate::concise::line(d, sources))
    }
}

fn primary_span(diagnostic: &Diagnostic) -> Option<Span> {
    diagnostic.primary.as_ref().map(|label| label.span)
}

impl From<Diagnostic> for Diagnostics {
    fn from(diagnostic: Diagnostic) -> Self {
        Self(vec![diagnostic])
    }
}

impl FromIterator<Diagnostic> for Diagnostics {
    fn from_iter<I: IntoIterator<Item = Diagnostic>>(iter: I) -> Self {
        Self(iter.into_iter().collect())
    }
}

impl Extend<Diagnostic> for Diagnostics {
    fn extend<I: IntoIterator<Item = Diagnostic>>(&mut self, iter: I) {
        self.0.extend(iter);
    }
}

impl IntoIterator for Diagnostics {
    type Item = Diagnostic;
    type IntoIter = std::vec::IntoIter<Diagnostic>;
    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a> IntoIterator for &'a Diagnostics {
    type Item = &'a Diagnostic;
    type IntoIter = std::slice::Iter<'a, Diagnostic>;
    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
