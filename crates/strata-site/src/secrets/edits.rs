//! Compares two values for a caller outside of this crate, such as a diff of Terraform.
//!
//! Such a caller marks only its declared secrets. So this first marks the secrets by content.

use strata_diagnostics::SourceMap;
use strata_files::OldAndNew;

use super::content;
use crate::diff::{Change, DiffPaths, Edit};
use crate::model::State;

impl Change {
    /// Like [`Edit::between`], with the locations of the values in the old and the new sources.
    pub fn between(
        key: &str,
        OldAndNew { old, new }: OldAndNew<&State>,
        sources: OldAndNew<&SourceMap>,
    ) -> Vec<Self> {
        Self::located(Edit::between(key, old, new), sources)
    }
}

impl Edit {
    /// Returns the edits between two results of a key. Their secrets must be marked.
    pub fn between(key: &str, old: &State, new: &State) -> Vec<Self> {
        Self::between_at(key, DiffPaths::default(), old, new)
    }

    /// Like [`Self::between`], for some paths into the values.
    pub fn between_at(key: &str, paths: DiffPaths<'_>, old: &State, new: &State) -> Vec<Self> {
        if old == new {
            return Vec::new();
        }
        paths.edits(key, OldAndNew { old: &old.map(content::mark), new: &new.map(content::mark) })
    }
}
