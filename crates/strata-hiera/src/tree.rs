//! A site's configuration and data, shared by all its hosts.
//!
//! The tree pulls files on demand through [`Files`]. It cannot list them in advance, because
//! `%{lookup(…)}` makes the next file depend on the data.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::path::Path;
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use strata_diagnostics::{Report, SourceMap};
use strata_files::path::{PathExt as _, join, parent};
use strata_files::{Decrypt, Entries, Files};
use strata_lookup::{Dialect, Facts, Layer};
use strata_value::Map;

use crate::backends::data_file::DataFile;
use crate::backends::functions::{Format, Functions};
use crate::config::{Config, DataProvider, is_quotable};
use crate::error::{Kind, Outcome, code, error, file_error};
use crate::index::Reader;
use crate::lookup_options::entries::{KeyOptions, Patterns};
use crate::types::Aliases;
use crate::{Host, Interpreter, MainManifest, MapScope, Settings, Store, environment_name};

/// The locations of a site's three layers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// The path of the global `hiera.yaml`. If the file is missing, the layer reads
    /// `data/common.yaml` in the same directory.
    pub global: Option<String>,
    /// The path of the environment's `hiera.yaml`. If the file is missing, the layer is empty.
    pub environment: Option<String>,
    /// The directories to search for modules. The first match wins.
    pub module_path: Vec<String>,
}

/// A site's configuration and data, shared by all hosts and threads.
///
/// Each file is read on first use and then kept in a [`Store`]. Create a new tree to pick up changes.
pub struct Tree {
    pub(crate) layout: Layout,
    pub(crate) files: Arc<dyn Files>,
    store: Arc<Store>,
    pub(crate) dialect: Dialect,
    dialect_reason: Option<Arc<str>>,
    manifest_path: Option<String>,
    pub(crate) environment: Option<String>,
    pub(crate) functions: Functions,
    pub(crate) interpreter: Option<Arc<dyn Interpreter>>,
    pub(crate) decrypt: Option<Arc<dyn Decrypt>>,
    /// Levels to treat as empty if Strata cannot run their functions.
    pub(crate) assumed_missing: BTreeSet<String>,
    /// Overrides the configured `datadir`.
    pub(crate) datadir: Option<String>,
    /// See [`Self::in_checkout`].
    pub(crate) is_checkout: bool,
    load_aliases: fn(&Self) -> Aliases,
    aliases: OnceLock<Aliases>,
    load_main_manifest: Option<LoadMainManifest>,
    main_manifest: OnceLock<Arc<dyn MainManifest>>,
    attachment: Option<Arc<dyn Any + Send + Sync>>,
    pub(crate) directories: RwLock<HashMap<String, bool>>,
    pub(crate) configs: RwLock<BTreeMap<String, Loaded<Config>>>,
    options: RwLock<Vec<(Map, Arc<KeyOptions>)>>,
    pub(crate) patterns: Patterns,
    modules: RwLock<HashMap<String, Option<String>>>,
}

type LoadMainManifest = fn(Tree) -> Arc<dyn MainManifest>;

/// A loaded file, or `None` if it does not exist.
pub(crate) type Loaded<T> = Outcome<Option<Arc<T>>>;

/// The maximum number of compiled `lookup_options` maps to cache.
const KEPT_OPTIONS: usize = 64;

impl Tree {
    /// Opens an environment on disk, given its directory or its `hiera.yaml`.
    ///
    /// Modules are found through `environment.conf` and Puppet's defaults. There is no global layer.
    /// Fails if `hiera.yaml` is missing or `environment.conf` is unreadable; lookups report errors in
    /// the other files. As in Puppet, paths and the facts in them can lead outside the directory. To
    /// prevent that, pass a [confined](strata_files::Disk::confined_to) disk to [`Self::open_in`].
    #[cfg(feature = "disk")]
    #[expect(clippy::disallowed_methods, reason = "this feature opts in to I/O")]
    pub fn open(path: impl AsRef<Path>) -> Result<Self, Report> {
        let working_directory = std::env::current_dir().ok();
        let settings = Settings { working_directory, ..Settings::default() };
        Self::discover(path.as_ref(), &settings, Arc::new(strata_files::Disk::unconfined()))
    }

    /// Like `open`, but reads through `files`.
    pub fn open_in(path: impl AsRef<Path>, files: Arc<dyn Files>) -> Result<Self, Report> {
        Self::discover(path.as_ref(), &Settings::default(), files)
    }

