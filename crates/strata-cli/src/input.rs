//! Reads input files, with `-` for standard input.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, redact_url};
use strata_files::path::PathExt as _;
use strata_syntax::Tree;

use crate::report::Status;

/// Real inputs are kilobytes. The limit keeps a wrong path from exhausting memory.
pub(crate) const MAX_BYTES: u64 = 256 << 20;

pub(crate) const CHECK_PATH: &str = "check the path and its permissions";

#[derive(Debug)]
pub(crate) enum ReadError {
    Failed(io::Error),
    /// The input exceeds this many bytes.
    TooLarge(u64),
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error)
    }
}

impl ReadError {
    /// `code` and `hint` apply to I/O errors only.
    pub(crate) fn diagnostic(
        self,
        name: &str,
        code: &'static str,
        hint: &str,
    ) -> (Diagnostic, Status) {
        match self {
            Self::Failed(why) => {
                let message = format!("cannot read `{name}`: {why}");
                (Diagnostic::error(code, message).hint(hint.to_owned()), Status::Operational)
            }
            Self::TooLarge(limit) => {
                let message = format!("`{name}` is larger than {limit} bytes");
                let error = Diagnostic::error("limit-bytes", message)
                    .note("larger files are not read")
                    .hint("check that it is the right file, or split it");
                (error, Status::Invalid)
            }
        }
    }
}

/// Errors have the code `io` or `limit-bytes`.
pub(crate) fn bytes(path: &Path) -> Result<Vec<u8>, Box<Diagnostic>> {
    read(path).map_err(|error| Box::new(error.diagnostic(&name(path), "io", CHECK_PATH).0))
}

pub(crate) fn source(path: &Path, sources: &SourceMap) -> Result<Arc<SourceFile>, Diagnostics> {
    let name = name(path);
    let bytes = bytes(path).map_err(|failure| Diagnostics::from(*failure))?;
    let text = strata_codec::decode(&name, bytes)?;
    Ok(sources.add(name, text))
}

/// Returns the syntax errors of an HCL file, and says if they come from its version.
pub(crate) fn syntax_errors(tree: &Tree, file: &SourceFile) -> Diagnostics {
    let mut errors = tree.diagnostics(file);
    if tree.is_hcl_1() {
        errors.push(
            Diagnostic::info(
                "hcl-version-1",
                format!("`{}` is valid HCL 1, but not HCL 2", file.name()),
            )
            .note("Terraform 0.11, Vault and Consul read HCL 1, and Strata reads only HCL 2")
            .hint("leave the file as it is for such a program, or fix the errors to upgrade it"),
        );
    }
    errors
}

pub(crate) fn name(path: &Path) -> String {
    if path == Path::new("-") { "<stdin>".to_owned() } else { redact_url(&path.slashed()) }
}

pub(crate) fn read(path: &Path) -> Result<Vec<u8>, ReadError> {
    at_most(path, MAX_BYTES)
}

/// Reads a file or standard input, up to `limit` bytes.
pub(crate) fn at_most(path: &Path, limit: u64) -> Result<Vec<u8>, ReadError> {
    static IS_TAKEN: AtomicBool = AtomicBool::new(false);
    if path != Path::new("-") {
        return opened(path, limit);
    }
    if IS_TAKEN.swap(true, Ordering::Relaxed) {
        return Err(io::Error::other("another argument has read it; use `-` only once").into());
    }
    limited(io::stdin().lock(), 0, limit)
}

/// Windows reports a directory as a lack of permissions.
pub(crate) fn open(path: &Path) -> io::Result<File> {
    let is_directory = || cfg!(windows) && path.is_dir();
    File::open(path)
        .map_err(|error| if is_directory() { io::ErrorKind::IsADirectory.into() } else { error })
}

fn opened(path: &Path, limit: u64) -> Result<Vec<u8>, ReadError> {
    let file = open(path)?;
    let size = file.metadata()?.len();
    if size > limit {
        return Err(ReadError::TooLarge(limit));
    }
    limited(file, size, limit)
}

pub(crate) fn file(path: &Path) -> Result<Vec<u8>, ReadError> {
    opened(path, MAX_BYTES)
}

/// Lists the visible entries of a directory that have one of these extensions, sorted.
pub(crate) fn files_in(directory: &Path, extensions: &[&str]) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        let (path, name) = entry.map(|entry| (entry.path(), entry.file_name()))?;
        let extension = path.extension().unwrap_or_default();
        if !name.as_encoded_bytes().starts_with(b".")
            && extensions.iter().any(|it| extension.eq_ignore_ascii_case(it))
        {
            paths.push(path);
        }
    }
    paths.sort_unstable();
    Ok(paths)
}

pub(crate) fn standard() -> Result<Vec<u8>, ReadError> {
    at_most(Path::new("-"), MAX_BYTES)
}

/// `size` is only a hint: files can grow, and devices report zero.
fn limited(reader: impl Read, size: u64, limit: u64) -> Result<Vec<u8>, ReadError> {
    // The extra byte lets the read detect the end without reallocating.
    let mut bytes = Vec::with_capacity(size as usize + 1);
    reader.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(ReadError::TooLarge(limit)) } else { Ok(bytes) }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Notation {
    /// JSON; to or from HCL this is HCL JSON, unless `--plain` is given
    Json,
    /// YAML
    Yaml,
    /// HCL in native syntax
    Hcl,
}

impl Notation {
    pub(crate) fn of_path(path: &Path) -> Option<Self> {
        let extension = path.extension()?.to_str()?.to_ascii_lowercase();
        match extension.as_str() {
            "json" => Some(Self::Json),
            "yaml" | "yml" | "eyaml" => Some(Self::Yaml),
            "hcl" | "tf" | "tfvars" | "tofu" | "nomad" | "pkr" => Some(Self::Hcl),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{ReadError, file, limited};

    #[test]
    fn input_over_the_limit_is_refused() {
        assert_eq!(limited(&b"abc"[..], 0, 3).expect("it fits"), b"abc");
        assert!(matches!(limited(&b"abcd"[..], 3, 3), Err(ReadError::TooLarge(3))));
    }

    #[test]
    fn a_device_without_an_end_is_too_large() {
        let endless = std::path::Path::new("/dev/zero");
        if endless.exists() {
            assert!(matches!(file(endless), Err(ReadError::TooLarge(_))));
        }
    }
}
