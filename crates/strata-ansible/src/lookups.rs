//! Reads the files of Jinja's lookups, and none outside of the project.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_files::path;

use crate::project::Project;
use crate::store::Cache;

/// A larger file has no known text.
const MAX_BYTES: u64 = 4 << 20;

#[derive(Default)]
pub(crate) struct Lookups {
    /// The results for values so far, by the play, the folder and the name.
    of_values: Mutex<HashMap<Request, Lookup>>,
    texts: Cache<Option<Arc<str>>>,
}

type Request = (Option<usize>, String, String);

#[derive(Clone)]
pub(crate) struct Lookup {
    /// The files that the name may mean.
    pub files: Vec<String>,
    /// The error says why it is unknown.
    pub text: Result<Arc<str>, &'static str>,
}

impl Lookups {
    /// Lists the files that lookups have read so far.
    pub(crate) fn files(&self) -> BTreeSet<String> {
        let known = self.of_values.lock().unwrap_or_else(PoisonError::into_inner);
        known.values().flat_map(|lookup| &lookup.files).cloned().collect()
    }
}

impl Project {
    /// The place of the task that uses a value decides, so a name must have one meaning in the whole play.
    pub(crate) fn look_up(&self, play: Option<usize>, folder: &str, name: &str) -> Lookup {
        let known = || self.lookups.of_values.lock().unwrap_or_else(PoisonError::into_inner);
        let request = (play, folder.to_owned(), name.to_owned());
        if let Some(lookup) = known().get(&request) {
            return lookup.clone();
        }
        let lookup = self.read_only_file(self.files_for(play, folder, name));
        known().entry(request).or_insert(lookup).clone()
    }

    /// Looks for a file as a task with this search path does.
    pub(crate) fn look_up_in(&self, search_path: &[String], folder: &str, name: &str) -> Lookup {
        let mut places = places_of(search_path, folder, name).into_iter();
        self.read_only_file(Vec::from_iter(places.find(|file| self.layers.store.is_file(file))))
    }

    fn read_only_file(&self, files: Vec<String>) -> Lookup {
        let text = match &files[..] {
            [file] => {
                self.plain_text(file).ok_or("it reads a file that is encrypted, hidden or no text")
            }
            [] => Err("a lookup reads a file that the repository lacks"),
            _ => Err("several roles have the file of a lookup"),
        };
        Lookup { files, text }
    }

    /// Reads a file of the project that is UTF-8, with its byte order mark.
    pub(crate) fn plain_text(&self, file: &str) -> Option<Arc<str>> {
        self.lookups.texts.get(file, || {
            let bytes = self.layers.store.files.read(file, MAX_BYTES).ok()??;
            let text = str::from_utf8(&bytes).ok()?;
            let is_plain = !text.starts_with("$ANSIBLE_VAULT") && !text.contains('\0');
            (is_plain && self.is_inside(file)).then(|| text.into())
        })
    }

    fn files_for(&self, play: Option<usize>, folder: &str, name: &str) -> Vec<String> {
        let mut directories = BTreeSet::new();
        match play.map(|position| &self.plays.all[position]) {
            Some(play) => {
                directories.extend(
                    play.scopes.iter().flat_map(|scope| &scope.directories).map(String::as_str),
                );
                directories.insert(path::parent(&play.file));
            }
            None => directories.extend([self.directory.as_str()]),
        }
        let mut files = BTreeSet::new();
        for directory in directories {
            let mut places = places_of(&[directory.to_owned()], folder, name).into_iter();
            files.extend(
                places.find(|file| self.layers.store.is_file(file) && self.is_inside(file)),
            );
        }
        files.into_iter().collect()
    }

    /// Whether a file is below the project's directory or its roles, also after all links, and is not hidden.
    fn is_inside(&self, file: &str) -> bool {
        let files = &self.layers.store.files;
        let identity = files.identity(file);
        [&self.directory].into_iter().chain(&self.config.roles_path).any(|top| {
            let top = files.identity(top);
            let inside = if top == "." {
                Some(identity.as_str())
            } else {
                identity.strip_prefix(&format!("{top}/"))
            };
            // The files of a role may be those of a home directory, such as `.bashrc`.
            let is_shipped =
                |inside: &str| inside.contains("/files/") || inside.contains("/templates/");
            inside.is_some_and(|inside| {
                let mut parts =
                    inside.split('/').take(if is_shipped(inside) { 1 } else { usize::MAX });
                !parts.any(|part| part.starts_with('.'))
            })
        })
    }
}

/// Lists where Ansible looks for a name, in order. `folder` is `files`, `templates` or `vars`.
pub(crate) fn places_of(search_path: &[String], folder: &str, name: &str) -> Vec<String> {
    let mut places = Vec::new();
    for directory in search_path.iter().filter(|_| !path::is_absolute(name)) {
        places.extend([
            path::join(&path::join(directory, folder), name),
            path::join(directory, name),
        ]);
    }
    places
}
