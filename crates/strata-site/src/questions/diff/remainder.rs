//! The parts of a change that no host shows. With them, a diff never says less than git.
//!
//! No evaluation has said which of these lines and values are secrets, so [a guess](unevaluated) hides them, and the rule for
//! publications holds in every format.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_hiera::index::Reader;
use strata_value::{Key, Map, Value};

use super::tree_changes::TreeChanges;
use super::unevaluated;
use crate::kinds::puppet::Fleet;
use crate::model::diff::compare::keys_of_both;
use crate::model::diff::{
    Change, Diff, Differences, Edit, Excerpt, Gap, Kind, Ledger, Remainder, RemainderKind,
    WHOLE_HOST,
};
use crate::model::marks::hidden_if;
use crate::model::{HostId, State};
use crate::secrets::{Names, PublishingFilter};

/// A larger file is only named.
const MAX_BYTES: usize = 1 << 20;

/// Adds the changed keys and lines whose effect the comparison has not found. `idle` is code that has changed no typical host.
pub(super) fn add_texts(
    files: &TreeChanges<'_>,
    idle: &[&str],
    readers_of: &dyn Fn(&str) -> Vec<HostId>,
    ledger: &Ledger<'_>,
    found: &mut Differences,
) {
    let resources = || found.resources.iter().flatten().flat_map(|it| &it.changes);
    let is_vague = (resources().next().is_some() || files.fleets[1].is_typical())
        && resources().all(|it| it.edit.is_vague())
        && found.remainders.is_empty();
    let listed = found.groups.iter().flat_map(|group| {
        let changes = group.changes.iter().map(|it| it.edit.key.as_str());
        changes.filter(|key| {
            !found.has_samples || group.hosts.iter().any(|it| !ledger.is_idle(*it, key))
        })
    });
    let listed: BTreeSet<_> = listed.collect();

    let mut changes = Vec::new();
    let mut readers = BTreeSet::new();
    for (path, name) in &files.data {
        let is_open = is_vague || ledger.has_gap(path, &[Gap::Level, Gap::Variable]);
        if (is_open || !found.unknown.is_empty()) && !listed.contains(WHOLE_HOST) {
            let is_wanted =
                |key: &str| (is_open || found.unknown.contains(key)) && !listed.contains(key);
            let of_file = of_data(files, path, name, is_wanted);
            if !of_file.is_empty() {
                readers.extend(readers_of(path));
            }
            changes.extend(of_file);
        }
    }
    for (path, file) in files.pending.iter().filter(|it| it.1.gap != Gap::Variable) {
        let is_open = idle.contains(path)
            || is_vague
            || ledger.has_gap(path, &[Gap::Code, Gap::Template, Gap::File, Gap::PrivateData]);
        if is_open && found.resources.is_some() && !ledger.has_gap(path, &[Gap::Unreached]) {
            changes.push(of_lines(files, path, &file.name, |_| true));
            readers.extend(readers_of(path));
        }
    }
    if is_vague && listed.is_empty() {
        changes.extend(
            files.hierarchies.iter().map(|(path, name)| of_lines(files, path, name, |_| true)),
        );
    }
    if !changes.is_empty() {
        found.remainders.push(Remainder {
            kind: RemainderKind::Text,
            subject: String::new(),
            readers: Vec::from_iter(readers),
            changes,
        });
    }
}

/// Reads a changed data file on both sides, whatever its level. A side is empty if it has no map.
///
/// Both are if one is not valid YAML, because the keys of the other would all seem to differ.
fn maps(files: &TreeChanges<'_>, path: &str, name: &str) -> [Map; 2] {
    let texts = files.texts(path);
    let read = |side: usize| {
        let Some(text) = texts[side].as_deref() else { return Some(Map::default()) };
        let file = files.fleets[side].trees().next()?.sources().add_private(name, text.into());
        Some(Reader::Yaml.parse(&file).ok()?.value.as_map().cloned().unwrap_or_default())
    };
    read(0).zip(read(1)).map(Into::into).unwrap_or_default()
}

/// Lists the root keys that differ in a changed data file.
pub(super) fn changed_keys(files: &TreeChanges<'_>, path: &str, name: &str) -> Vec<Key> {
    let [old, new] = maps(files, path, name);
    let is_same = |key| {
        old.get(key).zip(new.get(key)).is_some_and(|(a, b)| a == b && super::is_same_order(a, b))
    };
    keys_of_both(&old, &new).filter(|key| !is_same(*key)).collect()
}

