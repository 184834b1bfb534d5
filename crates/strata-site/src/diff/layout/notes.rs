//! Chooses the notes after the blocks. They say what the diff leaves out, and how far to trust it.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::LayoutOptions;
use crate::diff::Diff;
use crate::diff::outline::{Note, Topic};

/// The short note for a diff whose hosts are samples.
const SAMPLES_NOTE: &str =
    "Real hosts may differ; describe them in `strata-hosts.yaml`, or run `strata fetch hosts`.";

/// The same note for a module in its own repository, which has no hosts to fetch.
const MODULE_SAMPLES_NOTE: &str = "Real hosts may differ.";

pub(super) fn closing_notes(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Note> {
    let mut notes = diff.closing_notes();
    if let Some(line) = diff.not_read_in_words(options.is_whole()) {
        notes.insert(0, Note::new(Topic::Omission, line));
    }
    if options.are_peers {
        // The blocks of two hosts already show the keys that have no effect.
        notes.retain(|note| note.topic != Topic::NoEffect || note.diagnostic.is_some());
    }
    if options.is_whole() {
        add_full_lists(&mut notes, diff);
    } else {
        shorten_sample_notes(&mut notes, diff);
    }
    notes
}

/// Replaces the notes about what samples assume with one short warning at the end.
fn shorten_sample_notes(notes: &mut Vec<Note>, diff: &Diff) {
    let count_before = notes.len();
    notes.retain(|note| note.topic != Topic::Samples);
    let has_assumptions = notes.len() < count_before;

    let has_changes = !diff.is_empty() || !diff.remainders.is_empty();
    if has_assumptions || (diff.has_samples && has_changes) {
        let text = if diff.is_of_module { MODULE_SAMPLES_NOTE } else { SAMPLES_NOTE };
        notes.push(Note::new(Topic::Samples, text.to_owned()));
    }
}

/// Lists everything that was not compared. The other notes name only the first few items.
fn add_full_lists(notes: &mut Vec<Note>, diff: &Diff) {
    for (gap, items) in &diff.gaps {
        add_list(notes, &format!("not compared ({})", gap.name()), items);
    }
    add_list(notes, "unknown", &diff.unknown);
    add_list(notes, "unread", &diff.unread);

    let mut possible_changes = BTreeSet::new();
    for (key, samples) in &diff.possible {
        possible_changes.insert(format!("{key} for {}", count(samples.len(), "sample")));
    }
    add_list(notes, "may change with unknown variables", &possible_changes);
}

/// Adds a note that lists `items`, unless there are none.
fn add_list(notes: &mut Vec<Note>, title: &str, items: &BTreeSet<String>) {
    if items.is_empty() {
        return;
    }
    let texts: Vec<_> = items.iter().map(|item| one_line(item)).collect();
    notes.push(Note::new(Topic::Omission, format!("{title}: {}", texts.join(", "))));
}
