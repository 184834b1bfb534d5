//! Shows changed files as they are written, where the compared hosts do not show the effect of the change.
//!
//! A *remainder* is a section of a diff that belongs to no compared host. With remainders, a diff never says less
//! than git. They are added after the keys and the catalogs were compared.
//!
//! A changed data file is shown by its keys, and any other file by its lines. No evaluation has marked the secrets
//! in them, so [`WrittenSecrets`] finds those.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{
    Change, Diff, Differences, Edit, Effect, Excerpt, Gap, HostKind, Kind, Ledger, Remainder,
    RemainderKind, WHOLE_HOST,
};
use strata_site::model::marks::hidden_if;
use strata_site::model::{HostId, State};
use strata_site::secrets::PublishingFilter;
use strata_value::{Key, Map, Value};

use super::catalogs::changes::of_resources;
use super::tree_changes::TreeChanges;
use super::unevaluated::WrittenSecrets;
use super::{gaps, is_manifest};
use crate::secrets::published::add_written;
use crate::{Fleet, Site};

/// A larger file is only named.
const MAX_BYTES: usize = 1 << 20;

/// Returns a remainder that lists no samples as its readers.
pub(super) const fn new(kind: RemainderKind, subject: String, changes: Vec<Change>) -> Remainder {
    Remainder { kind, subject, readers: Vec::new(), changes }
}

/// Adds the changed keys and lines whose effect the comparison has not found.
///
/// `idle_code` lists the files of code that have changed no typical host.
/// `readers_of` lists the samples that read a file.
pub(super) fn add_texts(
    files: &TreeChanges<'_>,
    idle_code: &[&str],
    readers_of: &dyn Fn(&str) -> Vec<HostId>,
    ledger: &Ledger<'_>,
    found: &mut Differences,
) {
    let is_vague = has_only_doubts(files, found);
    let listed = listed_keys(found, ledger);
    let written = WrittenFiles::new(files);
    let mut changes = Vec::new();
    let mut readers = BTreeSet::new();

    for path in files.data.keys() {
        let shows_all_keys = is_vague || ledger.has_gap(path, &[gaps::LEVEL, gaps::VARIABLE]);
        let shows_some_keys = shows_all_keys || !found.unknown.is_empty();
        // An edit of a whole host, such as a broken layer, stands for all keys.
        if !shows_some_keys || listed.contains(WHOLE_HOST) {
            continue;
        }
        let is_wanted =
            |key: &str| (shows_all_keys || found.unknown.contains(key)) && !listed.contains(key);
        let of_file = written.changed_values(path, is_wanted);
        if !of_file.is_empty() {
            readers.extend(readers_of(path));
        }
        changes.extend(of_file);
    }

    let renamed = renamed_manifest(files);
    for (path, file) in &files.pending {
        // The loop above shows the data files, and lines that no sample reaches have their own remainder.
        let is_shown = file.gap == gaps::VARIABLE || ledger.has_gap(path, &[Gap::UNREACHED]);
        if is_shown || found.resources.is_none() {
            continue;
        }
        let has_gap =
            ledger.has_gap(path, &[gaps::CODE, gaps::TEMPLATE, Gap::FILE, Gap::PRIVATE_DATA]);
        if is_vague || has_gap || idle_code.contains(path) {
            changes.push(match renamed {
                Some(paths) if paths.new == *path => written.renamed_lines(paths),
                _ => written.changed_lines(path, &file.name, &|_| true),
            });
            readers.extend(readers_of(path));
        }
    }

    if is_vague && listed.is_empty() {
        for (path, name) in &files.hierarchies {
            changes.push(written.changed_lines(path, name, &|_| true));
        }
    }
    if !changes.is_empty() {
        let texts = new(RemainderKind::Text, String::new(), changes);
        found.remainders.push(Remainder { readers: Vec::from_iter(readers), ..texts });
    }
}

/// Whether the catalogs only say that something may change, and not what.
///
/// Typical hosts without any change say no more than that, because they are only examples.
fn has_only_doubts(files: &TreeChanges<'_>, found: &Differences) -> bool {
    let says_little = |change: &Change| {
        change.edit.is_vague()
            || change.edit.kind == Kind::StillFails
            || change.effect == Effect::Inert
    };
    let may_change = of_resources(found).next().is_some() || files.fleets.new.is_typical();
    may_change && of_resources(found).all(says_little) && found.remainders.is_empty()
}

