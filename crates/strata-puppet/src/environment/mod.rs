//! The code of one environment, read on demand and shared by all hosts and threads.

mod ahead;
mod cache;
mod keys;
pub(crate) mod loader;
pub(crate) mod main_manifest;
mod questions;
pub(crate) mod types;
mod unset;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::{Files, path};
use strata_puppet_types::code::Reader;
use strata_value::Key;

use crate::ast::{Callable, Definition, Manifest};
use crate::eval::Evaluator;
use crate::eval::resource_types::ResourceType;
use crate::eval::sizes::Sizes;
use crate::functions::erb::ErbFile;
use crate::functions::mentions::Mentions;
use crate::functions::ruby::RubyFunction;
use crate::limits::MAX_FILE_BYTES;
use crate::{Catalog, Host, lower};
use ahead::Ahead;
use cache::{Cache, Searches, Slow};
pub(crate) use main_manifest::MainManifest;
use questions::{Assigned, Selection};
pub use questions::{Body, Declared, GlobalVariable};
use types::TypeInfo;

/// Where the code of an environment is.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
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
    /// Whether to be as strict as Puppet 8, where an unknown variable is an error.
    pub is_strict: bool,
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

/// Adds a file of code to a source map. One with a literal secret is never quoted, since any excerpt could show it.
pub fn add_source(sources: &SourceMap, name: &str, text: &str) -> Arc<SourceFile> {
    const NAME: &str = "Sensitive";
    let is_literal = |after: &str| {
        let argument = after.trim_start_matches(".new").strip_prefix('(');
        argument.is_some_and(|argument| argument.trim_start().starts_with(['\'', '"']))
    };
    if memchr::memmem::find_iter(text.as_bytes(), NAME)
        .any(|at| is_literal(&text[at + NAME.len()..]))
    {
        sources.add_private(name, text.into())
    } else {
        sources.add(name, text.into())
    }
}

/// The code of one environment. Each file is read and parsed once.
pub struct Environment {
    pub(crate) layout: Layout,
    pub(crate) files: Arc<dyn Files>,
    pub(crate) sources: Arc<SourceMap>,
    pub(crate) reader: Reader,
    main: OnceLock<Loaded<MainManifest>>,
    /// The directories of all modules, also of those that an earlier one hides.
    module_directories: OnceLock<Vec<String>>,
    /// The directory of each module, by its name.
    modules: Searches<Option<Arc<str>>>,
    definitions: Searches<Loaded<Option<Arc<Definition>>>>,
    functions: Searches<Loaded<Option<Arc<Definition>>>>,
    /// By the directory and the name, such as `files web/a`.
    module_paths: Searches<Option<Arc<str>>>,
    /// The file that some module has at a path below its directory.
    plugins: Searches<Option<String>>,
    texts: Cache<Loaded<Option<Arc<SourceFile>>>>,
    manifests: Slow<Loaded<Option<Arc<Manifest>>>>,
    templates: Cache<Loaded<Arc<Callable>>>,
    pub(crate) mentions: Cache<Arc<Mentions>>,
    pub(crate) ruby_functions: Searches<Loaded<Option<Arc<RubyFunction>>>>,
    /// Those of texts, by the path of a file, or of a module for all its Ruby.
    pub(crate) identities: Cache<strata_value::Value>,
    /// For `web::site`, the texts `Web::Site` and `Class[Web::Site]`.
    pub(crate) class_titles: Cache<[Key; 2]>,
    /// By their names as written.
    pub(crate) resource_types: Searches<Loaded<Option<ResourceType>>>,
    /// By the name that `template` gets, such as `web/site.erb`.
    pub(crate) erb_files: Searches<Option<Arc<ErbFile>>>,
    pub(crate) stdlib_version: OnceLock<Option<u32>>,
    types: Cache<Arc<TypeInfo>>,
    assigned: OnceLock<Assigned>,
    selections: Cache<Arc<Selection>>,
    ahead: Ahead,
    /// The largest of the catalogs so far.
    pub(crate) sizes: Mutex<Sizes>,
}

pub(crate) type Loaded<T> = Result<T, Box<Diagnostic>>;

/// The paths that an evaluation has read or looked for.
pub(crate) type Reads = hashbrown::HashSet<Key>;

impl Environment {
    /// Reads nothing yet. The files of code are added to `sources`.
    pub fn new(layout: Layout, files: Arc<dyn Files>, sources: Arc<SourceMap>) -> Self {
        Self {
            layout,
            files,
            sources,
            reader: Reader::default(),
            main: OnceLock::new(),
            module_directories: OnceLock::new(),
            modules: Cache::default(),
            definitions: Cache::default(),
            functions: Cache::default(),
            module_paths: Cache::default(),
            plugins: Cache::default(),
            texts: Cache::default(),
            manifests: Cache::default(),
            templates: Cache::default(),
            mentions: Cache::default(),
            ruby_functions: Cache::default(),
            identities: Cache::default(),
            class_titles: Cache::default(),
            resource_types: Cache::default(),
            erb_files: Cache::default(),
            stdlib_version: OnceLock::new(),
            types: Cache::default(),
            assigned: OnceLock::new(),
            selections: Cache::default(),
            ahead: Ahead::default(),
            sizes: Mutex::default(),
        }
    }

    /// Where the code is.
    pub const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Evaluates the code for one host. It fails where Puppet is certain to fail.
    pub fn compile(&self, host: &mut dyn Host) -> Result<Catalog, Diagnostics> {
        Evaluator::new(self, host, false).compile()
    }

    /// Like [`Self::compile`], and keeps what [`Catalog::causes`] needs.
    pub fn explain(&self, host: &mut dyn Host) -> Result<Catalog, Diagnostics> {
        Evaluator::new(self, host, true).compile()
    }

    /// Returns a text file, or `None` if it does not exist.
    pub(crate) fn text(&self, path: &str, reads: &mut Reads) -> Loaded<Option<Arc<SourceFile>>> {
        let key = Key::new(path);
        reads.insert(key);
        self.texts.get(key, || {
            let contents = self.files.read(path, MAX_FILE_BYTES).map_err(|error| Diagnostic {
                hint: error.hint,
                ..Diagnostic::error("io", error.message)
            })?;
            let Some(contents) = contents else { return Ok(None) };
            let name = self.files.display(path);
            let text = String::from_utf8(contents.into_vec()).map_err(|_| {
                Diagnostic::error("io", format!("`{name}` is not valid UTF-8"))
                    .hint("save it as UTF-8")
            })?;
            Ok(Some(add_source(&self.sources, &name, &text)))
        })
    }

    fn manifest(
        &self,
        path: &str,
        module: Option<Key>,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Manifest>>> {
        let Some(file) = self.text(path, reads)? else { return Ok(None) };
        self.manifests.once(Key::new(path), || Ok(Some(Arc::new(lower::manifest(&file, module)?))))
    }

    /// Parses an EPP template. `name` tells it from all others.
    pub(crate) fn template(
        &self,
        name: Key,
        file: impl FnOnce() -> Arc<SourceFile>,
    ) -> Loaded<Arc<Callable>> {
        self.templates.get(name, || Ok(Arc::new(lower::template(&file())?)))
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
