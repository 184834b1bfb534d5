//! One data file, such as `data/common.yaml`, as a [`Site`](crate::Site) has read it.
//!
//! Hiera's [`Store`](strata_hiera::Store) parses the file. This adds what the index, lint and diffs need: the
//! file's tokens, its `lookup_options`, its errors, and whether any host reads it.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use strata_codec::Document;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceFile};
use strata_files::Files;
use strata_hiera::index::{self, LOOKUP_OPTIONS, Level, OptionsEntry, Reader, Tokens};
use strata_hiera::{Kind, Layer, Tree, code};
use strata_site::model::source::{comments_of, located};
use strata_value::{Entry, Map};

pub(crate) type FileId = usize;

/// Clones share everything that is large.
#[derive(Clone)]
pub struct DataFile {
    /// `None` if the file vanished after it was listed.
    pub stored: Option<Arc<index::DataFile>>,
    /// Empty if the file cannot be read or decoded.
    pub text: Arc<SourceFile>,
    pub layer: Layer,
    /// `None` if Strata cannot run the level's function.
    pub reader: Option<Reader>,
    /// Whether the file is empty or a map, or lookups at least treat it as empty.
    is_parsed: bool,
    /// The locations of keys and comments. Made on first use, since only files with findings need it.
    outline: Arc<OnceLock<Outline>>,
    /// The top-level keys. Empty unless the document is a map.
    pub map: Map,
    /// For each entry of `map`, the `%{…}` in its value.
    pub tokens: Arc<[Tokens]>,
    /// The entries of its `lookup_options`.
    pub options: Arc<[OptionsEntry]>,
    /// Errors here make every lookup in the layer fail for the file's hosts.
    pub diagnostics: Diagnostics,
    /// Whether all of its values are secrets, because a filter of git decrypted it.
    pub is_secret: bool,
    /// Whether some host reads the file, or may do so.
    pub is_read: bool,
    /// The names in a file that was not parsed: the keys it may have or refer to.
    pub words: Arc<BTreeSet<String>>,
}

impl DataFile {
    pub(crate) fn read(tree: &Tree, path: &str, level: &Level) -> Self {
        let stored = tree.data_file(path, level.reader());
        let text = match &stored {
            Some(stored) => Arc::clone(stored.source()),
            None => tree.sources().add(path, "".into()),
        };
        let mut file = Self {
            stored: stored.clone(),
            text,
            layer: level.layer().clone(),
            reader: level.reader(),
            is_parsed: false,
            outline: Arc::default(),
            map: Map::default(),
            tokens: Arc::default(),
            options: Arc::default(),
            diagnostics: Diagnostics::new(),
            is_secret: tree.files().is_secret(path),
            is_read: false,
            words: Arc::default(),
        };
        if file.reader.is_some()
            && let Some(stored) = stored
            && let Err(errors) = file.fill(tree, &stored)
        {
            file.diagnostics.extend(located(errors, &file.text));
        }
        if !file.is_parsed {
            file.words = Arc::new(words(file.text.text()).map(str::to_owned).collect());
        }
        file
    }

    /// Returns `None` if the file was not parsed.
    pub(crate) fn document(&self) -> Option<&Document> {
        if !self.is_parsed {
            return None;
        }
        self.stored.as_ref()?.document().ok()?
    }

    /// Locates the file's keys and comments in its text.
    pub(crate) fn outline(&self) -> &Outline {
        self.outline.get_or_init(|| outline(&self.text, self.reader))
    }

