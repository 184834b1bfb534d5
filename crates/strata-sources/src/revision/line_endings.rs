//! Undoes git's conversion of line endings, so that the disk compares with a commit as it does for git.
//!
//! With `core.autocrlf` or the attribute `text`, the disk may have CRLF where a commit has LF. See "End-of-line
//! conversion" in gitattributes(5).

use std::path::Path;
use std::sync::{Arc, OnceLock};

use strata_files::limits::MAX_FILE_BYTES;

use super::RevisionError;
use super::objects::Objects;

/// A file of the working tree that has no filter.
pub(super) struct WorkingFile {
    objects: Arc<Objects>,
    /// The id of its blob in the index.
    staged: Option<String>,
    is_edited: bool,
    is_converted: OnceLock<bool>,
}

impl WorkingFile {
    pub(super) fn new(objects: &Arc<Objects>, staged: Option<String>, is_edited: bool) -> Self {
        Self { objects: Arc::clone(objects), staged, is_edited, is_converted: OnceLock::new() }
    }

    /// Returns the bytes that `git add` would store.
    pub(super) fn stored(&self, path: &Path, bytes: Vec<u8>) -> Result<Vec<u8>, RevisionError> {
        if !has_crlf(&bytes) || !self.is_converted(path)? {
            return Ok(bytes);
        }
        let kept = (0..bytes.len()).filter(|at| !bytes[*at..].starts_with(b"\r\n"));
        Ok(kept.map(|at| bytes[at]).collect())
    }

    fn is_converted(&self, path: &Path) -> Result<bool, RevisionError> {
        if let Some(answer) = self.is_converted.get() {
            return Ok(*answer);
        }
        let answer = match &self.staged {
            // Git leaves a file alone that was committed with CRLF.
            Some(id) if has_crlf(&self.objects.read(id, MAX_FILE_BYTES)?) => false,
            _ => !self.is_edited || self.objects.converts(path)?,
        };
        Ok(*self.is_converted.get_or_init(|| answer))
    }
}

fn has_crlf(bytes: &[u8]) -> bool {
    bytes.contains(&b'\r') && bytes.windows(2).any(|it| it == b"\r\n")
}
