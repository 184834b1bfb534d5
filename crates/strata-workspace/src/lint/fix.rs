//! Makes the fixes of `lint` in memory.
//!
//! Each round applies the fixes to drafts of the files, and lints the drafts. If nothing reads `a`, and only
//! `a` refers to `b`, the first round removes `a`, the second removes `b`, and the third finds nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Contents, Entries, FileError, Files};
use strata_site::lint::{self, Rule};
use strata_site::secrets::masked;

use super::{Checked, Linter};
use crate::repository::real;
use crate::version::Version;

/// The rounds of `--fix`. After the last, the remaining findings are reported.
///
/// A fix can uncover another, such as a key that only a removed key referred to.
const MAX_ROUNDS: usize = 100;

/// The fixes of one run.
#[derive(Default)]
#[non_exhaustive]
pub struct Fixes {
    /// The files that change.
    pub files: Vec<Fixed>,
    /// The number of findings that they fix.
    pub findings: usize,
    /// The top-level keys that contain a duplicate key and are not secret.
    with_duplicates: BTreeSet<String>,
}

/// A file before and after its fixes.
#[derive(Clone)]
#[non_exhaustive]
pub struct Fixed {
    /// The path.
    pub name: String,
    /// The content that was checked. If the file has another one now, it must not be written.
    pub old: Arc<[u8]>,
    /// The content to write.
    pub new: Arc<[u8]>,
}

/// Reads each file once, so that an edit saved meanwhile is never mistaken for the original.
struct Drafts {
    original: Arc<dyn Files>,
    /// By real path.
    read: Mutex<BTreeMap<PathBuf, Fixed>>,
}

/// Fixes in memory until nothing changes, and returns the findings that remain.
pub(super) fn plan(linter: &Linter<'_>) -> Result<(Fixes, Checked), Diagnostics> {
    let original = Arc::clone(&linter.workspace.version.files);
    let drafts = Arc::new(Drafts { original, read: Mutex::default() });
    let mut version = Version::of(drafts.clone());
    let mut checked = linter.check(&version)?;
    let is_shown = |it: &&Diagnostic| it.code == Rule::DuplicateKey.code() && !it.hide_source;
    let duplicates = checked.report.findings.iter().filter(is_shown);
    let with_duplicates = duplicates.filter_map(|it| it.path.clone()).collect();
    let mut findings = 0;
    for _ in 0..MAX_ROUNDS {
        let changes = lint::changes(&checked.site, &checked.report.findings);
        if changes.is_empty() {
            // The remaining fixes were refused, so do not offer them again.
            for finding in &mut checked.report.findings {
                lint::withhold(finding, "it would change other data, or the file's encoding");
            }
            break;
        }
        let mut paths = BTreeSet::new();
        for change in changes {
            findings += change.fixed;
            paths.insert(real(&change.path));
            if let Some(draft) = drafts.lock().get_mut(&real(&change.path)) {
                draft.name = change.path;
                draft.new = change.bytes.into();
            }
        }
        // Only the changed files are parsed again.
        version.store = Arc::new(version.store.without(|path| paths.contains(&real(path))));
        checked = linter.check(&version)?;
    }
    let files = drafts.lock().values().filter(|draft| draft.old != draft.new).cloned().collect();
    Ok((Fixes { files, findings, with_duplicates }, checked))
}

impl Fixes {
    /// Returns the text of a file without its values, for a diff of the fixes.
    pub fn masked(&self, text: &str) -> String {
        masked(text, &self.with_duplicates)
    }
}

impl Drafts {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Fixed>> {
        self.read.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Files for Drafts {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let real = real(path);
        let mut drafts = self.lock();
        if let Some(draft) = drafts.get(&real) {
            return Contents::from(Arc::clone(&draft.new)).within(limit).map(Some);
        }
        let Some(contents) = self.original.read(path, limit)? else { return Ok(None) };
        let bytes = contents.into_shared();
        drafts
            .insert(real, Fixed { name: path.to_owned(), old: bytes.clone(), new: bytes.clone() });
        Ok(Some(bytes.into()))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.original.list(directory, entries)
    }

    fn exists(&self, path: &str) -> bool {
        self.original.exists(path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        self.original.glob(pattern)
    }

    fn identity(&self, path: &str) -> String {
        self.original.identity(path)
    }
}
