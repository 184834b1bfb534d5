//! The on-disk cache of remote documents.
//!
//! Each entry is a file named after the SHA-256 of its key, because the key may contain a secret
//! query. The first line is JSON with the entity tag, and the document follows. A malformed file is
//! a cache miss.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};

use super::error::FetchError;

/// Allows for the longest entity tag that a server would send.
const MAX_HEAD_BYTES: u64 = 64 * 1024;

pub(crate) struct Entry {
    /// RFC 9110, section 8.8.3.
    pub etag: Option<String>,
    pub content: Vec<u8>,
}

pub(super) struct Cache<'a> {
    directory: &'a Path,
}

impl<'a> Cache<'a> {
    pub(super) fn new(directory: &'a Path) -> Cache<'a> {
        Cache { directory }
    }

    /// An entry larger than `limit` bytes is a cache miss.
    pub(super) fn load(&self, key: &str, limit: u64) -> Result<Option<Entry>, FetchError> {
        let path = self.path(key);
        let max_size = limit.saturating_add(MAX_HEAD_BYTES);
        let bytes = match fs::metadata(&path).map(|metadata| metadata.len() <= max_size) {
            Ok(true) => fs::read(&path),
            Ok(false) => return Ok(None),
            Err(error) => Err(error),
        };
        match bytes {
            Ok(bytes) => Ok(parse(bytes).filter(|entry| entry.content.len() as u64 <= limit)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(source) => Err(FetchError::Cache { path, source }),
        }
    }

    /// Adds or replaces an entry atomically.
    pub(super) fn store(&self, key: &str, entry: &Entry) -> Result<(), FetchError> {
        self.write(key, entry)
            .map_err(|source| FetchError::Cache { path: self.directory.to_owned(), source })
    }

    fn write(&self, key: &str, entry: &Entry) -> io::Result<()> {
        make_private(self.directory)?;
        let head = json!({ "etag": entry.etag });
        let _writing = crate::temporary::writing();
        // The temporary file has mode 0600 and is removed on failure.
        let mut file = tempfile::NamedTempFile::new_in(self.directory)?;
        file.write_all(head.to_string().as_bytes())?;
        file.write_all(b"\n")?;
        file.write_all(&entry.content)?;
        file.persist(self.path(key)).map_err(|error| error.error)?;
        Ok(())
    }

    fn path(&self, key: &str) -> PathBuf {
        self.directory.join(hex::encode(Sha256::digest(key.as_bytes())))
    }
}

fn make_private(directory: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(directory)
}

fn parse(mut bytes: Vec<u8>) -> Option<Entry> {
    let end = bytes.iter().position(|&byte| byte == b'\n')?;
    let head: Map<String, Value> = serde_json::from_slice(&bytes[..end]).ok()?;
    bytes.drain(..=end);
    Some(Entry {
        etag: head.get("etag").and_then(Value::as_str).map(str::to_owned),
        content: bytes,
    })
}
