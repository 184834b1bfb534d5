//! Checks and steps shared by the types that manage a path.

mod absent;
mod access;
mod step;

use std::path::{Path, PathBuf};

use crate::host::{Attributes, Entry, FileKind, Host};
use crate::problem::{Problem, Result};

pub(crate) use access::{attribute_actions, check_attributes, require_allowed};
pub(crate) use step::{PathStep, label};

pub(crate) const SETGID: u32 = 0o2000;

/// Fails unless the entry's directory exists and can be written to. Returns the directory.
pub(crate) fn require_parent(host: &mut Host, entry: &Entry) -> Result<Entry> {
    host.files.require_changeable(entry)?;
    let parent = host.files.target(entry.parent())?;
    let name = parent.path.display();
    match (parent.kind(), &host.pending.package) {
        (Some(FileKind::Directory), _) => host.files.require_writable(&parent.path)?,
        // Vector `package/then-file`.
        (None, Some(package)) => host.note(format!("`{name}` must come with {package}")),
        (None, None) => {
            return Err(Problem::new(format!("the directory `{name}` does not exist"))
                .help("declare the directory, or depend on the package that has it"));
        }
        (Some(_), _) => return Err(parent.is_not("a directory")),
    }
    Ok(parent)
}

/// Returns the attributes of something new in `parent`, whose group it inherits under setgid.
pub(crate) fn inherited(parent: Option<Attributes>, mode: u32, is_directory: bool) -> Attributes {
    match parent.filter(|parent| parent.mode & SETGID != 0) {
        Some(Attributes { gid, .. }) => {
            Attributes { gid, ..Attributes::own(if is_directory { mode | SETGID } else { mode }) }
        }
        None => Attributes::own(mode),
    }
}

/// Returns the directories to create for `path` to be one, from the top down, with mode 0755.
pub(crate) fn missing_directories(host: &Host, path: &Path) -> Result<Vec<(PathBuf, Attributes)>> {
    let mut missing = Vec::new();
    for path in path.ancestors() {
        let target = host.files.target(path)?;
        if target.is_directory() {
            target.require_direct()?;
            if !missing.is_empty() {
                host.files.require_writable(&target.path)?;
            }
            let attributes = inherited(target.attributes(), 0o755, true);
            return Ok(missing.into_iter().rev().map(|path| (path, attributes)).collect());
        }
        let entry = host.files.entry(path)?;
        if entry.exists() {
            return Err(in_the_way(&entry, "a directory"));
        }
        entry.require_direct()?;
        missing.push(entry.path);
    }
    Err(Problem::certain("the root directory does not exist"))
}

pub(crate) fn in_the_way(entry: &Entry, wanted: &str) -> Problem {
    entry.is_not(wanted).help("move it away first, or use another path")
}
