//! Reads a configuration and the inputs of its variables. Every command opens a layered project here.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{SourceFile, SourceMap};
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_manifest::{Configuration, Failure, Inputs};

use super::Reading;
use super::directory::Directory;

/// One version of a project's files. No path inside its two directories may lead through a symbolic link.
pub trait ProjectFiles {
    /// Opens the directory of the root module.
    fn root_module(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure>;

    /// Opens the directory of the manifest.
    fn layers(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure>;

    /// Reads the manifest or the vars file.
    fn text(&self, path: &Path) -> Result<Arc<str>, Failure>;
}

/// The parts of a layered project that all hosts share.
#[non_exhaustive]
pub struct OpenProject<'s> {
    /// The root module, and the modules that it calls.
    pub configuration: Configuration,
    /// They read each layer when a host needs it.
    pub inputs: Inputs<'s>,
    pub(super) manifest: Option<Arc<SourceFile>>,
}

impl<'s> OpenProject<'s> {
    /// Without a manifest there are no layers.
    pub fn read(
        files: &dyn ProjectFiles,
        root_module: &Path,
        manifest: Option<&Path>,
        vars_file: Option<&Path>,
        sources: &'s SourceMap,
    ) -> Result<Self, Failure> {
        let configuration = Configuration::new(sources, files.root_module(root_module)?)?;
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
}

impl ProjectFiles for Reading {
    fn root_module(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        Ok(Arc::new(Directory::new(&directory.slashed(), self)))
    }

    fn layers(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        self.root_module(directory)
    }

    fn text(&self, path: &Path) -> Result<Arc<str>, Failure> {
        super::main_text(&path.slashed(), self).map_err(Failure::of_operation)
    }
}
