//! Hides the guessed secrets in values that are published outside of a diff.

use strata_guess::{Secrets, is_suspect_path};
use strata_value::Map;

use super::filter::Filter;
use super::{PublishingFilter, SecretTexts};
use crate::model::marks::redacted;
use crate::model::{Row, State};

/// Hides the guessed secrets in a row of a key. In a file whose name suggests secrets, that is every value.
pub fn hidden_in_row(secrets: &Secrets, key: &str, row: &Row) -> State {
    let mut publishing = PublishingFilter::new(Some(secrets));
    // Collect the value's own secrets, because another part of it may repeat a password.
    if let Some(value) = row.state.value() {
        publishing.add(key, value);
    }
    let filter = publishing.filter();
    let mut place = filter.place_at(key);
    if row.locations.iter().any(|location| is_suspect_path(&location.file)) {
        place = place.in_secret_file();
    }
    filter.marked_state(&place, &row.state).map(redacted)
}

/// Lists the texts of the marked and the guessed secrets in some maps of keys, to keep them out of messages.
pub fn texts_in(guesses: Option<&Secrets>, maps: impl Iterator<Item = Map>) -> Vec<String> {
    let mut texts = SecretTexts::default();
    for map in maps {
        for entry in &map {
            texts.add_named(guesses, &entry.key.to_string(), &entry.value);
        }
    }
    texts.iter().map(str::to_owned).collect()
}

impl Filter<'_> {
    /// Marks the secrets in the result at a path of a table. The name of a member counts like a key.
    pub(crate) fn marked_at(&self, path: &str, state: &State) -> State {
        self.marked_state(&self.place_at(&path.replace('[', ".").replace(']', "")), state)
    }
}
