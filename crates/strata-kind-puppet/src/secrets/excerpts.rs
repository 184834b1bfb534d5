//! Decides whether a finding of lint may quote its lines of source, which may have a secret.
//!
//! The excerpt of a data file masks the values and shows the keys. This finds the cases in which that is not enough.

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_site::secrets::{content, suggests_secret};
use strata_value::Key;

use super::DeclaredSecrets;
use crate::data_file::DataFile;

impl DeclaredSecrets<'_> {
    /// Hides the excerpts that masking one line at a time does not make safe.
    pub(crate) fn hide_excerpts(self, findings: &mut [Diagnostic]) {
        for finding in findings {
            let labels = finding.primary.iter().chain(&finding.labels);
            let places: Vec<_> =
                labels.filter_map(|label| self.site.sources().locate(label.span.start)).collect();
            let reveals = places.iter().any(|at| {
                // If two labels have one line between them, the excerpt shows that line too.
                let shows_next = places.iter().any(|other| other.line == at.line + 2);
                !self.may_quote(&at.file, at.line)
                    || shows_next && !self.may_quote(&at.file, at.line + 1)
            });
            let is_about_secret =
                finding.path.as_deref().is_some_and(|key| self.of_key_or_member(Key::new(key)));
            finding.hide_source |= reveals || is_about_secret;
        }
    }

    /// Whether a line is safe to show, with the values that its file masks anyway left out.
    fn may_quote(self, file: &SourceFile, number: usize) -> bool {
        match self.site.hierarchy.file_at_path(file.name()) {
            Some(data) if data.document().is_some() => {
                let shown = file.line(number).map_or_default(|line| file.quotable(line));
                !has_false_key(data, number) && !content::is_secret(&shown)
            }
            _ if file.hides_values() => true,
            _ => file
                .line(number)
                .is_none_or(|line| !assigns_secret(line) && !content::is_secret(line)),
        }
    }
}

/// Matches `$password = '…'` and `password => "…"` in code.
fn assigns_secret(line: &str) -> bool {
    line.split('=').zip(line.split('=').skip(1)).any(|(before, after)| {
        after.trim_start_matches('>').trim_start().starts_with(['"', '\''])
            && before.split_whitespace().next_back().is_some_and(suggests_secret)
    })
}

/// Whether a line inside a multi-line string looks as if it had a key, as `hunter2: admin` does.
///
/// The mask would leave that part of the string visible.
fn has_false_key(file: &DataFile, number: usize) -> bool {
    let (Some(start), Some(line)) = (file.text.line_start(number), file.text.line(number)) else {
        return false;
    };
    if !line.starts_with([' ', '\t']) {
        return false;
    }
    let entries = &file.outline().entries;
    let begun = entries.partition_point(|entry| entry.key.start < start + line.len());
    let is_inside_value = entries[..begun].last().is_some_and(|entry| entry.key.start < start);
    is_inside_value
        && file.text.quotable(line).split_whitespace().any(|word| word.ends_with([':', '=']))
}
