//! [`PublishingFilter`]: collects what a published output must hide, although it has no mark.
//!
//! Take this change, where nothing is declared secret:
//!
//! ```diff
//!  db::password: orchid77
//! +backup::command: dump -p orchid77
//! +users: {ann: {shell: sh, token: tulip}}
//! ```
//!
//! A [`Diff`] lacks the keys that stay the same. So the filter first collects the secret texts from both sides, here
//! `orchid77`. Then it hides the command, which has that text, and Ann's token. Her shell stays visible.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_guess::Secrets;
use strata_value::{Origin, SecretLine, Value, json};

use super::filter::{Filter, place_of_edit};
use super::texts::TextSearch;
use super::{SecretTexts, scalar_text};
use crate::diff::Diff;

/// Prepares an output for publishing. Add all that the command has read, and then call [`Self::hide`].
///
/// It holds secrets in plain text, so it has no `Debug`.
#[derive(Default)]
pub struct PublishingFilter {
    /// Guesses secrets by their names and forms. Without it, the filter hides only the copies of declared and used secrets.
    pub guesses: Option<Secrets>,
    pub texts: SecretTexts,
    /// The locations of the strings that take a guessed secret from another key.
    pub origins: HashSet<Origin>,
    /// Whether root keys are the ids of resources and addresses such as `output.NAME`, as in a bundle or a stack.
    pub has_resources: bool,
    lines: BTreeSet<SecretLine>,
}

impl PublishingFilter {
    /// Starts a filter that knows no secret yet.
    pub fn new(guesses: Option<&Secrets>) -> Self {
        Self { guesses: guesses.cloned(), ..Self::default() }
    }

    /// Collects the secret texts in the value of a root key or of a variable.
    pub fn add(&mut self, name: &str, value: &Value) {
        self.texts.add_named(self.guesses.as_ref(), name, value);
    }

    /// Adds the lines into which an evaluation has put secrets.
    pub fn add_lines(&mut self, lines: impl IntoIterator<Item = SecretLine>) {
        for line in lines {
            // Search for copies only of a single word. A line of a text that is secret as a whole may be as ordinary as `listen 80`.
            if !line.secret.contains(char::is_whitespace) {
                self.texts.add_guessed(&line.secret);
            }
            self.add_line(line);
        }
    }

    /// Hides a line only in the variable or the attribute that it names. Copies of its secret elsewhere stay.
    pub fn add_line(&mut self, line: SecretLine) {
        self.lines.insert(line);
    }

    /// Like [`Self::add_lines`], for an evaluation that has followed only guesses.
    pub fn add_guessed_lines(&mut self, lines: impl IntoIterator<Item = SecretLine>) {
        if self.guesses.is_some() {
            self.add_lines(lines);
        }
    }

    /// Hides the guessed secrets and the collected texts in a diff.
    pub fn hide(mut self, diff: &mut Diff) {
        diff.is_filtered = self.guesses.is_some();
        self.add_guessed_lines(diff.secret_inputs.guessed.iter().cloned());
        self.texts.extend(diff.secret_inputs.to_search());
        self.add_shown_secrets(diff);
        self.filter().hide(diff);
    }

    pub(crate) fn filter(&self) -> Filter<'_> {
        let search = match self.guesses {
            Some(_) => TextSearch::for_publishing(&self.texts),
            None => TextSearch::new(&self.texts),
        };
        Filter {
            guesses: self.guesses.as_ref(),
            inputs: None,
            lines: Some(&self.lines),
            origins: Some(&self.origins),
            has_resources: self.has_resources,
            search,
        }
    }

    /// Collects the guessed secrets in the changed values, so that their copies are hidden too.
    ///
    /// A secret may also be a part of a value with any name, as `orchid77` is in `--password orchid77`.
    fn add_shown_secrets(&mut self, diff: &mut Diff) {
        let Self { guesses: Some(judge), texts, has_resources, .. } = self else { return };
        for edit in diff.edits_mut() {
            let place = place_of_edit(Some(judge), edit, *has_resources);
            for value in edit.values() {
                let mut leaves = Vec::new();
                if !edit.is_excerpt {
                    judge.add_leaves(&place, value, &mut leaves);
                }
                for leaf in &leaves {
                    let text = scalar_text(leaf).unwrap_or_default();
                    texts.add_guessed(text.trim());
                    // A secret string of JSON is often made of inputs, so collect its parts too.
                    let mut parts = Vec::new();
                    if let Ok(data) = json::parse(&text) {
                        judge.add_leaves(&place, &data, &mut parts);
                    }
                    for part in parts.iter().filter_map(Value::as_str) {
                        texts.add_guessed(part);
                    }
                }
                for text in value.leaves().filter_map(|(_, leaf)| leaf.as_str()) {
                    for secret in judge.in_text(text) {
                        texts.add_guessed(secret);
                    }
                }
            }
        }
    }
}
