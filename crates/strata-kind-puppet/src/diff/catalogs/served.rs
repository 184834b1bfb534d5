//! Compares the *served files*: the files of modules that resources get through `source`.
//!
//! A catalog only has a URL such as `puppet:///modules/web/a.conf`. The resource still changes if
//! `web/files/a.conf` does. In this file, `web/a.conf` is the *served name* of that URL.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use hashbrown::HashMap;
use strata_files::{Changes, Entries, OldAndNew};
use strata_hiera::Tree;
use strata_puppet::catalog::{Resource, forms, served_name};
use strata_site::model::HostId;
use strata_value::Value;

use super::{lock, newest, part_of};
use crate::{Fleet, module_directories};

/// Finds the differences between the served files of two fleets. All hosts share its answers.
pub(super) struct ServedFiles<'f> {
    fleets: OldAndNew<&'f Fleet>,
    changes: Option<&'f Changes>,
    /// The result of [`changed_paths`]. `None` if any file may differ.
    changed_paths: Option<Vec<String>>,
    cache: Mutex<HashMap<SourceQuery, Arc<[ChangedFile]>>>,
}

/// The inputs of [`ServedFiles::compare`] that decide its answer.
#[derive(PartialEq, Eq, Hash)]
struct SourceQuery {
    /// The position of the host's tree in each fleet.
    parts: OldAndNew<usize>,
    served_names: OldAndNew<Vec<String>>,
    select: SourceSelect,
    /// Whether the resource copies the permissions of its source.
    takes_mode: bool,
}

/// The attribute `sourceselect`, which says how many of several URLs count.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum SourceSelect {
    /// Only the first URL that exists.
    First,
    All,
}

/// The path of each file that a resource gets, by its name below the URL.
///
/// The name is empty if the URL names the file itself.
type PathsByName = BTreeMap<String, String>;

/// One file that a resource gets with other content.
pub(super) struct ChangedFile {
    /// The path as the user knows it, on the new side if it is there.
    pub path: String,
    /// Whether the resource names a directory above it.
    is_in_directory: bool,
    /// `None` if the side lacks the file.
    pub contents: OldAndNew<Option<Vec<u8>>>,
}

impl<'f> ServedFiles<'f> {
    pub(super) fn new(fleets: OldAndNew<&'f Fleet>, changes: Option<&'f Changes>) -> Self {
        Self { fleets, changes, changed_paths: changes.map(changed_paths), cache: Mutex::default() }
    }

    /// Whether any file of any module may differ.
    pub(super) fn may_differ(&self) -> bool {
        let (Some(changes), Some(paths)) = (self.changes, &self.changed_paths) else { return true };
        // A link may also lead to a module, or to a directory of them. So if there are links, any changed path counts.
        let may_differ_behind_link = !changes.changed.is_empty() && !changes.links.is_empty();
        may_differ_behind_link || !paths.is_empty()
    }

    /// Whether an opaque `source` may lead to a changed file, as far as its known start tells.
    pub(super) fn may_name_changed(&self, source: &Value) -> bool {
        let Some(paths) = &self.changed_paths else { return true };
        let (plain, _) = source.unmark_deep();
        for (_, url) in plain.leaves() {
            let url_start = forms::known_start(url);
            if paths.iter().any(|path| may_lead_to(url_start, path)) {
                return true;
            }
        }
        false
    }

    /// Whether a call such as `file("web/${name}")` may read a changed file. `start` is the known part: `web/`.
    pub(super) fn may_have_changed(&self, start: &str) -> bool {
        let is_in_module = start.find('/').is_some_and(|slash| slash > 0) && !start.contains("..");
        !is_in_module || self.may_name_changed(&Value::string(format!("puppet:///modules/{start}")))
    }

    /// Compares the files that two resources get through their attribute `source`.
    pub(super) fn compare(
        &self,
        hosts: OldAndNew<HostId>,
        resources: OldAndNew<&Resource>,
    ) -> Arc<[ChangedFile]> {
        let served_names = resources.map(served_names);
        if served_names.iter().any(Vec::is_empty) {
            return Arc::default();
        }
        let select = match resources.new.parameter("sourceselect").and_then(Value::as_str) {
            Some("all") => SourceSelect::All,
            _ => SourceSelect::First,
        };
        let permissions = resources.new.parameter("source_permissions").and_then(Value::as_str);
        let query = SourceQuery {
            parts: OldAndNew::from_fn(|side| part_of(self.fleets[side], hosts[side])),
            served_names,
            select,
            takes_mode: !matches!(permissions, None | Some("ignore")),
        };
        if let Some(cached) = lock(&self.cache).get(&query) {
            return Arc::clone(cached);
        }
        let trees = OldAndNew::from_fn(|side| self.fleets[side].tree(hosts[side]));
        let changed: Arc<[_]> = self.changed_files(trees, &query).into();
        lock(&self.cache).insert(query, Arc::clone(&changed));
        changed
    }

    /// Whether both resources get the same content from modules, whatever their URLs are.
    pub(super) fn are_equal(
        &self,
        hosts: OldAndNew<HostId>,
        resources: OldAndNew<&Resource>,
    ) -> bool {
        self.compare(hosts, resources).is_empty()
            && has_known_content(self.fleets.old.tree(hosts.old), resources.old)
            && has_known_content(self.fleets.new.tree(hosts.new), resources.new)
    }

