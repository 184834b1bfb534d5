//! The resource types.

mod archive;
mod declared_edits;
pub(crate) mod directory;
mod download;
mod exec;
pub(crate) mod file;
mod git;
mod group;
pub(crate) mod line;
pub(crate) mod mount;
pub(crate) mod package;
pub(crate) mod path;
mod reboot;
mod record;
pub(crate) mod script;
pub(crate) mod service;
mod ssh_key;
pub(crate) mod sweep;
mod symlink;
pub(crate) mod sysctl;
pub(crate) mod user;

use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::change::Change;
use crate::host::{Caches, Host};
use crate::memory::CONTENT;
use crate::original::Writing;
use crate::problem::Result;
use crate::schema::claims::{Claims, Declared};
use crate::schema::package::Package;
use crate::schema::path::Access;

/// The state that one resource describes.
pub(crate) trait Desired: Declared {
    /// Compares the resource with the host, and changes nothing.
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change>;

    /// Runs for all resources before the first check. An error refuses the whole run.
    fn prepare(&self, _host: &mut Host) -> Result<()> {
        Ok(())
    }

    /// Like [`Self::prepare`], for the refusals that hold on every host. `lint` and `publish` call it too.
    fn admit(&self, _caches: &mut Caches) -> Result<()> {
        Ok(())
    }

    /// Returns other claims than the schema's, if those are a guess and the host knows better.
    fn claims_on(&self, _host: &mut Host) -> Option<Claims> {
        None
    }

    /// Records what the resource may change, after a plan could not check it.
    fn assume_unknown(&self, host: &mut Host) {
        if host.pending.opaque.is_none() {
            host.pending.may_change_anything();
        }
        for path in self.paths() {
            host.may_change(&path);
        }
    }

    /// The path or name to show next to the id.
    fn subject(&self) -> Option<String> {
        self.paths().first().map(|path| path.display().to_string())
    }

    /// The paths that `purge` spares, and whose stale temporary files a run removes.
    fn paths(&self) -> Vec<PathBuf> {
        Vec::new()
    }

    /// The file, link or directory that it puts on the host, if that is all that it does.
    fn whole_path(&self) -> Option<WholePath<'_>> {
        None
    }

    /// Names the properties that it manages, and that another declaration of the same thing may leave out.
    fn properties(&self) -> Vec<String> {
        self.whole_path().map_or_default(|whole| whole.properties())
    }

    /// The paths that only the host knows to be its, and that `purge` spares too.
    fn paths_on(&self, _host: &mut Host) -> Result<Vec<PathBuf>> {
        Ok(Vec::new())
    }

    /// Whether it decides about the owner of one of its paths, and about what is below it.
    /// Otherwise a directory with `recurse` does.
    fn owns(&self, _path: &Path) -> bool {
        true
    }

    /// Whether [`Self::paths`] is complete. If not, no file is safe to purge.
    fn knows_paths(&self) -> bool {
        true
    }

    /// How it writes its file.
    fn writing(&self) -> Writing {
        Writing::default()
    }

    /// Whether it writes all of its [paths](Self::paths), although it has no [whole one](Self::whole_path).
    fn replaces_files(&self) -> bool {
        false
    }

    /// Whether it may differ after a line has come into its file, or has left it.
    fn may_mind(&self, _line: &[u8]) -> bool {
        true
    }

    /// For a removal: whether the host has what it removes.
    fn has_work(&self, host: &mut Host) -> Result<bool> {
        Ok(!self.check(host, None)?.steps.is_empty())
    }

    /// Returns `None` if a refresh means nothing to the type.
    fn subscriber(&self) -> Option<Subscriber> {
        None
    }

    /// Names the managed thing, if another resource's change can alter it too.
    fn key(&self) -> Option<String> {
        None
    }

    /// Returns it if it is a package. Those can share a transaction.
    fn as_package(&self) -> Option<&Package> {
        None
    }

    /// Whether a second check must find nothing to do.
    fn converges(&self) -> bool {
        true
    }
}

/// A path, and what a resource says about it.
pub(crate) struct WholePath<'d> {
    pub(crate) path: &'d Path,
    pub(crate) shape: Shape,
    pub(crate) access: Option<&'d Access>,
    pub(crate) sets_content: bool,
    /// Whether a program must accept new content. It may read other files too.
    pub(crate) is_validated: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    File,
    Link,
    Directory,
}

impl<'d> WholePath<'d> {
    /// A path with content, and without attributes.
    pub(crate) const fn new(path: &'d Path, shape: Shape) -> Self {
        Self { path, shape, access: None, sets_content: true, is_validated: false }
    }

    fn properties(&self) -> Vec<String> {
        given([
            (CONTENT, self.sets_content),
            ("mode", self.access.is_some_and(|access| access.mode.is_some())),
            ("owner", self.access.is_some_and(|access| access.owner.is_some())),
            ("group", self.access.is_some_and(|access| access.group.is_some())),
        ])
    }
}

/// Lists the names of the [properties](Desired::properties) that are given.
fn given<const N: usize>(all: [(&str, bool); N]) -> Vec<String> {
    all.into_iter().filter(|(_, is_given)| *is_given).map(|(name, _)| name.to_owned()).collect()
}

/// Names one element of a list as a [property](Desired::properties).
fn element(list: &str, name: &str) -> String {
    format!("{list}[{name:?}]")
}

/// The thing that a refresh acts on.
pub(crate) enum Subscriber {
    /// Each declaration is refreshed by itself.
    Command,
    /// A service, by its canonical name. All declarations of it share their refreshes.
    Unit(String),
}

/// A request to refresh a subscriber.
#[derive(Clone, Copy)]
pub(crate) struct Refresh {
    /// If earlier runs completed all the changes: when the last one ended, on `CLOCK_MONOTONIC`, or
    /// zero if that was before this boot. A service that started later owes nothing.
    pub(crate) changed_at: Option<Duration>,
}
