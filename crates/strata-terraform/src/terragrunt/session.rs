//! A *session* is the evaluation of one unit. It gives the unit its files and its environment variables, and
//! notes everything that the unit reads or may read.
//!
//! Paths are absolute here, as in Terragrunt's functions.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, below};
use strata_files::{Contents, Entries, FileError, Files};
use strata_value::{Map, Value};

use super::file::TerragruntFile;
use super::parsed::{UnitKey, VariableFileValues};
use super::probe::{FoundValues, has_marker};
use super::tracer::FunctionEvent;
use super::{Copies, EnvFallback, Footprint, VALUES_FILE, resolved};
use crate::declarations::unreadable;
use crate::review::ANY;
use crate::stacks::{Checkout, RepositoryHost};
use crate::traces::Traces;
use crate::{Host, Mention, MentionKind, digest};

/// The state that all files of one unit share.
pub(super) struct Session {
    pub checkout: Checkout,
    pub machine: RepositoryHost,
    pub unit_directory: String,
    pub environment: BTreeMap<String, String>,
    pub env_fallback: EnvFallback,
    /// The copies that a stack file makes, if one generates the unit. The checkout shows them too.
    pub copies: Option<Arc<Copies>>,
    notes: Mutex<SessionNotes>,
}

/// The records that a session collects.
#[derive(Clone, Default)]
pub(super) struct SessionNotes {
    pub footprint: Footprint,
    pub traces: Traces,
    /// The things that functions have done so far, in order.
    pub events: Vec<FunctionEvent>,
    /// The results of `read_terragrunt_config` by path. A file that is still being read has `None`.
    pub configs: HashMap<String, Option<Value>>,
    /// The values that a probe has found in the code, by the marker of the variable.
    pub choices: BTreeMap<String, FoundValues>,
    /// The paths with a marker that a probe has tried to read.
    pub marked_paths: BTreeSet<String>,
}

impl SessionNotes {
    /// Returns the records of a stack file that also hold for its components.
    pub(super) fn inherited(&self) -> Self {
        Self {
            footprint: self.footprint.clone(),
            traces: self.traces.clone(),
            choices: self.choices.clone(),
            marked_paths: self.marked_paths.clone(),
            ..Self::default()
        }
    }
}

impl Session {
    pub(super) fn new(
        checkout: &Checkout,
        key: &UnitKey,
        copies: Option<Arc<Copies>>,
        notes: SessionNotes,
    ) -> Arc<Self> {
        let mut checkout = checkout.clone();
        if let Some(copies) = &copies {
            checkout.files = copies.clone();
        }
        let machine = RepositoryHost::new(Arc::clone(&checkout.files), &checkout.repository);
        Arc::new(Self {
            unit_directory: resolved(&machine.top, &key.directory),
            checkout,
            machine,
            environment: key.environment.clone(),
            env_fallback: key.env_fallback,
            copies,
            notes: Mutex::new(notes),
        })
    }

    /// Returns the variable `values` for the files of a directory. A stack file gives it, or else a file there.
    ///
    /// So an include from elsewhere has no values.
    pub(super) fn values_in(&self, directory: &str) -> Result<Value, Diagnostics> {
        let copies = self.copies.as_ref();
        if let Some(values) = copies.and_then(|copies| copies.values_in(&self.user_path(directory)))
        {
            return Ok(values);
        }
        let file = path::join(directory, VALUES_FILE);
        if !self.exists(&file) {
            // Somebody may generate the file before the run.
            return Ok(copies.map_or_else(Value::dynamic, |_| Value::object(Map::default())));
        }
        Ok(self
            .variable_file(&file)?
            .map_or_else(Value::dynamic, |values| values.data.written.clone()))
    }

