//! Marks the secrets of one evaluation, so that all that is computed from them is secret too.
//!
//! A secret by its [content](secret_content) gets its own mark where it is read. Unlike `sensitive`, that
//! mark stops no condition and no `for_each`, because nobody has asked for it. In the catalog, both are the same.
//! A guessed secret gets no mark at all. A [`SecretTrail`] follows it.

use strata_value::{Key, Map, Marks, SecretTrail, Value, secret_content};

use super::run::Run;
use crate::{BY_CONTENT, Configuration, IN_ARGUMENTS};

/// The properties that hold a command line.
const COMMANDS: [&str; 4] = ["command", "onlyif", "unless", "validate"];

/// Starts a trail for the guesses of a configuration's judge.
pub(super) fn trail_of(configuration: &Configuration) -> SecretTrail {
    let secrets = configuration.secrets.clone();
    SecretTrail::new(move |name, value| {
        secrets.as_ref().map_or_default(|secrets| secrets.leaves_in(name, value))
    })
}

/// Marks the secrets by content in the values of the root module.
pub(super) fn with_content_marked(values: &Map) -> Map {
    values.map_values(|_, entry| secret_content::marked(&entry.value, BY_CONTENT))
}

/// Returns a value as a catalog has it.
pub(super) fn as_sensitive(value: &Value) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    value.map_leaves(|leaf| {
        let is_found = leaf.all_marks().contains(BY_CONTENT);
        is_found.then(|| leaf.unmark_deep().0.marked(Marks::SENSITIVE))
    })
}

impl Run<'_> {
    /// Notes the attributes of a resource that have a secret, and no declared one.
    pub(super) fn note_guesses(&mut self, id: &str, attributes: &Map) {
        for entry in attributes {
            let marks = entry.value.all_marks();
            let is_on_trail =
                self.trail.record(entry.key.as_str().unwrap_or_default(), &entry.value);
            if !marks.contains(Marks::SENSITIVE) && (is_on_trail || marks.contains(BY_CONTENT)) {
                self.guessed.insert(format!("{id}.{}", entry.key));
            }
        }
    }

    /// Returns the attributes of a resource as a catalog has them.
    pub(super) fn with_secrets_settled(&self, attributes: &Map) -> Map {
        attributes.map_values(|_, entry| {
            let name = entry.key.as_str().unwrap_or_default();
            if let Some(checks) = entry.value.as_seq().filter(|_| name == "health_check") {
                let checks: Vec<_> = checks.iter().map(|check| self.settled_check(check)).collect();
                return Value::tuple(checks).at(entry.value.origin());
            }
            let value = as_sensitive(&entry.value);
            if COMMANDS.contains(&name) && self.has_secret_part(&entry.value) {
                value.marked(IN_ARGUMENTS)
            } else {
                value
            }
        })
    }

    fn settled_check(&self, check: &Value) -> Value {
        match check.as_map().filter(|_| check.contains_marks()) {
            Some(properties) => {
                Value::object(self.with_secrets_settled(properties)).at(check.origin())
            }
            None => as_sensitive(check),
        }
    }

    /// Whether a string is computed from a secret, as opposed to being one as it was written.
    fn has_secret_part(&self, value: &Value) -> bool {
        let (plain, marks) = value.unmark();
        let Some(text) = plain.as_str().filter(|_| !marks.is_empty()) else { return false };
        let variables = self.instances[0].base.get(Key::new("var"));
        let variables = variables.map_or(Value::NULL, |all| all.unmark_deep().0);
        let mut inputs = variables.leaves().filter_map(|(_, leaf)| leaf.as_str());
        if marks == BY_CONTENT {
            // Any other such string is the text of a file.
            return inputs.any(|input| {
                input != text && text.contains(input) && secret_content::is_secret(input)
            });
        }
        !inputs.any(|input| input == text) && !self.concealed.has_plain(text)
    }
}
