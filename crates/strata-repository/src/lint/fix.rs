//! Makes the fixes of `lint` in memory.
//!
//! Each round applies the fixes to drafts of the files, and lints the drafts. If nothing reads `a`, and only
//! `a` refers to `b`, the first round removes `a`, the second removes `b`, and the third finds nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::{Contents, Entries, FileError, Files};
use strata_site::lint::{self, Change, Report};
use strata_site::secrets::masked;
use strata_syntax::ast::Body;
use strata_syntax::parse_body;

use super::filter::file_of;
use super::layers::{CheckedLayers, LayerLinter};
use super::mentions::Mentions;
use crate::{Repository, real};

/// The rounds of `--fix`. After the last, the remaining findings are reported.
///
/// A fix can uncover another, such as a key that only a removed key referred to.
pub const MAX_ROUNDS: usize = 100;

/// The fixes of one run.
#[derive(Default)]
pub struct Fixes {
    /// The files that change.
    pub files: Vec<Fixed>,
    /// The number of findings that they fix.
    pub findings: usize,
    /// The top-level keys that contain a duplicate key and are not secret.
    pub with_duplicates: BTreeSet<String>,
    /// Whether the files are the variable files of Terraform.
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

/// Reads each file once, so that an edit saved meanwhile is never mistaken for the original.
pub struct Drafts {
    original: Arc<dyn Files>,
    /// By real path.
    read: Mutex<BTreeMap<PathBuf, Fixed>>,
}

/// Fixes layers in memory until nothing changes, and returns the findings that remain.
pub(super) fn plan_layers(linter: &LayerLinter<'_>) -> Result<(Fixes, CheckedLayers), Diagnostics> {
    let drafts = Drafts::of(linter.site.working_tree());
    let files: Arc<dyn Files> = drafts.clone();
    let read_with = |changes: &[&Change]| {
        let trial = Drafts::of(Arc::clone(&files));
        for change in changes {
            // Only a file that was read has a draft.
            trial.read(&change.path, u64::MAX).ok()??;
            trial.apply(change);
        }
        let trial: Arc<dyn Files> = trial;
        linter.read_all_hosts(&trial).ok()
    };
    let mut checked = linter.check(&files)?;
    let mut read: BTreeSet<_> = checked.fleet.by_file.keys().map(real).collect();
    read.extend(checked.fleet.source_map().names().into_iter().map(real));
    let is_own =
        |path: &Path| read.contains(path) || (linter.site.description.checks.is_own_code)(path);
    let mut mentions = Mentions::new(linter.site, &linter.repository, &is_own);
    let mut findings = 0;
    for _ in 0..MAX_ROUNDS {
        mentions.withhold_fixes(&mut checked.report, checked.fleet.source_map());
        let changes = checked.fleet.changes(&checked.report.findings, &read_with);
        if changes.is_empty() {
            withhold_refused(&mut checked.report);
            break;
        }
        for change in &changes {
            findings += change.fixed;
            drafts.apply(change);
        }
        checked = linter.check(&files)?;
    }
    let has_hcl = linter.site.about().has_plans;
    Ok((Fixes { files: drafts.changed(), findings, has_hcl, ..Fixes::default() }, checked))
}

/// Takes the fixes that a round has refused, so that the report does not offer them again.
pub fn withhold_refused(report: &mut Report) {
    for finding in &mut report.findings {
        lint::withhold(finding, "it would change other data, or the file's encoding");
    }
}

/// Takes the fixes of the files that are not in the repository, also behind a link.
pub fn withhold_outside(report: &mut Report, sources: &SourceMap, repository: &Repository) {
    for finding in report.findings.iter_mut().filter(|finding| finding.fix.is_some()) {
        if !real(file_of(finding, sources)).starts_with(&repository.root) {
            lint::withhold(finding, "the file is outside the repository");
        }
    }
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

/// Keeps the lines of a variable file, their indentation and the names of the variables.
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

    pub fn apply(&self, change: &Change) {
        if let Some(draft) = self.lock().get_mut(&real(&change.path)) {
            draft.name.clone_from(&change.path);
            draft.new = change.bytes.as_slice().into();
        }
    }

    pub fn changed(&self) -> Vec<Fixed> {
        self.lock().values().filter(|draft| draft.old != draft.new).cloned().collect()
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
