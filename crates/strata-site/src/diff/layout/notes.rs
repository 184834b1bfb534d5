//! Chooses the notes after the blocks. They say what the diff leaves out, and how far to trust it.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::LayoutOptions;
use crate::diff::Diff;
use crate::diff::outline::{Note, Topic};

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
        // The headline says that the hosts are samples.
        notes.retain(|note| note.topic != Topic::Samples);
    }
    notes
}

/// Lists everything that was not compared. The other notes name only the first few items.
fn add_full_lists(notes: &mut Vec<Note>, diff: &Diff) {
    for (gap, items) in &diff.gaps {
        add_list(notes, &format!("not compared ({})", gap.name), items);
    }
    add_list(notes, "unknown", &diff.unknown);
    add_list(notes, "unread", &diff.unread.by_hosts);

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
