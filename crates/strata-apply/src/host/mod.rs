//! The host that a run works on: as it is or, in a plan, as earlier resources will leave it.
//!
//! Checks see the machine only through `Host`, which also confines their paths to `--root`.

pub(crate) mod accounts;
mod caches;
mod command;
pub(crate) mod disk;
mod files;
pub(crate) mod journal;
mod locate;
mod lock;
mod pending;
mod process;

use std::collections::{HashMap, HashSet};
use std::ffi::OsString;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::problem::{Problem, Result};
use crate::secret::KnownSecrets;
use crate::source::OwnerName;
use crate::{Mode, Options};

use accounts::Accounts;
pub(crate) use caches::Caches;
pub(crate) use command::Output;
pub(crate) use files::{Attributes, Entry, FileKind, Files, Metadata};
use journal::Journal;
pub(crate) use lock::Lock;
pub(crate) use pending::Pending;

#[derive(Clone)]
pub(crate) struct Host {
    pub(crate) options: Options,
    pub(crate) files: Files,
    pub(crate) accounts: Accounts,
    pub(crate) caches: Caches,
    pub(crate) pending: Pending,
    /// The resolved directory in which runs keep their records.
    pub(crate) state: PathBuf,
    /// Held while applying.
    pub(crate) lock: Option<Rc<Lock>>,
    /// The name of the run's owner, and those that it takes over. All other records are those of other owners.
    pub(crate) own_names: Vec<OwnerName>,
    /// Set while applying resources that have an owner.
    pub(crate) journal: Option<Rc<Journal>>,
    /// Counts the steps performed. An answer cached at an earlier count is stale.
    pub(crate) generation: u64,
    /// The paths of all resources, by file name.
    managed: HashMap<OsString, HashMap<PathBuf, Vec<Manager>>>,
    /// A resource whose paths are missing from `managed`.
    pub(crate) unlisted: Option<Rc<str>>,
    /// The secrets of all resources, to hide in the output of programs.
    pub(crate) secrets: KnownSecrets,
    /// The marked names and paths of the current resource.
    pub(crate) secret_names: KnownSecrets,
    /// The resolved paths that earlier resources gave sensitive content.
    pub(crate) secret_files: HashSet<PathBuf>,
    /// The files with a likely secret, whose diffs are hidden too.
    pub(crate) guessed_files: HashSet<PathBuf>,
    /// The ids of the resources with a likely secret.
    pub(crate) guessed_resources: HashSet<Rc<str>>,
    /// The resolved paths that any resource, even a later one, closes to some users.
    private: HashSet<PathBuf>,
    /// The files for which a resource declares a mode that lets every user read them.
    public: HashSet<PathBuf>,
    /// The latest resource that manages the content of each resolved path, and a hash of that content.
    pub(crate) writers: HashMap<PathBuf, (Rc<str>, u64)>,
    /// Messages about the current resource.
    pub(crate) notes: Vec<String>,
    /// Whether one of those messages is a warning.
    pub(crate) has_warning: bool,
}

/// One resource's interest in a path.
#[derive(Clone)]
struct Manager {
    resource: Rc<str>,
    /// Whether the resource also decides about its owner and everything below it.
    is_owned: bool,
}

impl Host {
    pub(crate) fn new(options: Options) -> Self {
        Self {
            files: Files::new(options.root.clone().unwrap_or_else(|| "/".into())),
            options,
            accounts: Accounts::default(),
            caches: Caches::default(),
            pending: Pending::default(),
            state: PathBuf::new(),
            lock: None,
            own_names: Vec::new(),
            journal: None,
            generation: 0,
            managed: HashMap::new(),
            secrets: KnownSecrets::default(),
            secret_names: KnownSecrets::default(),
            secret_files: HashSet::new(),
            guessed_files: HashSet::new(),
            guessed_resources: HashSet::new(),
            private: HashSet::new(),
            public: HashSet::new(),
            writers: HashMap::new(),
            unlisted: None,
            notes: Vec::new(),
            has_warning: false,
        }
    }

