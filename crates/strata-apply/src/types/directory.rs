//! The `directory` type.

use std::path::{Path, PathBuf};

use super::path::{self, PathStep, SETGID};
use super::{Desired, Refresh, WholePath};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::memory::OtherOwners;
use crate::problem::{Problem, Result};
use crate::schema::directory::Directory;
use crate::schema::path::Absent;

impl Desired for Directory {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let target = host.files.target(&self.path)?;
        host.pending.require_known(&target.path)?;
        if let Some(absent) = &self.absent {
            if target.exists() && !target.is_directory() {
                let problem = host.files.entry(&self.path)?.is_not("a directory");
                return Err(problem.help("remove it with a `file` resource"));
            }
            return absent.check(host, None);
        }
        let Some(old) = target.attributes().filter(|_| target.is_directory()) else {
            return self.create(host);
        };
        let (entry, new) = (host.files.entry(&self.path)?, self.attributes(host, old)?);
        let change = path::check_attributes(host, &entry, &target, new)?;
        match &self.sweep {
            Some(sweep) if self.sweeps_at_once => sweep.add_to(host, change),
            Some(sweep) if sweep.purges && sweep.is_recursive => self.clear_the_way(host, change),
            _ => Ok(change),
        }
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if self
            .access
            .mode
            .is_some_and(|mode| [0o700, 0o070, 0o007].iter().any(|class| mode & class == 0))
        {
            host.declare_private(&self.path);
        }
        Ok(())
    }

    fn key(&self) -> Option<String> {
        self.subject()
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        let whole = WholePath::new(&self.path, super::Shape::Directory);
        self.absent.is_none().then_some(WholePath { access: Some(&self.access), ..whole })
    }

    fn properties(&self) -> Vec<String> {
        let mut names = self.whole_path().map_or_default(|whole| whole.properties());
        names.extend(self.sweep.iter().flat_map(Desired::properties));
        names
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}

impl Directory {
    fn create(&self, host: &mut Host) -> Result<Change> {
        let mut missing = path::missing_directories(host, &self.path)?;
        let mut change = Change::new(Outcome::Created);
        if let Some(((_, attributes), parents)) = missing.split_last_mut() {
            *attributes = self.attributes(host, *attributes)?;
            change.actions = path::attribute_actions(host, None, *attributes)?;
            let highest =
                parents.first().map(|(path, _)| format!("also creates {}", path.display()));
            change.actions.extend(highest);
            change.also = parents.iter().map(|(path, _)| path.display().to_string()).collect();
        }
        let steps = missing.into_iter().map(|(path, new)| PathStep::CreateDirectory(path, new));
        Ok(steps.fold(change, Change::step))
    }

    /// Removes the files where `source` has directories, and the reverse. `purge` would come too late.
    fn clear_the_way(&self, host: &mut Host, mut change: Change) -> Result<Change> {
        let directories = self.subdirectories().into_iter().map(|path| (path, FileKind::File));
        let files = self.files.keys().map(|path| (path.as_path(), FileKind::Directory));
        let top = host.files.entry(&self.path)?.path;
        for (path, obstacle) in directories.chain(files) {
            // Below an obstacle, there is nothing to find.
            let Ok(entry) = host.files.entry(path) else { continue };
            if entry.kind() == Some(&obstacle)
                && !is_needed_by_others(host, &entry)?
                && !spares(host, &entry.path, &top)?
            {
                let removal = Absent { path: path.to_owned(), force: true }.check(host, None)?;
                change.outcome = Outcome::Changed;
                change.actions.push(format!("removes {}", path.display()));
                change.steps.extend(removal.steps);
            }
        }
        Ok(change)
    }

    fn attributes(&self, host: &mut Host, base: Attributes) -> Result<Attributes> {
        let mut new = self.access.over(base, host)?;
        if let Some(mode) = self.access.mode {
            let search = (mode & 0o444) >> 2 | (mode & 0o222) >> 1;
            // A mode with special bits gives all of them (vector `file/directory-setgid`).
            let kept = if mode > 0o777 { 0 } else { base.mode & SETGID };
            new.mode = mode | search | kept;
        }
        Ok(new)
    }
}

fn is_needed_by_others(host: &Host, entry: &Entry) -> Result<bool> {
    if entry.is_directory() {
        for inner in host.files.list(&entry.path)? {
            if is_needed_by_others(host, &inner)? {
                return Ok(true);
            }
        }
    }
    Ok(host.is_managed_by_others(&entry.path))
}

/// Whether another project or manifest manages a resolved path below `top`, which a `purge` must then leave.
pub(super) fn spares(host: &mut Host, path: &Path, top: &Path) -> Result<bool> {
    let others = OtherOwners::of(host)?;
    let Some(owner) = others.owner_of(path, top) else { return Ok(false) };
    // That owner may have left the host, so its files must not stay in silence.
    let note = format!("`purge` spares the files of {owner}");
    if !host.notes.contains(&note) {
        host.note(note);
    }
    Ok(true)
}

/// Adds the removal of the unmanaged files and links in a resolved directory. The `purge` is that of `top`.
pub(crate) fn purge(
    host: &mut Host,
    directory: &Path,
    top: &Path,
    mut change: Change,
) -> Result<Change> {
    for entry in host.files.list(directory)? {
        if matches!(entry.kind(), Some(FileKind::File | FileKind::Link(_)))
            && !host.manages(&entry.path)
            && !spares(host, &entry.path, top)?
        {
            add_removal(host, &entry, &mut change)?;
        }
    }
    if change.steps.is_empty() {
        host.pending.require_no_opaque("add files to purge")?;
    }
    Ok(change)
}

/// Adds the removal of an unmanaged file, link or emptied directory.
pub(super) fn add_removal(host: &Host, entry: &Entry, change: &mut Change) -> Result<()> {
    if let Some(id) = &host.unlisted {
        let message = format!("cannot purge `{}`: {id} may manage it", entry.path.display());
        return Err(Problem::certain(message)
            .help("restore that resource's source, or remove the resource"));
    }
    host.files.require_writable(entry.parent())?;
    host.files.require_changeable(entry)?;
    change.outcome = Outcome::Changed;
    change.actions.push(format!("removes {}", entry.path.display()));
    change
        .steps
        .push(Box::new(PathStep::Remove { path: entry.path.clone(), with_contents: false }));
    Ok(())
}
