//! Tells the edits that the resources of a run make to a file from those of a person.
//!
//! Say a checkout brings `debug = true`, and a `line` sets `debug = false`. Making the edit to both the original and
//! the present file gives the same lines. If somebody has also changed another line, it does not.

use std::path::{Path, PathBuf};

use crate::host::Host;
use crate::problem::Result;
use crate::schema::line::Editor;

/// What a resource does to its path.
#[derive(Clone)]
pub(super) enum Edit {
    /// It decides all that is at or below the path.
    Whole,
    /// It leaves the content alone.
    Attributes,
    Part(Box<Editor>),
}

#[derive(Clone, Default)]
struct DeclaredEdits(Vec<(PathBuf, Edit)>);

pub(super) fn declare(host: &mut Host, path: &Path, edit: Edit) {
    host.caches.get::<DeclaredEdits>().0.push((path.to_owned(), edit));
}

/// Whether the run would make a file the same again, if that went back to its `original`. The path is resolved.
pub(super) fn explain(
    host: &mut Host,
    path: &Path,
    original: impl FnOnce(&Host) -> Result<String>,
) -> Result<bool> {
    let mut edits = Vec::new();
    for (declared, edit) in &host.caches.get::<DeclaredEdits>().0 {
        if path.iter().any(|name| Some(name) == declared.file_name()) {
            edits.push((declared.clone(), edit.clone()));
        }
    }
    let mut editors = Vec::new();
    let mut is_declared = false;
    for (declared, edit) in edits {
        let resolved = host.files.entry(&declared)?.path;
        is_declared |= resolved == path;
        match edit {
            Edit::Whole if path.starts_with(&resolved) => return Ok(true),
            Edit::Part(editor) if resolved == path => editors.push(*editor),
            _ => {}
        }
    }
    if !is_declared {
        return Ok(false);
    }
    // A file that is new, or that the editors refuse, is not their work.
    let Ok(original) = original(host) else { return Ok(false) };
    Ok(super::line::have_same_result(host, &editors, path, original.as_bytes()).unwrap_or(false))
}
