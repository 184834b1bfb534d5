//! What a diff of keys does about data that the checkout lacks.
//!
//! Without `private.yaml`, Hiera gives `"@db"` for `"%{lookup('user')}@db"`, but the server does not.
//! So a diff shows `"«user»@db"`.

use strata_value::{Entry, Value};

use super::Question;
use strata_site::model::HostId;

const OPEN: char = '«';

/// The ways in which private data can enter a result.
#[derive(PartialEq, Eq)]
pub(crate) struct PrivateInputs<'s> {
    /// Its values that look up other keys, as they are written.
    references: Vec<&'s Value>,
    /// How many private places can override its first value.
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
        for (link, is_options) in self.deciding_links(host) {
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

    /// A value with a placeholder in a key is opaque to code. So nothing tells whether it has a password.
    pub(super) fn has_unseen_entries(&self, value: &Value) -> bool {
        let mut is_unseen = false;
        if !self.inputs.references.is_empty() {
            let has_placeholder =
                |entry: &Entry| entry.key.as_str().is_some_and(|name| name.contains(OPEN));
            value.visit(&mut |_, part| {
                is_unseen |=
                    part.as_map().is_some_and(|entries| entries.iter().any(has_placeholder));
            });
        }
        is_unseen
    }
}
