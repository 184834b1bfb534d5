//! The files behind `puppet:///modules/…`, which are part of the resources that name them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_files::{Changes, Entries};
use strata_hiera::Tree;
use strata_puppet::catalog::forms;
use strata_value::Value;

use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::Resource;
use crate::kinds::puppet::code::module_directories;
use crate::model::HostId;

/// Finds the differences between the served files of two fleets. All hosts share its answers.
pub(super) struct ServedFiles<'f> {
    fleets: [&'f Fleet; 2],
    changes: Option<&'f Changes>,
    /// The changed paths in some `files`, also by the links that lead to them. `None` if any may differ.
    changed_paths: Option<Vec<String>>,
    /// By the part of each fleet and the URLs on each side.
    known: Mutex<HashMap<Question, Arc<[ChangedFile]>>>,
}

type Question = ([usize; 2], [Vec<String>; 2], bool, bool);

/// One file that a resource gets with other content.
pub(super) struct ChangedFile {
    /// The path as the user knows it, on the new side if it is there.
    pub path: String,
    /// Whether the resource names a directory above it.
    is_below: bool,
    /// `None` if the side lacks the file.
    pub contents: [Option<Vec<u8>>; 2],
}

impl<'f> ServedFiles<'f> {
    pub(super) fn new(fleets: [&'f Fleet; 2], changes: Option<&'f Changes>) -> Self {
        Self { fleets, changes, changed_paths: changes.map(changed_paths), known: Mutex::default() }
    }

    /// Whether any file of any module may differ.
    pub(super) fn may_differ(&self) -> bool {
        // A link may also lead to a module, or to a directory of them.
        self.changes.is_some_and(|it| !it.changed.is_empty() && !it.links.is_empty())
            || self.changed_paths.as_ref().is_none_or(|paths| !paths.is_empty())
    }

    /// Whether an opaque `source` may lead to a changed file, as far as its known start tells.
    pub(super) fn may_name_changed(&self, source: &Value) -> bool {
        let Some(paths) = &self.changed_paths else { return true };
        let plain = source.unmark_deep().0;
        let may_name = |start: &str, path: &String| {
            let Some((home, rest)) = path.split_once("/files/") else { return false };
            let module = home.rsplit('/').next().unwrap_or_default();
            let name = format!("{module}/{rest}");
            match strata_puppet::catalog::served_name(start) {
                Some(known) => name.starts_with(known) || known.starts_with(&name),
                None => start.starts_with("puppet:") || "puppet:".starts_with(start),
            }
        };
        let mut starts = plain.leaves().map(|(_, leaf)| forms::known_start(leaf));
        starts.any(|start| paths.iter().any(|path| may_name(start, path)))
    }

    /// Whether a name for `file` that starts so may lead to a changed file.
    pub(super) fn may_have_changed(&self, start: &str) -> bool {
        let is_in_module = start.find('/').is_some_and(|at| at > 0) && !start.contains("..");
        !is_in_module || self.may_name_changed(&Value::string(format!("puppet:///modules/{start}")))
    }

    /// Compares what two resources get through their attribute `source`.
    pub(super) fn compare(
        &self,
        hosts: [HostId; 2],
        resources: [&Resource; 2],
    ) -> Arc<[ChangedFile]> {
        let urls = resources.map(urls);
        if urls.iter().any(Vec::is_empty) {
            return Arc::default();
        }
        let takes_all =
            resources[1].parameter("sourceselect").and_then(Value::as_str) == Some("all");
        let parts = [0, 1].map(|side| self.fleets[side].places[hosts[side] as usize].0);
        let permissions = resources[1].parameter("source_permissions").and_then(Value::as_str);
        let takes_mode = permissions.is_some_and(|it| it != "ignore");
        let question = (parts, urls, takes_all, takes_mode);
        if let Some(known) =
            self.known.lock().unwrap_or_else(PoisonError::into_inner).get(&question)
        {
            return Arc::clone(known);
        }
        let trees = [0, 1].map(|side| self.fleets[side].tree(hosts[side]));
        let [old, new] = [0, 1].map(|side| files(trees[side], &question.1[side], takes_all));
        let found: Arc<[_]> = self.changed(trees, [&old, &new], takes_mode).into();
        self.known
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(question, Arc::clone(&found));
        found
    }

    /// Whether both resources get the same content from modules, whatever their URLs are.
    pub(super) fn are_equal(&self, hosts: [HostId; 2], resources: [&Resource; 2]) -> bool {
        let is_known = |side: usize| {
            let resource = resources[side];
            let urls = urls(resource);
            let tree = self.fleets[side].tree(hosts[side]);
            let paths = files(tree, &urls, false);
            // Puppet makes a link of a source that is one.
            let is_link = |path: &String| {
                let (directory, name) = path.rsplit_once('/').unwrap_or_default();
                tree.files().identity(path)
                    != format!("{}/{name}", tree.files().identity(directory))
            };
            resource.parameter("source").is_some_and(|it| it.leaves().count() == urls.len())
                && resource.parameter("source_permissions").is_none()
                && !paths.is_empty()
                && !paths.values().any(is_link)
        };
        self.compare(hosts, resources).is_empty() && is_known(0) && is_known(1)
    }

    fn changed(
        &self,
        trees: [&Tree; 2],
        sides: [&BTreeMap<String, String>; 2],
        takes_mode: bool,
    ) -> Vec<ChangedFile> {
        let mut changed = Vec::new();
        for name in sides.into_iter().flat_map(BTreeMap::keys).collect::<BTreeSet<_>>() {
            let paths = sides.map(|files| files.get(name));
            if let [Some(old), Some(new)] = paths
                && self
                    .is_untouched([trees[0].files().identity(old), trees[1].files().identity(new)])
            {
                continue;
            }
            let read = |side: usize| trees[side].files().read(paths[side]?, u64::MAX).ok()?;
            let contents = [0, 1].map(|side| read(side).map(strata_files::Contents::into_vec));
            // A file that cannot be read has no contents on either side, and may have changed.
            // If git lists it with the same contents, its mode has changed.
            let has_other_mode = takes_mode && self.changes.is_some() && paths[0] == paths[1];
            if contents[0] != contents[1] || contents[0].is_none() || has_other_mode {
                let side = usize::from(paths[1].is_some());
                let path =
                    paths[side].map(|it| trees[side].files().display(it)).unwrap_or_default();
                changed.push(ChangedFile { path, is_below: !name.is_empty(), contents });
            }
        }
        changed
    }

    fn is_untouched(&self, [old, new]: [String; 2]) -> bool {
        old == new && self.changes.is_some_and(|changes| !changes.changed.contains(&new))
    }
}

fn changed_paths(changes: &Changes) -> Vec<String> {
    let mut paths = changes.changed.clone();
    for (link, target) in &changes.links {
        let below = changes.changed.iter().filter_map(|path| path.strip_prefix(target));
        paths.extend(below.map(|rest| format!("{link}{rest}")));
    }
    paths.retain(|path| path.contains("/files/"));
    paths
}

/// Says why the agent may not fetch a file.
pub(super) fn doubt(resource: &Resource, file: &ChangedFile) -> Option<&'static str> {
    let recurses = resource.parameter("recurse").is_some_and(|it| it.as_bool() != Some(false));
    match resource.parameter("ensure").and_then(Value::as_str) {
        Some("absent") => Some("it is absent"),
        _ if resource.ty != "File" || !file.is_below => None,
        _ if !recurses => Some("it does not recurse"),
        _ if resource.parameter("ignore").is_some() => Some("it ignores some files"),
        _ => None,
    }
}

