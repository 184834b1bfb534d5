//! `--since`: the findings that an earlier revision already had.
//!
//! Each old finding hides one equal new finding. If a key had one duplicate and now has two, one is reported.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, count, one_line};
use strata_files::Files;
use strata_sources::Revision;

use super::Checked;
use super::filter::file_of;
use crate::{real, revision_error};

/// The findings of the earlier revision, counted by their identity.
#[derive(Clone)]
pub struct Baseline {
    revision: Arc<Revision>,
    known: HashMap<Identity, usize>,
    /// The files with findings whose past git does not know.
    untracked: BTreeSet<String>,
}

/// The parts of a finding that stay the same when an edit moves it to another line.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Identity {
    code: Code,
    severity: Severity,
    /// `None` if only one side has the file. This follows renames, even those not yet staged.
    file: Option<PathBuf>,
    key: Option<String>,
    message: String,
}

impl Baseline {
    /// Opens the revision `name`, and lets `lint` check its files.
    pub fn read<Site>(
        name: &str,
        root: &Path,
        module_path: &[String],
        lint: impl FnOnce(Arc<dyn Files>) -> Result<Checked<Site>, Diagnostics>,
    ) -> Result<Self, Diagnostics> {
        let revision = Revision::open(root, name, module_path);
        let revision = Arc::new(revision.map_err(|error| revision_error(&error))?);
        let Checked { report, sources, .. } = lint(revision.clone())?;
        if let Some(error) = revision.failure() {
            return Err(revision_error(error));
        }
        let mut baseline = Self { revision, known: HashMap::new(), untracked: BTreeSet::new() };
        let modules: Vec<_> = module_path.iter().map(real).collect();
        for finding in &report.findings {
            let file = file_of(finding, &sources);
            // An untracked file is read from the disk for any revision, so all of its findings would seem old.
            let is_installed =
                || modules.iter().any(|directory| real(&file).starts_with(directory));
            if !file.is_empty() && baseline.revision.is_untracked(&file) && !is_installed() {
                baseline.untracked.insert(file);
                continue;
            }
            let identity = baseline.identity(finding, &file);
            *baseline.known.entry(identity).or_default() += 1;
        }
        Ok(baseline)
    }

    pub(super) fn notice(&self) -> Option<Diagnostic> {
        let first = one_line(self.untracked.first()?);
        let message =
            format!("git ignores `{first}` or does not track it, so its findings count as new");
        let notice = Diagnostic::info("site-untracked", message);
        Some(match self.untracked.len() - 1 {
            0 => notice,
            more => notice.note(format!("so do those of {}", count(more, "more file"))),
        })
    }

    /// Uses up a matching old finding, if one is left.
    pub(super) fn take(&mut self, finding: &Diagnostic, file: &str) -> bool {
        let left = self.known.get_mut(&self.identity(finding, file));
        match left {
            Some(left) if *left > 0 => {
                *left -= 1;
                true
            }
            _ => false,
        }
    }

    fn identity(&self, finding: &Diagnostic, file: &str) -> Identity {
        let real = real(file);
        let is_on_both_sides = real.exists() && self.revision.exists(file);
        Identity {
            code: finding.code,
            severity: finding.severity,
            file: is_on_both_sides.then_some(real),
            key: finding.path.clone(),
            message: finding.message.clone(),
        }
    }
}
