//! The parts of a change that no host shows. With them, a diff never says less than git.
//!
//! No evaluation has said which of these lines and values are secrets, so a generous guess hides them.

use std::collections::BTreeSet;

use strata_hiera::index::Reader;
use strata_value::{Key, Map, Value};

use super::compare::keys_of_both;
use super::tree_changes::TreeChanges;
use super::{Change, Differences, Edit, Excerpt, Gap, Kind, Ledger, WHOLE_HOST};
use crate::secrets::marks::hidden_if;
use crate::secrets::{content, is_suspect_path, suggests_secret};
use crate::{Fleet, State};

/// A larger file is only named.
const MAX_BYTES: usize = 1 << 20;

/// Code with one of these words may keep the files that it uses out of logs.
const CONCEALING: [&str; 3] = ["Sensitive", "show_diff", "sensitive"];

/// Some changes that belong to no host of a diff.
#[derive(Debug)]
#[non_exhaustive]
pub struct Remainder {
    /// Where they come from.
    pub kind: RemainderKind,
    /// The host, or the code with the way to it. It may be empty.
    pub subject: String,
    /// Those of resources, of keys, or of the lines of files. The key of the last kind is the file's path.
    pub changes: Vec<Change>,
}

/// The kinds of [`Remainder`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RemainderKind {
    /// A further typical host shows them. This says how it differs, as in "on Ubuntu 24.04".
    Trial(String),
    /// No sample runs these lines.
    Unreached,
    /// Their effect is unknown.
    Text,
}

impl Remainder {
    /// The start of its heading.
    pub fn title(&self) -> &str {
        match &self.kind {
            RemainderKind::Trial(title) => title,
            RemainderKind::Unreached => "not reached by any sample:",
            RemainderKind::Text => "as written",
        }
    }

    pub(super) const fn is_trial(&self) -> bool {
        matches!(self.kind, RemainderKind::Trial(_))
    }
}

/// Adds the changed keys and lines whose effect the comparison has not found.
pub(super) fn add_texts(files: &TreeChanges<'_>, ledger: &Ledger<'_>, found: &mut Differences) {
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
    for (path, name) in &files.data {
        let is_open = is_vague || ledger.has_gap(path, &[Gap::Level, Gap::Variable]);
        if (is_open || !found.unknown.is_empty()) && !listed.contains(WHOLE_HOST) {
            let is_wanted =
                |key: &str| (is_open || found.unknown.contains(key)) && !listed.contains(key);
            changes.extend(of_data(files, path, name, is_wanted));
        }
    }
    for (path, file) in files.pending.iter().filter(|it| it.1.gap != Gap::Variable) {
        let is_open = is_vague || ledger.has_gap(path, &[Gap::Code, Gap::Template, Gap::File]);
        if is_open && found.resources.is_some() && !ledger.has_gap(path, &[Gap::Unreached]) {
            changes.push(of_lines(files, path, &file.name, |_| true));
        }
    }
    if !changes.is_empty() {
        found.remainders.push(Remainder {
            kind: RemainderKind::Text,
            subject: String::new(),
            changes,
        });
    }
}

/// Reads a changed data file on both sides, whatever its level. It is empty where it is not a map in YAML or JSON.
fn maps(files: &TreeChanges<'_>, path: &str, name: &str) -> [Map; 2] {
    let texts = files.texts(path);
    [0, 1].map(|side| {
        let read = || {
            let sources = files.fleets[side].trees().next()?.sources();
            let file = sources.add_private(name, texts[side].as_deref()?.into());
            Reader::Yaml.parse(&file).ok()?.value.as_map().cloned()
        };
        read().unwrap_or_default()
    })
}

/// Lists the root keys that differ in a changed data file.
pub(super) fn changed_keys(files: &TreeChanges<'_>, path: &str, name: &str) -> Vec<Key> {
    let [old, new] = maps(files, path, name);
    let is_same = |key| {
        old.get(key).zip(new.get(key)).is_some_and(|(a, b)| a == b && super::is_same_order(a, b))
    };
    keys_of_both(&old, &new).filter(|key| !is_same(*key)).collect()
}

