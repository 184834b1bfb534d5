//! `--fix` and `--diff`.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use similar::{Algorithm, capture_diff_slices};
use strata_codec::yaml::Outline;
use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_site::lint;
use strata_sources::publish::{self, PublishError};

use super::linter::{Checked, Linter};
use super::output::count;
use super::overlay::{Draft, Overlay};
use crate::{diff, interrupt};

pub(super) const CANNOT_FIX: Code = "site-fix";

/// A fix can uncover another, such as a key that only a removed key referred to.
const MAX_ROUNDS: usize = 100;

#[derive(Default)]
pub(super) struct Fixes {
    drafts: Vec<Draft>,
    findings: usize,
}

/// Fixes in memory until nothing changes, and returns the findings that remain.
pub(super) fn plan(linter: &Linter<'_>) -> Result<(Fixes, Checked), Diagnostics> {
    let overlay = Arc::new(Overlay::default());
    let (mut checked, mut findings) = (linter.check(overlay.clone())?, 0);
    for _ in 0..MAX_ROUNDS {
        let changes = lint::changes(&checked.site, &checked.report.findings);
        if changes.is_empty() {
            // The remaining fixes were refused, so do not offer them again.
            checked.report.findings.iter_mut().for_each(|finding| finding.fix = None);
            break;
        }
        for change in changes {
            findings += change.fixed;
            overlay.replace(change.path, change.bytes);
        }
        checked = linter.check(overlay.clone())?;
    }
    Ok((Fixes { drafts: overlay.changed(), findings }, checked))
}

impl Fixes {
    pub(super) fn write(&self) -> Result<(), Diagnostics> {
        interrupt::finish_files()
            .map_err(|error| Diagnostic::error("io", format!("cannot handle signals: {error}")))?;
        // Fixes in different files can depend on each other, so check all before writing any.
        for draft in &self.drafts {
            check_writable(draft).map_err(|error| cannot_write(&draft.name, &error, 0))?;
        }
        for (written, Draft { name, old, new }) in self.drafts.iter().enumerate() {
            publish::replace(Path::new(name), old, new)
                .map_err(|error| cannot_write(name, &error, written))?;
        }
        Ok(())
    }

    pub(super) fn diff(&self, color: bool) -> String {
        let of_file = |Draft { name, old, new }: &Draft| {
            let (old, new) = (String::from_utf8_lossy(old), String::from_utf8_lossy(new));
            let [old, new] = [&old, &new].map(|text| text.trim_start_matches('\u{feff}'));
            let steps =
                capture_diff_slices(Algorithm::Patience, &diff::lines(old), &diff::lines(new));
            diff::unified(name, "fixed", [&masked(old), &masked(new)], steps, color)
        };
        self.drafts.iter().map(of_file).collect()
    }

    pub(super) fn summary(&self, verb: &str, remaining: &Checked) -> Diagnostic {
        let (findings, files) = (count(self.findings, "finding"), count(self.drafts.len(), "file"));
        let left = remaining.report.findings.len();
        Diagnostic::info("site-fixed", format!("{verb} {findings} in {files}, leaving {left}"))
    }
}

fn check_writable(draft: &Draft) -> Result<(), PublishError> {
    let path = || draft.name.clone().into();
    let failed = |source| PublishError::Io { path: path(), source };
    if fs::metadata(&draft.name).map_err(failed)?.permissions().readonly() {
        return Err(failed(std::io::Error::other("it is read-only")));
    }
    let is_same = fs::read(&draft.name).map_err(failed)? == *draft.old;
    if is_same { Ok(()) } else { Err(PublishError::Changed { path: path() }) }
}

fn cannot_write(name: &str, error: &PublishError, written: usize) -> Diagnostic {
    let (why, hint) = match error {
        PublishError::Io { source, .. } => {
            (source.to_string(), "make the file and its directory writable, then run `--fix` again")
        }
        _ => ("it changed during the run".to_owned(), "run `--fix` again"),
    };
    Diagnostic::error(CANNOT_FIX, format!("cannot write `{name}`: {why}"))
        .note(format!("stopped after writing {}", count(written, "file")))
        .hint(hint)
}

/// Keeps the lines, their indentation and the top-level keys. Anything else may be a secret.
fn masked(text: &str) -> String {
    let (mut out, mut done) = (String::new(), 0);
    for entry in Outline::new(text).entries.iter().filter(|entry| entry.parent.is_none()) {
        if let Some((gap, key)) = text.get(done..entry.key.start).zip(text.get(entry.key.clone())) {
            mask(gap, &mut out);
            out.push_str(key);
            done = entry.key.end;
        }
    }
    mask(&text[done..], &mut out);
    out
}

fn mask(text: &str, out: &mut String) {
    for line in text.split_inclusive('\n') {
        let content = line.trim_start_matches([' ', '\t']);
        let mut marks = [": ", "- ", "# "].into_iter();
        let hidden = marks.find_map(|mark| content.strip_prefix(mark)).unwrap_or(content);
        if matches!(content.trim_end(), "" | ":" | "---" | "{" | "}" | "{}") {
            out.push_str(line);
        } else {
            out.extend([
                &line[..line.len() - hidden.len()],
                "…",
                if line.ends_with('\n') { "\n" } else { "" },
            ]);
        }
    }
}
