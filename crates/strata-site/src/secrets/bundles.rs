//! Finds the copies of secrets in a bundle.
//!
//! A bundle does not say where a value comes from. So a copy is a string that has the text of a marked value or of
//! a credential, unless it could have that text by chance.

use hashbrown::HashSet;
use strata_value::{Map, Value};

use super::filter::Filter;
use super::texts::{TextSearch, is_distinctive};
use crate::model::marks::{hidden_if, replace_leaves};

/// Marks in both maps the copies of what is marked in either.
pub(crate) fn with_copies_marked(maps: [Map; 2]) -> [Map; 2] {
    let mut texts = Vec::new();
    let filter = Filter::default();
    for entry in maps.iter().flatten().filter(|it| it.value.contains_marks()) {
        filter.collect(&filter.root(""), &entry.value, &mut texts);
    }
    let texts: HashSet<_> = texts.into_iter().filter(|it| is_distinctive(it)).collect();
    if texts.is_empty() {
        return maps;
    }
    let search = TextSearch::new(&texts);
    let mark = |leaf: &Value| search.finds(leaf.as_str()?).then(|| hidden_if(true, leaf));
    maps.map(|map| map.map_values(|_, entry| replace_leaves(&entry.value, mark)))
}