    /// Creates a host from its [`Facts`], a map, or pairs such as `[("os.family", "Debian")]`.
    pub fn host(&self, facts: impl Into<Facts>) -> Host<'_> {
        Host::from_facts(self, facts.into())
    }

    /// Creates a tree with an explicit layout that reads through `files`.
    pub fn from_layout(layout: Layout, files: Arc<dyn Files>) -> Self {
        Self {
            layout,
            files,
            store: Arc::default(),
            functions: Functions::new(),
            dialect: Dialect::default(),
            dialect_reason: None,
            manifest_path: None,
            environment: None,
            interpreter: None,
            decrypt: None,
            assumed_missing: BTreeSet::new(),
            datadir: None,
            is_checkout: false,
            load_aliases: |_| Aliases::default(),
            aliases: OnceLock::new(),
            load_main_manifest: None,
            main_manifest: OnceLock::new(),
            attachment: None,
            directories: RwLock::default(),
            configs: RwLock::default(),
            options: RwLock::default(),
            patterns: Patterns::default(),
            modules: RwLock::default(),
        }
    }

    /// Sets the dialect for [`Self::host`].
    #[must_use]
    pub fn with_dialect(mut self, dialect: Dialect) -> Self {
        self.dialect = dialect;
        self.dialect_reason = None;
        self
    }

    /// Sets a dialect that the user has not chosen. An error that follows from it has the `reason` in its hint.
    #[must_use]
    pub fn with_guessed_dialect(mut self, dialect: Dialect, reason: &str) -> Self {
        self.dialect = dialect;
        self.dialect_reason = Some(reason.into());
        self
    }

    /// Names the file or the directory of the main manifest, in place of `manifest` in `environment.conf`.
    #[must_use]
    pub fn with_manifest_path(mut self, path: impl Into<String>) -> Self {
        self.manifest_path = Some(path.into());
        self
    }

    /// Sets `%{environment}` for [`Self::host`]. Opening `environments/NAME` sets it to `NAME`.
    #[must_use]
    pub fn with_environment(mut self, name: impl Into<String>) -> Self {
        self.environment = Some(name.into());
        self
    }

    /// Registers files in a shared source map.
    #[must_use]
    pub fn with_sources(self, sources: Arc<SourceMap>) -> Self {
        self.with_store(Arc::new(Store::new(sources)))
    }

    /// Shares parsed files, and their source map, with other trees.
    #[must_use]
    pub fn with_store(mut self, store: Arc<Store>) -> Self {
        self.store = store;
        self
    }

    /// Returns a tree with the same layout and settings for another version of the files.
    #[must_use]
    pub fn reopened(&self, files: Arc<dyn Files>, store: Arc<Store>) -> Self {
        Self {
            store,
            dialect: self.dialect,
            dialect_reason: self.dialect_reason.clone(),
            manifest_path: self.manifest_path.clone(),
            environment: self.environment.clone(),
            functions: self.functions.clone(),
            decrypt: self.decrypt.clone(),
            assumed_missing: self.assumed_missing.clone(),
            datadir: self.datadir.clone(),
            is_checkout: self.is_checkout,
            load_aliases: self.load_aliases,
            load_main_manifest: self.load_main_manifest,
            ..Self::from_layout(self.layout.clone(), files)
        }
    }

    /// Sets the custom backends.
    #[must_use]
    pub fn with_functions(mut self, functions: Functions) -> Self {
        self.functions = functions;
        self
    }

    /// Lets hosts run the site's own backends. An [`index`](crate::index) does not, and neither does a [twin](Self::twin).
    #[must_use]
    pub fn with_interpreter(mut self, interpreter: Arc<dyn Interpreter>) -> Self {
        self.interpreter = Some(interpreter);
        self
    }

    /// Sets the decryptor for `eyaml_lookup_key`.
    #[must_use]
    pub fn with_decrypt(mut self, decrypt: Arc<dyn Decrypt>) -> Self {
        self.decrypt = Some(decrypt);
        self
    }

    /// Sets how to get the aliases for [`Query::value_type`](strata_lookup::Query::value_type). `load` runs
    /// at most once, and only if the built-in types cannot decide.
    #[must_use]
    pub fn with_aliases(mut self, load: fn(&Self) -> Aliases) -> Self {
        (self.load_aliases, self.aliases) = (load, OnceLock::new());
        self
    }

    /// Lets hosts take the variables that they lack from code. `load` runs at most once, with a [twin](Self::twin).
    #[must_use]
    pub fn with_main_manifest(mut self, load: fn(Self) -> Arc<dyn MainManifest>) -> Self {
        self.load_main_manifest = Some(load);
        self.main_manifest = OnceLock::new();
        self
    }

    /// Attaches state for the loaders of [`Self::with_aliases`] and [`Self::with_main_manifest`], such as parsed code.
    ///
    /// It belongs to one version of the files, so [`Self::reopened`] drops it.
    #[must_use]
    pub fn with_attachment(mut self, attachment: Arc<dyn Any + Send + Sync>) -> Self {
        self.attachment = Some(attachment);
        self
    }

    /// The [attachment](Self::with_attachment), if it has this type.
    pub fn attachment<T: Any>(&self) -> Option<&T> {
        self.attachment.as_deref()?.downcast_ref()
    }

    /// Returns another tree with the same settings and files, which shares the parsed ones.
    #[must_use]
    pub fn twin(&self) -> Self {
        let twin = self.reopened(self.shared_files(), Arc::clone(&self.store));
        Self { attachment: self.attachment.clone(), ..twin }
    }

    pub(crate) fn aliases(&self) -> &Aliases {
        self.aliases.get_or_init(|| (self.load_aliases)(self))
    }

    /// The files read so far, for rendering diagnostics and resolving origins.
    pub fn sources(&self) -> &Arc<SourceMap> {
        self.store.sources()
    }

    /// The locations of the layers.
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    /// The files that the tree reads from.
    pub fn files(&self) -> &dyn Files {
        &*self.files
    }

    /// Like [`Self::files`], to keep them.
    pub fn shared_files(&self) -> Arc<dyn Files> {
        Arc::clone(&self.files)
    }

    /// The dialect of [`Self::host`].
    pub fn dialect(&self) -> Dialect {
        self.dialect
    }

    /// Why the dialect was [guessed](Self::with_guessed_dialect), if it was.
    pub fn dialect_reason(&self) -> Option<&str> {
        self.dialect_reason.as_deref()
    }

    /// The main manifest, if it is [named](Self::with_manifest_path).
    pub fn manifest_path(&self) -> Option<&str> {
        self.manifest_path.as_deref()
    }

    /// The name of the environment, if it is set.
    pub fn environment(&self) -> Option<&str> {
        self.environment.as_deref()
    }

    /// Returns the variables of a host with these facts.
    pub fn scope(&self, facts: &Facts) -> MapScope {
        let scope = crate::scope::of_facts(facts, self.environment(), self.dialect);
        match self.load_main_manifest {
            Some(load) if facts.is_host() => {
                scope.with_code(Arc::clone(self.main_manifest.get_or_init(|| load(self.twin()))))
            }
            _ => scope,
        }
    }

    /// Lists the modules that lookups have needed so far, but that are not in the module path.
    pub fn absent_modules(&self) -> Vec<String> {
        let known = self.modules.read().unwrap_or_else(PoisonError::into_inner);
        let absent = known.iter().filter(|(_, directory)| directory.is_none());
        absent.map(|(name, _)| name.clone()).collect()
    }

    fn discover(path: &Path, settings: &Settings, files: Arc<dyn Files>) -> Result<Self, Report> {
        let inside = path.join("hiera.yaml");
        let is_directory = files.exists(&inside.slashed())
            || matches!(files.list(&path.slashed(), Entries::All), Ok(Some(_)));
        let config = if is_directory { &inside } else { path };
        let name = config.slashed().into_owned();
        if !files.exists(&name) {
            return Err(error(Kind::Config, format!("cannot find `{name}`"))
                .hint("pass a hiera.yaml, or the directory that contains it")
                .into());
        }
        let module_path = settings.module_path(Some(config), &*files)?;
        let layout = Layout { global: None, environment: Some(name), module_path };
        let environment = environment_name(config).map(str::to_owned);
        Ok(Self { environment, ..Self::from_layout(layout, files) })
    }

    pub(crate) fn config_path(&self, layer: &Layer) -> Option<String> {
        match layer {
            Layer::Global => self.layout.global.clone(),
            Layer::Environment => self.layout.environment.clone(),
            Layer::Module(name) => {
                let directory = self.module_directory(name)?;
                Some(join(&directory, "hiera.yaml"))
            }
        }
    }

    pub(crate) fn module_directory(&self, name: &str) -> Option<String> {
        let known = self.modules.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(directory) = known.get(name) {
            return directory.clone();
        }
        drop(known);
        let directory = self.find_module(name);
        let mut known = self.modules.write().unwrap_or_else(PoisonError::into_inner);
        known.entry(name.to_owned()).or_insert(directory).clone()
    }

    fn find_module(&self, name: &str) -> Option<String> {
        let is_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
        if name.is_empty() || !name.chars().all(is_name) {
            return None;
        }
        let directories = self.layout.module_path.iter().map(|base| join(base, name));
        directories.into_iter().find(|directory| self.files.exists(directory))
    }

    /// The sorted names of all modules with a `hiera.yaml` or a [`DataProvider`].
    pub(crate) fn modules(&self) -> Outcome<Vec<String>> {
        let mut names = BTreeSet::new();
        for directory in &self.layout.module_path {
            let listed = self
                .files
                .list(directory, Entries::All)
                .map_err(|failure| file_error(Kind::Io, failure))?;
            let with_config = |name: &String| {
                let layer = Layer::Module(name.clone());
                self.config_path(&layer).is_some_and(|path| self.files.exists(&path))
                    || matches!(self.config(&layer), Ok(Some(_)))
            };
            names.extend(listed.into_iter().flatten().filter(with_config));
        }
        Ok(names.into_iter().collect())
    }

    pub(crate) fn config(&self, layer: &Layer) -> Loaded<Config> {
        let Some(path) = self.config_path(layer) else { return Ok(None) };
        let configs = self.configs.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(config) = configs.get(&path) {
            return config.clone();
        }
        drop(configs);
        let config = self.read_config(&path, layer).map(|own| self.provided(own, &path, layer));
        let mut configs = self.configs.write().unwrap_or_else(PoisonError::into_inner);
        configs.entry(path).or_insert(config).clone()
    }

    /// Applies the [`DataProvider`] of a layer to the configuration in its `hiera.yaml`.
    fn provided(&self, own: Option<Arc<Config>>, path: &str, layer: &Layer) -> Option<Arc<Config>> {
        if own.as_ref().is_some_and(|it| it.version != 4) {
            return own;
        }
        let root = parent(path);
        match DataProvider::of_layer(layer, root, &*self.files) {
            None => own,
            Some(DataProvider::None) => None,
            Some(DataProvider::Hiera) => own.or_else(|| Some(Arc::new(Config::built_in(root)))),
            Some(DataProvider::Function) => Some(Arc::new(Config::of_data_function(layer, root))),
        }
    }

    fn read_config(&self, path: &str, layer: &Layer) -> Loaded<Config> {
        let Some(file) = self.stored(path, Some(Format::Yaml)) else {
            let is_built_in = *layer == Layer::Global;
            return Ok(is_built_in.then(|| Arc::new(Config::built_in(parent(path)))));
        };
        let Some(document) = file.document().map_err(Clone::clone)? else { return Ok(None) };
        if is_quotable(&document.value) {
            file.source().show_values();
        }
        let mut warnings = document.warnings.clone();
        warnings.extend(document.later_documents_warning(code(Kind::Data), file.source()));
        let start = strata_value::Origin::at(file.source().base());
        let value = document.value.clone().at(document.value.origin().or(start));
        let mut config = Config::read(path, &value, layer).map_err(|mut errors| {
            // A warning about ignored content may explain the errors.
            errors.extend(warnings.clone());
            errors
        })?;
        config.warnings.extend(warnings);
        if self.is_checkout {
            self.relocate_datadirs(&mut config);
        }
        if let Some(directory) = self.datadir_of(layer) {
            config.replace_datadir(directory);
        }
        Ok(Some(Arc::new(config)))
    }

    /// Returns a file as a level with this reader sees it, or `None` if it does not exist.
    pub fn data_file(&self, path: &str, reader: Option<Reader>) -> Option<Arc<DataFile>> {
        self.stored(path, reader.map(Reader::format))
    }

    /// Makes lookups find a file under the path of a link to it, so that it is parsed only once.
    pub fn link_data_file(&self, path: &str, file: &Arc<DataFile>) {
        self.store.link(path, file);
    }

    pub(crate) fn stored(&self, path: &str, format: Option<Format>) -> Option<Arc<DataFile>> {
        self.store.get(path, format, &*self.files)
    }

    /// Compiles `lookup_options` once for all hosts that share the same map.
    pub(crate) fn key_options(
        &self,
        map: &Map,
        compile: impl FnOnce() -> Outcome<KeyOptions>,
    ) -> Outcome<Arc<KeyOptions>> {
        let kept = self.options.read().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, options)) = kept.iter().find(|(known, _)| known.ptr_eq(map)) {
            return Ok(Arc::clone(options));
        }
        drop(kept);
        let options = Arc::new(compile()?);
        let mut kept = self.options.write().unwrap_or_else(PoisonError::into_inner);
        if kept.len() < KEPT_OPTIONS {
            kept.push((map.clone(), Arc::clone(&options)));
        }
        Ok(options)
    }
}

impl fmt::Debug for Tree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tree").field("layout", &self.layout).finish_non_exhaustive()
    }
}
