//! Ruby-style globs. [`Files::glob`] documents the rules.

mod braces;
mod pattern;
mod walk;
mod wild;

use crate::files::is_file;
use crate::limits::MAX_PATTERN_BYTES;
use crate::{Entries, FileError, Files, SourceError};

use pattern::Pattern;

/// Returns a pattern for [`Files::glob`] that matches only `path`.
pub fn escape_glob(path: &str) -> String {
    let mut pattern = String::with_capacity(path.len());
    for character in path.chars() {
        if matches!(character, '\\' | '*' | '?' | '[' | ']' | '{' | '}' | ',') {
            pattern.push('\\');
        }
        pattern.push(character);
    }
    pattern
}

pub(crate) fn glob<W: Walkable>(files: &W, pattern: &str) -> Result<Vec<String>, W::Error> {
    if pattern.len() > MAX_PATTERN_BYTES {
        let start: String = pattern.chars().take(60).collect();
        return Err(limit(&start, "(truncated) has too many bytes", MAX_PATTERN_BYTES).into());
    }
    walk::walk(files, &Pattern::compile(pattern)?)
}

fn limit(pattern: &str, excess: &'static str, limit: usize) -> SourceError {
    SourceError::Limit { pattern: pattern.to_owned(), excess, limit }
}

/// The walk's view of a file system. Unlike [`Files`], it exposes links and names that are not UTF-8.
pub(crate) trait Walkable {
    type Error: From<SourceError>;

    /// Whether `path` resolves to something other than a directory.
    fn has_file(&self, path: &str) -> Result<bool, Self::Error>;

    /// Lists a directory in any order, and may stop after `limit` entries.
    fn entries(
        &self,
        directory: &Candidate,
        limit: usize,
    ) -> Result<Option<Vec<Entry>>, Self::Error>;
}

/// Walks any [`Files`] through its required methods.
pub(crate) struct AnyFiles<'a, F: ?Sized>(pub(crate) &'a F);

impl<F: Files + ?Sized> Walkable for AnyFiles<'_, F> {
    type Error = FileError;

    fn has_file(&self, path: &str) -> Result<bool, FileError> {
        Ok(is_file(self.0, path))
    }

    fn entries(&self, directory: &Candidate, _: usize) -> Result<Option<Vec<Entry>>, FileError> {
        let mut found = Vec::new();
        for (entries, kind) in
            [(Entries::Files, Kind::FileOrLink), (Entries::Directories, Kind::Directory)]
        {
            let listed = self.0.list(directory.path_or_dot(), entries);
            // Some sources refuse to list a plain file.
            if listed.is_err()
                && directory.kind == Kind::FileOrLink
                && is_file(self.0, &directory.path)
            {
                return Ok(None);
            }
            let Some(names) = listed? else { return Ok(None) };
            found.extend(names.into_iter().map(|name| Entry { name, is_utf8: true, kind }));
        }
        Ok(Some(found))
    }
}

/// A file type, as reported by the parent directory's listing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Directory,
    File,
    /// [`Files::list`] counts a link to a directory as a file, but a pattern can lead through it.
    FileOrLink,
    /// A link, a special file, or a path that did not come from a listing.
    Unknown,
}

pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) is_utf8: bool,
    pub(crate) kind: Kind,
}

impl Entry {
    pub(crate) fn into_name(self, directory: &str) -> Result<String, SourceError> {
        if !self.is_utf8 {
            return Err(SourceError::NotUtf8 { directory: directory.to_owned(), name: self.name });
        }
        Ok(self.name)
    }
}

/// A path that matches the pattern so far.
pub(crate) struct Candidate {
    path: String,
    pub(crate) kind: Kind,
    /// Whether any component came from a listing rather than from a literal in the pattern.
    via_listing: bool,
    depth: usize,
}

impl Candidate {
    /// `path` is a root or empty, so the first name needs no separator.
    fn start(path: &str) -> Self {
        Self { path: path.to_owned(), kind: Kind::Unknown, via_listing: false, depth: 0 }
    }

    fn child(&self, name: &str, listed: Option<Kind>) -> Self {
        let slash = if self.depth == 0 { "" } else { "/" };
        Self {
            path: format!("{}{slash}{name}", self.path),
            kind: listed.unwrap_or(Kind::Unknown),
            via_listing: self.via_listing || listed.is_some(),
            depth: self.depth + 1,
        }
    }

    pub(crate) fn path_or_dot(&self) -> &str {
        if self.path.is_empty() { "." } else { &self.path }
    }
}
