//! Reads a configuration and the inputs of its variables. Every command opens a layered project here.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{SourceFile, SourceMap, Span};
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_manifest::{Configuration, Failure, GitSource, Inputs, Lock, SharedModules};
use strata_site::layers::Reading;

use crate::directory::Directory;
use crate::outside::{self, Outside};

/// One version of a project's files. No path inside its two directories may lead through a symbolic link.
pub trait ProjectFiles {
    /// Opens the directory of the root module.
    fn root_module(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure>;

    /// Opens the directory of the manifest.
    fn layers(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure>;

    /// Reads the manifest or the vars file.
    fn text(&self, path: &Path) -> Result<Arc<str>, Failure>;

    /// Returns what the project may read elsewhere. With `None`, it has only its own modules, and cannot list hosts.
    fn outside(&self) -> Option<&Outside>;
}

/// The modules that one root module may call.
struct Shared<'s> {
    files: &'s dyn ProjectFiles,
    root_module: &'s Path,
}

/// The parts of a layered project that all hosts share.
pub struct OpenProject<'s> {
    /// The root module, and the modules that it calls.
    pub configuration: Configuration,
    /// The values of its variables. Each layer is read when a host first needs it.
    pub inputs: Inputs<'s>,
    pub(super) manifest: Option<Arc<SourceFile>>,
}

impl<'s> OpenProject<'s> {
    /// Reads the configuration, the manifest and the vars file. Without a manifest there are no layers.
    pub fn read(
        files: &dyn ProjectFiles,
        root_module: &Path,
        manifest: Option<&Path>,
        vars_file: Option<&Path>,
        sources: &'s SourceMap,
    ) -> Result<Self, Failure> {
        let shared = Shared { files, root_module };
        let mut configuration =
            Configuration::with_shared_modules(sources, files.root_module(root_module)?, &shared)?;
        if configuration.lists_hosts()
            && let Some(outside) = files.outside()
            && let Some(inventory) = outside.inventory(sources)?
        {
            configuration.set_inventory(inventory);
        }
        let directory = manifest.and_then(Path::parent).unwrap_or(Path::new(""));
        let manifest = match manifest {
            Some(path) => Some(sources.add(path.slashed(), files.text(path)?)),
            None => None,
        };
        let vars_file = match vars_file {
            // It may contain secrets, so messages never quote it.
            Some(path) => Some(sources.add_private(path.slashed(), files.text(path)?)),
            None => None,
        };
        let inputs = Inputs::new(
            sources,
            manifest.as_deref(),
            vars_file.as_deref(),
            configuration.variables(),
            files.layers(directory)?,
        )?;
        Ok(Self { configuration, inputs, manifest })
    }

    /// Reads the lock file of a root module.
    pub fn lock(files: &dyn ProjectFiles, root_module: &Path) -> Result<Lock, Failure> {
        Lock::read(&*files.root_module(root_module)?)
    }

    /// See [`Configuration::repositories`].
    pub fn repositories(
        files: &dyn ProjectFiles,
        root_module: &Path,
        lock: &Lock,
        sources: &SourceMap,
    ) -> Result<BTreeMap<GitSource, Span>, Failure> {
        let shared = Shared { files, root_module };
        Configuration::repositories(sources, files.root_module(root_module)?, &shared, lock)
    }
}

impl SharedModules for Shared<'_> {
    fn above(&self, levels: usize) -> Result<Option<Arc<dyn Files>>, Failure> {
        if self.files.outside().is_none() {
            return Ok(None);
        }
        let directory = outside::directory_above(self.root_module, levels);
        directory.map(|directory| self.files.root_module(&directory)).transpose()
    }

    fn commit(&self, id: &str) -> Result<Option<Arc<dyn Files>>, Failure> {
        self.files.outside().map_or(Ok(None), |outside| outside.commit(id))
    }
}

/// Says where to read a project, and what it may read outside its directories.
#[derive(Clone)]
pub struct ProjectReading {
    pub site: Reading,
    pub outside: Option<Arc<Outside>>,
}

impl ProjectFiles for ProjectReading {
    fn root_module(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        Ok(Arc::new(Directory::new(&directory.slashed(), &self.site)))
    }

    fn layers(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        self.root_module(directory)
    }

    fn text(&self, path: &Path) -> Result<Arc<str>, Failure> {
        crate::manifest::main_text(&path.slashed(), &self.site).map_err(Failure::of_operation)
    }

    fn outside(&self) -> Option<&Outside> {
        self.outside.as_deref()
    }
}
