//! The JSON files in which resources remember their work, in the state directory.

use std::path::{Path, PathBuf};

use serde_json::Value as Json;

use crate::host::Host;
use crate::problem::{Problem, Result};

/// Replaces a record atomically. `own_paths` are the other paths that the resource is changing.
pub(super) fn write(host: &Host, path: &Path, record: &Json, own_paths: &[PathBuf]) -> Result<()> {
    // Only this note leads the next run to a temporary file of the record.
    if let Some(lock) = &host.lock {
        lock.note_paths(&[own_paths, &[path.to_owned()]].concat());
    }
    host.files.write(path, format!("{record:#}\n").as_bytes())
}

pub(super) fn damaged(host: &Host, path: &Path, format: &str) -> Problem {
    let path = host.files.on_disk(path);
    Problem::certain(format!("`{}` is not in the format `{format}`", path.display()))
}
