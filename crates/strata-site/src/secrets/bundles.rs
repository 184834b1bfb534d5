//! Finds the copies of secrets in a bundle.
//!
//! A bundle does not say where a value comes from. So a copy is a string that has the text of a marked value or of
//! a credential, unless it could have that text by chance.

use hashbrown::HashSet;
use strata_value::{Map, Value};

use super::marks::{hidden_if, replace_leaves};
use super::texts::is_distinctive;

/// Marks in both maps the copies of what is marked in either.
pub(crate) fn with_copies_marked(maps: [Map; 2]) -> [Map; 2] {
    let mut texts = MarkedTexts::default();
    for entry in maps.iter().flatten() {
        texts.add(&entry.value);
    }
    maps.map(|map| map.map_values(|_, entry| texts.mark(&entry.value)))
}

#[derive(Default)]
struct MarkedTexts(HashSet<String>);

impl MarkedTexts {
    fn add(&mut self, value: &Value) {
        if !value.contains_marks() {
            return;
        }
        for (_, secret) in value.leaves().filter(|(_, leaf)| leaf.contains_marks()) {
            for (_, leaf) in secret.unmark_deep().0.leaves() {
                let text = leaf.as_str().unwrap_or_default().trim();
                if is_distinctive(text) {
                    self.0.insert(text.to_owned());
                }
            }
        }
    }

    fn mark(&self, value: &Value) -> Value {
        if self.0.is_empty() {
            return value.clone();
        }
        replace_leaves(value, |leaf| {
            let text = leaf.as_str()?;
            self.0.iter().any(|secret| text.contains(secret)).then(|| hidden_if(true, leaf))
        })
    }
}
