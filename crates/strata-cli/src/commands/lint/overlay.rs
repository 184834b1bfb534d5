//! The disk, with changes that exist only in memory.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_files::{Contents, Disk, Entries, FileError, Files};

use crate::repository::real;

/// Reads each file once, so that an edit saved meanwhile is never mistaken for the original.
#[derive(Default)]
pub(super) struct Overlay(Mutex<BTreeMap<PathBuf, Draft>>);

#[derive(Clone)]
pub(super) struct Draft {
    pub(super) name: String,
    pub(super) old: Arc<[u8]>,
    pub(super) new: Arc<[u8]>,
}

impl Overlay {
    /// Replaces a file that was read.
    pub(super) fn replace(&self, name: String, bytes: Vec<u8>) {
        if let Some(draft) = self.drafts().get_mut(&real(&name)) {
            (draft.name, draft.new) = (name, bytes.into());
        }
    }

    pub(super) fn changed(&self) -> Vec<Draft> {
        self.drafts().values().filter(|draft| draft.old != draft.new).cloned().collect()
    }

    fn drafts(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Draft>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Files for Overlay {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let real = real(path);
        let mut drafts = self.drafts();
        if let Some(draft) = drafts.get(&real) {
            return Contents::from(Arc::clone(&draft.new)).within(limit).map(Some);
        }
        Ok(Files::read(&Disk::unconfined(), path, limit)?.map(|contents| {
            let bytes = contents.into_shared();
            drafts.insert(
                real,
                Draft { name: path.to_owned(), old: bytes.clone(), new: bytes.clone() },
            );
            bytes.into()
        }))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        Files::list(&Disk::unconfined(), directory, entries)
    }

    fn exists(&self, path: &str) -> bool {
        Disk::unconfined().exists(path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        Files::glob(&Disk::unconfined(), pattern)
    }

    fn identity(&self, path: &str) -> String {
        Disk::unconfined().identity(path)
    }
}
