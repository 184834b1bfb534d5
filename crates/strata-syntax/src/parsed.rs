//! A syntax tree together with its source file.

use std::ops::Deref;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Report, SourceFile, SourceMap};

use crate::{Tree, json, parse_body, parse_expression, parse_template};

/// A [`Tree`] or [`json::Document`] that knows which file it came from.
///
/// A bare tree holds only its text. `Parsed` adds the file, so it can report errors by itself.
/// It dereferences to the tree, and the file and the tree share one copy of the text.
///
/// ```
/// use strata_syntax::{Parsed, SourceFile};
///
/// let parsed = Parsed::body(SourceFile::new("main.hcl", "port = 80\n")).check()?;
/// assert_eq!(parsed.root().text(), "port = 80\n");
///
/// let error = Parsed::json(SourceFile::new("main.json", "[1 2]")).check().unwrap_err();
/// assert!(error.to_string().starts_with("main.json:1:4: "));
/// # Ok::<(), strata_syntax::Report>(())
/// ```
#[derive(Clone, Debug)]
pub struct Parsed<T = Tree> {
    file: Arc<SourceFile>,
    syntax: T,
}

impl Parsed {
    /// Parses a file of attributes and blocks. See [`parse_body`].
    pub fn body(file: Arc<SourceFile>) -> Self {
        Self::with(file, parse_body)
    }

    /// Parses a single expression. See [`parse_expression`].
    pub fn expression(file: Arc<SourceFile>) -> Self {
        Self::with(file, parse_expression)
    }

    /// Parses an unquoted template. See [`parse_template`].
    pub fn template(file: Arc<SourceFile>) -> Self {
        Self::with(file, parse_template)
    }

    /// Adds an existing tree's text to `sources`, for example after
    /// [`parse_body_bytes`](crate::parse_body_bytes).
    pub fn from_tree(tree: Tree, name: impl Into<String>, sources: &SourceMap) -> Self {
        Self { file: sources.add(name, Arc::clone(tree.text())), syntax: tree }
    }

    /// Returns the syntax errors as diagnostics.
    pub fn diagnostics(&self) -> Diagnostics {
        self.syntax.diagnostics(&self.file)
    }

    /// Fails if there are syntax errors.
    pub fn check(self) -> Result<Self, Report> {
        if self.errors().is_empty() { Ok(self) } else { Err(self.report(self.diagnostics())) }
    }
}

impl Parsed<json::Document> {
    /// Parses a file in HCL's JSON syntax. See [`json::parse`].
    pub fn json(file: Arc<SourceFile>) -> Self {
        Self::with(file, json::parse)
    }

    /// Adds an existing document's text to `sources`, for example after [`json::parse_bytes`].
    pub fn from_document(
        document: json::Document,
        name: impl Into<String>,
        sources: &SourceMap,
    ) -> Self {
        Self { file: sources.add(name, Arc::clone(document.text())), syntax: document }
    }

    /// Returns the syntax errors as diagnostics.
    pub fn diagnostics(&self) -> Diagnostics {
        self.syntax.diagnostics(&self.file)
    }

    /// Fails if there are syntax errors.
    pub fn check(self) -> Result<Self, Report> {
        if self.errors().is_empty() { Ok(self) } else { Err(self.report(self.diagnostics())) }
    }
}

impl<T> Parsed<T> {
    fn with(file: Arc<SourceFile>, parse: fn(Arc<str>) -> T) -> Self {
        Self { syntax: parse(Arc::clone(file.text())), file }
    }

    /// Returns the source file.
    pub fn file(&self) -> &Arc<SourceFile> {
        &self.file
    }

    /// Turns diagnostics about this file, such as those from evaluating it, into an error.
    pub fn report(&self, diagnostics: impl Into<Diagnostics>) -> Report {
        Report::for_file(diagnostics, &self.file)
    }
}

impl<T> Deref for Parsed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.syntax
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_and_tree_share_the_text() {
        for parse in [Parsed::body, Parsed::expression, Parsed::template] {
            let parsed = parse(SourceFile::new("f", "a"));
            assert!(Arc::ptr_eq(parsed.text(), parsed.file().text()));
        }
    }

    #[test]
    fn errors_point_into_the_right_file() {
        let sources = SourceMap::default();
        let native = Parsed::from_tree(crate::parse_body_bytes(b"\na = \"\xff\""), "a", &sources);
        let json = Parsed::from_document(json::parse_bytes(b"[\"\xff\"]"), "b", &sources);
        assert!(native.check().expect_err("not UTF-8").to_string().starts_with("a:2:6: "));
        assert!(json.check().expect_err("not UTF-8").to_string().starts_with("b:1:3: "));
    }
}
