//! Runs the rounds of `lint --fix` in memory, for every kind of site.
//!
//! Each round applies the fixes to drafts of the files, and lints the drafts. If nothing reads `a`, and only
//! `a` refers to `b`, the first round removes `a`, the second removes `b`, and the third finds nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_files::{Contents, Entries, FileError, Files};
use strata_site::lint::{Change, withhold};
use strata_site::secrets::masked;
use strata_syntax::ast::Body;
use strata_syntax::parse_body;

use super::Checked;
use super::mentions::Mentions;
use crate::real;

/// Bounds the rounds. After the last, the remaining findings are reported.
const MAX_ROUNDS: usize = 100;

/// The fixes of one run.
#[derive(Default)]
pub struct Fixes {
    /// The files that change.
    pub files: Vec<Fixed>,
    /// The number of findings that they fix.
    pub findings: usize,
    /// The top-level keys that contain a duplicate key and are not secret.
    pub with_duplicates: BTreeSet<String>,
    /// Whether the files are in HCL, like the variable files of Terraform.
    pub has_hcl: bool,
}

/// A file before and after its fixes.
#[derive(Clone)]
pub struct Fixed {
    /// The path.
    pub name: String,
    /// The content that was checked. If the file has another one now, it must not be written.
    pub old: Arc<[u8]>,
    /// The content to write.
    pub new: Arc<[u8]>,
}

/// The files with the fixes so far. Each is read once, so that an edit saved meanwhile is never taken for the original.
pub struct Drafts {
    original: Arc<dyn Files>,
    /// By real path.
    read: Mutex<BTreeMap<PathBuf, Fixed>>,
}

/// Fixes the drafts until nothing changes. `checked` has their findings, and in the end those that remain.
///
/// `changes_of` proves the fixes of a round, and `check_after` lints the drafts once they have those changes.
pub fn in_rounds<Site>(
    drafts: &Drafts,
    checked: &mut Checked<Site>,
    mut mentions: Mentions<'_>,
    changes_of: impl Fn(&Checked<Site>) -> Vec<Change>,
    mut check_after: impl FnMut(&[Change]) -> Result<Checked<Site>, Diagnostics>,
) -> Result<Fixes, Diagnostics> {
    let mut findings = 0;
    for _ in 0..MAX_ROUNDS {
        mentions.withhold_fixes(&mut checked.report, &checked.sources);
        let changes = changes_of(checked);
        if changes.is_empty() {
            // The remaining fixes have failed their proof, so the report must not offer them again.
            for finding in &mut checked.report.findings {
                withhold(finding, "it would change other data, or the file's encoding");
            }
            break;
        }
        for change in &changes {
            findings += change.fixed;
            drafts.apply(change);
        }
        *checked = check_after(&changes)?;
    }
    let files = drafts.lock().values().filter(|draft| draft.old != draft.new).cloned().collect();
    Ok(Fixes { files, findings, ..Fixes::default() })
}

impl Fixes {
    /// Returns the text of a file without its values, for a diff of the fixes.
    pub fn masked(&self, text: &str) -> String {
        // A variable file may also be JSON.
        if self.has_hcl && !text.trim_start().starts_with('{') {
            masked_hcl(text)
        } else {
            masked(text, &self.with_duplicates)
        }
    }
}

/// Replaces the values of a variable file with `…`. Its lines, their indentation and the names of the variables stay.
fn masked_hcl(text: &str) -> String {
    let tree = parse_body(text);
    let mut names = BTreeMap::new();
    for attribute in Body::cast(tree.root()).into_iter().flat_map(Body::attributes) {
        names.insert(attribute.name_range().start, attribute.name());
    }
    let mut out = String::new();
    let mut line_start = 0;
    for line in text.split_inclusive('\n') {
        let content = line.trim_start_matches([' ', '\t']);
        let indent = &line[..line.len() - content.len()];
        let line_break = if line.ends_with('\n') { "\n" } else { "" };
        match names.get(&(line_start + indent.len())) {
            Some(name) => out.extend([indent, name, " = …", line_break]),
            None if matches!(content.trim_end(), "" | "}" | "]") => out.push_str(line),
            None => out.extend([indent, "…", line_break]),
        }
        line_start += line.len();
    }
    out
}

impl Drafts {
    pub fn of(original: Arc<dyn Files>) -> Arc<Self> {
        Arc::new(Self { original, read: Mutex::default() })
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Fixed>> {
        self.read.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces the draft of a file. Only a file that was read has a draft.
    pub(super) fn apply(&self, change: &Change) {
        if let Some(draft) = self.lock().get_mut(&real(&change.path)) {
            draft.name.clone_from(&change.path);
            draft.new = change.bytes.as_slice().into();
        }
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

    fn is_secret(&self, path: &str) -> bool {
        self.original.is_secret(path)
    }

    fn display(&self, path: &str) -> String {
        self.original.display(path)
    }
}
