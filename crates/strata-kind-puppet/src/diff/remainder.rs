//! Adds the *remainders* to a diff: the parts of a change that no host shows. With them, a diff never says less than git.
//!
//! A changed data file is shown by its keys, and any other file by its lines. No evaluation has marked the secrets
//! in them, so [`WrittenSecrets`] finds those.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};
use strata_hiera::index::Reader;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{
    Change, Diff, Differences, Edit, Effect, Excerpt, Gap, Kind, Ledger, Remainder, RemainderKind,
    WHOLE_HOST,
};
use strata_site::model::marks::hidden_if;
use strata_site::model::{HostId, State};
use strata_site::secrets::PublishingFilter;
use strata_value::{Key, Map, Value};

use super::tree_changes::TreeChanges;
use super::unevaluated::WrittenSecrets;
use crate::diff::gaps;
use crate::secrets::published::add_written;
use crate::{Fleet, Site};

/// A larger file is only named.
const MAX_BYTES: usize = 1 << 20;

/// Adds the changed keys and lines whose effect the comparison has not found.
///
/// `idle` lists the files of code that have changed no typical host.
pub(super) fn add_texts(
    files: &TreeChanges<'_>,
    idle: &[&str],
    readers_of: &dyn Fn(&str) -> Vec<HostId>,
    ledger: &Ledger<'_>,
    found: &mut Differences,
) {
    let is_vague = has_only_doubts(files, found);
    let listed = listed_keys(found, ledger);
    let secrets = WrittenSecrets::new(fleets_of(files));
    let mut changes = Vec::new();
    let mut readers = BTreeSet::new();

    for (path, name) in &files.data {
        let is_open = is_vague || ledger.has_gap(path, &[gaps::LEVEL, gaps::VARIABLE]);
        if !is_open && found.unknown.is_empty() || listed.contains(WHOLE_HOST) {
            continue;
        }
        let is_wanted =
            |key: &str| (is_open || found.unknown.contains(key)) && !listed.contains(key);
        let of_file = changed_values(files, &secrets, path, name, is_wanted);
        if !of_file.is_empty() {
            readers.extend(readers_of(path));
        }
        changes.extend(of_file);
    }

    let renamed = renamed_file(files);
    for (path, file) in &files.pending {
        // The loop above has the data files, and a trial has shown the unreached lines.
        if file.gap == gaps::VARIABLE
            || found.resources.is_none()
            || ledger.has_gap(path, &[Gap::UNREACHED])
        {
            continue;
        }
        let has_gap =
            ledger.has_gap(path, &[gaps::CODE, gaps::TEMPLATE, Gap::FILE, Gap::PRIVATE_DATA]);
        if is_vague || has_gap || idle.contains(path) {
            changes.push(match &renamed {
                Some(paths) if paths.new == *path => renamed_lines(files, &secrets, *paths),
                _ => changed_lines(files, &secrets, path, &file.name, &|_| true),
            });
            readers.extend(readers_of(path));
        }
    }

    if is_vague && listed.is_empty() {
        for (path, name) in &files.hierarchies {
            changes.push(changed_lines(files, &secrets, path, name, &|_| true));
        }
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

fn fleets_of<'t>(files: &TreeChanges<'t>) -> OldAndNew<&'t Fleet> {
    files.fleets
}

/// Whether the catalogs only say that something may change, and not what.
fn has_only_doubts(files: &TreeChanges<'_>, found: &Differences) -> bool {
    let mut has_any = false;
    for group in found.resources.iter().flatten() {
        for change in &group.changes {
            if !change.edit.is_vague()
                && change.edit.kind != Kind::StillFails
                && change.effect != Effect::Inert
            {
                return false;
            }
            has_any = true;
        }
    }
    (has_any || fleets_of(files).new.is_typical()) && found.remainders.is_empty()
}

/// Lists the keys that the diff already shows. It hides a key that changes only for samples that do not use it.
fn listed_keys<'f>(found: &'f Differences, ledger: &Ledger<'_>) -> BTreeSet<&'f str> {
    let mut listed = BTreeSet::new();
    for group in &found.groups {
        for change in &group.changes {
            let key = change.edit.key.as_str();
            if !found.has_samples || group.hosts.iter().any(|host| !ledger.is_idle(*host, key)) {
                listed.insert(key);
            }
        }
    }
    listed
}

