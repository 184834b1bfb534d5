//! Builds revisions from what git lists, and notes where they differ.
//!
//! All revisions are built together, one path at a time. The files of a commit come from the object
//! store. The exception is a file that git converts and finds unchanged: it is read from the disk, so it
//! has the same bytes in every revision, whether or not its filter is unlocked. A submodule is entered as
//! a repository of its own, with the commit that each revision records for it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::limits::MAX_FILE_BYTES;
use strata_files::path::PathExt as _;
use strata_files::{Changes, Files as _};

use super::line_endings::WorkingFile;
use super::objects::Objects;
use super::work_tree::{Conversion, Entry, Listing, Name, WorkTree};
use super::{Blob, Node, Revision, RevisionError, Version, canonical, git, work_tree};

/// A partial clone fetches the files with these extensions, or with none, in one request. It fetches
/// any other file only if that is read.
const PREFETCHED: [&str; 10] =
    ["yaml", "yml", "eyaml", "json", "conf", "hocon", "pp", "epp", "erb", "rb"];

/// The state of one repository in one revision.
enum State {
    Commit(String),
    Staged,
    Working,
    /// Before the first commit, or before a submodule was added.
    Empty,
}

struct Builder {
    revisions: Vec<Revision>,
    changes: Changes,
    /// The directories of the module path.
    modules: Vec<PathBuf>,
    /// The paths that differ unless an edit restored their content.
    edited: Vec<String>,
}

pub(super) fn build(
    root: &Path,
    versions: &[Version],
    module_path: &[String],
) -> Result<(Vec<Revision>, Changes), RevisionError> {
    let root = work_tree(root)?;
    let mut builder = Builder {
        revisions: Vec::new(),
        changes: Changes::default(),
        modules: module_path.iter().filter_map(|path| canonical(Path::new(path)).ok()).collect(),
        edited: Vec::new(),
    };
    builder.changes.root = text(&root);
    builder.changes.has_working_tree = versions.contains(&Version::Working);
    let mut states = Vec::new();
    for version in versions {
        builder.revisions.push(Revision::empty(&root)?);
        states.push(match version {
            Version::Commit(name) => git::commit(&root, name)?.map_or(State::Empty, State::Commit),
            Version::Staged => State::Staged,
            Version::Working => State::Working,
        });
    }
    builder.add_repository(&root, &states)?;
    Ok(builder.finish())
}

impl Builder {
    fn add_repository(&mut self, root: &Path, states: &[State]) -> Result<(), RevisionError> {
        let tree = WorkTree::read(root, &self.modules)?;
        let mut listings: Vec<Listing> = Vec::new();
        for state in states {
            listings.push(match state {
                State::Commit(id) => tree.commit(id)?,
                State::Staged => tree.staged()?,
                State::Working => tree.working(),
                State::Empty => Listing::new(),
            });
        }
        let names =
            Vec::from_iter(listings.iter().flat_map(Listing::keys).collect::<BTreeSet<_>>());
        let conversions = tree.conversions(&names)?;
        let objects = Arc::new(Objects::new(root));
        let mut stored = Vec::new();
        for name in names {
            let entries: Vec<Option<&Entry>> = listings.iter().map(|it| it.get(name)).collect();
            if entries.iter().any(|entry| matches!(entry, Some(Entry::Submodule(_)))) {
                self.add_submodule(&tree, name, &entries)?;
            } else {
                self.note_difference(&tree.path(name), &entries);
            }
            let conversion = conversions.get(name).copied();
            let differs = entries.iter().any(|entry| *entry != entries[0]);
            for ((revision, entry), state) in self.revisions.iter_mut().zip(entries).zip(states) {
                let prefers_disk = conversion.is_some() || matches!(state, State::Working);
                let path = tree.path(name);
                let is_checked_out = entry.is_some_and(|entry| tree.is_on_disk(name, entry));
                let blob = |id: &String| Blob {
                    objects: Arc::clone(&objects),
                    id: id.clone(),
                    is_converted: conversion.is_some(),
                    is_checked_out,
                };
                let node = match entry {
                    None | Some(Entry::Submodule(_)) => continue,
                    Some(Entry::Edited) => Node::OnDisk,
                    Some(Entry::File(..)) if prefers_disk && is_checked_out => Node::Unchanged,
                    Some(Entry::File(id, _)) => Node::File(blob(id)),
                    Some(Entry::Link(id)) => Node::Link(blob(id)),
                };
                if let Node::File(blob) | Node::Link(blob) = &node
                    && is_prefetched(&path)
                    // A sparse checkout can leave out far more than the site.
                    && (differs || path.starts_with(&revision.working_directory))
                {
                    stored.push(blob.id.clone());
                }
                if states.len() > 1
                    && conversion.is_none()
                    && matches!(node, Node::OnDisk | Node::Unchanged)
                {
                    let file = WorkingFile::new(
                        &objects,
                        tree.staged_id(name),
                        matches!(node, Node::OnDisk),
                    );
                    revision.working.insert(path.clone(), file);
                }
                revision.add(&path, node);
                if conversion == Some(Conversion::Secret) {
                    revision.secret.insert(path);
                }
            }
        }
        for revision in &mut self.revisions {
            revision.new_files.extend(tree.new.iter().map(|name| tree.path(name)));
        }
        for path in &tree.installed {
            self.add_to_all(path, || Node::OnDisk);
            self.changes.untracked.push(text(path));
        }
        self.changes.unignored.extend(tree.unignored.iter().map(|path| text(path)));
        let commits = states.iter().filter_map(|state| match state {
            State::Commit(id) => Some(id.as_str()),
            State::Staged => Some("--indexed-objects"),
            _ => None,
        });
        git::prefetch(root, &commits.collect::<Vec<_>>(), &stored)
    }

