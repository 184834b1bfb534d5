//! `--fix` and `--diff`.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use strata_codec::yaml::{Outline, WrittenEntry};
use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_site::lint::{self, Rule};

use super::linter::{Checked, Linter};
use super::overlay::{Draft, Overlay};
use crate::output::brief::count;
use crate::{diff, files};

pub(super) const CANNOT_FIX: Code = "site-fix";

/// A fix can uncover another, such as a key that only a removed key referred to.
const MAX_ROUNDS: usize = 100;

#[derive(Default)]
pub(super) struct Fixes {
    drafts: Vec<Draft>,
    findings: usize,
    /// The top-level keys that contain a duplicate key and are not secret.
    with_duplicates: HashSet<String>,
}

/// Fixes in memory until nothing changes, and returns the findings that remain.
pub(super) fn plan(linter: &Linter<'_>) -> Result<(Fixes, Checked), Diagnostics> {
    let overlay = Arc::new(Overlay::default());
    let (mut checked, mut findings) = (linter.check(overlay.clone())?, 0);
    let is_shown = |it: &&Diagnostic| it.code == Rule::DuplicateKey.code() && !it.hide_source;
    let with_duplicates =
        checked.report.findings.iter().filter(is_shown).filter_map(|it| it.path.clone()).collect();
    for _ in 0..MAX_ROUNDS {
        let changes = lint::changes(&checked.site, &checked.report.findings);
        if changes.is_empty() {
            // The remaining fixes were refused, so do not offer them again.
            for finding in &mut checked.report.findings {
                lint::withhold(finding, "it would change other data, or the file's encoding");
            }
            break;
        }
        for change in changes {
            findings += change.fixed;
            overlay.replace(change.path, change.bytes);
        }
        checked = linter.check(overlay.clone())?;
    }
    Ok((Fixes { drafts: overlay.changed(), findings, with_duplicates }, checked))
}

impl Fixes {
    pub(super) fn write(&self) -> Result<(), Diagnostics> {
        let drafts =
            self.drafts.iter().map(|Draft { name, old, new }| files::Draft { name, old, new });
        files::replace_all(&drafts.collect::<Vec<_>>(), CANNOT_FIX, "`--fix`")
    }

    pub(super) fn diff(&self, color: bool) -> String {
        let of_file = |Draft { name, old, new }: &Draft| {
            let [old, new] = [old, new].map(|bytes| {
                String::from_utf8_lossy(bytes)
                    .trim_start_matches('\u{feff}')
                    .replace("\r\n", "\n")
                    .replace('\r', "\n")
            });
            let steps = diff::steps(&old, &new);
            let [old, new] = [old, new].map(|text| masked(&text, &self.with_duplicates));
            diff::unified(name, "fixed", [&old, &new], steps, color)
        };
        self.drafts.iter().map(of_file).collect()
    }

    pub(super) fn summary(&self, verb: &str, remaining: &Checked) -> Diagnostic {
        let (findings, files) = (count(self.findings, "finding"), count(self.drafts.len(), "file"));
        let left = remaining.report.findings.len();
        let summary =
            Diagnostic::info("site-fixed", format!("{verb} {findings} in {files}, leaving {left}"));
        if self.findings > 0 && remaining.site.has_unsearched_secrets() {
            return summary.note(
                "without the private key, encrypted values were not searched for `%{lookup(…)}`",
            );
        }
        summary
    }
}

/// Keeps the lines, their indentation, and top-level and duplicate keys. Anything else may be a secret.
fn masked(text: &str, with_duplicates: &HashSet<String>) -> String {
    let (outline, mut is_repeated) = (Outline::new(text), HashMap::new());
    for entry in &outline.entries {
        is_repeated.entry((entry.parent, entry.name)).and_modify(|it| *it = true).or_insert(false);
    }
    let is_shown = |entry: &&WrittenEntry| {
        entry.parent.is_none()
            || is_repeated[&(entry.parent, entry.name)]
                && outline
                    .root(entry.key.start)
                    .is_some_and(|root| with_duplicates.contains(&root.to_string()))
    };
    let (mut out, mut done) = (String::new(), 0);
    for entry in outline.entries.iter().filter(is_shown) {
        let key = text.get(entry.key.clone()).filter(|key| !key.contains(char::is_control));
        if let Some((gap, key)) = text.get(done..entry.key.start).zip(key) {
            mask(gap, &mut out);
            // GitHub Actions takes a line that starts with `::` for a command.
            let quote = if key.starts_with("::") { "'" } else { "" };
            out.extend([quote, key, quote]);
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
        if matches!(content.trim_end(), "" | ":" | "-" | "---" | "{" | "}" | "{}") {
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

#[cfg(test)]
mod tests {
    use std::fs;

    use strata_files::Files as _;

    use super::*;

    #[test]
    fn an_edit_saved_during_the_run_stops_all_writing() {
        let (directory, overlay) = (tempfile::tempdir().unwrap(), Overlay::default());
        let names = ["a", "b"].map(|name| directory.path().join(name).display().to_string());
        for name in &names {
            fs::write(name, "old").unwrap();
            overlay.read(name, 10).unwrap();
            overlay.replace(name.clone(), "fixed".into());
        }
        fs::write(&names[1], "saved").unwrap();
        let errors = Fixes { drafts: overlay.changed(), ..Fixes::default() }.write().unwrap_err();
        assert!(errors.iter().any(|error| error.message.ends_with("it changed during the run")));
        assert_eq!(names.map(|name| fs::read_to_string(name).unwrap()), ["old", "saved"]);
    }
}
