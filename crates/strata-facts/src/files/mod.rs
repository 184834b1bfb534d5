//! Reads `facts.json`, `facts.yaml` and `facts.d/` from the system and user directories.
//!
//! These files control a host's identity, so symbolic links are rejected. Only the directory itself
//! may be a link.

mod read;

use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::Value;

use crate::code;
use crate::families::empty_map;
use crate::gather::{Gathered, merged};
use read::{Numbers, read_file};

pub use read::read_facts;

/// Reads the facts files in `system`, then merges those in `user` over them.
///
/// Each directory supplies `facts.json`, then `facts.yaml`, then the `.json` and `.yaml` files in
/// `facts.d` in byte order of their names. Those extensions are case-insensitive. Later files win.
///
/// Empty paths and missing files are ignored. Relative directories, symbolic links, and unreadable
/// or invalid files are skipped with a warning. Numbers follow [`read_facts`].
pub fn fact_files(system: &Path, user: &Path) -> Gathered {
    let Files { facts, warnings, .. } = Files::read([system, user], Rules::Ccm);
    Gathered { facts, warnings }
}

pub(crate) struct Files {
    pub(crate) facts: Value,
    pub(crate) warnings: Diagnostics,
    /// The files that were merged.
    pub(crate) paths: Vec<PathBuf>,
    rules: Rules,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Rules {
    /// Exactly those of the vectors `ccm/file_facts`.
    Ccm,
    /// JSON integers stay integers. A dangling link gets a warning, because its target may be unmounted.
    Own,
}

impl Files {
    /// Like [`fact_files`], with [our own rules](Rules::Own).
    pub(crate) fn of(system: &Path, user: &Path) -> Self {
        Self::read([system, user], Rules::Own)
    }

    fn read(directories: [&Path; 2], rules: Rules) -> Self {
        let (facts, warnings) = (empty_map(), Diagnostics::new());
        let mut all = Self { facts, warnings, paths: Vec::new(), rules };
        for directory in directories {
            all.add_directory(directory);
        }
        all
    }

    fn add_directory(&mut self, directory: &Path) {
        if directory.as_os_str().is_empty() {
            return;
        }
        if !directory.is_absolute() {
            self.warnings.push(relative(directory));
            return;
        }
        let directory = cleaned(directory);
        for name in ["facts.json", "facts.yaml"] {
            let file = directory.join(name);
            if self.exists(&file) {
                self.add_file(&file);
            }
        }
        self.add_fragments(&directory.join("facts.d"));
    }

    fn exists(&self, path: &Path) -> bool {
        path.exists() || self.rules == Rules::Own && is_link(path)
    }

    fn add_fragments(&mut self, directory: &Path) {
        if !self.exists(directory) {
            return;
        }
        if is_link(directory) {
            self.warnings.push(link(directory));
            return;
        }
        match fragments(directory) {
            Ok(files) => files.iter().for_each(|file| self.add_file(file)),
            Err(reason) => self.warnings.push(unreadable(directory, &reason)),
        }
    }

    fn add_file(&mut self, file: &Path) {
        if is_link(file) {
            self.warnings.push(link(file));
            return;
        }
        let numbers = match self.rules {
            Rules::Ccm => Numbers::Floats,
            Rules::Own => Numbers::AsWritten,
        };
        let read =
            read_file(file, numbers, &mut self.warnings).map(|facts| merged(&self.facts, &facts));
        match read {
            Ok(Ok(all)) => {
                self.facts = all;
                self.paths.push(file.to_owned());
            }
            Ok(Err(reason)) => self.warnings.push(
                Diagnostic::warning(
                    code::SYNTAX,
                    format!("skipping `{}`: {reason}", file.display()),
                )
                .hint("reduce the nesting"),
            ),
            Err(warning) => self.warnings.push(*warning),
        }
    }
}

fn fragments(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let is_selected = ["json", "yaml"].iter().any(|extension| has_extension(&path, extension));
        // macOS keeps the attributes of `NAME` in `._NAME`, and Emacs locks it with the link `.#NAME`.
        let name = path.file_name().unwrap_or_default().as_encoded_bytes();
        let is_leftover = name.starts_with(b"._") || name.starts_with(b".#") && is_link(&path);
        if is_selected && !is_leftover && !is_directory(&path) {
            files.push(path);
        }
    }
    files.sort_by(|a, b| a.as_os_str().as_encoded_bytes().cmp(b.as_os_str().as_encoded_bytes()));
    Ok(files)
}

/// Ignores case, and also matches a bare `.json`.
pub(crate) fn has_extension(path: &Path, extension: &str) -> bool {
    let name = path.file_name().unwrap_or_default().as_encoded_bytes();
    let Some(at) = name.len().checked_sub(extension.len() + 1) else { return false };
    name[at] == b'.' && name[at + 1..].eq_ignore_ascii_case(extension.as_bytes())
}

fn is_link(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok_and(|metadata| metadata.is_symlink())
}

/// Does not follow symbolic links.
fn is_directory(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok_and(|metadata| metadata.is_dir())
}

/// Resolves `.` and `..` lexically. Unlike Go's `path.Clean`, this takes native paths, which need
/// not be UTF-8.
fn cleaned(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir => {
                clean.pop();
            }
            other => clean.push(other),
        }
    }
    clean
}

fn relative(directory: &Path) -> Diagnostic {
    let message = format!("skipping the facts directory `{}`", directory.display());
    Diagnostic::warning(code::FILE, message)
        .note("a relative path depends on the working directory")
        .hint("use an absolute path")
}

fn link(path: &Path) -> Diagnostic {
    Diagnostic::warning(code::FILE, format!("cannot use `{}`", path.display()))
        .note("it is a symbolic link, which could point to another user's file")
        .hint("replace the link with its target")
}

pub(crate) fn unreadable(path: &Path, reason: &io::Error) -> Diagnostic {
    Diagnostic::warning(code::FILE, format!("cannot read `{}`: {reason}", path.display()))
        .hint("make it readable, or remove it")
}
