//! One file of code.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_hiera::Tree;
use strata_puppet::{Language, Signatures};

use super::clues::Unparsed;
use super::layout::Place;
use crate::data_file::{io_error, located};

pub(crate) struct CodeFile {
    pub place: Place,
    /// With the names that the file determines filled in. Empty if the file was not parsed.
    pub found: Signatures,
    pub errors: Vec<Diagnostic>,
    /// `None` if the file was not parsed.
    pub(super) source: Option<Arc<SourceFile>>,
    pub(super) unparsed: Option<Unparsed>,
    /// Top-scope variables that the file may set besides its assignments.
    pub(super) variables: Vec<String>,
}

impl CodeFile {
    /// Stands for a file whose content does not matter.
    pub(super) fn empty(place: &Place) -> Self {
        Self {
            place: place.clone(),
            found: Signatures::default(),
            errors: Vec::new(),
            source: None,
            unparsed: None,
            variables: Vec::new(),
        }
    }

    pub(super) fn read(tree: &Tree, place: &Place) -> Self {
        let mut file = Self::empty(place);
        match tree.files().read(&place.path, u64::MAX) {
            Ok(bytes) => file.parse(tree, bytes.as_deref().unwrap_or_default()),
            Err(failure) => file.fail(&register(tree, &place.path, ""), io_error(failure)),
        }
        file
    }

    fn parse(&mut self, tree: &Tree, bytes: &[u8]) {
        let path = &self.place.path;
        let Some(language) = self.place.language else {
            // Such a file cannot be parsed, but its words tell which keys it may read.
            let text = lossy(bytes);
            let is_code = self.place.directory == "plans" || text.contains("<%");
            if is_code && strata_puppet::clues::may_look_up(&text) {
                self.unparsed = Some(Unparsed::new(&register(tree, path, &text)));
            }
            return;
        };
        let source = match strata_codec::as_text(path, bytes) {
            Ok(text) => register(tree, path, text),
            // Ruby accepts other encodings.
            Err(_) if matches!(language, Language::Erb | Language::Ruby) => {
                register(tree, path, &lossy(bytes))
            }
            Err(error) => return self.fail(&register(tree, path, &lossy(bytes)), error.into()),
        };
        match strata_puppet::read(&source, language) {
            Ok(found) => self.found = found,
            Err(errors) => return self.fail(&source, errors),
        }
        if self.place.directory == "manifests" {
            self.found.compute_names(&source, self.place.module());
        } else if language == Language::Ruby {
            self.variables = strata_puppet::variables_set_by_ruby(source.text());
        }
        self.source = Some(source);
    }

    /// Records errors, and keeps the clues in the text instead of its signatures.
    fn fail(&mut self, source: &SourceFile, errors: Diagnostics) {
        self.errors = located(errors, source).collect();
        let mut unparsed = Unparsed::new(source);
        unparsed.words.extend(self.place.name.clone());
        // A file that cannot be read has no text, and could do anything.
        if source.text().is_empty() {
            unparsed.reads_any = Some(source.span(0..0));
        }
        if self.place.is_main_manifest() {
            self.variables = unparsed.words.iter().cloned().collect();
        }
        self.unparsed = Some(unparsed);
    }
}

/// Decodes what it can. That includes the ASCII characters in UTF-16.
pub(super) fn lossy(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace(['\0', '\u{feff}', char::REPLACEMENT_CHARACTER], "")
}

fn register(tree: &Tree, path: &str, text: &str) -> Arc<SourceFile> {
    strata_puppet::add_source(tree.sources(), path, text)
}
