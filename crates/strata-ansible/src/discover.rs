//! Finds the playbooks and the inventories that nothing names.

use strata_files::limits::MAX_FILE_BYTES;
use strata_files::path::file_name;
use strata_files::{Entries, Files, path};

use crate::inventory::{looks_like_broken_inventory, looks_like_inventory};
use crate::plays::members;
use crate::store::Store;

/// The search goes this many directories down.
const MAX_DEPTH: usize = 6;

/// These have neither playbooks nor inventories of the site.
const SKIPPED: &str = "ansible_collections collections defaults doc docs example examples files \
    group_vars handlers host_vars library meta molecule node_modules roles templates tests \
    vars vendor venv";

/// These have the files of roles, or of other people.
pub(crate) const NOT_LOOSE: [&str; 5] =
    ["ansible_collections", "node_modules", "roles", "vendor", "venv"];

/// The usual names of a directory that has one inventory for each entry.
pub const OF_INVENTORIES: &[&str] = &["inventories", "inventory", "environments", "envs", "hosts"];

/// The files that a project has read as inventories and as playbooks.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    pub(crate) inventories: Vec<String>,
    pub(crate) playbooks: Vec<String>,
}

impl Inputs {
    /// Whether there is no file.
    pub const fn is_empty(&self) -> bool {
        self.inventories.is_empty() && self.playbooks.is_empty()
    }
}

/// The files at and below a directory that may be playbooks or inventories.
pub(crate) struct Candidates<'s> {
    store: &'s Store,
    directory: &'s str,
    files: Vec<String>,
}

impl<'s> Candidates<'s> {
    pub(crate) fn new(store: &'s Store, directory: &'s str, roles_path: &[String]) -> Self {
        let is_skipped = |name: &str| {
            name.starts_with('.')
                || name.ends_with("_plugins")
                || SKIPPED.split(' ').any(|skipped| skipped == name)
        };
        let enters = |child: &str| {
            !is_skipped(file_name(child)) && !roles_path.iter().any(|roles| roles == child)
        };
        Self { store, directory, files: files_below(store, directory, &enters) }
    }

    /// Lists the files that look like playbooks, or that are `known` to be.
    pub(crate) fn playbooks(&self, known: &Inputs) -> Vec<String> {
        let mut playbooks = self.files.clone();
        playbooks.retain(|file| known.playbooks.contains(file) || self.is_playbook(file));
        playbooks
    }

    fn is_playbook(&self, file: &str) -> bool {
        is_yaml(file) && text_of(self.store, file).is_some_and(|text| has_plays(&text))
    }

    /// Lists the inventories with their names, except for those at or below `taken`.
    pub(crate) fn inventories(
        &self,
        known: &Inputs,
        taken: &[String],
    ) -> Vec<(String, Vec<String>)> {
        let mut inventories: Vec<(String, Vec<String>)> = Vec::new();
        for file in &self.files {
            if taken.iter().any(|source| is_inside(file, source)) {
                continue;
            }
            if !known.inventories.contains(file) && !self.is_inventory(file) {
                continue;
            }
            // The files in `inventories/live` belong together, but those in `inventories` do not.
            let parent = path::parent(file);
            let is_in_folder = parent != self.directory
                && OF_INVENTORIES.contains(&file_name(path::parent(parent)));
            match inventories.last_mut() {
                Some((_, files)) if is_in_folder && path::parent(&files[0]) == parent => {
                    files.push(file.clone());
                }
                _ => {
                    let name = name_of(if is_in_folder { parent } else { file }, self.directory);
                    inventories.push((name, vec![file.clone()]));
                }
            }
        }
        inventories
    }

    fn is_inventory(&self, file: &str) -> bool {
        let name = file_name(file);
        let (stem, extension) = name.rsplit_once('.').unwrap_or((name, ""));
        if name.starts_with('.')
            || ["bak", "dist", "example", "j2", "md", "orig", "sample"].contains(&extension)
        {
            return false;
        }
        let inside = file.trim_prefix(self.directory);
        let is_named = stem.contains("hosts")
            || stem.contains("inventory")
            || path::parent(inside).split('/').any(|part| OF_INVENTORIES.contains(&part));
        let parent = path::parent(file);
        let is_well_placed = ["", "ini", "yaml", "yml"].contains(&extension)
            && (parent == self.directory
                || self.store.is_directory(&path::join(parent, "group_vars")));
        if !is_named && !is_well_placed {
            return false;
        }
        // Reading it as an inventory then says why that fails, for example because it is too large.
        let Some(text) = text_of(self.store, file) else {
            return is_named && self.store.files.exists(file);
        };
        // A script that asks Ansible for the list is no source of it.
        let is_script = text.starts_with("#!")
            && text.contains("--list")
            && !text.contains("ansible-inventory");
        let is_plugin = is_yaml(file) && text.lines().any(|line| line.starts_with("plugin:"));
        let is_encrypted =
            text.starts_with("$ANSIBLE_VAULT") && ["hosts", "inventory"].contains(&stem);
        // A list of names without a group could be any file.
        let has_structure =
            is_named || is_yaml(file) || text.lines().any(|line| line.starts_with('['));
        is_named && (is_script || looks_like_broken_inventory(&text))
            || is_plugin
            || is_encrypted
            || has_structure && looks_like_inventory(&text)
    }
}

