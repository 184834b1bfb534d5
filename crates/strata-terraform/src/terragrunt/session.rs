//! The surroundings of the evaluation of one unit. They note all that it reads, or may read.
//!
//! Paths are absolute here, as in Terragrunt's functions.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_files::{Contents, Entries, FileError, Files, path};
use strata_value::Value;

use super::file::File;
use super::result::Event;
use super::{Footprint, Guess, resolved};
use crate::review::ANY;
use crate::stacks::{Checkout, RepositoryHost, below};
use crate::traces::Traces;
use crate::{Host, Mention, MentionKind, digest};

pub(super) struct Session {
    pub checkout: Checkout,
    pub machine: RepositoryHost,
    /// The directory of the unit.
    pub unit: String,
    pub environment: BTreeMap<String, String>,
    pub guess: Guess,
    pub notes: Mutex<Notes>,
}

#[derive(Default)]
pub(super) struct Notes {
    pub footprint: Footprint,
    pub traces: Traces,
    pub events: Vec<Event>,
    /// The results of `read_terragrunt_config` by their paths. One that is being read has none.
    pub configs: HashMap<String, Option<Value>>,
}

impl Session {
    pub(super) fn notes(&self) -> MutexGuard<'_, Notes> {
        self.notes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the path that the user would write.
    pub(super) fn local(&self, path: &str) -> String {
        let path = path::clean(path);
        let inside = below(&self.machine.top, &path);
        inside.map_or_else(|| path.clone(), |it| self.checkout.repository.locate(it))
    }

    pub(super) fn file(&self, path: &str) -> Result<Arc<File>, Diagnostics> {
        self.notes().footprint.loaded.insert(path.to_owned());
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        parsed.terragrunt.file(&**files, &self.local(path), sources)
    }

    /// Notes that Terragrunt may read the files that fit a path, in which [`ANY`] stands for an unknown part.
    pub(super) fn may_read_unseen(&self, kind: MentionKind, start: &str, pattern: &str) {
        let pattern = match pattern.rsplit_once("..") {
            Some((before, after)) if before.contains(ANY) => format!("{ANY}{after}"),
            _ if pattern.starts_with(ANY) => pattern.to_owned(),
            _ => resolved(start, pattern),
        };
        self.notes().footprint.unseen.insert(Mention::of_pattern(kind, &pattern));
    }

    /// Notes the words of a command that are paths of files.
    pub(super) fn may_run(&self, start: &str, words: &[Value]) {
        let texts = words.iter().filter_map(|it| it.unmark().0.as_str().map(str::to_owned));
        for text in texts {
            for word in text.split([' ', '\n', '"', '\'', '=', ';']).filter(|it| it.contains('.')) {
                self.may_read_unseen(MentionKind::Function, start, word);
            }
        }
    }

    fn look_at(&self, path: &str) -> String {
        self.notes().footprint.looked_at.insert(path::clean(path));
        self.local(path)
    }
}

impl Files for Session {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let Checkout { files, parsed, sources, .. } = &self.checkout;
        let local = self.look_at(path);
        let contents = files.read(&local, limit)?;
        let mut events = vec![Event::Read(digest::of(contents.as_deref()))];
        if contents.is_some() {
            events.extend(parsed.terragrunt.data(&**files, &local, sources).map(Event::Data));
        }
        self.notes().events.extend(events);
        Ok(contents)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let names = self.checkout.files.list(&self.look_at(directory), entries)?;
        self.notes().events.push(Event::Read(digest::of(&names)));
        Ok(names)
    }

    fn exists(&self, path: &str) -> bool {
        self.checkout.files.exists(&self.look_at(path))
    }

    fn display(&self, path: &str) -> String {
        self.checkout.files.display(&self.local(path))
    }
}

impl Host for Session {
    fn files(&self) -> &dyn Files {
        self
    }

    fn is_unavailable(&self, path: &str) -> bool {
        !self.machine.may_read(&self.local(path))
    }

    fn is_repeatable(&self) -> bool {
        true
    }
}
