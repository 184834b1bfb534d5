//! Lets a path change between file, link and directory, if what is there is Strata's own and unchanged.

use std::path::{Path, PathBuf};

use super::Memory;
use super::item::ItemKey;
use super::record::Record;
use crate::host::{FileKind, Host};
use crate::source::Resource;
use crate::types::{Desired, Shape};

impl Memory<'_> {
    /// Lists what must go before a resource can have its path. A directory comes after its contents.
    pub(crate) fn in_the_way_of(&self, resource: &Resource<'_>, host: &Host) -> Vec<PathBuf> {
        let mut paths = Vec::new();
        // A validator may refuse the new content, and the old one must then still be there.
        if let Some(record) = &self.record
            && let Some(whole) = resource.desired().and_then(Desired::whole_path)
            && whole.sets_content
            && !whole.is_validated
            && let Ok(entry) = host.files.entry(whole.path)
            && shape_of(entry.kind()).is_some_and(|shape| shape != whole.shape)
            && self.add_own(record, &entry.path, host, &mut paths)
        {
            return paths;
        }
        Vec::new()
    }

    /// Returns whether the path may go. The contents of a directory are leftovers, so only a prune takes those.
    fn add_own(&self, record: &Record, path: &Path, host: &Host, paths: &mut Vec<PathBuf>) -> bool {
        let Some(item) = record.items.get(&ItemKey::Path(path.to_owned())) else { return false };
        let Ok(entry) = host.files.entry(path) else { return false };
        if !item.is_created || !item.is_as_written(&entry, host).unwrap_or(false) {
            return false;
        }
        if entry.is_directory() {
            let Ok(contents) = host.files.list(path) else { return false };
            let may_prune = self.owner.prunes || self.owner.has_undone(item.since);
            for inner in contents {
                if !may_prune || !self.add_own(record, &inner.path, host, paths) {
                    return false;
                }
            }
        }
        paths.push(path.to_owned());
        true
    }
}

const fn shape_of(kind: Option<&FileKind>) -> Option<Shape> {
    match kind {
        Some(FileKind::File) => Some(Shape::File),
        Some(FileKind::Link(_)) => Some(Shape::Link),
        Some(FileKind::Directory) => Some(Shape::Directory),
        Some(FileKind::Special) | None => None,
    }
}
