//! Finds the files that a name leads to, or may, and reads none outside of the repository.
//!
//! A name is a [shape](crate::shape). With a hole, it may lead to each file that fits and is *in reach*: in the role of
//! the task or outside of all roles, and not one that Ansible reads as inventory, plays or variables.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use strata_files::path;
use strata_files::path::file_name;

use crate::cache::Cache;
use crate::discover::{NOT_LOOSE, files_below, is_inside, is_jinja, is_yaml, text_of};
use crate::jinja::{digest, is_template};
use crate::project::Project;
use crate::shape::{self, HOLE, OR, SYSTEM, TOP};
use crate::store::{Store, extension};

/// A larger file has no known text.
const MAX_TEXT_BYTES: u64 = 4 << 20;

/// The folders of a role with YAML that Ansible reads itself.
const CODE_OF_ROLE: [&str; 5] = ["defaults", "handlers", "meta", "tasks", "vars"];

/// These parts of a role do not run on hosts.
const IDLE_IN_ROLE: [&str; 4] = ["docs", "molecule", "test", "tests"];

/// Where a task looks for one kind of file.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Search {
    /// The usual folder for that kind, such as `templates`.
    pub folder: &'static str,
    /// In Ansible's order. The last one has the playbook.
    pub directories: Vec<String>,
}

/// A file that differs between the two revisions of a diff.
#[derive(Clone, Debug)]
pub struct ChangedFile {
    /// Its [identity](strata_files::Files::identity).
    pub identity: String,
    /// Whether it is about the repository itself, as a README is. Only an exact name leads to such a file.
    pub is_incidental: bool,
}

/// The changed files by their paths. With symbolic links, one has several.
pub type ChangedFiles = BTreeMap<String, ChangedFile>;

/// What a name leads to.
#[derive(Default)]
pub(crate) struct Found {
    /// An exact name may lead to a directory too.
    pub files: Vec<String>,
    /// Whether there is one file, and the name can lead to no other.
    pub is_certain: bool,
}

/// The changed files at all places that Ansible may try for a name.
#[derive(Default)]
pub(crate) struct Touched {
    pub identities: Vec<String>,
    /// It is equal in both revisions if those files are.
    pub digest: u64,
}

#[derive(Default)]
pub(crate) struct Searches {
    found: Cache<(Search, String), Arc<Found>>,
    touched: Cache<(Search, String), Arc<Touched>>,
    fitting: Cache<Pattern, Arc<[String]>>,
    listings: Cache<String, Arc<[String]>>,
    texts: Cache<String, Option<Arc<str>>>,
    contents: Cache<String, Option<u64>>,
}

/// A directory, and the shape of the paths below it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Pattern {
    directory: String,
    shape: String,
    /// The text after its last hole.
    end: String,
    /// Whether a hole may stand for several levels.
    is_deep: bool,
}

impl Search {
    /// Each directory of `search_path` comes after its folder.
    pub(crate) fn new(folder: &'static str, search_path: &[String]) -> Self {
        let mut directories = Vec::new();
        for directory in search_path {
            directories.extend([path::join(directory, folder), directory.clone()]);
        }
        Self { folder, directories }
    }

    /// Lists where Ansible looks for an exact name, in order.
    pub(crate) fn places(&self, name: &str, store: &Store) -> Vec<String> {
        if name.starts_with(['/', '~', '$']) {
            return Vec::from_iter(store.path_of_absolute(name));
        }
        self.directories.iter().map(|directory| store.join(directory, name)).collect()
    }

    fn is_for_include(&self) -> bool {
        matches!(self.folder, "tasks" | "vars")
    }
}

impl Pattern {
    fn new(directory: String, shape: String, is_deep: bool) -> Self {
        Self { directory, end: shape::known_end(&shape).to_owned(), shape, is_deep }
    }

    /// A pattern that fits a directory also has the files in it.
    fn has(&self, file: &str) -> bool {
        let inside = path::below(&self.directory, file);
        let Some(inside) = inside.filter(|it| it.contains(&self.end)) else {
            return false;
        };
        let has_depth = |text: &str| text.matches('/').count() == self.shape.matches('/').count();
        let mut ends = inside.match_indices('/').map(|(at, _)| at).chain([inside.len()]);
        ends.any(|end| {
            (self.is_deep || has_depth(inside)) && shape::fits(&self.shape, &inside[..end])
        })
    }
}

impl Project {
    pub(crate) fn find(&self, search: &Search, name: &str) -> Arc<Found> {
        self.searches.found.get_or_make(&(search.clone(), name.to_owned()), || {
            let store = &self.layers.store;
            let mut found = Found::default();
            for name in name.split_terminator(OR) {
                if !shape::is_exact(name) {
                    self.add_fitting_files(search, name, &mut found.files);
                } else if let Some(file) =
                    search.places(name, store).into_iter().find(|place| store.exists(place))
                {
                    found.files.retain(|other| *other != file);
                    found.is_certain = found.files.is_empty();
                    found.files.push(file);
                    break;
                }
            }
            Arc::new(found)
        })
    }

