//! Reads the files that the user names, with `-` for standard input.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, redact_url};
use strata_files::Files;
use strata_files::path::PathExt as _;

/// The size limit of an input file, such as HCL or a bundle. A larger one is an error.
///
/// Real inputs are kilobytes. The limit keeps a wrong path from exhausting memory.
pub const MAX_BYTES: u64 = 256 << 20;

/// The usual help for a file that cannot be read.
pub const CHECK_PATH: &str = "check the path and its permissions";

/// Why a file was not read.
#[derive(Debug)]
pub enum ReadError {
    /// The system refused.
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
    pub fn diagnostic(self, name: &str, code: &'static str, hint: &str) -> Diagnostic {
        match self {
            Self::Failed(why) => {
                let message = format!("cannot read `{name}`: {why}");
                Diagnostic::error(code, message).hint(hint.to_owned())
            }
            Self::TooLarge(limit) => {
                let message = format!("`{name}` is larger than {limit} bytes");
                Diagnostic::error("limit-bytes", message)
                    .note("larger files are not read")
                    .hint("check that it is the right file, or split it")
            }
        }
    }
}

/// Names a path in a message.
pub fn name(path: &Path) -> String {
    if path == Path::new("-") { "<stdin>".to_owned() } else { redact_url(&path.slashed()) }
}

/// Like [`read`]. Errors have the code `io` or `limit-bytes`.
pub fn bytes(path: &Path) -> Result<Vec<u8>, Box<Diagnostic>> {
    read(path).map_err(|error| Box::new(error.diagnostic(&name(path), "io", CHECK_PATH)))
}

/// Reads a text, and adds it to `sources`.
pub fn source(path: &Path, sources: &SourceMap) -> Result<Arc<SourceFile>, Diagnostics> {
    let name = name(path);
    let text = strata_codec::decode(&name, bytes(path).map_err(|error| *error)?)?;
    Ok(sources.add(name, text))
}

/// Like [`source`], for a file in a revision.
pub fn source_in(
    files: &dyn Files,
    path: &Path,
    sources: &SourceMap,
) -> Result<Arc<SourceFile>, Diagnostics> {
    let name = name(path);
    let unreadable = |why: &str| {
        Diagnostic::error("io", format!("cannot read `{name}`: {why}")).hint(CHECK_PATH)
    };
    let bytes = files.read(&name, MAX_BYTES).map_err(|error| unreadable(&error.message))?;
    let bytes = bytes.ok_or_else(|| unreadable("it is not in this revision"))?;
    let text = strata_codec::decode(&name, bytes.into_vec())?;
    Ok(sources.add(name, text))
}

/// Reads a file or standard input, up to [`MAX_BYTES`].
pub fn read(path: &Path) -> Result<Vec<u8>, ReadError> {
    at_most(path, MAX_BYTES)
}

/// Lists the visible entries of a directory that have one of these extensions, sorted.
pub fn files_in(directory: &Path, extensions: &[&str]) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let path = entry.path();
        let extension = path.extension().unwrap_or_default();
        if !entry.file_name().as_encoded_bytes().starts_with(b".")
            && extensions.iter().any(|wanted| extension.eq_ignore_ascii_case(wanted))
        {
            paths.push(path);
        }
    }
    paths.sort_unstable();
    Ok(paths)
}

/// Reads a file or standard input, up to `limit` bytes.
pub fn at_most(path: &Path, limit: u64) -> Result<Vec<u8>, ReadError> {
    if path == Path::new("-") { limited(take_stdin()?, 0, limit) } else { opened(path, limit) }
}

/// Returns standard input to the first caller only.
pub(crate) fn take_stdin() -> io::Result<io::Stdin> {
    static IS_TAKEN: AtomicBool = AtomicBool::new(false);
    if IS_TAKEN.swap(true, Ordering::Relaxed) {
        return Err(io::Error::other("another argument has read it; use `-` only once"));
    }
    Ok(io::stdin())
}

/// Opens a file for reading. Windows reports a directory as a lack of permissions.
pub fn open(path: &Path) -> io::Result<File> {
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

/// Reads a file, even one that is named `-`.
pub fn file(path: &Path) -> Result<Vec<u8>, ReadError> {
    opened(path, MAX_BYTES)
}

/// `size` is only a hint: files can grow, and devices report zero.
fn limited(reader: impl Read, size: u64, limit: u64) -> Result<Vec<u8>, ReadError> {
    // The extra byte lets the read detect the end without reallocating.
    let mut bytes = Vec::with_capacity(size as usize + 1);
    reader.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(ReadError::TooLarge(limit)) } else { Ok(bytes) }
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
