//! Reads the files of Jinja's lookups, and none outside of the project.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_files::path;

use crate::discover::text_of;
use crate::project::Project;

/// The results so far, by the play, the folder and the name.
#[derive(Default)]
pub(crate) struct Lookups(Mutex<HashMap<Request, Lookup>>);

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
        let known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.values().flat_map(|lookup| &lookup.files).cloned().collect()
    }
}

impl Project {
    /// The place of the task that uses a value decides, so a name must have one meaning in the whole play.
    pub(crate) fn look_up(&self, play: Option<usize>, folder: &str, name: &str) -> Lookup {
        let known = || self.lookups.0.lock().unwrap_or_else(PoisonError::into_inner);
        let request = (play, folder.to_owned(), name.to_owned());
        if let Some(lookup) = known().get(&request) {
            return lookup.clone();
        }
        let files = self.files_for(play, folder, name);
        let text = match &files[..] {
            [file] => match text_of(&self.layers.store, file) {
                Some(text) if !text.starts_with("$ANSIBLE_VAULT") && !text.contains('\u{fffd}') => {
                    Ok(text.into())
                }
                _ => Err("a lookup reads a file that is encrypted, or is no text"),
            },
            [] => Err("a lookup reads a file that the repository lacks"),
            _ => Err("several roles have the file of a lookup"),
        };
        known().entry(request).or_insert(Lookup { files, text }).clone()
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
        for directory in directories.into_iter().filter(|_| !path::is_absolute(name)) {
            let paths =
                [path::join(&path::join(directory, folder), name), path::join(directory, name)];
            files.extend(
                paths
                    .into_iter()
                    .find(|file| self.layers.store.is_file(file) && self.is_inside(file)),
            );
        }
        files.into_iter().collect()
    }

    /// Whether a file is below the project's directory, also after all links, and is not hidden.
    fn is_inside(&self, file: &str) -> bool {
        let files = &self.layers.store.files;
        let top = files.identity(&self.directory);
        let identity = files.identity(file);
        let inside = if top == "." {
            Some(identity.as_str())
        } else {
            identity.strip_prefix(&format!("{top}/"))
        };
        inside.is_some_and(|inside| !inside.split('/').any(|part| part.starts_with('.')))
    }
}
