//! The files that Terraform would see after `init`, without writing any.
//!
//! A fetched package appears where Terraform would put it. In the module of a unit of Terragrunt, the generated
//! files hide those of the unit, and these hide the module's own.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_files::path::{self, below};
use strata_files::{Contents, Entries, FileError, Files};

use crate::declarations::has_module;
use crate::parsed::ModuleKey;
use crate::terragrunt::Copies;
use crate::{FetchedPackage, FetchedPackages, RemoteCall, RemoteSource, digest};

pub(crate) struct Overlay {
    base: Arc<dyn Files>,
    /// The absolute path of the working directory.
    start: String,
    fetched: Option<Arc<dyn FetchedPackages>>,
    /// By their absolute paths. The calls add them as they are loaded.
    mounts: Mutex<BTreeMap<String, Mount>>,
    /// The directory of a module, and that of the unit which is copied over it.
    copied: OnceLock<[String; 2]>,
    /// By their paths in that module.
    generated: OnceLock<BTreeMap<String, String>>,
    /// The copies that `base` shows, if a stack file generates the unit.
    copies: Option<Arc<Copies>>,
}

/// `Inputs` has promised this. The files are only read, and each change to the rest is one insertion.
impl std::panic::RefUnwindSafe for Overlay {}

/// The files of a fetched package.
#[derive(Clone)]
pub(crate) struct Mount {
    pub files: Arc<dyn Files>,
    /// What messages call it.
    pub name: String,
    /// Tells it from all other packages.
    pub id: u64,
}

impl Mount {
    /// Finds the package of `call`, and the directory in it, which `has_code` must accept. Notes the
    /// version in `call`.
    pub(crate) fn find(
        fetched: &dyn FetchedPackages,
        call: &mut RemoteCall,
        has_code: impl Fn(&dyn Files, &str) -> bool,
    ) -> Option<(Self, String)> {
        let RemoteSource { package, directory } = &call.source;
        let FetchedPackage { files, directory: top, version, is_pinned } = fetched.find(package)?;
        let directory = path::join(&top, directory);
        if directory.starts_with("..") || !has_code(&*files, &directory) {
            return None;
        }
        let name = format!("{}@{version}", package.short_name());
        let mount = Self { id: digest::of((package, &version)), files, name };
        call.read = Some((version, is_pinned));
        Some((mount, directory))
    }
}

impl Overlay {
    pub(crate) fn new(base: Arc<dyn Files>, fetched: Option<Arc<dyn FetchedPackages>>) -> Self {
        let start = path::join("/", &base.identity("."));
        let (mounts, copied, generated) = Default::default();
        Self { base, start, fetched, mounts, copied, generated, copies: None }
    }

    /// Also shows the directories that a stack file copies.
    pub(crate) fn with_copies(mut self, copies: Option<Arc<Copies>>) -> Self {
        if let Some(copies) = &copies {
            self.base = copies.clone();
        }
        Self { copies, ..self }
    }

    /// Tells apart the templates that may be copied to one directory.
    fn original_of(&self, directory: &str) -> Option<String> {
        self.copies.as_ref()?.key_of(directory)
    }

    /// Shows the package of a call at `root/place`, if there is a copy. Returns the module's directory from `root`.
    pub(crate) fn mount(&self, root: &str, call: &mut RemoteCall) -> Option<String> {
        let (mount, module) = Mount::find(self.fetched.as_deref()?, call, has_module)?;
        let place = path::join(&self.start, &path::join(root, &call.place));
        self.mounts.lock().unwrap_or_else(PoisonError::into_inner).insert(place, mount);
        Some(path::join(&call.place, &module))
    }

    pub(crate) fn copy(&self, unit: &str, module: &str) {
        self.copied.get_or_init(|| [module, unit].map(str::to_owned));
    }

    pub(crate) fn generate(&self, files: BTreeMap<String, String>) {
        self.generated.get_or_init(|| files);
    }

