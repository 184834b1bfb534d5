//! The code of one environment, read on demand and shared by all hosts and threads.

mod ahead;
mod cache;
mod keys;
pub(crate) mod loader;
mod locate;
pub(crate) mod main_manifest;
mod name_tests;
mod passages;
mod questions;
mod shared_runs;
mod type_arguments;
pub(crate) mod types;
mod unset;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Work};
use strata_files::{FileError, Files, path};
use strata_puppet_types::code::Reader;
use strata_value::Key;

use crate::agent::ruby::RubyType;
use crate::ast::{Callable, Definition, Manifest};
use crate::bridge::shared_answers::SharedAnswers;
use crate::eval::Evaluator;
use crate::eval::replay::Recordings;
use crate::eval::resource_types::ResourceType;
use crate::eval::sizes::Sizes;
use crate::functions::erb::ErbFile;
use crate::functions::mentions::Mentions;
use crate::functions::namesakes::Namesake;
use crate::functions::ruby::Script;
use crate::limits::MAX_FILE_BYTES;
use crate::{Catalog, Host, ParsedFile, ParsedFiles, lower};
use ahead::Ahead;
use cache::{Cache, Searches};
pub(crate) use main_manifest::MainManifest;
pub use name_tests::{NameOperand, NameTest};
pub use passages::Passage;
use questions::{Assigned, Selection};
pub use questions::{Body, Declared, GlobalVariable};
use types::TypeInfo;

/// Where the code of an environment is.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// The directory of the environment.
    pub directory: String,
    /// The main manifest: a file, or a directory of them.
    pub manifest: String,
    /// The name of the module that [`Self::directory`] is, in a module's own repository. It has no main manifest.
    pub own_module: Option<String>,
    /// The directories to search for modules. The first match wins.
    pub module_path: Vec<String>,
    /// The modules that the environment needs, but that are not installed. They are opaque.
    pub missing_modules: BTreeSet<String>,
    /// Whether it may need further modules. Then each one that is not installed is opaque.
    pub may_lack_modules: bool,
    /// The major and minor version of stdlib that the Puppetfile pins, if that module is missing.
    pub stdlib_version: Option<(u32, u32)>,
    /// Whether to be as strict as Puppet 8, where an unknown variable is an error.
    pub is_strict: bool,
    /// Why it is, unless the user has said so. The hint of each error that only Puppet 8 gives ends with this.
    pub reason_for_strictness: Option<String>,
    /// The error with which Puppet refuses the whole environment. Every catalog fails with it.
    pub refusal: Option<Diagnostic>,
    /// The names and values of the settings that may make a host fail, and that only a server can try.
    pub untried_settings: Vec<(&'static str, String)>,
}

impl Layout {
    pub(crate) fn lacks_modules(&self) -> bool {
        self.may_lack_modules || !self.missing_modules.is_empty()
    }
}

/// The code of one environment: an index by name over [`ParsedFiles`].
pub struct Environment {
    pub(crate) layout: Layout,
    pub(crate) files: Arc<dyn Files>,
    pub(crate) sources: Arc<SourceMap>,
    parsed: Arc<ParsedFiles>,
    /// Its address tells the types of this environment from those of others.
    token: Arc<()>,
    pub(crate) reader: Reader,
    main: Arc<OnceLock<Loaded<MainManifest>>>,
    /// The directories of all modules, without those that an earlier one hides.
    module_directories: Arc<OnceLock<Vec<String>>>,
    /// The directory of each module, by its name.
    modules: Searches<Option<Arc<str>>>,
    definitions: Searches<Loaded<Option<Arc<Definition>>>>,
    functions: Searches<Loaded<Option<Arc<Definition>>>>,
    /// By the directory and the name, such as `files web/a`.
    module_paths: Searches<Option<Arc<str>>>,
    /// The file that some module has at a path below its directory.
    plugins: Searches<Option<String>>,
    texts: Cache<Loaded<Option<Arc<ParsedFile>>>>,
    templates: Cache<Loaded<Arc<Callable>>>,
    /// What the Ruby files that match a pattern mention.
    pub(crate) helpers: Cache<Vec<Arc<Mentions>>>,
    pub(crate) mentions: Cache<Arc<Mentions>>,
    /// The files that define a function in Ruby, by its name.
    pub(crate) namesakes: Cache<Arc<[Namesake]>>,
    /// The directories in which a file's calls look for a function first, by the path of that file.
    pub(crate) nearest_homes: Searches<Arc<[String]>>,
    /// By the path below a module, or by the whole path if several modules have the function.
    pub(crate) scripts: Searches<Loaded<Option<Arc<Script>>>>,
    /// Those of texts, by the path of a file, or of a module for all its Ruby.
    pub(crate) identities: Cache<strata_value::Value>,
    /// For `web::site`, the texts `Web::Site` and `Class[Web::Site]`.
    pub(crate) class_titles: Cache<[Key; 2]>,
    /// By their names as written.
    pub(crate) resource_types: Searches<Loaded<Option<ResourceType>>>,
    /// By the name that `template` gets, such as `web/site.erb`.
    pub(crate) erb_files: Searches<Option<Arc<ErbFile>>>,
    /// By the place of the call, and the text.
    pub(crate) inline_erbs: Cache<Arc<ErbFile>>,
    pub(crate) stdlib_version: OnceLock<Option<u32>>,
    types: Cache<Arc<TypeInfo>>,
    assigned: OnceLock<Assigned>,
    /// What [`Self::variables`] has read, also before edits of other files.
    read_for_variables: Arc<Mutex<Reads>>,
    /// These two are by the name of the type.
    pub(crate) ruby_types: Cache<Option<Arc<RubyType>>>,
    pub(crate) providers: Cache<Arc<[Arc<ParsedFile>]>>,
    pub(crate) missing_files: Cache<bool>,
    /// Those that a definition may set, by its address.
    pub(crate) variable_names: Cache<Option<Arc<hashbrown::HashSet<Key>>>>,
    selections: Cache<Arc<Selection>>,
    ahead: Ahead,
    pub(crate) recordings: Recordings,
    pub(crate) backend_answers: SharedAnswers,
    /// The results of `loadyaml` and `loadjson`, by the place of the call and the path.
    pub(crate) loaded_data: Cache<strata_value::Value>,
    /// The largest of the catalogs so far.
    pub(crate) sizes: Mutex<Sizes>,
}

