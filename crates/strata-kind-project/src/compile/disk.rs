//! [`OnDisk`]: the files of a project, as `compile`, `deploy` and the other commands that decrypt read them.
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
use strata_manifest::Failure;
use strata_manifest::limits::MAX_READ;
use strata_repository::input;
use strata_sources::{ConfigurationFiles, ManifestFiles};

use crate::{Outside, ProjectFiles};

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
        strata_codec::decode(&path.slashed(), read_regular_file(path)?)
            .map_err(Failure::of_configuration)
    }

    fn outside(&self) -> Option<&Outside> {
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
    Failure::of_operation(Diagnostic::error(code, message).hint(hint))
}

fn read_regular_file(path: &Path) -> Result<Vec<u8>, Failure> {
    let name = path.slashed();
    let cannot_read =
        |code, why: &str| Diagnostic::error(code, format!("cannot read `{name}`: {why}"));
    let of_io = |error: io::Error| {
        Failure::of_operation(cannot_read("io", &error.to_string()).hint(input::CHECK_PATH))
    };

    // Check first, because opening a pipe without a writer blocks.
    let found = fs::metadata(path).map_err(of_io)?;
    if found.is_dir() {
        let error = cannot_read("io", "it is a directory").hint("pass a file in it");
        return Err(Failure::of_operation(error));
    }
    if !found.is_file() {
        let error = cannot_read("manifest-file", "it is not a regular file")
            .note("a pipe or device cannot be read twice")
            .hint("write it to a file first");
        return Err(Failure::of_configuration(error));
    }
    let mut bytes = Vec::with_capacity(found.len().min(MAX_READ) as usize + 1);
    input::open(path).map_err(of_io)?.take(MAX_READ + 1).read_to_end(&mut bytes).map_err(of_io)?;
    if bytes.len() as u64 > MAX_READ {
        let message = format!("`{name}` is larger than {} MiB", MAX_READ >> 20);
        let error = Diagnostic::error("limit-bytes", message)
            .note("this is the read limit")
            .hint("check that it is the right file, or split it");
        return Err(Failure::of_configuration(error));
    }
    Ok(bytes)
}
