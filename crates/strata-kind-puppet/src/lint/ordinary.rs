//! Decides whether a finding may show the value that it is about.
//!
//! Excerpts of data mask all values, because any of them may be a password. But nobody can act on
//! `port: …`. So a finding that asks for another value shows its lines if nothing suggests a secret:
//! no declaration, no content, and no name of a key, a file or a comment.

use strata_codec::yaml::{Outline, WrittenEntry};
use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::lint::{Rule, has_rule};
use strata_site::secrets::{Secrets, content, hide_in_message, suggests_secret, texts_in};

use crate::Site;
use crate::secrets::is_suspect_file;

const RULES_ABOUT_VALUES: [Rule; 5] =
    [Rule::TypeMismatch, Rule::YamlSurprise, Rule::MergeConflict, Rule::NeverWins, Rule::Redundant];

impl Site {
    /// Hides the guessed secrets of the data in errors of code, which may quote a title or an attribute.
    pub(crate) fn hide_passwords(&self, errors: Vec<&mut Diagnostic>, guesses: Option<&Secrets>) {
        if errors.is_empty() {
            return;
        }
        let passwords =
            texts_in(guesses, self.hierarchy.files_in_use().map(|file| file.map.clone()));
        for error in errors {
            hide_in_message(error, &passwords);
        }
    }

    /// Whether the excerpts of a finding need no mask. `names` are the names of secrets in the site file.
    pub(crate) fn has_ordinary_values(&self, finding: &Diagnostic, names: &Secrets) -> bool {
        if !has_rule(finding, &RULES_ABOUT_VALUES) {
            return false;
        }
        let labels = finding.primary.iter().chain(&finding.labels);
        let places: Vec<_> =
            labels.filter_map(|label| self.sources().locate(label.span.start)).collect();
        places.iter().all(|at| {
            // If only one line lies between two labels, the excerpt shows it too. So that line must be ordinary as well.
            let shows_next = places
                .iter()
                .any(|other| other.file.name() == at.file.name() && other.line == at.line + 2);
            self.is_ordinary(&at.file, at.line, names)
                && (!shows_next || self.is_ordinary(&at.file, at.line + 1, names))
        })
    }

    /// Whether nothing suggests a secret on the line with this `number`.
    fn is_ordinary(&self, file: &SourceFile, number: usize, names: &Secrets) -> bool {
        if !file.hides_values() {
            return true;
        }
        let Some(data) = self.hierarchy.file_at_path(file.name()) else { return false };
        let Some((start, line)) = file.line_start(number).zip(file.line(number)) else {
            return false;
        };
        let has_hint = suggests_secret(line) || content::is_secret(line) || names.is_in_text(line);
        if has_hint || data.document().is_none() || is_suspect_file(data) {
            return false;
        }
        // These are the entries on the line, and those around it.
        let outline = data.outline();
        let end = start + line.len();
        let is_on_line = |entry: &&WrittenEntry| entry.key.start < end && start <= entry.end;
        let entries: Vec<_> = outline.entries.iter().filter(is_on_line).collect();
        let secrets = self.secrets();
        let is_ordinary_entry = |entry: &&WrittenEntry| {
            let Some(key) = entry.name else { return false };
            let has_secret = |value| secrets.mark(key, value).contains_marks();
            let is_secret_root = entry.parent.is_none()
                && (secrets.of_key_in(data, key) || data.map.get(key).is_none_or(has_secret));
            let may_be_secret = is_secret_root
                || suggests_secret(&key.to_string())
                || names.at_path(&path_of(outline, entry)).is_suspect();
            !may_be_secret
        };
        !entries.is_empty() && entries.iter().all(is_ordinary_entry)
    }
}

/// Joins the names from the root key down to an entry with dots.
fn path_of(outline: &Outline, entry: &WrittenEntry) -> String {
    let around = outline.around(entry.key.start).filter_map(|outer| Some(outer.name?.to_string()));
    let mut names: Vec<_> = around.collect();
    names.reverse();
    names.join(".")
}
