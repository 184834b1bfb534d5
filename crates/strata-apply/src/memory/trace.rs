//! A *trace* is the latest change of one aspect of a path. It lets `status` name what a rollback has left.
//!
//! Suppose that release 2 gives a file a secret and `mode = "0600"`, and release 1 does not manage the mode.
//! A rollback opens up no file that has had a secret, so it keeps that mode.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::Leftover;
use crate::host::journal::{Author, Filling};
use crate::host::{Attributes, Host};
use crate::types::WholePath;

/// A `purge` may remove new files for ever. Beyond this number, the traces of the oldest releases are dropped.
const MAX_TRACES: usize = 1000;

/// The latest trace for each aspect of each path.
#[derive(Clone, Default)]
pub(super) struct Traces(BTreeMap<(PathBuf, &'static str), Trace>);

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Trace {
    pub(super) path: PathBuf,
    pub(super) aspect: Aspect,
    pub(super) resource: String,
    pub(super) is_secret: bool,
    /// The release that made the change.
    pub(super) release: Option<u64>,
    /// The release that created the path, if one did.
    pub(super) created_in: Option<u64>,
    /// How the last run has reported it.
    pub(super) left: Option<Leftover>,
}

/// What was changed, with its new value.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Aspect {
    Removed,
    Content(Filling),
    Mode(u32),
    Owner(u32),
    Group(u32),
}

impl Aspect {
    pub(super) fn changed(old: Attributes, new: Attributes) -> Vec<Self> {
        let all = [
            (old.mode != new.mode, Self::Mode(new.mode)),
            (old.uid != new.uid, Self::Owner(new.uid)),
            (old.gid != new.gid, Self::Group(new.gid)),
        ];
        all.into_iter().filter(|(differs, _)| *differs).map(|(_, aspect)| aspect).collect()
    }

    /// Says what the undone release did.
    pub(super) const fn in_words(&self) -> &'static str {
        match self {
            Self::Removed => "it was removed",
            Self::Content(_) => "it keeps its new content",
            Self::Mode(_) => "it keeps its new mode",
            Self::Owner(_) => "it keeps its new owner",
            Self::Group(_) => "it keeps its new group",
        }
    }

    pub(super) fn is_declared_by(&self, whole: &WholePath<'_>) -> bool {
        match self {
            Self::Removed => true,
            Self::Content(_) => whole.sets_content,
            Self::Mode(_) => whole.access.is_some_and(|access| access.mode.is_some()),
            Self::Owner(_) => whole.access.is_some_and(|access| access.owner.is_some()),
            Self::Group(_) => whole.access.is_some_and(|access| access.group.is_some()),
        }
    }
}

impl Trace {
    pub(super) fn new(
        path: &Path,
        aspect: Aspect,
        author: &Author,
        created_in: Option<u64>,
    ) -> Self {
        Self {
            path: path.to_owned(),
            aspect,
            resource: author.resource.clone(),
            is_secret: author.is_secret,
            release: author.release,
            created_in,
            left: None,
        }
    }

    /// Whether the path is still as the change has left it. One that cannot be read may be.
    pub(super) fn persists(&self, host: &Host) -> bool {
        let Ok(entry) = host.files.entry(&self.path) else { return true };
        let Some(found) = entry.attributes() else { return matches!(self.aspect, Aspect::Removed) };
        match &self.aspect {
            Aspect::Removed => false,
            Aspect::Content(new) => {
                Filling::of_entry(host, &entry).map_or(true, |it| it.as_ref() == Some(new))
            }
            Aspect::Mode(mode) => found.mode == *mode,
            Aspect::Owner(uid) => found.uid == *uid,
            Aspect::Group(gid) => found.gid == *gid,
        }
    }
}

impl Traces {
    /// Replaces the earlier trace of the same aspect. A change outside of a release only removes that.
    pub(super) fn add(&mut self, trace: Trace) {
        let key = (trace.path.clone(), trace.aspect.in_words());
        if trace.release.is_some() {
            self.0.insert(key, trace);
        } else {
            self.0.remove(&key);
        }
    }

    /// An edit of some lines keeps the rest of a release's content.
    pub(super) fn follow_edit(&mut self, path: &Path, old: &Filling, new: &Filling) {
        let edited = Aspect::Content(new.clone());
        if let Some(trace) = self.0.get_mut(&(path.to_owned(), edited.in_words()))
            && matches!(&trace.aspect, Aspect::Content(written) if written == old)
        {
            trace.aspect = edited;
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Trace> {
        self.0.values()
    }

    pub(super) fn retain(&mut self, mut keeps: impl FnMut(&mut Trace) -> bool) {
        self.0.retain(|_, trace| keeps(trace));
    }

    pub(super) fn drop_oldest(&mut self) {
        let mut by_age: Vec<_> =
            self.0.iter().map(|(key, trace)| (trace.release, key.clone())).collect();
        by_age.sort_unstable();
        by_age.truncate(by_age.len().saturating_sub(MAX_TRACES));
        for (_, key) in by_age {
            self.0.remove(&key);
        }
    }
}