/// Reads a changed data file on both sides, whatever its level. A side without a map is empty.
///
/// If one side is invalid YAML, both are empty, because the keys of the other would all seem to differ.
fn maps(files: &TreeChanges<'_>, path: &str, name: &str) -> OldAndNew<Map> {
    let texts = files.texts(path);
    let read = |side: DiffSide| {
        let Some(text) = texts[side].as_deref() else { return Some(Map::default()) };
        let file = fleets_of(files)[side].trees().next()?.sources().add_private(name, text.into());
        Some(Reader::Yaml.parse(&file).ok()?.value.as_map().cloned().unwrap_or_default())
    };
    match OldAndNew::from_fn(read) {
        OldAndNew { old: Some(old), new: Some(new) } => OldAndNew { old, new },
        _ => OldAndNew::default(),
    }
}

/// Lists the root keys that differ in a changed data file.
pub(super) fn changed_keys(files: &TreeChanges<'_>, path: &str, name: &str) -> Vec<Key> {
    let OldAndNew { old, new } = maps(files, path, name);
    let mut changed = Vec::new();
    for key in keys_of_both(&old, &new) {
        match (old.get(key), new.get(key)) {
            (Some(old), Some(new)) if old == new && super::is_same_order(old, new) => {}
            _ => changed.push(key),
        }
    }
    changed
}

/// Finds the root keys that leave one changed file and arrive in another with the same value.
///
/// Each key has the names of its old file and of its new one.
pub(super) fn moved_keys(files: &TreeChanges<'_>) -> BTreeMap<String, OldAndNew<String>> {
    let mut old_files = HashMap::new();
    let mut arrivals = Vec::new();
    for (path, name) in &files.data {
        let OldAndNew { old, new } = maps(files, path, name);
        for entry in &old {
            if new.get(entry.key).is_none() {
                old_files.entry((entry.key, entry.value.clone())).or_insert(name);
            }
        }
        for entry in &new {
            if old.get(entry.key).is_none() {
                arrivals.push((entry.clone(), name));
            }
        }
    }
    let mut moved = BTreeMap::new();
    for (entry, new_file) in arrivals {
        if let Some(old_file) = old_files.get(&(entry.key, entry.value)) {
            moved
                .entry(entry.key.to_string())
                .or_insert(OldAndNew { old: (*old_file).clone(), new: new_file.clone() });
        }
    }
    moved
}