    pub(crate) fn is_plan(&self) -> bool {
        self.options.mode == Mode::Plan
    }

    /// Whether the run works on an image instead of the running system.
    pub(crate) fn is_image(&self) -> bool {
        self.options.root.is_some()
    }

    /// Records that the current resource manages a path, so that `purge` spares it.
    pub(crate) fn manage(&mut self, path: PathBuf, is_owned: bool) {
        let alike = self.managed.entry(path.file_name().unwrap_or_default().into()).or_default();
        let resource = self.pending.current.clone();
        alike.entry(path).or_default().push(Manager { resource, is_owned });
    }

    /// Whether any resource manages this resolved path, however it spells it.
    pub(crate) fn manages(&self, path: &Path) -> bool {
        self.has_manager(path, |_| true)
    }

    /// Like [`Self::manages`], but ignores the current resource.
    pub(crate) fn is_managed_by_others(&self, path: &Path) -> bool {
        self.has_manager(path, |manager| manager.resource != self.pending.current)
    }

    /// Like [`Self::manages`], but only if the resource [owns](Manager::is_owned) the path.
    pub(crate) fn is_owned(&self, path: &Path) -> bool {
        self.has_manager(path, |manager| manager.is_owned)
    }

    fn has_manager(&self, path: &Path, counts: impl Fn(&Manager) -> bool) -> bool {
        let Some(alike) = path.file_name().and_then(|name| self.managed.get(name)) else {
            return false;
        };
        let any_counts = |managers: &Vec<Manager>| managers.iter().any(&counts);
        alike.get(path).is_some_and(any_counts)
            || alike
                .iter()
                .any(|(other, managers)| any_counts(managers) && self.leads_to(other, path))
    }

    fn leads_to(&self, path: &Path, resolved: &Path) -> bool {
        self.files.entry(path).is_ok_and(|entry| entry.path == resolved)
    }

    /// Whether a resolved file has a declared or a likely secret.
    pub(crate) fn has_secret(&self, path: &Path) -> bool {
        self.secret_files.contains(path) || self.guessed_files.contains(path)
    }

    pub(crate) fn declare_private(&mut self, path: &Path) {
        self.private.insert(self.files.resolved(path));
    }

    pub(crate) fn is_declared_private(&self, path: &Path) -> bool {
        path.ancestors().any(|path| self.private.contains(path))
    }

    pub(crate) fn declare_public(&mut self, path: &Path) {
        self.public.insert(self.files.resolved(path));
    }

    pub(crate) fn is_declared_public(&self, path: &Path) -> bool {
        self.public.contains(path)
    }

    /// Records that the current resource is likely to change a path, its target or its contents.
    pub(crate) fn may_change(&mut self, path: &Path) {
        for entry in [self.files.entry(path), self.files.target(path)].into_iter().flatten() {
            self.pending.may_change_inside(entry.path.clone());
            self.pending.may_change(entry.path);
        }
    }

    /// Adds a message to the current resource's event.
    pub(crate) fn note(&mut self, message: impl Into<String>) {
        self.notes.push(message.into());
    }

    pub(crate) fn warn(&mut self, message: impl Display) {
        self.note(format!("warning: {message}"));
        self.has_warning = true;
    }

    /// Fails if the run is strict and the current resource has a warning.
    pub(crate) fn deny_warning(&self) -> Result<()> {
        if self.has_warning && self.options.is_strict {
            return Err(Problem::certain("it has a warning, and the run is strict").harmless());
        }
        Ok(())
    }

    /// Returns the messages about the current resource, and starts those of the next.
    pub(crate) fn take_notes(&mut self) -> Vec<String> {
        self.has_warning = false;
        std::mem::take(&mut self.notes)
    }

    /// Adds lines that a program printed.
    pub(crate) fn note_output(&mut self, lines: Vec<String>) {
        for mut line in lines {
            self.secrets.hide(&mut line);
            self.note(format!("| {line}"));
        }
    }
}
