//! The resources that a scaffold expands to.

use std::path::{Path, PathBuf};

use strata_diagnostics::Span;
use strata_value::{Key, Map, Value};

use crate::change::Change;
use crate::host::{Entry, Host, disk};
use crate::problem::{Problem, ProblemKind, Result};
use crate::properties::{Dialect, Properties};
use crate::schema;
use crate::schema::claims::Declared;
use crate::schema::path::Absent;
use crate::types::{Desired, Refresh, directory};

/// Returns a file or directory, as if a manifest had declared it.
pub(super) fn declare(
    ty: &str,
    path: &Path,
    properties: impl IntoIterator<Item = (&'static str, Value)>,
) -> Result<Box<dyn Desired>> {
    let name = ("name", Value::text(&path.to_string_lossy()));
    let map: Map =
        properties.into_iter().chain([name]).map(|(name, value)| (Key::new(name), value)).collect();
    let mut p = Properties::new(ty, "", &map, Span::NONE, Dialect::Manifest);
    let desired = schema::reader(ty).map(|read| read(&mut p)).filter(|_| p.finish().is_empty());
    desired.ok_or_else(|| Problem::certain(format!("`{}` is not a valid {ty}", path.display())))
}

/// Removes unmanaged files at every depth, but no directories (vector `scaffold/purge`).
pub(super) struct Purge(pub(super) PathBuf);

impl Declared for Purge {}

impl Desired for Purge {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let top = host.files.entry(&self.0)?;
        if !top.is_directory() {
            return Err(top.is_not("a directory").help("`purge` does not follow links"));
        }
        let (mut change, mut open) = (Ok(Change::none()), vec![top.path.clone()]);
        while let Some(path) = open.pop() {
            let below = host
                .files
                .list(&path)?
                .into_iter()
                .filter(Entry::is_directory)
                .map(|entry| entry.path);
            open.extend(below.filter(|path| !disk::is_mount_point(&host.files, path)));
            // A directory with nothing to remove yet must not hide the removals in later ones.
            let so_far = change.or_else(|problem: Problem| match problem.kind {
                ProblemKind::Unknown => Ok(Change::none()),
                _ => Err(problem),
            });
            change = directory::purge(host, &path, &top.path, so_far?);
        }
        change
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.0.clone()]
    }
}

/// Removes a directory if it is empty.
pub(super) struct Prune(pub(super) PathBuf);

impl Declared for Prune {}

impl Desired for Prune {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.0)?;
        if !entry.is_directory()
            || disk::is_mount_point(&host.files, &entry.path)
            || !host.files.list(&entry.path)?.is_empty()
        {
            return Ok(Change::none());
        }
        Absent { path: entry.path, force: false }.check(host, None)
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.0.clone()]
    }
}