/// Reads a file without registering it. A file that is too large for configuration has no text.
pub(crate) fn text_of(store: &Store, file: &str) -> Option<String> {
    let contents = store.files.read(file, MAX_FILE_BYTES).ok()??;
    Some(strata_codec::decode_lossy(&contents).into_owned())
}

/// Lists the files at and below a directory, in a fixed order.
pub(crate) fn files_below(store: &Store, top: &str, enters: &dyn Fn(&str) -> bool) -> Vec<String> {
    let mut files = Vec::new();
    let mut pending = vec![(top.to_owned(), 0)];
    while let Some((directory, depth)) = pending.pop() {
        let list =
            |entries| store.files.list(&directory, entries).ok().flatten().unwrap_or_default();
        files.extend(list(Entries::Files).iter().map(|name| path::join(&directory, name)));
        for name in list(Entries::Directories).iter().rev() {
            let child = path::join(&directory, name);
            if depth < MAX_DEPTH && enters(&child) {
                pending.push((child, depth + 1));
            }
        }
    }
    files
}

/// Lists the templates of a project that belong to no role.
pub(crate) fn loose_templates(store: &Store, directory: &str) -> Vec<String> {
    let enters = |child: &str| {
        let name = file_name(child);
        !name.starts_with('.') && !NOT_LOOSE.contains(&name)
    };
    let mut files = files_below(store, directory, &enters);
    files.retain(|file| is_jinja(file));
    files
}

pub(crate) fn is_jinja(file: &str) -> bool {
    matches!(crate::store::extension(file), ".j2" | ".jinja" | ".jinja2")
}

/// Names an inventory after its file, or else after the nearest directory whose name says something.
pub(crate) fn name_of(source: &str, home: &str) -> String {
    let inside = source.strip_prefix(home).filter(|rest| rest.starts_with('/')).unwrap_or(source);
    let mut stems = Vec::new();
    for name in inside.rsplit('/').filter(|name| !name.is_empty()) {
        let stem = [".ini", ".yml", ".yaml", ".json"].iter().find_map(|end| name.strip_suffix(end));
        stems.push(stem.unwrap_or(name));
    }
    let telling = stems.iter().find(|stem| !OF_INVENTORIES.contains(stem));
    telling.or(stems.first()).copied().unwrap_or("inventory").to_owned()
}

/// Finds where the machine of a run has the project, if playbooks name several of its files by absolute paths there.
pub(crate) fn deployed_at(store: &Store, home: &str, playbooks: &[String]) -> Option<String> {
    let mut first_files = hashbrown::HashMap::<String, _>::new();
    for document in playbooks.iter().filter_map(|file| store.document(file)) {
        let crate::store::Content::Plain(plays) = &document.content else { continue };
        for name in members(Some(plays)).iter().flat_map(crate::plays::names_of_files) {
            let Some(name) = name.as_str().filter(|name| name.starts_with('/')) else { continue };
            for (at, _) in name.match_indices('/').skip(1) {
                let file = path::join(home, &name[at + 1..]);
                if store.is_file(&file)
                    && *first_files.entry_ref(&name[..at]).or_insert(file.clone()) != file
                {
                    return Some(name[..at].to_owned());
                }
            }
        }
    }
    None
}

/// Whether a text is a list whose members have `hosts` or `import_playbook`. It need not be valid YAML.
fn has_plays(text: &str) -> bool {
    let mut indent = None;
    for line in text.lines() {
        let content = line.trim_start();
        if content.is_empty() || content.starts_with(['#', '%']) || line.starts_with("---") {
            continue;
        }
        let key = content.strip_prefix('-').map(str::trim_start);
        if indent.is_none() && key.is_none() {
            return false;
        }
        let key = key.unwrap_or(content);
        if key.is_empty() {
            indent.get_or_insert(line.len() + 1);
            continue;
        }
        let own = line.len() - key.len();
        let name = key.trim_start_matches(['{', ' ']).trim_start_matches("ansible.builtin.");
        let is_of_play = name.starts_with("hosts:") || name.starts_with("import_playbook:");
        if own <= *indent.get_or_insert(own) && is_of_play {
            return true;
        }
    }
    false
}

pub(crate) fn is_yaml(file: &str) -> bool {
    matches!(file.rsplit_once('.'), Some((_, "yml" | "yaml")))
}

/// Whether a path is a directory or a file, or is below it.
pub(crate) fn is_inside(path: &str, top: &str) -> bool {
    path.strip_prefix(top).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Whether a file belongs to a role or a collection that `ansible-galaxy` has installed.
pub fn is_installed(file: &str, files: &dyn Files) -> bool {
    let mut directories = file.rmatch_indices('/').map(|(end, _)| &file[..end]);
    directories.any(|directory| {
        file_name(directory) == "ansible_collections"
            || files.exists(&path::join(directory, "meta/.galaxy_install_info"))
    })
}