    /// Lists the top-level entries that lookups can find, with their positions in `map`.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (usize, &'static str, &Entry)> {
        self.map.iter().enumerate().filter_map(|(position, entry)| match entry.key.as_str() {
            Some(LOOKUP_OPTIONS) | None => None,
            Some(name) => Some((position, name, entry)),
        })
    }

    /// Returns the line of an entry's key.
    pub(crate) fn line_of(&self, entry: &Entry) -> usize {
        let address = entry.key_origin.or(entry.value.origin()).address().unwrap_or_default();
        self.text.line_at(address.saturating_sub(self.text.base()))
    }

    /// Whether a key may be in a file that was not parsed.
    pub(crate) fn may_hide(&self, key: &str) -> bool {
        self.document().is_none()
            && (self.text.text().is_empty() || words(key).all(|word| self.words.contains(word)))
    }

    /// Whether it holds a string or a list instead of a map, which only Puppet 8 refuses.
    pub(crate) fn has_no_keys(&self) -> bool {
        self.no_keys_warning().is_some()
    }

    pub(crate) fn is_one_string(&self) -> bool {
        self.document().is_some_and(|document| document.value.as_str().is_some())
    }

    /// Whether nothing can be told about its keys and tokens, as with a file that is still encrypted.
    pub(crate) fn is_opaque(&self) -> bool {
        let text = self.text.text();
        let is_binary = self.document().is_none() && (text.is_empty() || text.contains('\0'));
        (self.reader.is_some() && is_binary) || self.is_one_string()
    }

    pub(crate) fn no_keys_warning(&self) -> Option<&Diagnostic> {
        let is_warning = |message: &&Diagnostic| message.severity == Severity::Warning;
        self.diagnostics.iter().filter(is_warning).find(|message| message.code == code(Kind::Data))
    }

    /// Whether `sops` has encrypted the file, and added its checksum.
    pub(crate) fn is_sops(&self) -> bool {
        let metadata = self.map.get("sops".into()).and_then(strata_value::Value::as_map);
        metadata.is_some_and(|metadata| metadata.get("mac".into()).is_some())
    }

    /// Returns the tokens in the file's `lookup_options`.
    pub(crate) fn option_tokens(&self) -> Option<&Tokens> {
        Some(&self.tokens[self.map.position(LOOKUP_OPTIONS.into())?])
    }

    /// Whether the file is broken, and may have `lookup_options`.
    ///
    /// A broken file that has keys did parse, so its error is in those options.
    pub(crate) fn has_unknown_options(&self) -> bool {
        self.diagnostics.has_errors() && (self.may_hide(LOOKUP_OPTIONS) || !self.map.is_empty())
    }

    /// Takes the keys, the tokens and the options from the parsed file, up to the first error.
    fn fill(&mut self, tree: &Tree, stored: &index::DataFile) -> Result<(), Diagnostics> {
        stored.document().map_err(Clone::clone)?;
        if let Some(diagnostic) = stored.not_a_map_in(tree, tree.dialect()) {
            if diagnostic.severity == Severity::Error {
                return Err(diagnostic.into());
            }
            self.diagnostics.push(diagnostic);
        }
        self.is_parsed = true;
        self.map = stored.map().clone();
        self.tokens = stored.tokens(tree);
        self.options = stored.options(tree, &self.layer)?;
        Ok(())
    }
}

/// Reads the layout of a data file. For HOCON, it has only the comments.
pub(crate) fn outline(file: &SourceFile, reader: Option<Reader>) -> Outline {
    if reader != Some(Reader::Hocon) {
        return strata_site::model::source::outline(file, reader == Some(Reader::Json));
    }
    let mut outline = Outline::default();
    if let Ok(document) = Reader::Hocon.parse(file) {
        outline.comments = comments_of(file, &document);
    }
    outline
}

/// Reads a file that is only searched for clues, such as `metadata.json`. Returns `None` for any failure.
pub(crate) fn read_lossy(files: &dyn Files, path: &str, max_bytes: u64) -> Option<String> {
    Some(String::from_utf8_lossy(&files.read(path, max_bytes).ok()??).into_owned())
}

/// Splits text into anything that could be a key.
pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | ':'));
    parts.map(|word| word.trim_matches(':')).filter(|word| !word.is_empty())
}