    pub(super) fn notes(&self) -> MutexGuard<'_, SessionNotes> {
        self.notes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the directories above `start`, nearest first, up to the top of the repository.
    pub(super) fn directories_above<'d>(&self, start: &'d str) -> impl Iterator<Item = &'d str> {
        let parent = |directory: &&'d str| {
            let from_top = below(&self.machine.top, directory)?;
            if from_top.is_empty() { None } else { Some(path::parent(directory)) }
        };
        std::iter::successors(Some(start), parent).skip(1)
    }

    /// Turns an absolute path into the one that the user would write. A path outside the repository
    /// stays absolute.
    pub(super) fn user_path(&self, path: &str) -> String {
        let path = path::clean(path);
        match below(&self.machine.top, &path) {
            Some(from_top) => self.checkout.repository.locate(from_top),
            None => path,
        }
    }

    /// Loads a file of Terragrunt, and notes it in the footprint.
    pub(super) fn file(&self, path: &str) -> Result<Arc<TerragruntFile>, Diagnostics> {
        let paths = self.with_original(path.to_owned());
        self.notes().footprint.loaded.extend(paths);
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        // A copy changes with its original, which has another path.
        let cache =
            if self.copies.is_some() { parsed } else { parsed.for_file(&path::clean(path)) };
        let path = self.user_path(path);
        cache.terragrunt.file(&self.cache_key(&path), &**files, &path, sources)
    }

    /// Loads a file of variables, and notes the read. Returns `None` if it is encrypted.
    pub(super) fn variable_file(
        &self,
        path: &str,
    ) -> Result<Option<VariableFileValues>, Diagnostics> {
        // Each unit must note the read, although only the first one parses the file.
        self.read(path, u64::MAX).map_err(unreadable)?;
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        let path = self.user_path(path);
        parsed.terragrunt.variable_file(&self.cache_key(&path), &**files, &path, sources)
    }

    /// Notes that Terragrunt may read the files that match a pattern, in which [`ANY`] stands for
    /// an unknown part.
    ///
    /// A relative pattern starts in the directory `start`.
    pub(super) fn may_read_unseen(&self, kind: MentionKind, start: &str, pattern: &str) {
        let pattern = match pattern.rsplit_once("..") {
            // A `..` after an unknown part may lead anywhere, so only the end of the path is known.
            Some((before, after)) if before.contains(ANY) => format!("{ANY}{after}"),
            _ if pattern.starts_with(ANY) => pattern.to_owned(),
            _ => resolved(start, pattern),
        };
        for pattern in self.with_original(pattern) {
            self.notes().footprint.unseen.insert(Mention::of_pattern(kind, &pattern));
        }
    }

    /// Notes the files that a command may read. Each word with a dot may be a path.
    pub(super) fn may_run(&self, start: &str, command: &[Value]) {
        for argument in command {
            let (argument, _) = argument.unmark();
            let Some(text) = argument.as_str() else { continue };
            for word in text.split([' ', '\n', '"', '\'', '=', ';']) {
                if word.contains('.') {
                    self.may_read_unseen(MentionKind::Function, start, word);
                }
            }
        }
    }

    /// Notes a path in the footprint, and returns its [`Self::user_path`].
    pub(super) fn look_at(&self, path: &str) -> String {
        let paths = self.with_original(path::clean(path));
        self.notes().footprint.looked_at.extend(paths);
        self.user_path(path)
    }

    /// Lists a path that is about to be noted, and the one that it is copied from. A probe keeps it too.
    fn with_original(&self, path: String) -> Vec<String> {
        if has_marker(&path) {
            self.notes().marked_paths.insert(path.clone());
        }
        let mut paths = Vec::new();
        if let Some(copies) = &self.copies
            && !path.starts_with(ANY)
        {
            paths.extend(copies.local_original(&self.user_path(&path)));
        }
        paths.push(path);
        paths
    }

    /// Returns the name under which the caches have a file, given its [`Self::user_path`].
    fn cache_key(&self, path: &str) -> String {
        let of_copy = self.copies.as_ref().and_then(|copies| copies.key_of(path));
        of_copy.unwrap_or_else(|| path.to_owned())
    }
}

impl Files for Session {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        let user_path = self.look_at(path);
        let contents = files.read(&user_path, limit)?;
        let mut events = vec![FunctionEvent::Read(digest::of(contents.as_deref()))];
        if contents.is_some() {
            events.extend(
                parsed
                    .terragrunt
                    .data(&self.cache_key(&user_path), &**files, &user_path, sources)
                    .map(FunctionEvent::Data),
            );
        }
        self.notes().events.extend(events);
        Ok(contents)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let names = self.checkout.files.list(&self.look_at(directory), entries)?;
        self.notes().events.push(FunctionEvent::Read(digest::of(&names)));
        Ok(names)
    }

    fn exists(&self, path: &str) -> bool {
        self.checkout.files.exists(&self.look_at(path))
    }

    fn display(&self, path: &str) -> String {
        self.checkout.files.display(&self.user_path(path))
    }
}

impl Host for Session {
    fn files(&self) -> &dyn Files {
        self
    }

    fn is_unavailable(&self, path: &str) -> bool {
        let user_path = self.user_path(path);
        let is_ignored = self.machine.is_unavailable(&user_path);
        if is_ignored {
            // A later change may add the file.
            self.look_at(path);
        }
        is_ignored || !self.machine.may_read(&user_path)
    }

    fn is_repeatable(&self) -> bool {
        true
    }
}