pub(crate) type Loaded<T> = Result<T, Box<Diagnostic>>;

/// The paths that an evaluation has read or looked for.
pub(crate) type Reads = hashbrown::HashSet<Key>;

impl Environment {
    /// Reads nothing yet. The files of code are added to `sources`.
    pub fn new(layout: Layout, files: Arc<dyn Files>, sources: Arc<SourceMap>) -> Self {
        Self::with_parsed_files(layout, files, Arc::new(ParsedFiles::new(sources)))
    }

    /// Like [`Self::new`], and shares the parsed files with other readers of `files`.
    pub fn with_parsed_files(
        layout: Layout,
        files: Arc<dyn Files>,
        parsed: Arc<ParsedFiles>,
    ) -> Self {
        Self {
            layout,
            files,
            sources: Arc::clone(parsed.sources()),
            parsed,
            token: Arc::default(),
            reader: Reader::default(),
            main: Arc::default(),
            module_directories: Arc::default(),
            modules: Cache::default(),
            definitions: Cache::default(),
            functions: Cache::default(),
            module_paths: Cache::default(),
            plugins: Cache::default(),
            texts: Cache::default(),
            templates: Cache::default(),
            helpers: Cache::default(),
            mentions: Cache::default(),
            namesakes: Cache::default(),
            nearest_homes: Cache::default(),
            scripts: Cache::default(),
            identities: Cache::default(),
            class_titles: Cache::default(),
            resource_types: Cache::default(),
            erb_files: Cache::default(),
            inline_erbs: Cache::default(),
            stdlib_version: OnceLock::new(),
            types: Cache::default(),
            assigned: OnceLock::new(),
            read_for_variables: Arc::default(),
            ruby_types: Cache::default(),
            providers: Cache::default(),
            missing_files: Cache::default(),
            variable_names: Cache::default(),
            selections: Cache::default(),
            ahead: Ahead::default(),
            recordings: Recordings::default(),
            backend_answers: SharedAnswers::default(),
            loaded_data: Cache::default(),
            sizes: Mutex::default(),
        }
    }

    /// Returns the environment after an edit that adds and removes no file, and leaves alone the main manifest,
    /// the type aliases and all `.rb` files. It keeps what it knows about those.
    #[must_use]
    pub fn after_edit(&self, files: Arc<dyn Files>, parsed: Arc<ParsedFiles>) -> Self {
        Self {
            token: Arc::clone(&self.token),
            main: Arc::clone(&self.main),
            module_directories: Arc::clone(&self.module_directories),
            modules: self.modules.shared(),
            module_paths: self.module_paths.shared(),
            plugins: self.plugins.shared(),
            namesakes: self.namesakes.shared(),
            missing_files: self.missing_files.shared(),
            ruby_types: self.ruby_types.shared(),
            providers: self.providers.shared(),
            read_for_variables: Arc::clone(&self.read_for_variables),
            ..Self::with_parsed_files(self.layout.clone(), files, parsed)
        }
    }

    /// Whether a result of [`Self::variables`] so far may depend on a class or a template in this file.
    pub fn has_read_for_variables(&self, file: &str) -> bool {
        let reads = self.read_for_variables.lock().unwrap_or_else(PoisonError::into_inner);
        reads.iter().filter_map(|it| it.as_str()).any(|it| path::clean(it) == path::clean(file))
    }

