//! The notes after the blocks.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::LayoutOptions;
use crate::model::diff::Diff;
use crate::model::diff::outline::{Note, Topic};

const OF_SAMPLES: &str = "Real hosts may differ; run `strata fetch hosts`.";
const OF_MODULE: &str = "Real hosts may differ.";

pub(super) fn of(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Note> {
    let mut notes = diff.closing_notes();
    if let Some(line) = diff.not_read_in_words(options.is_whole()) {
        notes.insert(0, Note::new(Topic::Omission, line));
    }
    if options.are_peers {
        notes.retain(|it| it.topic != Topic::NoEffect || it.diagnostic.is_some());
    }
    if !options.is_whole() {
        let has_assumptions = notes.extract_if(.., |it| it.topic == Topic::Samples).count() > 0;
        if has_assumptions || diff.has_samples && !(diff.is_empty() && diff.remainders.is_empty()) {
            let text = if diff.is_of_module { OF_MODULE } else { OF_SAMPLES };
            notes.push(Note::new(Topic::Samples, text.to_owned()));
        }
        return notes;
    }

    // The messages name only the first few of these.
    let mut add = |title: &str, items: &BTreeSet<String>| {
        if !items.is_empty() {
            let items: Vec<_> = items.iter().map(|it| one_line(it)).collect();
            notes.push(Note::new(Topic::Omission, format!("{title}: {}", items.join(", "))));
        }
    };
    for (gap, items) in &diff.gaps {
        add(&format!("not compared ({})", gap.name()), items);
    }
    add("unknown", &diff.unknown);
    add("unread", &diff.unread);
    let possible = diff
        .possible
        .iter()
        .map(|(key, hosts)| format!("{key} for {}", count(hosts.len(), "sample")));
    add("may change with unknown variables", &possible.collect());
    notes
}