/// Lists the keys that the diff already shows. A key is not shown if it changes only for samples that do not use it.
fn listed_keys<'f>(found: &'f Differences, ledger: &Ledger<'_>) -> BTreeSet<&'f str> {
    let mut listed = BTreeSet::new();
    for group in &found.groups {
        for change in &group.changes {
            let key = change.edit.key.as_str();
            if found.host_kind == HostKind::Real
                || group.hosts.iter().any(|host| !ledger.is_idle(*host, key))
            {
                listed.insert(key);
            }
        }
    }
    listed
}

/// Turns changed files into changes, and hides the secrets in them.
pub(super) struct WrittenFiles<'t> {
    files: &'t TreeChanges<'t>,
    secrets: WrittenSecrets<'t>,
}

impl<'t> WrittenFiles<'t> {
    pub(super) fn new(files: &'t TreeChanges<'t>) -> Self {
        Self { files, secrets: WrittenSecrets::new(files.fleets) }
    }

    /// Compares the wanted root keys of a changed data file.
    fn changed_values(&self, path: &str, is_wanted: impl Fn(&str) -> bool) -> Vec<Change> {
        let file_name = &self.files.data[path];
        let maps = self.files.maps(path);
        let sites = self.files.fleets.map(|fleet| &fleet.parts[0].site);
        let sources = sites.map(|site| &**site.sources());
        let is_filtered = self.secrets.is_filtered(path);
        let mut changes = Vec::new();
        for key in keys_of_both(&maps.old, &maps.new) {
            let name = key.to_string();
            if maps.old.get(key) == maps.new.get(key) || !is_wanted(&name) {
                continue;
            }
            let is_secret = is_filtered
                || sites.iter().any(|site| site.secrets().of_key_or_member(key))
                || is_converted(sites.old, file_name, &maps.old, key)
                || is_converted(sites.new, file_name, &maps.new, key);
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

    /// Returns the changed lines of a file, which the user knows as `name`.
    ///
    /// `is_wanted` selects hunks. It gets the number of new lines before a hunk.
    pub(super) fn changed_lines(
        &self,
        path: &str,
        name: &str,
        is_wanted: &dyn Fn(usize) -> bool,
    ) -> Change {
        let exists_in = |fleet: &Fleet| fleet.trees().any(|tree| tree.files().exists(path));
        let kind = match self.files.fleets.map(exists_in) {
            OldAndNew { old: false, .. } => Kind::Added,
            OldAndNew { new: false, .. } => Kind::Removed,
            _ => Kind::Changed,
        };
        let mut edit = Edit { is_of_file: true, ..edit_without_values(name, kind) };
        let texts = self.files.texts(path).map(Option::unwrap_or_default);
        if kind != Kind::Removed && texts.old.len().max(texts.new.len()) <= MAX_BYTES {
            self.add_lines(&mut edit, path, &texts, is_wanted);
        }
        Change::new(edit)
    }

    /// Shows a renamed file by the lines in which it differs from the old one.
    fn renamed_lines(&self, paths: OldAndNew<&str>) -> Change {
        let name = &self.files.pending[paths.new].name;
        let mut edit = Edit { is_of_file: true, ..edit_without_values(name, Kind::Added) };
        if !self.secrets.is_filtered(paths.old) {
            let old = self.files.texts(paths.old).old.unwrap_or_default();
            let new = self.files.texts(paths.new).new.unwrap_or_default();
            self.add_lines(&mut edit, paths.new, &OldAndNew { old, new }, &|_| true);
        }
        Change::new(edit)
    }

    /// Gives an edit the lines that differ between two texts, unless the whole file is secret.
    fn add_lines(
        &self,
        edit: &mut Edit,
        path: &str,
        texts: &OldAndNew<String>,
        is_wanted: &dyn Fn(usize) -> bool,
    ) {
        let texts = texts.as_ref().map(String::as_str);
        let Some(hidden) = self.secrets.lines_in(path, texts) else { return };
        edit.excerpt = Excerpt::of_strings(texts);
        edit.excerpt.retain(|hunk| is_wanted(hunk.start));
        edit.excerpt.hide(|line| hidden.contains(line.trim()));
        edit.is_excerpt = !edit.excerpt.hunks.is_empty();
        edit.take_lines();
    }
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

/// Finds a renamed manifest: the only removed one and the only added one, if they share most lines of the latter.
fn renamed_manifest<'t>(files: &TreeChanges<'t>) -> Option<OldAndNew<&'t str>> {
    let mut removed = Vec::new();
    let mut added = Vec::new();
    for &path in files.pending.keys().filter(|path| is_manifest(path)) {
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
