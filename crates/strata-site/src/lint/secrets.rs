//! Secrets that are not marked as `Sensitive`.

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, SourceFile};

use crate::Site;
use crate::data_file::DataFile;

/// Hides the excerpts that masking one line at a time does not make safe.
pub(super) fn hide_excerpts(site: &Site, findings: &mut [Diagnostic]) {
    let parsed = site.hierarchy.files_in_use().filter(|file| file.document.is_some());
    let data: HashMap<_, _> = parsed.map(|file| (file.text.name(), file)).collect();
    let reveals = |file: &SourceFile, line| match data.get(file.name()) {
        Some(file) => has_false_key(file, line),
        None => !file.hides_values() && file.line(line).is_some_and(assigns_secret),
    };
    for finding in findings {
        let labels = finding.primary.iter().chain(&finding.labels);
        let places: Vec<_> = labels.filter_map(|it| site.sources().locate(it.span.start)).collect();
        finding.hide_source |= places.iter().any(|at| {
            // An excerpt includes a single line between two labels.
            let shows_next = places.iter().any(|it| it.line == at.line + 2);
            reveals(&at.file, at.line) || shows_next && reveals(&at.file, at.line + 1)
        });
    }
}

pub(crate) fn suggests_secret(text: &str) -> bool {
    const PARTS: [&str; 6] = ["passw", "phrase", "secret", "token", "credential", "private"];
    const ENDINGS: [&str; 10] =
        ["pass", "pw", "pwd", "pin", "key", "code", "psk", "salt", "otp", "community"];
    let text = text.to_ascii_lowercase();
    let words = text.split(|c: char| !c.is_ascii_alphabetic());
    let mut words = words.flat_map(|word| [word, word.trim_end_matches('s')]);
    PARTS.iter().any(|part| text.contains(part))
        || words.any(|word| ENDINGS.iter().any(|ending| word.ends_with(ending)))
}

/// Matches `$password = '…'` and `password => "…"` in code.
fn assigns_secret(line: &str) -> bool {
    line.split('=').zip(line.split('=').skip(1)).any(|(before, after)| {
        after.trim_start_matches('>').trim_start().starts_with(['"', '\''])
            && before.split_whitespace().next_back().is_some_and(suggests_secret)
    })
}

/// Whether a line inside a multi-line string looks as if it had a key.
fn has_false_key(file: &DataFile, number: usize) -> bool {
    let line = file.text.line_start(number).zip(file.text.line(number));
    line.filter(|(_, line)| line.starts_with([' ', '\t'])).is_some_and(|(start, line)| {
        let entries = &file.outline().entries;
        let begun = entries.partition_point(|it| it.key.start < start + line.len());
        entries[..begun].last().is_some_and(|entry| entry.key.start < start)
            && file.text.quotable(line).split_whitespace().any(|word| word.ends_with([':', '=']))
    })
}
