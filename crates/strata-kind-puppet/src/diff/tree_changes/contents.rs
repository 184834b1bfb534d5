//! Compares the old and the new content of one changed file, to tell whether Puppet can notice the change.

use std::path::Path;

use strata_files::OldAndNew;
use strata_hiera::DataProvider;
use strata_site::diff::uncommented::uncommented_lines;
use strata_value::{Map, Value};

use super::TreeChanges;
use crate::diff::side::TreeSide;
use crate::diff::unchanged::is_same_order;

impl TreeChanges<'_> {
    /// Whether a manifest, an `environment.conf` or a `hiera.yaml` is the same apart from its comments.
    pub(super) fn differs_only_in_comments(&self, path: &str) -> bool {
        let OldAndNew { old: Some(old), new: Some(new) } = self.texts(path) else { return false };
        let path = Path::new(path);
        if path.ends_with("environment.conf") || path.ends_with("hiera.yaml") {
            return uncommented_lines(&old).eq(uncommented_lines(&new));
        }
        path.extension() == Some("pp".as_ref()) && strata_puppet::is_same_code(&old, &new)
    }

    /// Whether a byte order mark makes Puppet misread the two versions of a YAML file in different ways.
    pub(super) fn is_misread_differently(&self, path: &str) -> bool {
        let OldAndNew { old, new } = self.texts(path);
        old.as_deref().and_then(misread_line) != new.as_deref().and_then(misread_line)
    }

    /// Whether both versions of a `metadata.json` are equally valid, and name the same data provider.
    pub(super) fn has_equivalent_metadata(&self, path: &str) -> bool {
        let OldAndNew { old, new } = self.texts(path);
        let old_provider = old.as_deref().and_then(DataProvider::in_metadata);
        let new_provider = new.as_deref().and_then(DataProvider::in_metadata);
        // With `strict = error`, Puppet skips a module whose metadata is not JSON (`read_metadata` in module.rb).
        is_json_or_missing(old.as_deref()) == is_json_or_missing(new.as_deref())
            && old_provider == new_provider
    }
}

/// Returns the first line of a YAML file if Puppet misreads it because of a byte order mark.
///
/// Strata ignores that mark. Psych, Ruby's parser, takes it for indentation, unless a comment follows it.
fn misread_line(text: &str) -> Option<&str> {
    let first_line = text.strip_prefix('\u{feff}')?.lines().next()?;
    if first_line.starts_with('#') { None } else { Some(first_line) }
}

fn is_json_or_missing(text: Option<&str>) -> bool {
    text.is_none_or(|text| strata_value::json::parse(text).is_ok())
}

/// Adds the root keys of a data file whose values are equal on both sides, but have their maps in another order.
pub(super) fn add_reordered_keys(
    sides: &OldAndNew<TreeSide<'_>>,
    path: &str,
    keys: &mut Vec<&'static str>,
) {
    let Some(old) = entries_of(&sides.old, path) else { return };
    let Some(new) = entries_of(&sides.new, path) else { return };
    for entry in new {
        if let Some(old_value) = old.get(entry.key)
            && *old_value == entry.value
            && !is_same_order(old_value, &entry.value)
        {
            keys.extend(entry.key.as_str());
        }
    }
}

/// Whether both sides have a data file with the same values in the same order.
pub(super) fn has_same_data(sides: &OldAndNew<TreeSide<'_>>, path: &str) -> bool {
    let Some(old) = valid_data_of(&sides.old, path) else { return false };
    let Some(new) = valid_data_of(&sides.new, path) else { return false };
    old == new && is_same_order(&old, &new)
}

fn entries_of<'s>(side: &TreeSide<'s>, path: &str) -> Option<&'s Map> {
    let id = *side.data_files.get(path)?;
    Some(&side.site.hierarchy.files[id].map)
}

/// Returns the whole content of a data file, unless reading it gave an error or a warning.
fn valid_data_of(side: &TreeSide<'_>, path: &str) -> Option<Value> {
    let id = *side.data_files.get(path)?;
    let file = &side.site.hierarchy.files[id];
    if file.diagnostics.is_empty() { Some(Value::map(file.map.clone())) } else { None }
}
