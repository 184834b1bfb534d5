//! Moves the entries of a stage into `extract_parent`.
//!
//! Directories that the host already had keep their attributes. `SELinux` labels and default ACLs
//! come from `extract_parent`. `creates` moves last. Nothing moves if an entry is below a link that
//! leaves `extract_parent` or that another user controls, or if a directory is on another file
//! system.

use std::collections::BTreeMap;
use std::os::unix::fs::{MetadataExt as _, fchown};
use std::path::{Path, PathBuf};
use std::{fs, io, mem};

use rustix::fs::{AtFlags, OFlags};

use super::obsolete;
use super::record::{Entries, Kind, Record};
use super::stage::{Node, Owner, Stage};
use crate::host::{Entry, Files, Host, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::types::path::in_the_way;

pub(super) struct Merge {
    stage: Stage,
    top: PathBuf,
    /// Resolved paths. A directory comes before its contents, and existing ones are left out.
    moves: Vec<(PathBuf, Node)>,
    /// The directories that an earlier version created. They get the owner too.
    inherited: Vec<PathBuf>,
    /// The owner that they got then.
    pub(super) previous_owner: Owner,
    /// Everything in the archive, at its place on the host.
    pub(super) entries: Entries,
    /// The entries of the previous version to remove.
    pub(super) obsolete: Entries,
}

impl Merge {
    /// Finds a place below the resolved directory `top` for each entry, and changes nothing.
    pub(super) fn check(
        host: &Host,
        mut stage: Stage,
        top: &Path,
        creates: Option<&Path>,
        previous: Option<&Record>,
    ) -> Result<Self> {
        // The obsolete entries go first, so a directory may take the place of a file or the reverse.
        let mut files = host.files.clone();
        let obsolete = match previous {
            Some(previous) => {
                let new = stage.tree.iter().map(|(name, node)| (&**name, node.is_directory));
                obsolete::find(host, &mut files, previous, new)?
            }
            None => Entries::new(),
        };
        // Links on the host can give two names the same place.
        let mut moves = BTreeMap::new();
        let mut entries = Entries::new();
        let mut inherited = Vec::new();
        for (name, node) in mem::take(&mut stage.tree) {
            let old = files.entry(&top.join(name))?;
            old.require_direct()?;
            if node.is_directory && old.path == top {
                continue;
            }
            if node.is_directory && old.exists() {
                require_directory(&files, &old, top)?;
                let own = (old.path.clone(), Kind::OwnDirectory);
                if old.is_directory() && previous.is_some_and(|it| it.entries.contains(&own)) {
                    if !host.is_managed_by_others(&old.path) {
                        inherited.push(old.path);
                    }
                    entries.insert(own);
                } else {
                    entries.insert((old.path, Kind::SharedDirectory));
                }
            } else if old.is_directory() || old.path == top {
                return Err(in_the_way(&old, "a file or link as in the archive"));
            } else {
                // The directories above passed this check, but they may have changed since.
                require_inside(&old, &old, top)?;
                let kind = if node.is_directory { Kind::OwnDirectory } else { Kind::File };
                entries.insert((old.path.clone(), kind));
                moves.insert(old.path, node);
            }
        }
        let mut moves: Vec<_> = moves.into_iter().collect();
        if let Some(creates) = creates {
            let last = files.entry(creates)?.path;
            moves.sort_by_cached_key(|(path, _)| path.starts_with(&last));
        }
        let previous_owner = previous.map_or(stage.owner, |previous| previous.owner);
        Ok(Self { stage, top: top.to_owned(), moves, inherited, previous_owner, entries, obsolete })
    }

    /// Lists the files and links to move, each with its path in the stage.
    pub(super) fn staged_files(&self) -> impl Iterator<Item = (&Path, PathBuf)> {
        let files = self.moves.iter().filter(|(_, node)| !node.is_directory);
        files.map(|(path, node)| (&**path, self.stage.path_of(node)))
    }

    /// Lists the entries that are the archive's own, and are not in a directory of its own.
    pub(super) fn tops(&self) -> Vec<PathBuf> {
        let is_own = |path: &Path| self.entries.contains(&(path.to_owned(), Kind::OwnDirectory));
        let own = self.entries.iter().filter(|(_, kind)| *kind != Kind::SharedDirectory);
        own.map(|(path, _)| path)
            .filter(|path| !path.parent().is_some_and(is_own))
            .cloned()
            .collect()
    }

    /// Returns [`Self::entries`].
    pub(super) fn perform(self, files: &Files) -> Result<Entries> {
        for (path, kind) in self.obsolete.iter().rev() {
            // Not `disk::remove`, which syncs after each entry.
            let flags = if *kind == Kind::File { AtFlags::empty() } else { AtFlags::REMOVEDIR };
            let parent = disk::open_parent(files, path).or_cannot("remove", path)?;
            rustix::fs::unlinkat(parent, path.file_name().unwrap_or_default(), flags)
                .or_cannot("remove", path)?;
        }
        for siblings in self.moves.chunk_by(|(a, _), (b, _)| a.parent() == b.parent()) {
            let (first, _) = &siblings[0];
            let parent = disk::open_parent(files, first).or_cannot("extract", first)?;
            for (path, node) in siblings {
                let name = path.file_name().unwrap_or_default();
                rustix::fs::renameat(&self.stage.directory, &node.name, &parent, name)
                    .or_cannot("extract", path)?;
            }
        }
        // Filling the new directories changed their times.
        for (path, node) in self.moves.iter().filter(|(_, node)| node.is_directory) {
            disk::open_parent(files, path)
                .and_then(|parent| node.set_time(&parent, path.file_name().unwrap_or_default()))
                .or_cannot("set the time of", path)?;
        }
        if !self.stage.owner.accepts(self.previous_owner) {
            for path in &self.inherited {
                self.hand_over(files, path).or_cannot("set the owner of", path)?;
            }
        }
        self.stage.sync().or_cannot("write to", &self.top)?;
        Ok(self.entries)
    }

    /// Gives an inherited directory to the new owner.
    fn hand_over(&self, files: &Files, path: &Path) -> io::Result<()> {
        let directory = disk::open(files, path, OFlags::DIRECTORY)?;
        // The previous owner may have renamed someone else's directory to this path.
        let expected = self.previous_owner.uid.unwrap_or(rustix::process::geteuid().as_raw());
        if directory.metadata()?.uid() != expected {
            return Ok(());
        }
        fchown(directory, self.stage.owner.uid, self.stage.owner.gid)
    }
}

/// Accepts a directory that a rename can reach, or a link to one, such as `lib` to `usr/lib`.
fn require_directory(files: &Files, old: &Entry, top: &Path) -> Result<()> {
    let target = files.target(&old.path)?;
    require_inside(old, &target, top)?;
    if !target.is_directory() {
        return Err(in_the_way(old, "a directory as in the archive"));
    }
    let device = |path| fs::metadata(files.on_disk(path)).map(|m| m.dev()).or_cannot("read", path);
    let mut below_top = target.path.ancestors().take_while(|path| *path != top);
    if device(&target.path)? != device(top)?
        || below_top.any(|path| disk::is_mount_point(files, path))
    {
        let path = old.path.display();
        return Err(Problem::new(format!(
            "`{path}` is not on the file system of `extract_parent`"
        ))
        .help("use one archive for each file system"));
    }
    Ok(())
}

fn require_inside(entry: &Entry, target: &Entry, top: &Path) -> Result<()> {
    if target.path.starts_with(top) {
        return Ok(());
    }
    Err(Problem::new(format!("`{}` leads out of `extract_parent`", entry.path.display()))
        .help("remove the link, or extract to another directory"))
}
