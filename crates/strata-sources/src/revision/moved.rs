//! Shows an old revision as if a directory had moved already.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_files::limits::MAX_FILE_BYTES;
use strata_files::path::PathExt as _;
use strata_files::{Changes, Files as _};

use super::{Blob, Node, Revision};

impl Revision {
    /// Copies the tracked files below `from` to `to`, and leaves in `changes` only what then differs from `new`.
    ///
    /// The paths are absolute, and have no links. Call this before the first read.
    pub fn follow_move(&mut self, from: &Path, to: &Path, new: &Self, changes: &mut Changes) {
        let mut copies: Vec<(PathBuf, PathBuf, Node)> = Vec::new();
        for (path, node) in &self.nodes {
            let Ok(inside) = path.strip_prefix(from) else { continue };
            let copy = match node {
                Node::File(blob) => Node::File(Blob { is_checked_out: false, ..blob.clone() }),
                Node::Link(blob) => Node::Link(blob.clone()),
                Node::Unchanged => Node::LeftBehind(path.clone()),
                _ => continue,
            };
            copies.push((path.clone(), to.join(inside), copy));
        }
        let mut moves = Vec::new();
        for (source, target, copy) in copies {
            if self.secret.contains(&source) {
                self.secret.insert(target.clone());
            }
            match self.nodes.get_mut(&target) {
                Some(Node::Directory(_)) => continue,
                Some(replaced) => *replaced = copy,
                None => self.add(&target, copy),
            }
            moves.push((source.slashed().into_owned(), target.slashed().into_owned()));
        }

        let mut differing = BTreeSet::from_iter(std::mem::take(&mut changes.changed));
        for (source, _) in &moves {
            if !new.exists(source) {
                differing.remove(source);
            }
        }
        for (_, target) in moves {
            let [before, after] = [&*self, new].map(|side| side.read(&target, MAX_FILE_BYTES));
            if matches!((before, after), (Ok(Some(before)), Ok(Some(after))) if *before == *after) {
                differing.remove(&target);
            } else {
                differing.insert(target);
            }
        }
        changes.changed.extend(differing);
    }
}
