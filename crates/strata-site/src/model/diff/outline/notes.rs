//! The notes after the sections, and which of them fit in five lines.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Severity, count, one_line};

use crate::model::diff::{Diff, listed};
use crate::model::{Assumption, HostId};

const MAX_LINES: usize = 5;

/// A remark on a whole diff.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Note {
    /// How much it matters.
    pub topic: Topic,
    /// One sentence.
    pub text: String,
    /// The message that it stands for. A note without one is part of the result.
    pub diagnostic: Option<Diagnostic>,
}

/// What a note is about. If the notes do not all fit, the later topics are left out first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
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
}

/// Notes, split by whether they fit.
#[derive(Debug)]
#[non_exhaustive]
pub struct FittedNotes {
    /// In the order to show them. Their texts end with their help, where there is room.
    pub shown: Vec<Note>,
    /// If there are any, one line is left to say so.
    pub rest: Vec<Note>,
}

impl Diff {
    /// Lists all that the sections of an [outline](Self::outline) do not say.
    pub fn closing_notes(&self) -> Vec<Note> {
        let mut notes: Vec<_> = self.notes().into_iter().map(Note::from).collect();
        let mut assumptions = self.assumptions.clone();
        if self.resources.iter().flat_map(|it| &it.changes).any(|it| it.may_break) {
            assumptions.remove(&Assumption::NoErrors);
        }
        if !assumptions.is_empty() {
            let summary = Assumption::summary(&assumptions);
            let mut text = format!("Samples assume {summary}, so real hosts may differ.");
            if !self.is_of_module {
                text.push_str(" Run `strata fetch hosts` for exact answers.");
            }
            notes.push(Note::new(Topic::Samples, text));
        } else if !self.possible.is_empty() {
            let samples: BTreeSet<_> = self.possible.values().flatten().collect();
            let keys = listed(&self.possible.keys().cloned().collect());
            let samples = count(samples.len(), "sample");
            let text = format!("{keys} may change for {samples}, depending on unknown variables");
            notes.push(Note::new(Topic::Omission, text));
        }
        if !self.no_effect.is_empty() {
            notes.push(Note::new(Topic::NoEffect, self.idle_keys_in_words()));
        }
        notes
    }

    fn idle_keys_in_words(&self) -> String {
        const MAX_KEYS: usize = 3;
        let mut by_key: BTreeMap<&str, BTreeSet<HostId>> = BTreeMap::new();
        for group in &self.no_effect {
            for of_key in group.changes.chunk_by(|a, b| a.edit.key == b.edit.key) {
                by_key.entry(&of_key[0].edit.key).or_default().extend(&group.hosts);
            }
        }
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
}

impl From<Diagnostic> for Note {
    fn from(diagnostic: Diagnostic) -> Self {
        let topic = match diagnostic.code {
            "site-no-facts" => Topic::Samples,
            "diff-not-compared" | strata_hiera::UnknownLevel::CODE => Topic::Omission,
            "diff-assumed" => Topic::Warning,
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
        notes.sort_by_key(|it| it.topic);
        // The assumptions say that the hosts are samples.
        if notes.iter().any(|it| it.topic == Topic::Samples && it.diagnostic.is_none()) {
            notes.retain(|it| it.topic != Topic::Samples || it.diagnostic.is_none());
        }
        let mut room = MAX_LINES;
        if notes.iter().map(|it| height(&it.text)).sum::<usize>() > room {
            room -= 1;
        }
        let mut kept = 0;
        while let Some(left) = notes.get(kept).and_then(|it| room.checked_sub(height(&it.text))) {
            room = left;
            kept += 1;
        }
        let rest = notes.split_off(kept);
        for note in &mut notes {
            let Some(Diagnostic { notes: details, hint, .. }) = &note.diagnostic else { continue };
            room += height(&note.text);
            for details in [&details[..], &[]] {
                let parts = [&note.text].into_iter().chain(details).chain(hint);
                let longer = parts.map(String::as_str).collect::<Vec<_>>().join("; ");
                if height(&longer) <= room {
                    note.text = longer;
                    break;
                }
            }
            room -= height(&note.text);
        }
        notes.sort_by_key(|it| it.topic == Topic::Samples);
        Self { shown: notes, rest }
    }
}
