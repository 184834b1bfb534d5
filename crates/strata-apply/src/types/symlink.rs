//! The `symlink` type.

use std::path::PathBuf;

use super::path::{self, PathStep};
use super::{Desired, Refresh, WholePath};
use crate::Outcome;
use crate::change::Change;
use crate::host::{FileKind, Host};
use crate::problem::Result;
use crate::schema::path::{Absent, Symlink};
use crate::types::declared_edits::{self, Edit};

impl Desired for Symlink {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        host.pending.require_known(&entry.path)?;
        let old = match entry.kind() {
            None => None,
            Some(FileKind::Link(old)) => Some(old.as_os_str()),
            Some(FileKind::File) if self.replaces_file && self.target.is_some() => None,
            Some(FileKind::File) if self.target.is_some() => {
                return Err(entry.is_not("a symbolic link").help("set `force` to replace it"));
            }
            Some(_) => return Err(path::in_the_way(&entry, "a symbolic link")),
        };
        let Some(target) = &self.target else {
            return Absent { path: self.path.clone(), force: false }.check(host, None);
        };
        let change = match old {
            Some(old) if old == target.as_str() => return Ok(Change::none()),
            Some(old) => Change::new(Outcome::Changed)
                .action(format!("target {} -> {target}", old.display())),
            None if entry.exists() => {
                Change::new(Outcome::Changed).action(format!("replaces the file, target {target}"))
            }
            None => Change::new(Outcome::Created).action(format!("target {target}")),
        };
        path::require_parent(host, &entry)?;
        Ok(change.step(PathStep::Link { path: entry.path, target: target.into() }))
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        declared_edits::declare(host, &self.path, Edit::Whole);
        Ok(())
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        self.target.is_some().then(|| WholePath::new(&self.path, super::Shape::Link))
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}
