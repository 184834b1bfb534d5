//! Finds the files whose content an undone release has replaced, and that the restored one declares only in part.
//!
//! Suppose that release 1 has an `ini_setting`, and release 2 a `file` for all of its path. After a rollback the path
//! is no leftover, but nothing else would bring back its other lines. The original must come before the edit.

use std::collections::HashSet;

use super::declared::{Declared, Resolver};
use super::{Doomed, Leftover, Memory, Undo};
use crate::host::Host;
use crate::original::Original;
use crate::problem::Result;

impl Memory<'_> {
    /// Lists the undos that come before all resources.
    pub(crate) fn overwritten_files(&self, host: &Host) -> Result<Vec<Doomed>> {
        let mut overwritten = Vec::new();
        let Some(record) = self.record.as_ref().filter(|_| !self.owner.undone.is_empty()) else {
            return Ok(overwritten);
        };
        let declared = Declared::new(self.list, host)?;
        let mut resolver = Resolver::default();
        let mut decided = HashSet::new();
        for desired in self.list.iter().filter_map(|resource| resource.desired()) {
            if desired.whole_path().is_some_and(|whole| whole.sets_content)
                || desired.replaces_files()
                || !desired.claims().removes.is_empty()
            {
                decided.extend(desired.paths().iter().map(|path| resolver.resolve(path, host)));
            }
        }
        for (key, item) in &record.items {
            let Some(path) = key.path() else { continue };
            let Some(start) = item.snapshots.first_undone(self.owner) else { continue };
            if item.is_implied || !declared.has_exactly(key) || decided.contains(path) {
                continue;
            }
            let originals = item.snapshots.back_to(start);
            if originals.iter().any(Original::has_content) {
                let leftover = Leftover::of(&item.resource, item.subject(key));
                overwritten.push(Doomed {
                    key: key.clone(),
                    undo: Undo::Restore { originals, refresh: None, snapshots: start },
                    leftover: Leftover { undone: true, ..leftover },
                    author: item.author_of_undo(self.owner),
                    needs: Vec::new(),
                });
            }
        }
        Ok(overwritten)
    }
}