    /// Where the code is.
    pub const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Evaluates the code for one host. It fails where Puppet is certain to fail.
    pub fn compile(&self, host: &mut dyn Host) -> Result<Catalog, Diagnostics> {
        Work::Evaluation.add();
        Evaluator::new(self, host, false).compile()
    }

    /// Like [`Self::compile`], and faster for many hosts, which share the instances of defined types that have the same inputs.
    ///
    /// Rarely, it finds out too late that they cannot, and returns `None`. Then call [`Self::compile`] with a host
    /// that has not been asked anything yet. All hosts must agree on [`Host::is_secret`].
    pub fn compile_with_replays(
        &self,
        host: &mut dyn Host,
    ) -> Option<Result<Catalog, Diagnostics>> {
        Work::Evaluation.add();
        Evaluator::new(self, host, false).compile_with_replays()
    }

    /// Like [`Self::compile`], and keeps what [`Catalog::causes`] needs.
    pub fn explain(&self, host: &mut dyn Host) -> Result<Catalog, Diagnostics> {
        Work::Evaluation.add();
        Evaluator::new(self, host, true).compile()
    }

    /// Returns a text file, or `None` if it does not exist.
    pub(crate) fn text(&self, path: &str, reads: &mut Reads) -> Loaded<Option<Arc<SourceFile>>> {
        Ok(self.text_file(path, reads)?.map(|file| Arc::clone(file.source())))
    }

    /// Returns a file in any encoding, or `None` if it does not exist.
    pub(crate) fn file(&self, path: &str) -> Result<Option<Arc<ParsedFile>>, FileError> {
        self.parsed.read(&*self.files, path, MAX_FILE_BYTES)
    }

    pub(crate) fn text_file(
        &self,
        path: &str,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<ParsedFile>>> {
        let key = Key::new(path);
        reads.insert(key);
        self.texts.get(key, || match self.file(path) {
            Ok(Some(file)) if !file.is_utf8() => {
                let message = format!("`{}` is not valid UTF-8", self.files.display(path));
                Err(Diagnostic::error("puppet-error", message).hint("save it as UTF-8").into())
            }
            Ok(file) => Ok(file),
            Err(error) => {
                Err(Diagnostic { hint: error.hint, ..Diagnostic::error("io", error.message) }
                    .into())
            }
        })
    }

    fn manifest(
        &self,
        path: &str,
        module: Option<Key>,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Manifest>>> {
        let Some(file) = self.text_file(path, reads)? else { return Ok(None) };
        let manifest = file.manifest(module)?;
        self.check_strictly(&manifest)?;
        Ok(Some(manifest))
    }

    /// Fails if Puppet 8 is to load a file that only Puppet 7 accepts.
    pub(crate) fn check_strictly(&self, manifest: &Manifest) -> Loaded<()> {
        let Some(hash) = manifest.repeated_key.filter(|_| self.layout.is_strict) else {
            return Ok(());
        };
        let reason = self.layout.reason_for_strictness.as_deref();
        Err(lower::repeated_key(hash).further_hint(reason).into())
    }

    /// Parses an EPP template. `name` tells it from all others.
    pub(crate) fn template(
        &self,
        name: Key,
        file: impl FnOnce() -> Arc<SourceFile>,
    ) -> Loaded<Arc<Callable>> {
        self.templates.get(name, || {
            let source = file();
            match self.texts.known(Key::new(source.name())) {
                Some(Ok(Some(file))) if Arc::ptr_eq(file.source(), &source) => file.template(),
                // An inline template has no file.
                _ => lower::template(&source).map(Arc::new),
            }
        })
    }

    /// Returns the tree of an ERB template that [`Self::text`] has read.
    pub(crate) fn erb_program(&self, source: &Arc<SourceFile>) -> crate::ruby::Parsed {
        let language = crate::Language::Erb;
        match self.texts.known(Key::new(source.name())) {
            Some(Ok(Some(file))) if Arc::ptr_eq(file.source(), source) => file.program(language),
            _ => {
                let start = strata_value::Origin::at(source.base());
                crate::ruby::parse(source.name(), source.text(), language, start)
            }
        }
    }

    /// Returns the directory of a module.
    pub(crate) fn module(&self, name: &str, reads: &mut Reads) -> Option<Arc<str>> {
        let is_valid = name.starts_with(|it: char| it.is_ascii_lowercase())
            && name.bytes().all(crate::lexer::is_word);
        if !is_valid {
            return None;
        }
        self.modules.find(Key::new(name), reads, |reads| {
            if self.layout.own_module.as_deref() == Some(name) {
                return Some(self.layout.directory.as_str().into());
            }
            let is_missing = self.layout.missing_modules.contains(name);
            for directory in self.layout.module_path.iter().map(|base| path::join(base, name)) {
                if !is_missing && self.files.exists(&directory) {
                    return Some(directory.into());
                }
                // A new module here would hide one further down the path.
                reads.insert(Key::new(&directory));
            }
            None
        })
    }
}
