//! Hides the files that git ignores, such as a decrypted copy or a developer's `local.json`.
//!
//! They are on one machine only. As layers they could show a secret, or cover a change that reaches everybody else.

use std::collections::BTreeSet;

use strata_files::path::{self, PathExt as _};
use strata_files::{Contents, Entries, FileError, Files};
use strata_sources::Revision;

pub(crate) struct WithoutIgnored<'f> {
    files: &'f dyn Files,
    /// The ignored files and directories, with the paths that they have in `files`.
    ignored: BTreeSet<String>,
}

impl<'f> WithoutIgnored<'f> {
    /// Asks git about the files below `top`. Outside a repository, none is ignored.
    pub(crate) fn new(files: &'f dyn Files, top: &str) -> Self {
        let mut ignored = BTreeSet::new();
        for name in Revision::ignored(top.as_ref()).unwrap_or_default() {
            ignored.insert(path::clean(&path::join(top, &name.slashed())));
        }
        // If all of `top` is ignored, the user has come there on purpose, so do not hide it.
        ignored.remove(&path::clean(top));
        Self { files, ignored }
    }

    pub(super) fn hides_nothing(&self) -> bool {
        self.ignored.is_empty()
    }

    fn hides(&self, file: &str) -> bool {
        let file = path::clean(file);
        let mut directories = file.match_indices('/').map(|(end, _)| &file[..end]);
        self.ignored.contains(&file)
            || directories.any(|directory| self.ignored.contains(directory))
    }
}

impl Files for WithoutIgnored<'_> {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        if self.hides(path) { Ok(None) } else { self.files.read(path, limit) }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let Some(mut names) = self.files.list(directory, entries)? else { return Ok(None) };
        names.retain(|name| !self.hides(&path::join(directory, name)));
        Ok(Some(names))
    }

    fn exists(&self, path: &str) -> bool {
        !self.hides(path) && self.files.exists(path)
    }

    fn identity(&self, path: &str) -> String {
        self.files.identity(path)
    }
}
