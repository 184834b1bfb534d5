//! [`SiteFiles`]: the files of a site, as the search for its environments sees them.
//!
//! The search reports no error in a file. It must keep the environment of a broken file, so that the user gets to see
//! the error when that environment is read.

use std::collections::BTreeSet;

use strata_diagnostics::SourceFile;
use strata_files::{Entries, Files, path};

use crate::{Convention, file, probe};

/// The paths that its methods take start at `top`.
#[derive(Clone, Copy)]
pub(crate) struct SiteFiles<'f> {
    pub files: &'f dyn Files,
    /// The directory of the site.
    pub top: &'f str,
}

impl SiteFiles<'_> {
    /// Turns a path from `top` into a path from the working directory.
    pub(super) fn locate(self, path: &str) -> String {
        path::join(self.top, path)
    }

    pub(super) fn exists(self, path: &str) -> bool {
        self.files.exists(&self.locate(path))
    }

    pub(super) fn list(self, directory: &str, entries: Entries) -> Vec<String> {
        probe::list(self.files, &self.locate(directory), entries)
    }

    /// Reads a file, and drops the bytes that are not valid in its encoding.
    pub(super) fn source(self, path: &str) -> Option<SourceFile> {
        let bytes = probe::contents(self.files, &self.locate(path))?;
        let text = encoding_rs::UTF_8.decode(&bytes).0.replace(char::REPLACEMENT_CHARACTER, "");
        Some(SourceFile::without_place(path, text.into()))
    }

    pub(super) fn is_broken(self, path: &str, convention: Option<Convention>) -> bool {
        self.source(path).is_none_or(|source| file::read(&source, convention, None).is_err())
    }

    pub(crate) fn root_keys(
        self,
        paths: &[String],
        convention: Option<Convention>,
    ) -> BTreeSet<String> {
        let sources = paths.iter().filter_map(|path| self.source(path));
        sources.flat_map(|source| keys_of(&source, convention)).collect()
    }

    /// Whether a file sets one of the root keys of its base. An empty file counts if the base has keys.
    pub(super) fn may_override(
        self,
        path: &str,
        base_keys: &BTreeSet<String>,
        convention: Option<Convention>,
    ) -> bool {
        let Some(source) = self.source(path) else { return false };
        match file::read(&source, convention, None) {
            Ok((values, _)) if values.is_empty() => !base_keys.is_empty(),
            _ => !keys_of(&source, convention).is_disjoint(base_keys),
        }
    }
}

/// Lists the root keys of a file.
///
/// For a broken file, it lists everything that looks like a key, so that the user gets to see the error.
fn keys_of(source: &SourceFile, convention: Option<Convention>) -> BTreeSet<String> {
    match file::read(source, convention, None) {
        Ok((values, _)) => values.iter().map(|entry| entry.key.to_string()).collect(),
        Err(_) => source.text().lines().filter_map(apparent_key).collect(),
    }
}

/// Returns the root key that a line of YAML or JSON seems to set.
fn apparent_key(line: &str) -> Option<String> {
    // JSON indents its root keys, so a key in quotes may be indented. A key without quotes may not.
    let (key, _) = match line.trim_start_matches([' ', '\t', '{']).strip_prefix('"') {
        Some(quoted) => quoted.split_once("\":")?,
        None => line.split_once(':')?,
    };
    if key.starts_with([' ', '\t', '#', '-']) { None } else { Some(key.to_owned()) }
}
