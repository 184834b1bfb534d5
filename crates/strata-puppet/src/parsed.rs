//! The store of code: one [`ParsedFile`] for each version of a file.
//!
//! Nothing in it depends on another file, so environments share it, and it outlives an edit of the others.
//! The syntax tree is not kept. It is many times larger than the text, and few files need both forms.

use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::{FileError, Files, OldAndNew, path};
use strata_ruby::syntax::ParseError;
use strata_value::{Key, Origin};

use crate::ast::{Callable, Manifest};
use crate::environment::Loaded;
use crate::quoting::add_shared_source;
use crate::{Language, Signatures, collect, lower, ruby};

/// Reads each file of code once, for any number of indexes and threads.
///
/// It never replaces a file. After a change, [`Self::without`] gives a store that reads it again.
pub struct ParsedFiles {
    sources: Arc<SourceMap>,
    slots: Mutex<HashMap<String, Slot>>,
    of_pair: Option<Arc<FirstVersions>>,
}

/// The first version of each path that either store of a [pair](ParsedFiles::pair) has read.
type FirstVersions = Mutex<HashMap<String, Arc<ParsedFile>>>;

/// Threads that want the same file wait for the first.
type Slot = Arc<Mutex<Option<Arc<ParsedFile>>>>;

/// One version of a file. Each of its forms is made on first use.
pub struct ParsedFile {
    path: String,
    /// The path as messages show it.
    name: String,
    text: Arc<str>,
    /// The content, if it differs from `text`.
    undecoded: Option<Vec<u8>>,
    sources: Arc<SourceMap>,
    source: OnceLock<Arc<SourceFile>>,
    signatures: Form<Reading, Result<Arc<Signatures>, Diagnostics>>,
    /// For the name of the module.
    manifest: Form<Option<Key>, Loaded<Arc<Manifest>>>,
    template: OnceLock<Loaded<Arc<Callable>>>,
    program: Form<Language, ruby::Parsed>,
}

#[derive(Clone, Copy, PartialEq)]
enum Reading {
    AsWritten(Language),
    /// With the name of the module.
    WithComputedNames(Option<Key>),
}

/// A form that depends on the file's role. Only an odd layout gives a file two, so only the first is kept.
struct Form<Role, T>(OnceLock<(Role, T)>);

impl ParsedFiles {
    /// Creates an empty store that registers its files in `sources`.
    pub fn new(sources: Arc<SourceMap>) -> Self {
        Self { sources, slots: Mutex::default(), of_pair: None }
    }

    /// Creates the stores for two revisions. A file with the same content in both is parsed once.
    pub fn pair(sources: &Arc<SourceMap>) -> OldAndNew<Self> {
        let shared = Arc::default();
        OldAndNew::from_fn(|_| Self {
            of_pair: Some(Arc::clone(&shared)),
            ..Self::new(Arc::clone(sources))
        })
    }

    /// All versions of the files that were parsed.
    pub fn sources(&self) -> &Arc<SourceMap> {
        &self.sources
    }

    /// Like [`Files::read`], but returns the same file each time.
    pub fn read(
        &self,
        files: &dyn Files,
        path: &str,
        limit: u64,
    ) -> Result<Option<Arc<ParsedFile>>, FileError> {
        let clean = path::clean(path);
        let slot = Arc::clone(lock(&self.slots).entry_ref(clean.as_str()).or_default());
        let mut known = lock(&slot);
        // An earlier caller may have had a higher limit. Then `files` words the error.
        if known.as_ref().is_none_or(|file| file.bytes().len() as u64 > limit) {
            let Some(contents) = files.read(path, limit)? else { return Ok(None) };
            let file = ParsedFile::new(files.display(&clean), clean, &contents, &self.sources);
            *known = Some(self.shared_with_pair(Arc::new(file)));
        }
        Ok(known.clone())
    }

    /// Returns the equal file of the other revision, if that was read first.
    fn shared_with_pair(&self, file: Arc<ParsedFile>) -> Arc<ParsedFile> {
        let Some(of_pair) = &self.of_pair else { return file };
        let mut of_pair = lock(of_pair);
        let first = of_pair.entry_ref(file.path.as_str()).or_insert_with(|| Arc::clone(&file));
        if first.name == file.name && first.bytes() == file.bytes() {
            Arc::clone(first)
        } else {
            file
        }
    }

    /// Returns a store with the same sources and files, except those whose path has changed.
    #[must_use]
    pub fn without(&self, has_changed: impl Fn(&str) -> bool) -> Self {
        self.keeping(|path, _| !has_changed(path))
    }

    /// Like [`Self::without`], and asks whether to keep each path with its content.
    #[must_use]
    pub fn keeping(&self, is_current: impl Fn(&str, &[u8]) -> bool) -> Self {
        let mut slots = lock(&self.slots).clone();
        // A reader of the old version could still fill an empty slot.
        slots.retain(|path, slot| {
            lock(slot).as_ref().is_some_and(|it| is_current(path, it.bytes()))
        });
        Self { sources: Arc::clone(&self.sources), slots: Mutex::new(slots), of_pair: None }
    }
}

