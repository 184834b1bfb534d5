//! Moves the entries of a stage into `extract_parent`.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::{fs, mem};

use super::stage::{Node, Stage};
use crate::host::{Entry, Files, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::types::path::in_the_way;

pub(super) struct Merge {
    stage: Stage,
    top: PathBuf,
    /// Resolved paths. A directory comes before its contents, and existing ones are left out.
    moves: Vec<(PathBuf, Node)>,
}

impl Merge {
    /// Finds a place below the resolved directory `top` for each entry, and changes nothing.
    pub(super) fn check(
        files: &Files,
        mut stage: Stage,
        top: &Path,
        creates: Option<&Path>,
    ) -> Result<Self> {
        // Links on the host can give two names the same place.
        let mut moves = BTreeMap::new();
        for (name, node) in mem::take(&mut stage.tree) {
            let old = files.entry(&top.join(name))?;
            if node.is_directory && (old.exists() || old.path == top) {
                require_directory(files, &old, top)?;
            } else if old.is_directory() || old.path == top {
                return Err(in_the_way(&old, "a file or link as in the archive"));
            } else {
                // The directories above passed this check, but they may have changed since.
                require_inside(&old, &old, top)?;
                moves.insert(old.path, node);
            }
        }
        let mut moves: Vec<_> = moves.into_iter().collect();
        if let Some(creates) = creates {
            let last = files.entry(creates)?.path;
            moves.sort_by_cached_key(|(path, _)| path.starts_with(&last));
        }
        Ok(Self { stage, top: top.to_owned(), moves })
    }

    pub(super) fn perform(self, files: &Files) -> Result<()> {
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
        self.stage.sync().or_cannot("write to", &self.top)
    }
}

/// Accepts a directory that a rename can reach, or a link to one, such as `lib` to `usr/lib`.
fn require_directory(files: &Files, old: &Entry, top: &Path) -> Result<()> {
    if old.path == top {
        return Ok(());
    }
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