/// Compares the wanted root keys of a changed data file, as they are written.
fn changed_values(
    files: &TreeChanges<'_>,
    secrets: &WrittenSecrets<'_>,
    path: &str,
    file_name: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Vec<Change> {
    let maps = maps(files, path, file_name);
    let sites = fleets_of(files).map(|fleet| &fleet.parts[0].site);
    let sources = OldAndNew { old: &**sites.old.sources(), new: &**sites.new.sources() };
    let is_filtered = secrets.is_filtered(path);
    let mut changes = Vec::new();
    for key in keys_of_both(&maps.old, &maps.new) {
        let name = key.to_string();
        if maps.old.get(key) == maps.new.get(key) || !is_wanted(&name) {
            continue;
        }
        let is_secret = is_filtered
            || sites.iter().any(|site| site.secrets().of_key_or_member(key))
            || DiffSide::BOTH
                .into_iter()
                .any(|side| is_converted(sites[side], file_name, &maps[side], key));
        let states = OldAndNew::from_fn(|side| match maps[side].get(key) {
            Some(value) => {
                State::Value(hidden_if(is_secret, &sites[side].secrets().mark_leaves(value)))
            }
            None => State::Missing,
        });
        changes.extend(Change::between(&name, states.as_ref(), sources));
    }
    changes
}

/// Whether the `lookup_options` of a file make one of its own keys a secret.
fn is_converted(site: &Site, file_name: &str, file: &Map, key: Key) -> bool {
    if let Some(known) = site.hierarchy.files.iter().find(|known| known.text.name() == file_name) {
        return site.secrets().of_key_in(known, key);
    }
    // No level names the file, so its options were not parsed. They may be for any key.
    let leaves = file.get(Key::new("lookup_options")).into_iter().flat_map(Value::leaves);
    leaves.filter_map(|(_, leaf)| leaf.as_str()).any(|text| text.contains("Sensitive"))
}

/// Returns the changed lines of a file. `is_wanted` selects runs of them, by the number of new lines before each.
pub(super) fn of_lines(
    files: &TreeChanges<'_>,
    path: &str,
    name: &str,
    is_wanted: impl Fn(usize) -> bool,
) -> Change {
    changed_lines(files, &WrittenSecrets::new(fleets_of(files)), path, name, &is_wanted)
}

fn changed_lines(
    files: &TreeChanges<'_>,
    secrets: &WrittenSecrets<'_>,
    path: &str,
    name: &str,
    is_wanted: &dyn Fn(usize) -> bool,
) -> Change {
    let exists = fleets_of(files).map(|fleet| fleet.trees().any(|tree| tree.files().exists(path)));
    let kind = match exists {
        OldAndNew { old: false, .. } => Kind::Added,
        OldAndNew { new: false, .. } => Kind::Removed,
        _ => Kind::Changed,
    };
    let whole = Edit::whole(name, kind, State::Missing, State::Missing);
    let mut change = Change::new(Edit { is_of_file: true, ..whole });
    let texts = files.texts(path);
    let texts = texts.as_ref().map(|text| text.as_deref().unwrap_or_default());
    if kind == Kind::Removed || texts.old.len().max(texts.new.len()) > MAX_BYTES {
        return change;
    }
    if let Some(hidden) = secrets.lines_in(path, texts) {
        add_lines(&mut change.edit, texts, &hidden, is_wanted);
    }
    change
}

/// Finds the paths of a manifest that has a new name: the only removed one, and an added one with most of its lines.
fn renamed_file<'t>(files: &TreeChanges<'t>) -> Option<OldAndNew<&'t str>> {
    let mut removed = Vec::new();
    let mut added = Vec::new();
    for &path in
        files.pending.keys().filter(|path| Path::new(path).extension() == Some("pp".as_ref()))
    {
        match files.texts(path) {
            OldAndNew { old: Some(text), new: None } => removed.push((path, text)),
            OldAndNew { old: None, new: Some(text) } => added.push((path, text)),
            _ => {}
        }
    }
    let ([(old, old_text)], [(new, new_text)]) = (&removed[..], &added[..]) else { return None };
    let old_lines: HashSet<_> = old_text.lines().collect();
    let kept = new_text.lines().filter(|line| old_lines.contains(line)).count();
    let is_small = old_text.len().max(new_text.len()) <= MAX_BYTES;
    (is_small && 2 * kept > new_text.lines().count()).then_some(OldAndNew { old: *old, new: *new })
}

/// Shows a renamed file by the lines in which it differs from the old one.
fn renamed_lines(
    files: &TreeChanges<'_>,
    secrets: &WrittenSecrets<'_>,
    paths: OldAndNew<&str>,
) -> Change {
    let whole =
        Edit::whole(&files.pending[paths.new].name, Kind::Added, State::Missing, State::Missing);
    let mut change = Change::new(Edit { is_of_file: true, ..whole });
    let texts = OldAndNew { old: files.texts(paths.old).old, new: files.texts(paths.new).new };
    let texts = texts.as_ref().map(|text| text.as_deref().unwrap_or_default());
    if let Some(hidden) =
        secrets.lines_in(paths.new, texts).filter(|_| !secrets.is_filtered(paths.old))
    {
        add_lines(&mut change.edit, texts, &hidden, &|_| true);
    }
    change
}

fn add_lines(
    edit: &mut Edit,
    texts: OldAndNew<&str>,
    hidden: &HashSet<&str>,
    is_wanted: &dyn Fn(usize) -> bool,
) {
    edit.excerpt = Excerpt::of_strings(texts);
    edit.excerpt.retain(|hunk| is_wanted(hunk.start));
    edit.excerpt.hide(|line| hidden.contains(line.trim()));
    edit.is_excerpt = !edit.excerpt.hunks.is_empty();
    edit.take_lines();
}

/// Hides the copies of known secrets in the remainders that were not evaluated.
pub(super) fn with_texts_filtered(mut diff: Diff, fleets: OldAndNew<&Fleet>) -> Diff {
    let mut written = Diff::of_changes(Vec::new());
    written.remainders.extend(diff.remainders.extract_if(.., |remainder| !remainder.is_trial()));
    if written.remainders.is_empty() {
        return diff;
    }
    written.secret_inputs.extend(&diff.secret_inputs);
    let mut filter = PublishingFilter::new(None);
    for fleet in fleets {
        add_written(&mut filter, fleet);
    }
    filter.hide(&mut written);
    diff.remainders.extend(written.remainders);
    diff
}