    fn add_submodule(
        &mut self,
        tree: &WorkTree,
        name: &Name,
        entries: &[Option<&Entry>],
    ) -> Result<(), RevisionError> {
        let path = tree.path(name);
        let is_checked_out = path.join(".git").exists();
        let is_unchanged =
            |entry: Option<&Entry>| entry.is_some_and(|it| tree.is_on_disk(name, it));
        if is_checked_out && entries.iter().copied().all(is_unchanged) {
            self.add_to_all(&path, || Node::UnchangedDirectory);
            return Ok(());
        }
        let mut states = Vec::new();
        let mut is_readable = is_checked_out;
        for entry in entries {
            states.push(match entry {
                Some(Entry::Submodule(id)) => {
                    is_readable = is_readable && git::has_commit(&path, id)?;
                    State::Commit(id.clone())
                }
                Some(Entry::Edited) => State::Working,
                _ => State::Empty,
            });
        }
        if is_readable {
            return self.add_repository(&path, &states);
        }
        self.add_to_all(&path, || Node::OnDisk);
        self.changes.absent.push(text(&path));
        if entries.iter().any(|entry| *entry != entries[0]) {
            self.changes.changed.push(text(&path));
        }
        Ok(())
    }

    fn add_to_all(&mut self, path: &Path, node: impl Fn() -> Node) {
        for revision in &mut self.revisions {
            revision.add(path, node());
        }
    }

    fn note_difference(&mut self, path: &Path, entries: &[Option<&Entry>]) {
        match entries {
            [Some(Entry::File(_, executable)), Some(Entry::Edited)]
                if is_executable(path).is_none_or(|it| it == *executable) =>
            {
                self.edited.push(text(path));
            }
            [old, new] if old != new => self.changes.changed.push(text(path)),
            _ => {}
        }
    }

    fn finish(mut self) -> (Vec<Revision>, Changes) {
        for path in self.edited {
            let contents =
                |side: usize| self.revisions[side].read(&path, MAX_FILE_BYTES).ok().flatten();
            let is_same = contents(0).zip(contents(1)).is_some_and(|(old, new)| *old == *new);
            if !is_same || Path::new(&path).is_symlink() {
                self.changes.changed.push(path);
            }
        }
        for revision in &self.revisions {
            let links = revision.nodes.iter().filter(|(_, node)| matches!(node, Node::Link(_)));
            let links = links.map(|(path, _)| text(path));
            self.changes.links.extend(links.map(|link| (link.clone(), revision.identity(&link))));
        }
        self.changes.links.sort_unstable();
        self.changes.links.dedup();
        // A link also changes if one on its way does.
        for pair in self.changes.links.windows(2).filter(|pair| pair[0].0 == pair[1].0) {
            self.changes.changed.push(pair[0].0.clone());
        }
        self.changes.changed.sort_unstable();
        self.changes.changed.dedup();
        (self.revisions, self.changes)
    }
}

/// Returns `None` on a system without modes.
fn is_executable(path: &Path) -> Option<bool> {
    let permissions = path.metadata().ok()?.permissions();
    #[cfg(unix)]
    return Some(std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o100 != 0);
    #[cfg(not(unix))]
    {
        let _ = permissions;
        None
    }
}

fn is_prefetched(path: &Path) -> bool {
    path.extension().is_none_or(|extension| PREFETCHED.iter().any(|known| extension == *known))
}

fn text(path: &Path) -> String {
    path.slashed().into_owned()
}
