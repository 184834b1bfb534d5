//! Marks the guessed secrets in values that are published outside of a diff.

use strata_value::Value;

use super::PublishingFilter;
use super::filter::Filter;
use super::texts::TextSearch;
use super::words::is_placeholder;
use crate::model::State;

/// Marks what a published diff would hide. The values keep their content, so they can still be compared.
pub(crate) struct ValueMarker<'m> {
    filter: &'m Filter<'m>,
    search: TextSearch<'m>,
}

impl PublishingFilter<'_> {
    /// Returns a marker for the names and the texts that it has collected.
    pub(crate) fn value_marker(&mut self) -> ValueMarker<'_> {
        self.hidden_texts.retain(|text| !is_placeholder(text));
        ValueMarker {
            filter: &self.filter,
            search: TextSearch::sparing_plain_keys(&self.hidden_texts),
        }
    }
}

impl ValueMarker<'_> {
    /// Marks the result at a path.
    pub(crate) fn mark(&self, path: &str, state: &State) -> State {
        // The name of a member counts like a key.
        let place = self.filter.place_at(&path.replace('[', ".").replace(']', ""));
        match (state, self.filter.hidden_state(&place, state, &self.search)) {
            (State::Value(plain), State::Value(hidden)) => {
                State::Value(marked_like(plain, &hidden))
            }
            (_, hidden) => hidden,
        }
    }
}

/// Gives a value the marks of a copy in which some parts are hidden.
fn marked_like(plain: &Value, hidden: &Value) -> Value {
    let marked = match (plain.as_map().zip(hidden.as_map()), plain.as_seq().zip(hidden.as_seq())) {
        _ if !hidden.contains_marks() => plain.clone(),
        (Some((plain, hidden)), _) => Value::map(plain.map_values(|position, entry| {
            marked_like(&entry.value, &hidden.entries()[position].value)
        })),
        (_, Some((plain, hidden))) => {
            let members = plain.iter().zip(hidden);
            Value::list(
                members.map(|(plain, hidden)| marked_like(plain, hidden)).collect::<Vec<_>>(),
            )
        }
        _ => plain.clone().marked(hidden.all_marks()),
    };
    marked.at(plain.origin())
}
