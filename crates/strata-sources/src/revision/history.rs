//! The commits of a work tree, and of some lines in it.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use super::{RevisionError, git, work_tree};

/// The recent past of a work tree.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The current branch, unless `HEAD` is detached.
    pub branch: Option<String>,
    /// The latest commits, newest first.
    pub commits: Vec<Commit>,
    /// The files and directories that change when a branch or `HEAD` moves.
    pub references: Vec<PathBuf>,
}

/// One commit of a [`History`].
#[derive(Clone, Debug)]
pub struct Commit {
    /// The abbreviated id.
    pub id: String,
    /// The first line of the message.
    pub subject: String,
    /// The author's name.
    pub author: String,
    /// The day on which the author made it, as `YYYY-MM-DD`.
    pub date: String,
    /// It is false for the first commit, and for the oldest ones of a shallow clone.
    pub has_parent: bool,
}

/// The last changes of some lines.
#[derive(Clone, Debug, Default)]
pub struct Blame {
    /// Whether this repository has the file. If not, nothing else is known.
    pub is_tracked: bool,
    /// Whether some line differs from the last commit.
    pub has_uncommitted: bool,
    /// Whether the clone lacks old commits. A commit without a parent then stands for those too.
    pub is_shallow: bool,
    /// The commits that last changed one of the lines, newest first.
    pub commits: Vec<Commit>,
}

impl History {
    /// Reads up to `count` commits of the work tree whose top directory is `root`.
    pub fn read(root: &Path, count: usize) -> Result<Self, RevisionError> {
        let root = work_tree(root)?;
        let (branch, references) = git::head(&root)?;
        let has_commits = git::commit(&root, "HEAD")?.is_some();
        let commits = if has_commits { git::log(&root, count)? } else { Vec::new() };
        Ok(Self { branch, commits, references })
    }
}

impl Blame {
    /// Asks about the lines of a file on the disk, counted from 1. `root` is as for [`History::read`].
    pub fn read(
        root: &Path,
        file: &Path,
        lines: &[RangeInclusive<usize>],
    ) -> Result<Self, RevisionError> {
        let root = work_tree(root)?;
        let file = super::canonical(file)?;
        match file.strip_prefix(&root) {
            Ok(inside) if git::commit(&root, "HEAD")?.is_some() => git::blame(&root, inside, lines),
            _ => Ok(Self::default()),
        }
    }
}
