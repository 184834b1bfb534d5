//! Archives that contain a manifest and its files.

use std::collections::HashMap;
use std::io::{self, Read};
use std::path::{Component, Path};
use std::sync::Arc;

use flate2::read::MultiGzDecoder;
use strata_files::path::file_name;
use tar::EntryType;

use super::document::{Fetched, Freshness};
use super::error::FetchError;
use crate::limits::MAX_ARCHIVE_FILES;

const MANIFEST: &str = "manifest.yaml";

/// A manifest and its files, unpacked in memory.
#[derive(Debug)]
pub struct Archive {
    /// The redacted address.
    pub name: Arc<str>,
    /// The manifest's path in the archive, or the file name of a plain document.
    pub main: String,
    /// The name to use for the main file in messages.
    pub main_name: String,
    /// The error from writing the cache, if any. Report it as a warning.
    pub not_kept: Option<Arc<FetchError>>,
    files: HashMap<String, Vec<u8>>,
}

impl Archive {
    /// Unpacks what [`Fetcher::archive`](super::Fetcher::archive) would, to at most `limit` bytes.
    pub fn of_bytes(name: &str, bytes: Vec<u8>, limit: u64) -> Result<Archive, FetchError> {
        Self::unpack(Fetched::new(name.to_owned(), bytes, Freshness::Fresh), limit)
    }

    /// Returns a file's contents. The path may contain `.` and `..` but cannot leave the archive.
    pub fn read(&self, path: &str) -> Option<&[u8]> {
        self.files.get(&normalize(Path::new(path))?).map(Vec::as_slice)
    }

    /// Returns the paths of the files below a directory, relative to it and sorted.
    pub fn paths(&self, directory: &str) -> Vec<&Path> {
        let Some(directory) = normalize(Path::new(directory)) else { return Vec::new() };
        let all = self.files.keys().map(Path::new);
        let mut paths: Vec<_> = all.filter_map(|path| path.strip_prefix(&directory).ok()).collect();
        paths.sort_unstable();
        paths
    }

    /// Accepts a tar archive or a plain document, optionally gzipped. `limit` applies after
    /// decompression.
    pub(super) fn unpack(fetched: Fetched, limit: u64) -> Result<Archive, FetchError> {
        let Fetched { name, content, not_kept, .. } = fetched;
        let broken =
            |why: io::Error| FetchError::Archive { name: name.clone(), why: why.to_string() };
        let bytes = if content.starts_with(&[0x1f, 0x8b]) {
            let mut bytes = Vec::new();
            let mut decoder = MultiGzDecoder::new(&*content).take(limit.saturating_add(1));
            decoder.read_to_end(&mut bytes).map_err(broken)?;
            bytes
        } else {
            content
        };
        if bytes.len() as u64 > limit {
            return Err(FetchError::TooLarge { name, limit });
        }
        // The `magic` field of the POSIX ustar format.
        let (main, main_name, files) = if bytes.get(257..262) == Some(b"ustar") {
            let (main, files) = entries(&bytes).map_err(broken)?;
            let main_name = format!("{name}/{main}");
            (main, main_name, files)
        } else {
            let path = name.split('?').next().unwrap_or_default();
            let main = file_name(path).to_owned();
            (main.clone(), name.clone(), HashMap::from([(main, bytes)]))
        };
        Ok(Archive { name: name.into(), main, main_name, not_kept, files })
    }
}

/// Returns the path of the first manifest, and all files.
fn entries(bytes: &[u8]) -> io::Result<(String, HashMap<String, Vec<u8>>)> {
    let invalid = |why: String| io::Error::new(io::ErrorKind::InvalidData, why);
    let mut files = HashMap::new();
    let mut main = None;
    for entry in tar::Archive::new(bytes).entries()? {
        let mut entry = entry?;
        let shown = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        match entry.header().entry_type() {
            EntryType::Regular | EntryType::Continuous => {}
            EntryType::Directory | EntryType::XGlobalHeader => continue,
            _ => return Err(invalid(format!("`{shown}` is a link or a device, not a file"))),
        }
        let path = entry.path().ok().and_then(|path| normalize(&path));
        let path = path.ok_or_else(|| invalid(format!("`{shown}` is outside the archive")))?;
        if files.len() == MAX_ARCHIVE_FILES {
            return Err(invalid(format!("it has more than {MAX_ARCHIVE_FILES} files")));
        }
        if main.is_none() && Path::new(&path).file_name().is_some_and(|name| name == MANIFEST) {
            main = Some(path.clone());
        }
        let mut content = Vec::new();
        entry.read_to_end(&mut content)?;
        files.insert(path, content);
    }
    let main = main.ok_or_else(|| invalid(format!("it has no `{MANIFEST}`")))?;
    Ok((main, files))
}

/// Resolves `.` and `..`. Returns `None` if the path leaves the archive or is not UTF-8.
fn normalize(path: &Path) -> Option<String> {
    let mut parts = Vec::new();
    for component in path.components() {
        match component {
            Component::Normal(part) => parts.push(part.to_str()?),
            Component::ParentDir => drop(parts.pop()?),
            Component::CurDir | Component::RootDir => {}
            Component::Prefix(_) => return None,
        }
    }
    Some(parts.join("/"))
}
