//! A *session* is the evaluation of one unit. It gives the unit its files and its environment variables, and
//! notes everything that the unit reads or may read.
//!
//! Paths are absolute here, as in Terragrunt's functions.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_files::{Contents, Entries, FileError, Files, path};
use strata_value::Value;

use super::file::TerragruntFile;
use super::tracer::FunctionEvent;
use super::{EnvFallback, Footprint, resolved};
use crate::review::ANY;
use crate::stacks::{Checkout, RepositoryHost, below};
use crate::traces::Traces;
use crate::{Host, Mention, MentionKind, digest};

/// The state that all files of one unit share.
pub(super) struct Session {
    pub checkout: Checkout,
    pub machine: RepositoryHost,
    pub unit_directory: String,
    pub environment: BTreeMap<String, String>,
    pub env_fallback: EnvFallback,
    pub notes: Mutex<SessionNotes>,
}

/// The records that a session collects.
#[derive(Default)]
pub(super) struct SessionNotes {
    pub footprint: Footprint,
    pub traces: Traces,
    /// The things that functions have done so far, in order.
    pub events: Vec<FunctionEvent>,
    /// The results of `read_terragrunt_config` by path. A file that is still being read has `None`.
    pub configs: HashMap<String, Option<Value>>,
}

impl Session {
    pub(super) fn notes(&self) -> MutexGuard<'_, SessionNotes> {
        self.notes.lock().unwrap_or_else(PoisonError::into_inner)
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
        self.notes().footprint.loaded.insert(path.to_owned());
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        parsed.terragrunt.file(&**files, &self.user_path(path), sources)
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
        self.notes().footprint.unseen.insert(Mention::of_pattern(kind, &pattern));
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
    fn look_at(&self, path: &str) -> String {
        self.notes().footprint.looked_at.insert(path::clean(path));
        self.user_path(path)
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
                parsed.terragrunt.data(&**files, &user_path, sources).map(FunctionEvent::Data),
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
        !self.machine.may_read(&self.user_path(path))
    }

    fn is_repeatable(&self) -> bool {
        true
    }
}
