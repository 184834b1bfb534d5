//! Finds the copies of secrets in two bundles that a diff compares. A bundle has the compiled resources of one host.
//!
//! A bundle does not say where a value comes from. So a copy is a string that has the text of a marked value or of
//! a credential, unless it could have that text by chance.

use strata_files::OldAndNew;
use strata_value::{Map, Value};

use super::texts::{SecretTexts, TextSearch};
use crate::model::marks::hidden_if;

/// Marks each copy of a secret in the old and the new map. A secret of either map counts for both.
pub(crate) fn with_copies_marked(maps: OldAndNew<Map>) -> OldAndNew<Map> {
    let mut texts = SecretTexts::default();
    for entry in maps.iter().flatten() {
        texts.add_named(None, "", &entry.value);
    }
    if texts.is_empty() {
        return maps;
    }
    let search = TextSearch::new(&texts);
    let mark = |leaf: &Value| search.finds(leaf.as_str()?).then(|| hidden_if(true, leaf));
    maps.map(|map| map.map_values(|_, entry| entry.value.map_leaves(mark)))
}