    /// Returns a name that all directories with the same code share.
    pub(crate) fn key_of(&self, directory: &str) -> ModuleKey {
        let mut key = match self.mounted(directory) {
            Some((mount, rest)) => format!("\0{}/{rest}", mount.id),
            None => match self.original_of(directory) {
                Some(original) => format!("{directory}\0{original}"),
                None => directory.to_owned(),
            },
        };
        let mut generated = None;
        if let Some([module, unit]) = self.copied.get().filter(|[it, _]| it == directory) {
            if unit != module && has_module(&*self.base, unit) {
                key = format!("{key}\0{}", digest::of((unit, self.original_of(unit))));
            }
            generated = self.generated.get().filter(|files| !files.is_empty()).map(digest::of);
        }
        ModuleKey { written: key, generated }
    }

    fn mounted(&self, path: &str) -> Option<(Mount, String)> {
        let mounts = self.mounts.lock().unwrap_or_else(PoisonError::into_inner);
        mounts.first_key_value()?;
        let path = path::join(&self.start, path);
        let mut inner_first = mounts.iter().rev();
        inner_first
            .find_map(|(place, it)| Some((it.clone(), path::join(".", below(place, &path)?))))
    }

    /// Returns the rest of a relative path in the module of the unit. An absolute one leads to the original.
    fn in_module(&self, path: &str) -> Option<String> {
        let [module, _] = self
            .copied
            .get()
            .filter(|[it, _]| path::is_absolute(it) || !path::is_absolute(path))?;
        let [module, path] = [module, path].map(|it| path::join(&self.start, it));
        below(&module, &path).map(|it| path::join(".", it))
    }

    fn in_unit(&self, path: &str) -> Option<String> {
        let [module, unit] = self.copied.get()?;
        let rest = self.in_module(path).filter(|_| module != unit)?;
        Some(path::join(unit, &rest)).filter(|it| self.base.exists(it))
    }

    fn generated(&self, path: &str) -> Option<(&String, &String)> {
        self.generated.get()?.get_key_value(&self.in_module(path)?)
    }
}

impl Files for Overlay {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        if let Some((_, text)) = self.generated(path) {
            return Contents::from(text.clone().into_bytes()).within(limit).map(Some);
        }
        match (self.in_unit(path), self.mounted(path)) {
            (Some(own), _) => self.base.read(&own, limit),
            (None, Some((mount, rest))) => mount.files.read(&rest, limit),
            (None, None) => self.base.read(path, limit),
        }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let mut names = match self.mounted(directory) {
            Some((mount, rest)) => mount.files.list(&rest, entries)?,
            None => self.base.list(directory, entries)?,
        };
        let Some(inside) = self.in_module(directory) else { return Ok(names) };
        let own = self.in_unit(directory).map(|it| self.base.list(&it, entries)).transpose()?;
        let generated = self.generated.get().into_iter().flat_map(BTreeMap::keys);
        let generated =
            generated.filter(|it| entries.includes(false) && path::parent(it) == inside);
        let generated = generated.filter_map(|it| it.rsplit('/').next()).map(str::to_owned);
        for name in own.flatten().into_iter().flatten().chain(generated) {
            let names = names.get_or_insert_default();
            if let Err(at) = names.binary_search(&name) {
                names.insert(at, name);
            }
        }
        Ok(names)
    }

    fn identity(&self, path: &str) -> String {
        let own = self.in_unit(path).filter(|_| self.in_module(path).is_some_and(|it| it != "."));
        self.base.identity(own.as_deref().unwrap_or(path))
    }

    fn display(&self, path: &str) -> String {
        match (self.generated(path), self.in_unit(path), self.mounted(path)) {
            (Some((name, _)), ..) => format!("<generated>/{name}"),
            (_, Some(own), _) => self.base.display(&own),
            (.., Some((mount, rest))) => path::join(&mount.name, &rest),
            _ => self
                .base
                .display(below(&self.start, path).filter(|it| !it.is_empty()).unwrap_or(path)),
        }
    }
}

impl fmt::Debug for Overlay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Overlay").finish_non_exhaustive()
    }
}
