//! Reads one file of code for the index: its definitions, calls and declarations, or else the clues in its text.

use std::borrow::Cow;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::Files;
use strata_puppet::{Language, ParsedFile, Signatures};
use strata_site::model::source::{io_error, located};

use super::LazyCode;
use super::clues::Unparsed;
use super::layout::Place;

#[derive(Default)]
pub(crate) struct CodeFile {
    pub place: Place,
    /// What the file defines, calls and declares. After a syntax error, it has only the definitions.
    pub found: Arc<Signatures>,
    pub errors: Vec<Diagnostic>,
    /// The length in bytes. It is 0 if [`Self::read_if`] has skipped the file.
    pub(super) size: usize,
    /// `None` if the file was not read, or is Puppet code with an error.
    pub source: Option<Arc<SourceFile>>,
    /// What the text suggests, if the file could not be parsed.
    pub(super) unparsed: Option<Unparsed>,
    /// Top-scope variables that the file may set besides its assignments.
    pub(super) variables: Vec<String>,
}

impl CodeFile {
    pub(super) fn read(code: &LazyCode, place: &Place) -> Self {
        Self::read_if(code, place, |_| true)
    }

    /// Parses a file only if its text `is_wanted`. A file that cannot be read always gets its error.
    pub(super) fn read_if(
        code: &LazyCode,
        place: &Place,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Self {
        let mut file = Self { place: place.clone(), ..Self::default() };
        match code.file(&place.path, u64::MAX) {
            Ok(Some(parsed)) if is_wanted(&legible(&parsed)) => file.parse(code, &parsed),
            Ok(_) => {}
            Err(failure) => file.fail(&register(code, &place.path, ""), io_error(failure)),
        }
        file
    }

    fn parse(&mut self, code: &LazyCode, parsed: &ParsedFile) {
        self.size = parsed.bytes().len();
        let path = &self.place.path;
        let legible_source = || match legible(parsed) {
            Cow::Borrowed(_) => Arc::clone(parsed.source()),
            Cow::Owned(text) => register(code, path, &text),
        };
        let Some(language) = self.place.language else {
            // Without a language there is no parser. The words of a plan, or of a template with tags, still tell which keys it may read.
            let text = legible(parsed);
            let is_code = self.place.directory == "plans" || text.contains("<%");
            if is_code && strata_puppet::clues::may_look_up(&text) {
                self.unparsed = Some(Unparsed::new(&legible_source()));
            }
            return;
        };
        let encoding = strata_codec::as_text(path, parsed.bytes());
        let source = if encoding.is_ok() { Arc::clone(parsed.source()) } else { legible_source() };
        let is_ruby = matches!(language, Language::Erb | Language::Ruby);
        let found = match encoding {
            Ok(_) if self.place.directory == "manifests" => {
                parsed.manifest_signatures(self.place.module())
            }
            Ok(_) => parsed.signatures(language),
            // Unlike Puppet, Ruby accepts encodings other than UTF-8, so parse the decoded text.
            Err(_) if is_ruby => strata_puppet::read(&source, language).map(Arc::new),
            Err(error) => Err(error.into()),
        };
        if language == Language::Ruby {
            self.variables = parsed.variables_set_by_ruby();
        }
        match found {
            Ok(found) => self.found = found,
            // Broken Ruby keeps its `source`, because its strings may still name facts and data files.
            Err(errors) if is_ruby => self.fail(&source, errors),
            Err(errors) => {
                if self.place.directory == "manifests" {
                    self.found = Arc::new(strata_puppet::read_definitions(&source));
                }
                return self.fail(&source, errors);
            }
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
            unparsed.is_unreadable = true;
            unparsed.reads_any = Some(source.span(0..0));
        }
        if self.place.is_main_manifest() {
            self.variables = unparsed.words.iter().cloned().collect();
        }
        self.unparsed = Some(unparsed);
    }
}

/// Decodes UTF-8 or UTF-16, and drops invalid bytes. Puppet may refuse such code, but its words still count as uses.
pub(super) fn lossy(bytes: &[u8]) -> String {
    encoding_rs::UTF_8.decode(bytes).0.replace(char::REPLACEMENT_CHARACTER, "")
}

/// Reads a file as [`lossy`] text. Returns `None` if it is missing or unreadable.
pub(super) fn read_lossy(files: &dyn Files, path: &str) -> Option<String> {
    Some(lossy(&files.read(path, u64::MAX).ok()??))
}

/// Returns the text to search for words. That is the parser's text, unless decoding gives another, as for UTF-16.
fn legible(file: &ParsedFile) -> Cow<'_, str> {
    // Only a byte order mark makes the decoder differ from the parser. None starts with an ASCII byte, so most files skip decoding.
    let is_as_parsed = file.bytes().first().is_some_and(u8::is_ascii)
        || encoding_rs::UTF_8.decode(file.bytes()).0 == file.text();
    if is_as_parsed { file.text().into() } else { lossy(file.bytes()).into() }
}

fn register(code: &LazyCode, path: &str, text: &str) -> Arc<SourceFile> {
    strata_puppet::add_source(code.tree().sources(), path, text)
}
