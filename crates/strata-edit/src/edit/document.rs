//! An editable HCL file.

use std::sync::Arc;

use strata_syntax::{Tree, parse_body};

use super::change::{Pieces, TextEdit, apply};
use super::error::EditError;
use super::expression::describe_error;

/// An HCL file and the changes made to it.
///
/// Each operation changes as few bytes as possible. It returns `Ok(true)` on success and
/// `Ok(false)` if its target does not exist. Invalid arguments cause an error and leave the
/// document unchanged. In a file with syntax errors, the parts that parsed can still be edited.
#[derive(Clone, Debug)]
pub struct Document {
    original: Arc<str>,
    tree: Tree,
    pieces: Pieces,
    line_end: &'static str,
    /// Whether the original uses only `\r\n` line endings.
    carriage_returns: bool,
}

impl Document {
    /// Parses a file for editing.
    pub fn parse(text: impl Into<Arc<str>>) -> Self {
        Self::of(parse_body(text))
    }

    /// Starts editing a tree from [`parse_body`].
    pub fn of(tree: Tree) -> Self {
        let text = Arc::clone(tree.text());
        let first = text.find('\n');
        let crlf = first.is_some_and(|at| text[..at].ends_with('\r'));
        let pairs = text.matches("\r\n").count();
        Self {
            pieces: Pieces::whole(text.len()),
            line_end: if crlf { "\r\n" } else { "\n" },
            carriage_returns: crlf && pairs == text.matches('\n').count(),
            original: text,
            tree,
        }
    }

    /// Returns the current text.
    pub fn text(&self) -> &str {
        self.tree.text()
    }

    /// Returns the current syntax tree.
    pub fn tree(&self) -> &Tree {
        &self.tree
    }

    /// Returns all changes as edits to the original text, sorted by position.
    pub fn changes(&self) -> Vec<TextEdit> {
        self.pieces.edits(self.original.len())
    }

    /// Applies sorted edits to the current text and reparses it.
    pub(super) fn commit(&mut self, edits: &[TextEdit]) -> Result<(), EditError> {
        let Some(text) = apply(self.text(), edits) else {
            return Err(EditError::Breaks("the edits overlap or are out of range".to_owned()));
        };
        let tree = parse_body(text);
        if let (true, Some(error)) = (self.tree.errors().is_empty(), tree.errors().first()) {
            return Err(EditError::Breaks(describe_error(&tree, *error)));
        }
        // Go backwards, so that earlier offsets stay valid.
        for edit in edits.iter().rev() {
            self.pieces.change(edit);
        }
        self.tree = tree;
        Ok(())
    }

    /// Keeps the changes only if `steps` returns `Ok(true)`.
    pub(super) fn transaction(
        &mut self,
        steps: impl FnOnce(&mut Self) -> Result<bool, EditError>,
    ) -> Result<bool, EditError> {
        let mut draft = self.clone();
        let done = steps(&mut draft)?;
        if done {
            *self = draft;
        }
        Ok(done)
    }

    /// Returns the file's first line ending, or `\n` if it has none.
    pub(super) fn line_end(&self) -> &'static str {
        self.line_end
    }

    /// Converts generated text to the file's line endings.
    #[cfg(feature = "convert")]
    pub(super) fn with_line_ends(&self, text: &str) -> String {
        if self.line_end == "\n" { text.to_owned() } else { text.replace('\n', self.line_end) }
    }

    /// Converts the caller's text to `\r\n`, but only if the file uses it consistently.
    pub(super) fn adapt_line_ends(&self, text: &str) -> String {
        if self.carriage_returns && !text.contains("\r\n") {
            text.replace('\n', "\r\n")
        } else {
            text.to_owned()
        }
    }
}
