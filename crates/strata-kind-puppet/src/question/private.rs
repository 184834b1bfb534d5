//! What a diff of keys does about data that the checkout lacks.
//!
//! Without `private.yaml`, Hiera gives `"@db"` for `"%{lookup('user')}@db"`, but the server does not.
//! So a diff shows `"«user»@db"`, with a *placeholder* for the missing key.

use strata_value::{Entry, Value};

use super::Question;
use super::sample::DecidingLink;
use strata_site::model::HostId;

const OPEN: char = '«';

/// The ways in which private data can enter a result. If they differ between two revisions, so may the result.
#[derive(PartialEq, Eq)]
pub(crate) struct PrivateInputs<'s> {
    /// The written values that look up other keys, which may be private.
    references: Vec<&'s Value>,
    /// How many missing files and directories are searched before the first value, and so can override it.
    places_above: Option<usize>,
}

pub(super) fn placeholder(key: &str) -> Value {
    Value::string(format!("{OPEN}{key}»"))
}

impl<'s> Question<'s> {
    /// Makes a token give the name of its missing key, if the server may have that key.
    pub(crate) fn with_placeholders(self) -> Self {
        Self { has_placeholders: true, ..self }
    }

    pub(crate) fn private_inputs(&self, host: HostId) -> PrivateInputs<'s> {
        let mut inputs = PrivateInputs { references: Vec::new(), places_above: None };
        for DecidingLink { link, is_options } in self.deciding_links(host) {
            if !is_options && let Some(definition) = self.site.definition(link) {
                if !definition.tokens.keys.is_empty() {
                    inputs.references.push(&definition.entry.value);
                }
                if !self.site.is_open(link.source) {
                    inputs.places_above.get_or_insert(self.site.absent_places_above(link.source));
                }
            }
        }
        inputs
    }

    /// Whether a map in the value has a key that comes from missing private data. Such a value may hold a secret.
    pub(super) fn has_unseen_entries(&self, value: &Value) -> bool {
        if self.inputs.references.is_empty() {
            return false;
        }
        let has_placeholder =
            |entry: &Entry| entry.key.as_str().is_some_and(|name| name.contains(OPEN));
        let mut is_unseen = false;
        value.visit(&mut |_, part| {
            is_unseen |= part.as_map().is_some_and(|map| map.iter().any(has_placeholder));
        });
        is_unseen
    }
}
