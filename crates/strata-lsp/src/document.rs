//! A file that is open in the editor.

use std::path::PathBuf;
use std::sync::Arc;

use gen_lsp_types::{TextDocumentContentChangeEvent as Change, TextDocumentItem, Uri};
use strata_diagnostics::without_bom;
use strata_ide::path_in_module;
use strata_repository::real;

use crate::lines::Lines;
use crate::uris;

#[derive(Clone)]
pub(crate) struct Document {
    pub uri: Uri,
    /// See [`path_in_module`].
    pub path: PathBuf,
    /// The same without any symbolic link.
    pub target: PathBuf,
    pub version: i32,
    /// It may start with a byte order mark.
    whole: Arc<str>,
}

impl Document {
    /// Returns `None` if the document is not a file, such as the old side of a diff.
    pub(crate) fn open(item: TextDocumentItem) -> Option<Self> {
        let path = path_in_module(&uris::path_of(&item.uri)?);
        Some(Self {
            uri: item.uri,
            target: real(&path),
            path,
            version: item.version,
            whole: item.text.into(),
        })
    }

    pub(crate) fn change(&mut self, version: i32, changes: Vec<Change>) {
        let mut text = String::from(&*self.whole);
        for change in changes {
            match change {
                Change::TextDocumentContentChangeWholeDocument(change) => text = change.text,
                Change::TextDocumentContentChangePartial(change) => {
                    let lines = Lines::new(&text);
                    let start = lines.index(change.range.start);
                    let end = lines.index(change.range.end).max(start);
                    text.replace_range(start..end, &change.text);
                }
            }
        }
        self.whole = text.into();
        self.version = version;
    }

    pub(crate) fn text(&self) -> &str {
        without_bom(&self.whole)
    }

    pub(crate) fn lines(&self) -> Lines<'_> {
        Lines::new(&self.whole)
    }
}