fn of_data(
    files: &TreeChanges<'_>,
    path: &str,
    name: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Vec<Change> {
    let maps = maps(files, path, name);
    let sites = files.fleets.map(|it| &it.parts[0].site);
    let is_secret_file = is_secret_file(files.fleets, path);
    let mut changes = Vec::new();
    for key in keys_of_both(&maps[0], &maps[1]) {
        let text = key.to_string();
        if maps[0].get(key) == maps[1].get(key) || !is_wanted(&text) {
            continue;
        }
        let is_secret = is_secret_file
            || sites.iter().any(|it| it.secrets().of_key(key))
            || maps.iter().any(|it| it.get(Key::new("lookup_options")).is_some_and(has_sensitive));
        let states = [0, 1].map(|side| {
            let marked = |value| sites[side].secrets().mark_leaves(&guessed(&text, value));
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

/// Marks the ciphertexts, and the values whose names suggest a secret.
fn guessed(name: &str, value: &Value) -> Value {
    if suggests_secret(name) || value.as_str().is_some_and(|it| it.contains("ENC[")) {
        hidden_if(true, value)
    } else if let Some(map) = value.as_map() {
        Value::map(map.map_values(|_, it| guessed(&it.key.to_string(), &it.value)))
            .at(value.origin())
    } else if let Some(list) = value.as_seq() {
        Value::list(list.iter().map(|it| guessed("", it)).collect::<Vec<_>>()).at(value.origin())
    } else {
        value.clone()
    }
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
    let is_unfit =
        |text: &&str| text.len() > MAX_BYTES || content::is_secret(text) || conceals(text);
    if kind == Kind::Removed || texts.iter().any(is_unfit) || is_concealed(files.fleets, path) {
        return change;
    }
    let edit = &mut change.edit;
    edit.excerpt = Excerpt::of_strings(texts);
    edit.excerpt.retain(is_wanted);
    hide_by_guess(edit);
    change
}

/// Hides each line with a word that suggests a secret, and the line below it if that may have the value.
pub(super) fn hide_by_guess(edit: &mut Edit) {
    if edit.excerpt.hunks.is_empty() {
        return;
    }
    edit.excerpt.hide(|line, above| {
        let goes_on = above.trim_end().ends_with(['|', '=', ':', '>', '[', '(', '{', '\\']);
        suggests_secret(line) || goes_on && suggests_secret(above)
    });
    edit.is_excerpt = true;
    edit.take_lines();
}

fn conceals(code: &str) -> bool {
    CONCEALING.iter().any(|word| code.contains(word))
}

/// Whether a file is for secrets, or some code names it that conceals anything.
fn is_concealed(fleets: [&Fleet; 2], path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let mut code = fleets.iter().flat_map(|it| &it.parts).flat_map(|it| it.site.code.texts());
    let is_manifest = std::path::Path::new(name).extension().is_some_and(|it| it == "pp");
    is_secret_file(fleets, path)
        || !is_manifest
            && (suggests_secret(name) || code.any(|it| it.contains(name) && conceals(it)))
}

fn is_secret_file(fleets: [&Fleet; 2], path: &str) -> bool {
    is_suspect_path(path)
        || fleets.iter().flat_map(|it| it.trees()).any(|it| it.files().is_secret(path))
}

impl Edit {
    /// Whether it says that something may change, but not how.
    pub(super) fn is_vague(&self) -> bool {
        let is_shown = |state: &State| {
            state.value().is_some_and(|it| it.marks().is_empty() || !self.is_of_resource)
        };
        let has_values = is_shown(&self.old) || is_shown(&self.new) || self.has_lines();
        self.kind == Kind::Changed && self.doubt.is_some() && !has_values
    }
}
