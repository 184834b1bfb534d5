//! Reads the manifest and the vars file, which must be regular files.

use std::fs;
use std::io::{self, Read as _};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_files::path::PathExt as _;
use strata_manifest::{Cause, Failure};

pub(super) fn text(path: &Path, limit: u64) -> Result<Arc<str>, Failure> {
    let name = path.slashed().into_owned();
    let bytes = bytes(path, limit).map_err(|error| error.diagnostic(&name, limit))?;
    strata_codec::decode(&name, bytes)
        .map_err(|error| Failure { diagnostics: vec![error], cause: Cause::Configuration })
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
                (error.hint(crate::input::CHECK_PATH), Cause::Operation)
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
    crate::input::open(path)?.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(ReadError::TooLarge) } else { Ok(bytes) }
}
