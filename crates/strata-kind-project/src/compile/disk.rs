//! The files of a project, as compiling reads them.
//!
//! The system opens each name of a path without following links. So no file from outside the project
//! gets into a bundle, even if someone swaps a directory for a link meanwhile.

use std::fs;
use std::io::{self, Read as _};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_files::path::PathExt as _;
use strata_files::{Contents, Entries, FileError, Files};
use strata_manifest::limits::MAX_READ;
use strata_manifest::{Cause, Failure};
use strata_sources::{ConfigurationFiles, ManifestFiles};

use crate::outside::Outside;
use crate::{OutsideFiles, ProjectFiles};

pub(crate) struct OnDisk<'s> {
    pub sources: &'s Arc<SourceMap>,
    pub interrupt: &'static AtomicBool,
    pub outside: &'s Outside,
}

impl<'s> OnDisk<'s> {
    /// For a caller that decrypts nothing, and so has nothing to interrupt.
    pub(crate) fn without_layers(sources: &'s Arc<SourceMap>, outside: &'s Outside) -> Self {
        static NEVER: AtomicBool = AtomicBool::new(false);
        Self { sources, interrupt: &NEVER, outside }
    }
}

impl ProjectFiles for OnDisk<'_> {
    fn root_module(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        let files =
            ConfigurationFiles::open(directory).map_err(|error| cannot_open(directory, &error))?;
        Ok(Arc::new(RecordedFiles { files, sources: Arc::clone(self.sources) }))
    }

    fn layers(&self, directory: &Path) -> Result<Arc<dyn Files>, Failure> {
        let files = ManifestFiles::open(directory, super::sops(self.interrupt));
        Ok(Arc::new(files.map_err(|error| cannot_open(directory, &error))?))
    }

    fn text(&self, path: &Path) -> Result<Arc<str>, Failure> {
        let name = path.slashed();
        let bytes = bytes(path, MAX_READ).map_err(|error| error.diagnostic(&name, MAX_READ))?;
        strata_codec::decode(&name, bytes).map_err(Failure::of_configuration)
    }

    fn outside(&self) -> Option<&dyn OutsideFiles> {
        Some(self.outside)
    }
}

/// Records the files that expressions read, so that `--verbose` can list them.
struct RecordedFiles {
    files: ConfigurationFiles,
    sources: Arc<SourceMap>,
}

impl Files for RecordedFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let contents = self.files.read(path, limit)?;
        if contents.is_some() {
            self.sources.add_name(self.display(path));
        }
        Ok(contents)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.files.list(directory, entries)
    }

    fn display(&self, path: &str) -> String {
        self.files.display(path)
    }
}

pub(crate) fn cannot_open(directory: &Path, error: &io::Error) -> Failure {
    let message = format!("cannot open the directory `{}`: {error}", directory.slashed());
    let code = match error.kind() {
        io::ErrorKind::NotFound => "config-directory-missing",
        _ => "io",
    };
    let hint = match (error.kind(), directory.parent()) {
        (io::ErrorKind::NotADirectory, Some(above)) => {
            let above = if above.as_os_str().is_empty() { Path::new(".") } else { above };
            format!("pass the file's directory instead: `{}`", above.slashed())
        }
        _ => "check the path and its permissions".to_owned(),
    };
    let error = Diagnostic::error(code, message).hint(hint);
    Failure { diagnostics: vec![error], cause: Cause::Operation }
}

enum ReadError {
    Io(io::Error),
    Directory,
    /// A pipe, a device or a socket.
    Special,
    TooLarge,
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

impl ReadError {
    fn diagnostic(self, name: &str, limit: u64) -> Failure {
        let cannot = |why: &dyn std::fmt::Display| format!("cannot read `{name}`: {why}");
        let (error, cause) = match self {
            Self::Io(error) => {
                let error = Diagnostic::error("io", cannot(&error));
                (error.hint(strata_repository::input::CHECK_PATH), Cause::Operation)
            }
            Self::Directory => {
                let error = Diagnostic::error("io", cannot(&"it is a directory"));
                (error.hint("pass a file in it"), Cause::Operation)
            }
            Self::Special => {
                let error = Diagnostic::error("manifest-file", cannot(&"it is not a regular file"));
                let error = error.note("a pipe or device cannot be read twice");
                (error.hint("write it to a file first"), Cause::Configuration)
            }
            Self::TooLarge => {
                let message = format!("`{name}` is larger than {} MiB", limit >> 20);
                let error = Diagnostic::error("limit-bytes", message)
                    .note("this is the read limit")
                    .hint("check that it is the right file, or split it");
                (error, Cause::Configuration)
            }
        };
        Failure { diagnostics: vec![error], cause }
    }
}

fn bytes(path: &Path, limit: u64) -> Result<Vec<u8>, ReadError> {
    // Check first, because opening a pipe without a writer blocks.
    let found = fs::metadata(path)?;
    if found.is_dir() {
        return Err(ReadError::Directory);
    }
    if !found.is_file() {
        return Err(ReadError::Special);
    }
    let mut bytes = Vec::with_capacity(found.len().min(limit) as usize + 1);
    strata_repository::input::open(path)?.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(ReadError::TooLarge) } else { Ok(bytes) }
}