impl ParsedFile {
    fn new(name: String, path: String, bytes: &[u8], sources: &Arc<SourceMap>) -> Self {
        let (text, undecoded) = match std::str::from_utf8(bytes) {
            Ok(text) => (text.into(), None),
            Err(_) => (String::from_utf8_lossy(bytes).into(), Some(bytes.to_vec())),
        };
        Self {
            path,
            name,
            text,
            undecoded,
            sources: Arc::clone(sources),
            source: OnceLock::new(),
            signatures: Form(OnceLock::new()),
            manifest: Form(OnceLock::new()),
            template: OnceLock::new(),
            program: Form(OnceLock::new()),
        }
    }

    /// The content as it was read.
    pub fn bytes(&self) -> &[u8] {
        self.undecoded.as_deref().unwrap_or(self.text.as_bytes())
    }

    /// The content, with U+FFFD for the bytes that are not UTF-8.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The [text](Self::text) with its addresses. The first call adds it to the sources.
    pub fn source(&self) -> &Arc<SourceFile> {
        self.source
            .get_or_init(|| add_shared_source(&self.sources, &self.name, Arc::clone(&self.text)))
    }

    /// Like [`read`](crate::read).
    pub fn signatures(&self, language: Language) -> Result<Arc<Signatures>, Diagnostics> {
        self.signatures.get(Reading::AsWritten(language), || {
            let source = self.source();
            if !matches!(language, Language::Erb | Language::Ruby) {
                return crate::read(source, language).map(Arc::new);
            }
            let root = ruby::calls::as_puppet(&self.text, || self.program(language));
            let root = root.map_err(|error| error.locate(source))?;
            Ok(Arc::new(collect::signatures(source, &root, language)))
        })
    }

    /// Lists the variables that a Ruby file may set, as in `scope['role'] = …` or `setvar('role', …)`.
    ///
    /// If the file seems to set one but cannot be parsed, these are all its words.
    pub fn variables_set_by_ruby(&self) -> Vec<String> {
        crate::functions::mentions::variables_set(&self.text, || self.program(Language::Ruby))
    }

    /// Lists the top-level facts and the other variables of a host that Ruby or ERB may read by name.
    pub fn variables_read_by_ruby(&self, language: Language) -> Vec<String> {
        crate::functions::mentions::Mentions::of_ruby(
            &self.text,
            &self.program(language),
            strata_value::Value::NULL,
        )
        .names_of_host()
    }

    /// The signatures of a manifest of `module`, after `Signatures::compute_names`.
    pub fn manifest_signatures(
        &self,
        module: Option<&str>,
    ) -> Result<Arc<Signatures>, Diagnostics> {
        let module = module.map(Key::new);
        self.signatures.get(Reading::WithComputedNames(module), || {
            let mut found = crate::read(self.source(), Language::Manifest)?;
            found.compute_names_in(|| self.manifest(module));
            Ok(Arc::new(found))
        })
    }

    pub(crate) const fn is_utf8(&self) -> bool {
        self.undecoded.is_none()
    }

    pub(crate) fn manifest(&self, module: Option<Key>) -> Loaded<Arc<Manifest>> {
        self.manifest.get(module, || lower::manifest(self.source(), module).map(Arc::new))
    }

    /// The tree of Ruby or ERB. Its `__FILE__` is the path for [`Files`], and the span of an error is in [`Self::source`].
    ///
    /// Unless the file [is UTF-8](Self::is_utf8), strings and the text of a template may have U+FFFD for other
    /// bytes. See [`ruby::has_stray_bytes`].
    pub(crate) fn program(&self, language: Language) -> ruby::Parsed {
        self.program.get(language, || {
            ruby::parse(&self.path, &self.text, language, Origin::at(self.source().base()))
        })
    }

    /// The error with which Ruby refuses the [program](Self::program).
    pub(crate) fn syntax_error(&self, language: Language) -> Option<Diagnostic> {
        let Err(ParseError::Syntax { message, span }) = self.program(language) else { return None };
        let span = self.source().span(span.start as usize..span.end as usize);
        Some(Diagnostic::error("puppet-syntax", message).at(span, ""))
    }

    pub(crate) fn template(&self) -> Loaded<Arc<Callable>> {
        self.template.get_or_init(|| lower::template(self.source()).map(Arc::new)).clone()
    }
}

impl<Role: Copy + PartialEq, T: Clone> Form<Role, T> {
    fn get(&self, role: Role, make: impl Fn() -> T) -> T {
        let (first_role, form) = self.0.get_or_init(|| (role, make()));
        if *first_role == role { form.clone() } else { make() }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
