//! Marks the secrets that only a whole catalog shows. Lookups have marked the others.

use std::sync::LazyLock;

use hashbrown::HashMap;
use strata_puppet::{SECRET, opaque};
use strata_value::{Key, Kind, Marks, Value};

use super::{Catalog, Resource, forms};
use crate::secrets::content;
use crate::secrets::marks::{has_leaf, replace_leaves};

/// Marks the strings that are secrets by their content, and those that code also uses as `Sensitive` or hides from logs.
pub(super) fn mark_secrets(catalog: &mut Catalog) {
    let mut wrapped = HashMap::new();
    for entry in catalog.resources.iter().flat_map(|it| &it.parameters).chain(&catalog.variables) {
        if entry.value.contains_marks() && entry.value.all_marks().contains(Marks::SENSITIVE) {
            let leaves = entry.value.leaves().map(|(_, leaf)| leaf);
            let sensitive = leaves.filter(|leaf| leaf.marks().contains(Marks::SENSITIVE));
            wrapped.extend(sensitive.map(|leaf| (leaf.origin(), leaf.unmark().0)));
        }
    }
    for resource in catalog.resources.iter().filter(|it| hides_content(it)) {
        wrapped.extend(resource.parameter("content").map(|it| (it.origin(), it.unmark().0)));
    }
    let is_copy = |leaf: &Value| {
        !wrapped.is_empty()
            && wrapped.get(&leaf.origin()).is_some_and(|it| *it == leaf.reveal(opaque::UNKNOWN))
    };
    let is_secret = |leaf: &Value| is_copy(leaf) || has_secret_text(leaf);
    catalog.change_values(|value| {
        if value.depth() == 0 {
            return is_secret(value).then(|| value.clone().marked(SECRET));
        }
        if content::has_secret_key(value) {
            return Some(value.clone().marked(SECRET));
        }
        let mark = |leaf: &Value| is_secret(leaf).then(|| leaf.clone().marked(SECRET));
        has_leaf(value, &is_secret).then(|| replace_leaves(value, mark))
    });
}

fn has_secret_text(leaf: &Value) -> bool {
    match leaf.kind() {
        Kind::String(text) => content::is_secret(text),
        Kind::Marked(marked) => {
            let Some(Kind::String(text)) = marked.reveal(marked.marks()) else { return false };
            // The blanks in the reason of an opaque part would end a URL.
            content::may_have_secret(text) && content::is_secret(&opaque::filled(text, "x"))
        }
        _ => false,
    }
}

/// With `show_diff => false`, Puppet keeps the content of a file out of its logs. An opaque value may be that too.
pub(crate) fn hides_content(resource: &Resource) -> bool {
    static SHOW_DIFF: LazyLock<Key> = LazyLock::new(|| Key::new("show_diff"));
    let Some(value) = resource.parameters.get(*SHOW_DIFF) else {
        return resource.other_parameters.is_some() && resource.ty == "File";
    };
    let plain = value.unmark().0;
    forms::is_opaque(value)
        || plain.as_bool() == Some(false)
        || matches!(plain.as_str(), Some("false" | "no"))
}
