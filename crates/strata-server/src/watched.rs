//! The paths that a snapshot depends on.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_sources::History;

use crate::Checkout;
use crate::snapshot::Snapshot;

impl Snapshot {
    /// Lists the files and directories that the site reads, and the references of git.
    pub(crate) fn paths(&self) -> BTreeSet<PathBuf> {
        let mut paths = BTreeSet::new();
        // A link may lead out of the tree, for one file or for its directory.
        for file in &self.files {
            paths.extend(Path::new(file).ancestors().take(2).map(Path::to_owned));
        }
        paths.extend(self.history.iter().flat_map(references));
        // These add `hiera.yaml` and the code. Some may be gone, which costs only a needless watch.
        paths.extend(self.fleet.source_maps().iter().flat_map(|it| it.names()).map(PathBuf::from));
        paths.extend(self.checkout.directories_of_trees());
        paths
    }

    /// Returns this snapshot's history, if it is still that of the `next` checkout.
    pub(crate) fn history_after(
        &self,
        changed: &BTreeSet<PathBuf>,
        next: &Checkout,
    ) -> Option<History> {
        if next.repository != self.checkout.repository {
            return None;
        }
        let history = self.history.as_ref()?;
        for reference in references(history) {
            // A watcher reports paths without links.
            let reference = reference.canonicalize().ok()?;
            if changed.iter().any(|it| it.starts_with(&reference) || reference.starts_with(it)) {
                return None;
            }
        }
        Some(history.clone())
    }
}

/// Since version 2.45, git can keep its references in `reftable`, next to an unused `HEAD` and `refs`.
fn references(history: &History) -> Vec<PathBuf> {
    let tables = history.references.iter().map(|path| path.with_file_name("reftable"));
    let mut references = history.references.clone();
    references.extend(tables.filter(|table| table.exists()));
    references
}
