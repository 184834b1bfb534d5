//! [`Repository`]: the directory that reports are relative to, that fixes stay in, and that has the revisions.
//!
//! The rest are small helpers that all kinds use for paths on the disk, and for messages about them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::Settings;
use crate::input::{self, CHECK_PATH, ReadError};
use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, count, one_line};
use strata_files::path::{PathExt as _, clean};
use strata_files::{Disk, Files};
use strata_sources::{Revision, RevisionError};

const FILE_NAME: &str = Settings::FILE_NAME;

/// The git work tree of a site, or the directory that stands in for it.
#[derive(Clone, Debug)]
pub struct Repository {
    pub root: PathBuf,
}

impl Repository {
    /// Finds the git work tree around `home`, the directory of hiera.yaml. Without one, the site
    /// file's directory or the working directory stands in, if it contains `home`.
    pub fn around(home: &Path, site: &Settings) -> Result<Self, Diagnostics> {
        let home = existing(&home.join("."))?;
        if let Some(root) = home.ancestors().find(|directory| directory.join(".git").exists()) {
            return Ok(Self { root: root.to_owned() });
        }
        let base = existing(&site.home().join("."))?;
        Ok(Self { root: if home.starts_with(&base) { base } else { home } })
    }

    /// Fails if the tree has a site file that was not read. It may list keys that fixes must keep.
    pub fn check_site_file(&self, home: &Path, site: &Settings) -> Result<(), Diagnostics> {
        let home = real(home);
        let mut inside = home.ancestors().take_while(|directory| directory.starts_with(&self.root));
        match inside.find(|directory| directory.join(FILE_NAME).exists()) {
            Some(own) if site.file.as_ref().map(real) != Some(real(own.join(FILE_NAME))) => {
                let message = format!("`--fix` would ignore the tree's `{FILE_NAME}`");
                let error = Diagnostic::error("usage", message);
                Err(error.hint(format!("run Strata in `{}`", own.slashed())).into())
            }
            _ => Ok(()),
        }
    }

    /// Says if a sparse checkout leaves out data or code in one of these directories.
    pub fn sparse_notice(&self, directories: &[PathBuf]) -> Option<Diagnostic> {
        const EXTENSIONS: [&str; 9] =
            ["yaml", "yml", "eyaml", "json", "conf", "pp", "epp", "erb", "rb"];
        let directories: Vec<_> = directories.iter().map(real).collect();
        // Without a working git, the files on the disk are all there is to see.
        let mut files = Revision::left_out(&self.root).unwrap_or_default();
        files.retain(|file| {
            file.extension()
                .is_some_and(|extension| EXTENSIONS.iter().any(|known| extension == *known))
                && directories.iter().any(|directory| file.starts_with(directory))
        });
        let first = one_line(&self.path_of(files.first()?));
        let files = count(files.len(), "file");
        let message =
            format!("the sparse checkout leaves out {files} of the site, such as `{first}`");
        Some(Diagnostic::warning("site-sparse", message).hint("run `git sparse-checkout disable`"))
    }

    /// Returns a file's path from the root, or its absolute path if it is outside.
    pub fn path_of(&self, name: impl AsRef<Path>) -> String {
        let path = real(name);
        path.strip_prefix(&self.root).unwrap_or(&path).slashed().into_owned()
    }
}

/// Resolves a path that must exist.
pub fn existing(path: &Path) -> Result<PathBuf, Diagnostics> {
    path.canonicalize().map_err(|error| {
        ReadError::from(error).diagnostic(&input::name(path), "io", CHECK_PATH).into()
    })
}

/// Resolves as much of a path as exists, so that all names of a file compare equal.
pub fn real(name: impl AsRef<Path>) -> PathBuf {
    let path = Path::new(".").join(name);
    let resolve = |start: &Path| {
        let mut real = start.canonicalize().ok()?;
        real.extend(path.strip_prefix(start).ok()?);
        Some(real)
    };
    path.ancestors().find_map(resolve).unwrap_or(path)
}

/// Shortens `a/../b` to `b`. If `a` is a link, that would be another file, so the result is then the [real] path.
pub fn shortened(path: &Path) -> PathBuf {
    let short = PathBuf::from(clean(&path.slashed()));
    if real(&short) == real(path) { short } else { real(path) }
}

pub fn revision_error(error: &RevisionError) -> Diagnostics {
    use RevisionError::{Corrupt, Fetch, Git, Io};
    let is_operational = matches!(error, Corrupt(_) | Fetch(_) | Git(_) | Io(_));
    let code = if is_operational { "io" } else { "site-revision" };
    Diagnostic::error(code, error.message()).hint(error.help()).into()
}

/// Quotes the first few paths, and counts the rest.
pub fn listed<'p>(paths: impl IntoIterator<Item = &'p Path>) -> String {
    const MAX_LISTED: usize = 4;
    let quoted = |path: &Path| format!("`{}`", one_line(&clean(&path.slashed())));
    let all: Vec<_> = paths.into_iter().map(quoted).collect();
    if all.len() <= MAX_LISTED {
        return all.join(", ");
    }
    format!("{} and {} more", all[..MAX_LISTED].join(", "), all.len() - MAX_LISTED)
}

/// Returns the files of the working tree, without unsaved changes.
pub fn disk() -> Arc<dyn Files> {
    Arc::new(Disk::unconfined())
}

/// Turns each location into a note, for a reader who does not have these sources.
pub fn with_notes(errors: Diagnostics, sources: &SourceMap) -> Diagnostics {
    let mut all = Diagnostics::new();
    for mut error in errors {
        let place = error.primary.take().and_then(|label| sources.describe(label.span));
        error.labels.clear();
        error.notes.extend(place.map(|place| format!("at {place}")));
        all.push(error);
    }
    all
}

/// Makes a report of errors that quote no file, such as those about options or git.
pub fn unlocated(errors: Diagnostics) -> Report {
    Report::new(errors, &SourceMap::default())
}
