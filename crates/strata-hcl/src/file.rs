//! Parsing and formatting.

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use strata_edit::edit::Document;
use strata_syntax::{Parsed, SourceFile, Tree, ast};

use crate::{Result, UNNAMED};

/// Parses HCL, reporting all syntax errors together. Use [`File::parse`] to name the file in errors.
pub fn parse(text: &str) -> Result<File> {
    File::parse(UNNAMED, text)
}

/// Formats HCL in the canonical style. Fails on syntax errors.
pub fn format(text: &str) -> Result<String> {
    Ok(parse(text)?.formatted().into_owned())
}

/// A file in native HCL syntax that parsed without errors. It holds its name and source.
///
/// To inspect a file that has syntax errors, use [`Parsed`].
#[derive(Clone)]
pub struct File(Parsed);

impl File {
    /// Parses `text`. Errors refer to it as `name`; nothing is read from disk.
    pub fn parse(name: impl Into<String>, text: impl Into<Arc<str>>) -> Result<Self> {
        Parsed::body(SourceFile::new(name, text)).check().map(Self)
    }

    /// Returns the top-level attributes and blocks.
    pub fn body(&self) -> ast::Body<'_> {
        ast::Body::cast(self.0.root()).expect("the root of a parsed file is a body")
    }

    /// Returns the original source.
    pub fn text(&self) -> &str {
        self.0.text()
    }

    /// Returns the source in the canonical style.
    pub fn formatted(&self) -> Cow<'_, str> {
        strata_edit::format::format(self.text())
    }

    /// Returns an editable copy. Edits preserve comments and layout.
    pub fn edit(&self) -> Document {
        Document::of(Tree::clone(&self.0))
    }

    /// Returns the tree and its source file, for use with the lower-level modules.
    pub fn parsed(&self) -> &Parsed {
        &self.0
    }
}

// The source may contain secrets.
impl fmt::Debug for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("File").field("name", &self.0.file().name()).finish_non_exhaustive()
    }
}