/// Lists the known URLs of a resource that name files of modules, each from the name of the module on.
fn urls(resource: &Resource) -> Vec<String> {
    let Some(source) = resource.parameter("source").filter(|it| !forms::is_opaque(it)) else {
        return Vec::new();
    };
    let plain = source.unmark_deep().0;
    let texts = plain.leaves().filter_map(|(_, leaf)| leaf.as_str());
    texts.filter_map(strata_puppet::catalog::served_name).map(str::to_owned).collect()
}

/// Returns the path of each file that some URLs give, by its name below the URL. The first URL that exists wins.
fn files(tree: &Tree, urls: &[String], takes_all: bool) -> BTreeMap<String, String> {
    let modules = module_directories(tree);
    let mut found = BTreeMap::new();
    for url in urls {
        let (module, rest) = url.split_once('/').unwrap_or((url, ""));
        let Some(directory) = modules.get(module) else { continue };
        let path = strata_files::path::clean(&format!("{directory}/files/{rest}"));
        if !tree.files().exists(&path) {
            continue;
        }
        add_files(tree, &path, "", &mut found);
        if !takes_all {
            break;
        }
    }
    found
}

fn add_files(tree: &Tree, path: &str, name: &str, found: &mut BTreeMap<String, String>) {
    /// Symbolic links can form loops.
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
