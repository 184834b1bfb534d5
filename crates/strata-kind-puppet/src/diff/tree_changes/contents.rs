//! Compares the old and the new content of changed files: whether Puppet can notice a change, and which keys differ.

use std::collections::BTreeMap;
use std::path::Path;

use hashbrown::HashMap;
use strata_files::{DiffSide, OldAndNew};
use strata_hiera::DataProvider;
use strata_hiera::index::Reader;
use strata_site::diff::Gap;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::uncommented::uncommented_lines;
use strata_value::{Key, Map, Value};

use super::TreeChanges;
use crate::data_file::DataFile;
use crate::diff::is_manifest;
use crate::diff::side::TreeSide;
use crate::diff::unchanged::{is_identical, is_same_order};

impl TreeChanges<'_> {
    /// Whether a manifest, an `environment.conf` or a `hiera.yaml` is the same apart from its comments.
    pub(super) fn differs_only_in_comments(&self, path: &str) -> bool {
        let OldAndNew { old: Some(old), new: Some(new) } = self.texts(path) else { return false };
        let path = Path::new(path);
        if path.ends_with("environment.conf") || path.ends_with("hiera.yaml") {
            return uncommented_lines(&old).eq(uncommented_lines(&new));
        }
        is_manifest(path) && strata_puppet::is_same_code(&old, &new)
    }

    /// Returns a gap if a byte order mark makes Puppet misread the two versions of a YAML file in different ways.
    pub(super) fn gap_of_misreading(&self, path: &str) -> Option<Gap> {
        let OldAndNew { old, new } = self.texts(path);
        let differs =
            old.as_deref().and_then(misread_line) != new.as_deref().and_then(misread_line);
        differs.then_some(Gap::BYTE_ORDER_MARK)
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

    /// Parses both versions of a file in [`Self::data`] as YAML. A side without a map is empty.
    ///
    /// If one side is invalid YAML, both are empty, because the keys of the other would all seem to differ.
    pub(crate) fn maps(&self, path: &str) -> OldAndNew<Map> {
        let texts = self.texts(path);
        let read = |side: DiffSide| {
            let Some(text) = texts[side].as_deref() else { return Some(Map::default()) };
            let sources = self.fleets[side].trees().next()?.sources();
            let file = sources.add_private(&self.data[path], text.into());
            Some(Reader::Yaml.parse(&file).ok()?.value.as_map().cloned().unwrap_or_default())
        };
        match OldAndNew::from_fn(read) {
            OldAndNew { old: Some(old), new: Some(new) } => OldAndNew { old, new },
            _ => OldAndNew::default(),
        }
    }

    /// Lists the root keys that differ in a file in [`Self::data`].
    pub(crate) fn changed_keys(&self, path: &str) -> Vec<Key> {
        let OldAndNew { old, new } = self.maps(path);
        let mut changed = Vec::new();
        for key in keys_of_both(&old, &new) {
            match (old.get(key), new.get(key)) {
                (Some(old), Some(new)) if is_identical(old, new) => {}
                _ => changed.push(key),
            }
        }
        changed
    }

    /// Finds the root keys that leave one changed file and arrive in another with the same value.
    ///
    /// Each key has the names of its old file and of its new one.
    pub(crate) fn moved_keys(&self) -> BTreeMap<String, OldAndNew<String>> {
        let mut old_files = HashMap::new();
        let mut arrivals = Vec::new();
        for (path, name) in &self.data {
            let OldAndNew { old, new } = self.maps(path);
            for removed in old.iter().filter(|entry| new.get(entry.key).is_none()) {
                old_files.entry((removed.key, removed.value.clone())).or_insert(name);
            }
            for added in new.iter().filter(|entry| old.get(entry.key).is_none()) {
                arrivals.push((added.clone(), name));
            }
        }
        let mut moved = BTreeMap::new();
        for (entry, new) in arrivals {
            if let Some(&old) = old_files.get(&(entry.key, entry.value)) {
                moved
                    .entry(entry.key.to_string())
                    .or_insert(OldAndNew { old, new }.map(String::clone));
            }
        }
        moved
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
    let Some(OldAndNew { old, new }) = data_files(sides, path) else { return };
    for entry in &new.map {
        if let Some(old_value) = old.map.get(entry.key)
            && *old_value == entry.value
            && !is_same_order(old_value, &entry.value)
        {
            keys.extend(entry.key.as_str());
        }
    }
}

/// Whether both sides have a data file with the same values in the same order, and without errors or warnings.
pub(super) fn has_same_data(sides: &OldAndNew<TreeSide<'_>>, path: &str) -> bool {
    let Some(OldAndNew { old, new }) = data_files(sides, path) else { return false };
    old.diagnostics.is_empty()
        && new.diagnostics.is_empty()
        && is_identical(&Value::map(old.map.clone()), &Value::map(new.map.clone()))
}

/// Returns both versions of a data file, if a level names it on both sides.
fn data_files<'s>(sides: &OldAndNew<TreeSide<'s>>, path: &str) -> Option<OldAndNew<&'s DataFile>> {
    let old = &sides.old.site.hierarchy.files[*sides.old.data_files.get(path)?];
    let new = &sides.new.site.hierarchy.files[*sides.new.data_files.get(path)?];
    Some(OldAndNew { old, new })
}