/// Finds the root keys that leave one changed file and arrive in another with the same value.
pub(super) fn moved_keys(files: &TreeChanges<'_>) -> BTreeMap<String, [String; 2]> {
    let mut left = HashMap::new();
    let mut arrived = Vec::new();
    for (path, name) in &files.data {
        let [old, new] = maps(files, path, name);
        for entry in old.iter().filter(|it| new.get(it.key).is_none()) {
            left.entry((entry.key, entry.value.clone())).or_insert(name);
        }
        for entry in new.iter().filter(|it| old.get(it.key).is_none()) {
            arrived.push(((entry.key, entry.value.clone()), name));
        }
    }
    let mut moved = BTreeMap::new();
    for (entry, to) in arrived {
        if let Some(from) = left.get(&entry) {
            moved.entry(entry.0.to_string()).or_insert_with(|| [(*from).clone(), to.clone()]);
        }
    }
    moved
}

fn of_data(
    files: &TreeChanges<'_>,
    path: &str,
    name: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Vec<Change> {
    let maps = maps(files, path, name);
    let sites = files.fleets.map(|it| &it.parts[0].site);
    let is_secret_file = unevaluated::is_for_secrets(files.fleets, path);
    let mut changes = Vec::new();
    for key in keys_of_both(&maps[0], &maps[1]) {
        let text = key.to_string();
        if maps[0].get(key) == maps[1].get(key) || !is_wanted(&text) {
            continue;
        }
        let is_secret = is_secret_file
            || sites.iter().any(|it| it.secrets().of_key_or_member(key))
            || maps.iter().any(|it| it.get(Key::new("lookup_options")).is_some_and(has_sensitive));
        let states = [0, 1].map(|side| {
            let marked =
                |value| sites[side].secrets().mark_leaves(&unevaluated::marked(&text, value));
            maps[side]
                .get(key)
                .map_or(State::Missing, |it| State::Value(hidden_if(is_secret, &marked(it))))
        });
        changes.extend(Change::between(&text, states.each_ref(), sites.map(|it| &**it.sources())));
    }
    changes
}

fn has_sensitive(options: &Value) -> bool {
    options.leaves().any(|(_, it)| it.as_str().is_some_and(|it| it.contains("Sensitive")))
}

/// Returns the changed lines of a file. `is_wanted` selects runs of them, by the number of new lines before each.
pub(super) fn of_lines(
    files: &TreeChanges<'_>,
    path: &str,
    name: &str,
    is_wanted: impl Fn(usize) -> bool,
) -> Change {
    let texts = files.texts(path);
    let exists = files.fleets.map(|it| it.trees().any(|tree| tree.files().exists(path)));
    let kind = match exists {
        [false, _] => Kind::Added,
        [_, false] => Kind::Removed,
        _ => Kind::Changed,
    };
    let mut change = Change::new(Edit::whole(name, kind, State::Missing, State::Missing));
    let texts = texts.each_ref().map(|it| it.as_deref().unwrap_or_default());
    let is_large = texts.iter().any(|it| it.len() > MAX_BYTES);
    if kind == Kind::Removed || is_large || unevaluated::is_concealed(files.fleets, path, texts) {
        return change;
    }
    let hidden = unevaluated::lines_to_hide(files.fleets, texts);
    let edit = &mut change.edit;
    edit.excerpt = Excerpt::of_strings(texts);
    edit.excerpt.retain(|hunk| is_wanted(hunk.start));
    edit.excerpt.hide(|line, _| hidden.contains(line.trim()));
    edit.is_excerpt = !edit.excerpt.hunks.is_empty();
    edit.take_lines();
    change
}

impl Diff {
    /// Applies the rule for publications to the remainders that were not evaluated.
    pub(super) fn with_texts_filtered(mut self, fleets: [&Fleet; 2]) -> Self {
        let mut texts = Self::of_changes(Vec::new());
        texts.remainders.extend(self.remainders.extract_if(.., |it| !it.is_trial()));
        if !texts.remainders.is_empty() {
            texts.secret_inputs.extend(&self.secret_inputs);
            let names = Names::default();
            let mut filter = PublishingFilter::new(&names);
            for fleet in fleets {
                filter.add_written(fleet);
            }
            filter.hide(&mut texts);
            self.remainders.extend(texts.remainders);
        }
        self
    }
}