    fn add_fitting_files(&self, search: &Search, name: &str, files: &mut Vec<String>) {
        for pattern in self.patterns(search, name) {
            let fitting = self.searches.fitting.get_or_make(&pattern, || {
                self.listing(&pattern.directory)
                    .iter()
                    .filter(|it| pattern.has(it))
                    .cloned()
                    .collect()
            });
            for file in fitting.iter() {
                let has_format = || match search.folder {
                    "templates" => self.may_be_template(file),
                    "tasks" | "vars" => is_yaml(file) || ["", ".json"].contains(&extension(file)),
                    _ => true,
                };
                if self.is_in_reach(search, name, file) && has_format() && !files.contains(file) {
                    files.push(file.clone());
                }
            }
        }
    }

    fn may_be_template(&self, file: &str) -> bool {
        is_jinja(file)
            || file.contains("templates/")
            || self.plain_text(file).is_some_and(|text| is_template(&text))
    }

    /// Finds the changed files that a name may lead to, in this revision or in the other.
    pub(crate) fn changes_at(&self, search: &Search, name: &str) -> Arc<Touched> {
        let Some(changes) = &self.changes else { return Arc::default() };
        self.searches.touched.get_or_make(&(search.clone(), name.to_owned()), || {
            let mut touched = Touched::default();
            let mut add = |inside: &str, file: &str| {
                touched.identities.push(changes[file].identity.clone());
                if let Some(content) = self.change_of(file) {
                    touched.digest = digest(&(touched.digest, inside, content));
                }
            };
            'names: for name in name.split_terminator(OR) {
                if !shape::is_exact(name) {
                    let patterns = self.patterns(search, name);
                    for (file, _) in changes.iter().filter(|(_, it)| !it.is_incidental) {
                        if patterns.iter().any(|pattern| pattern.has(file))
                            && self.is_in_reach(search, name, file)
                        {
                            add(file, file);
                        }
                    }
                    continue;
                }
                for place in search.places(name, &self.layers.store) {
                    for (file, inside) in changes_below(changes, &place) {
                        add(inside, file);
                    }
                    if self.layers.store.exists(&place) {
                        break 'names;
                    }
                }
            }
            Arc::new(touched)
        })
    }

    /// Returns a digest of a file's content, if the file has changed and this revision has it.
    pub(crate) fn change_of(&self, file: &str) -> Option<u64> {
        self.changed(file)?;
        self.searches.contents.get_or_make(file, || {
            match self.layers.store.files.read(file, u64::MAX) {
                Ok(content) => Some(digest(&*content?)),
                // The two revisions must differ, and the address of a project tells them apart.
                Err(_) => Some(digest(&std::ptr::from_ref(self))),
            }
        })
    }

    pub(crate) fn changed(&self, file: &str) -> Option<&ChangedFile> {
        self.changes.as_ref()?.get(file)
    }

    /// Whether a name so far has led to a changed file, or may.
    pub(crate) fn has_read(&self, identity: &str) -> bool {
        self.searches.touched.values().iter().flat_map(|it| &it.identities).any(|it| it == identity)
    }

    /// Lists the files of the lookup `fileglob`, which takes the first directory that has any.
    pub(crate) fn glob(&self, search: &Search, glob: &str) -> Vec<String> {
        let store = &self.layers.store;
        let matches_of = |place: &String| store.files.glob(place).ok().filter(|it| !it.is_empty());
        search.places(glob, store).iter().find_map(matches_of).unwrap_or_default()
    }

    fn patterns(&self, search: &Search, name: &str) -> Vec<Pattern> {
        let known = shape::known_start(name);
        let (start, rest) = name.split_at(known.rfind('/').map_or(0, |at| at + 1));
        // An unknown directory may be any, and so may one that a `..` leads to from there.
        let after_directory = match rest.rsplit_once("../") {
            Some((_, end)) => Some(end),
            None => name.strip_prefix(HOLE).and_then(|rest| rest.strip_prefix('/')),
        };
        if let Some(end) = after_directory {
            let shapes = [end.to_owned(), format!("{HOLE}/{end}")];
            return shapes.map(|shape| Pattern::new(self.top.clone(), shape, true)).into();
        }
        let mut patterns = Vec::new();
        for directory in search.places(start, &self.layers.store) {
            // Beside a playbook, all kinds of YAML would fit `{{ name }}.yml`.
            let is_general =
                search.is_for_include() && search.directories.last() == Some(&directory);
            let is_deep = !is_general && !rest.contains(SYSTEM);
            patterns.push(Pattern::new(directory, rest.to_owned(), is_deep));
        }
        patterns
    }

    fn is_in_reach(&self, search: &Search, name: &str, file: &str) -> bool {
        let has_part = |part: &str| name.split('/').any(|own| own == part);
        let is_role = search.folder == "roles";
        if let Some(role) = self.role_around(file) {
            let folder = file[role.len() + 1..].split('/').next().unwrap_or_default();
            let is_near = search.directories.iter().any(|directory| is_inside(directory, role))
                || has_part(file_name(role))
                || has_part("roles")
                || name.strip_prefix(TOP).is_some_and(|inside| is_inside(inside, role));
            let is_code = CODE_OF_ROLE.contains(&folder) && !search.is_for_include();
            return !IDLE_IN_ROLE.contains(&folder) && (is_role || is_near && !is_code);
        }
        let is_of_variables = ["group_vars", "host_vars"]
            .iter()
            .any(|folder| file.split('/').any(|part| part == *folder) && !has_part(folder));
        let is_own = if search.is_for_include() {
            self.plays.by_playbook.contains_key(file) || self.is_setting(file)
        } else {
            self.plays.files.contains(file)
                || self.plays.variable_files.contains(file)
                || self.is_setting(file)
        };
        !is_role && (shape::is_exact(file_name(name)) || !is_own && !is_of_variables)
    }

    /// Whether a file is `ansible.cfg`, or of an inventory.
    fn is_setting(&self, file: &str) -> bool {
        self.inventories().flat_map(|it| &it.files).chain(&self.config.path).any(|own| own == file)
    }

    /// Returns the directory of the role that has a file.
    pub(crate) fn role_around<'f>(&self, file: &'f str) -> Option<&'f str> {
        let store = &self.layers.store;
        let directories = file.rmatch_indices('/').map(|(at, _)| &file[..at]);
        let mut inner = directories.take_while(|directory| !is_inside(&self.directory, directory));
        inner.find(|directory| {
            let has_main =
                |folder| !store.variable_files(&path::join(directory, folder), "main").is_empty();
            file_name(path::parent(directory)) == "roles"
                || ["tasks", "defaults", "meta"].into_iter().any(has_main)
        })
    }

    fn listing(&self, directory: &str) -> Arc<[String]> {
        self.searches.listings.get_or_make(directory, || {
            let enters = |child: &str| {
                let name = file_name(child);
                name == "roles" || !name.starts_with('.') && !NOT_LOOSE.contains(&name)
            };
            files_below(&self.layers.store, directory, &enters).into()
        })
    }

    /// Reads a file of the repository that is UTF-8 and neither hidden nor encrypted, with its byte order mark.
    pub(crate) fn plain_text(&self, file: &str) -> Option<Arc<str>> {
        self.searches.texts.get_or_make(file, || {
            let bytes = self.layers.store.files.read(file, MAX_TEXT_BYTES).ok()??;
            let text = str::from_utf8(&bytes).ok()?;
            let is_plain = !text.starts_with("$ANSIBLE_VAULT") && !text.contains('\0');
            (is_plain && self.may_show(file)).then(|| text.into())
        })
    }

    /// Returns a template that reads what the one in a file may read. No output may show it.
    pub(crate) fn text_to_sketch(&self, file: &str) -> Arc<str> {
        let unshown = || text_of(&self.layers.store, file).filter(|it| !it.starts_with('$'));
        self.plain_text(file).or_else(|| unshown().map(Arc::from)).unwrap_or("{{ vars }}".into())
    }

    /// Whether a file is in the repository or among the roles, also after all links, and is not hidden.
    fn may_show(&self, file: &str) -> bool {
        let files = &self.layers.store.files;
        let identity = files.identity(file);
        [&self.top, &self.directory].into_iter().chain(&self.config.roles_path).any(|top| {
            path::below(&files.identity(top), &identity).is_some_and(|inside| {
                // The files of a role may be those of a home directory, such as `.bashrc`.
                let is_shipped = inside.contains("/files/") || inside.contains("/templates/");
                let mut parts = inside.split('/').take(if is_shipped { 1 } else { usize::MAX });
                !parts.any(|part| part.starts_with('.'))
            })
        })
    }
}

/// Lists the changed files at or below a place, each with its path from there.
fn changes_below<'c>(changes: &'c ChangedFiles, place: &str) -> Vec<(&'c str, &'c str)> {
    // All files below the working directory are candidates for `.` and `..`.
    let start = if place.ends_with('.') { "" } else { place };
    let files = changes.range::<str, _>((Bound::Included(start), Bound::Unbounded));
    let files = files.map(|(file, _)| file.as_str()).take_while(|file| file.starts_with(start));
    let inside = |file| path::below(place, file).or(place.ends_with("..").then_some(file));
    files.filter_map(|file| Some((file, inside(file)?))).collect()
}