    fn changed_files(&self, trees: OldAndNew<&Tree>, query: &SourceQuery) -> Vec<ChangedFile> {
        let old_files = find_files(trees.old, &query.served_names.old, query.select);
        let new_files = find_files(trees.new, &query.served_names.new, query.select);
        let names: BTreeSet<_> = old_files.keys().chain(new_files.keys()).collect();
        let mut changed = Vec::new();
        for name in names {
            let paths = OldAndNew { old: old_files.get(name), new: new_files.get(name) };
            if self.is_untouched(trees, paths) {
                continue;
            }
            let contents = OldAndNew::from_fn(|side| read(trees[side], paths[side]?));
            // A file that cannot be read has no contents on either side, and may have changed.
            let may_have_other_contents = contents.old != contents.new || contents.old.is_none();
            // If git lists it with the same contents, its mode has changed.
            let has_other_mode =
                query.takes_mode && self.changes.is_some() && paths.old == paths.new;
            if (may_have_other_contents || has_other_mode)
                && let Some((side, path)) = newest(paths)
            {
                let path = trees[side].files().display(path);
                changed.push(ChangedFile { path, is_in_directory: !name.is_empty(), contents });
            }
        }
        changed
    }

    /// Whether both paths lead to the same file, and git does not list it as changed.
    fn is_untouched(&self, trees: OldAndNew<&Tree>, paths: OldAndNew<Option<&String>>) -> bool {
        let (Some(old_path), Some(new_path)) = (paths.old, paths.new) else { return false };
        let old = trees.old.files().identity(old_path);
        let new = trees.new.files().identity(new_path);
        old == new && self.changes.is_some_and(|changes| !changes.changed.contains(&new))
    }
}

/// Reads a whole file. Returns `None` if it is missing or cannot be read.
pub(super) fn read(tree: &Tree, path: &str) -> Option<Vec<u8>> {
    Some(tree.files().read(path, u64::MAX).ok()??.into_vec())
}

/// Says why the agent may not fetch a file.
pub(super) fn doubt(resource: &Resource, file: &ChangedFile) -> Option<&'static str> {
    if resource.parameter("ensure").and_then(Value::as_str) == Some("absent") {
        return Some("it is absent");
    }
    if resource.ty != "File" || !file.is_in_directory {
        return None;
    }
    let recurses =
        resource.parameter("recurse").is_some_and(|value| value.as_bool() != Some(false));
    if !recurses {
        return Some("it does not recurse");
    }
    resource.parameter("ignore").is_some().then_some("it ignores some files")
}

/// Lists the changed paths in any `files` directory, also by the links that lead to them.
fn changed_paths(changes: &Changes) -> Vec<String> {
    let mut paths = changes.changed.clone();
    for (link, target) in &changes.links {
        for path in &changes.changed {
            if let Some(below_target) = path.strip_prefix(target) {
                paths.push(format!("{link}{below_target}"));
            }
        }
    }
    paths.retain(|path| path.contains("/files/"));
    paths
}

/// Whether a URL with this start may name a file, or a directory above it.
fn may_lead_to(url_start: &str, path: &str) -> bool {
    let Some((module_path, path_in_files)) = path.split_once("/files/") else { return false };
    let module = module_path.rsplit('/').next().unwrap_or_default();
    let name = format!("{module}/{path_in_files}");
    match served_name(url_start) {
        Some(name_start) => name.starts_with(name_start) || name_start.starts_with(&name),
        None => url_start.starts_with("puppet:") || "puppet:".starts_with(url_start),
    }
}

/// Whether a resource gets nothing from its `source` but the content of regular files in modules.
fn has_known_content(tree: &Tree, resource: &Resource) -> bool {
    let Some(source) = resource.parameter("source") else { return false };
    let names = served_names(resource);
    let paths = find_files(tree, &names, SourceSelect::First);
    let has_only_served_urls = source.leaves().count() == names.len();
    has_only_served_urls
        && resource.parameter("source_permissions").is_none()
        && !paths.is_empty()
        // If a source is a symbolic link, Puppet creates a link instead of copying the content.
        && !paths.values().any(|path| is_link(tree, path))
}

fn is_link(tree: &Tree, path: &str) -> bool {
    let (directory, name) = path.rsplit_once('/').unwrap_or_default();
    tree.files().identity(path) != format!("{}/{name}", tree.files().identity(directory))
}

/// Lists the served names in the `source` of a resource, unless it is opaque.
fn served_names(resource: &Resource) -> Vec<String> {
    let Some(source) = resource.parameter("source") else { return Vec::new() };
    if forms::is_opaque(source) {
        return Vec::new();
    }
    let (plain, _) = source.unmark_deep();
    let urls = plain.leaves().filter_map(|(_, leaf)| leaf.as_str());
    urls.filter_map(served_name).map(str::to_owned).collect()
}

/// Finds the files behind some served names. If several have a file of one name, the first wins.
fn find_files(tree: &Tree, served_names: &[String], select: SourceSelect) -> PathsByName {
    let modules = module_directories(tree);
    let mut found = BTreeMap::new();
    for name in served_names {
        let (module, path_in_files) = name.split_once('/').unwrap_or((name, ""));
        let Some(directory) = modules.get(module) else { continue };
        let path = strata_files::path::clean(&format!("{directory}/files/{path_in_files}"));
        if !tree.files().exists(&path) {
            continue;
        }
        add_files(tree, &path, "", &mut found);
        if select == SourceSelect::First {
            break;
        }
    }
    found
}

/// Adds the file at `path`, or all files below it.
fn add_files(tree: &Tree, path: &str, name: &str, found: &mut PathsByName) {
    /// Bounds the recursion, because symbolic links can form loops.
    const MAX_DEPTH: usize = 32;
    match tree.files().list(path, Entries::All) {
        Ok(Some(entries)) if name.matches('/').count() < MAX_DEPTH => {
            for entry in entries {
                add_files(tree, &format!("{path}/{entry}"), &format!("{name}/{entry}"), found);
            }
        }
        _ => {
            found.entry(name.to_owned()).or_insert_with(|| path.to_owned());
        }
    }
}
