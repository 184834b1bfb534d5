//! The notes that close a diff, such as "not compared: changed templates", and the choice of which fit in five lines.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Severity, count, one_line};

use crate::diff::{Change, Diff, WHOLE_HOST, listed};
use crate::model::{Assumption, HostId};

/// The most lines that all notes take together.
const MAX_LINES: usize = 5;

/// A remark on a whole diff.
#[derive(Clone, Debug)]
pub struct Note {
    pub topic: Topic,
    /// One sentence.
    pub text: String,
    /// The message that it stands for. A note without one is part of the result.
    pub diagnostic: Option<Diagnostic>,
}

/// The subject of a note. If the notes do not all fit, the later topics are left out first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// The hosts are not real ones. This note closes the diff.
    Samples,
    /// Something was not compared, or is not shown.
    Omission,
    /// The inputs may not be those that the user means.
    Warning,
    /// A change has no effect.
    NoEffect,
    /// How Strata has read the site. Every run would repeat it.
    Background,
    /// Which sites Strata has guessed. Only `--verbose` shows it.
    Guess,
}

/// Notes, split by whether they fit.
#[derive(Debug)]
pub struct FittedNotes {
    /// The notes that fit, in the order to show them. Their texts end with their help, where there is room.
    pub shown: Vec<Note>,
    /// The notes that do not fit. If there are any, one line is left to say so.
    pub rest: Vec<Note>,
}

impl Diff {
    /// Lists all that the sections of an [outline](Self::outline) do not say.
    pub fn closing_notes(&self) -> Vec<Note> {
        let mut notes: Vec<_> = self.notes().into_iter().map(Note::from).collect();
        let mut assumptions = self.assumptions.clone();
        let mut resource_changes = self.resources.iter().flat_map(|group| &group.changes);
        if resource_changes.any(Change::may_break) {
            // The diff reports an error, so it must not claim to assume that there is none.
            assumptions.remove(&Assumption::NoErrors);
        }
        if !assumptions.is_empty() {
            let summary = Assumption::summary(&assumptions);
            let text = format!("Samples assume {summary}, so real hosts may differ.");
            notes.push(Note::new(Topic::Samples, text));
        } else if !self.possible.is_empty() {
            let samples: BTreeSet<_> = self.possible.values().flatten().collect();
            let keys = listed(&self.possible.keys().cloned().collect());
            let samples = count(samples.len(), "sample");
            let text = format!("{keys} may change for {samples}, depending on unknown variables");
            notes.push(Note::new(Topic::Omission, text));
        }
        // A host that stops failing has no key to name, and the headline already mentions it.
        let mut idle = self.no_effect.iter().flat_map(|group| &group.changes);
        if idle.any(|change| change.edit.key != WHOLE_HOST) {
            notes.push(Note::new(Topic::NoEffect, self.idle_keys_in_words()));
        }
        notes
    }

    /// Names the first few keys without effect, each with its number of hosts.
    fn idle_keys_in_words(&self) -> String {
        const MAX_KEYS: usize = 3;
        let mut by_key: BTreeMap<&str, BTreeSet<HostId>> = BTreeMap::new();
        for group in &self.no_effect {
            // The changes are sorted by key, and the hosts need to be added only once for each.
            for changes in group.changes.chunk_by(|a, b| a.edit.key == b.edit.key) {
                by_key.entry(&changes[0].edit.key).or_default().extend(&group.hosts);
            }
        }
        by_key.remove(WHOLE_HOST);
        let mut parts = Vec::new();
        for (key, hosts) in by_key.iter().take(MAX_KEYS) {
            let key = one_line(key);
            let hosts = count(hosts.len(), self.noun());
            if by_key.len() == 1 {
                return format!(
                    "no effect: `{key}` changes for {hosts}, but changes no resource there"
                );
            }
            parts.push(format!("`{key}` on {hosts}"));
        }
        if by_key.len() > MAX_KEYS {
            parts.push(format!("and {}", count(by_key.len() - MAX_KEYS, "more key")));
        }
        format!("no effect: {}", parts.join(", "))
    }
}

impl Note {
    /// Returns a note that is part of the result.
    pub const fn new(topic: Topic, text: String) -> Self {
        Self { topic, text, diagnostic: None }
    }

    /// Appends the details and the help of its message to the text. If that is too long, it tries the help alone.
    fn add_help(&mut self, fits: impl Fn(&str) -> bool) {
        let Some(Diagnostic { notes: all_details, hint, .. }) = &self.diagnostic else { return };
        for details in [&all_details[..], &[]] {
            let parts = [&self.text].into_iter().chain(details).chain(hint);
            let longer = parts.map(String::as_str).collect::<Vec<_>>().join("; ");
            if fits(&longer) {
                self.text = longer;
                return;
            }
        }
    }
}

impl From<Diagnostic> for Note {
    fn from(diagnostic: Diagnostic) -> Self {
        let topic = match diagnostic.code {
            "site-no-facts" => Topic::Samples,
            "diff-not-compared" | "hiera-unknown-level" => Topic::Omission,
            "site-host-list" => Topic::Warning,
            "site-found" if diagnostic.severity == Severity::Note => Topic::Guess,
            "diff-unread" => Topic::NoEffect,
            "hiera-datadir" => Topic::Background,
            _ if diagnostic.severity == Severity::Note => Topic::Background,
            _ => Topic::Warning,
        };
        Self { topic, text: diagnostic.message.clone(), diagnostic: Some(diagnostic) }
    }
}

impl FittedNotes {
    /// Keeps as many notes as fit, and spends the rest of the room on their help. `height` counts the lines of a text.
    pub fn new(mut notes: Vec<Note>, height: impl Fn(&str) -> usize) -> Self {
        notes.sort_by_key(|note| note.topic);
        let mut free_lines = MAX_LINES;
        let total_height: usize = notes.iter().map(|note| height(&note.text)).sum();
        if total_height > free_lines {
            // One line will say that some notes are left out.
            free_lines -= 1;
        }
        let mut fitting = 0;
        for note in &notes {
            let Some(remaining) = free_lines.checked_sub(height(&note.text)) else { break };
            free_lines = remaining;
            fitting += 1;
        }
        let rest = notes.split_off(fitting);

        for note in &mut notes {
            if note.diagnostic.is_some() {
                let room = free_lines + height(&note.text);
                note.add_help(|text| height(text) <= room);
                free_lines = room - height(&note.text);
            }
        }
        Self { shown: notes, rest }
    }
}
