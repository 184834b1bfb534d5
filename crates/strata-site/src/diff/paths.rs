//! [`DiffPaths`]: limits a diff to the values at some paths.

use strata_files::OldAndNew;
use strata_value::written_path::{WrittenPath, WrittenStep};

use super::Edit;
use super::compare::{compare, compare_at};
use crate::model::State;

/// The paths that a diff compares inside its keys. Without any, it compares whole values.
///
/// The caller still selects the keys themselves.
#[derive(Clone, Copy, Debug, Default)]
pub struct DiffPaths<'p>(&'p [WrittenPath]);

impl<'p> DiffPaths<'p> {
    /// Each path must lead to [one value](WrittenPath::to_one_value).
    pub const fn new(paths: &'p [WrittenPath]) -> Self {
        Self(paths)
    }

    /// Whether it leaves nothing out.
    pub const fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// Lists the steps into a key for each path that starts with it. Returns `None` if all of the key is wanted.
    pub(crate) fn inside(self, key: &str) -> Option<Vec<&'p [WrittenStep]>> {
        let all: Vec<_> = self.0.iter().filter_map(|path| path.below(key)).collect();
        let is_whole = all.is_empty() || all.iter().any(|steps| steps.is_empty());
        if is_whole { None } else { Some(all) }
    }

    /// Returns the edits at the paths, between two results of a key. Their secrets must be marked.
    pub fn edits(self, key: &str, states: OldAndNew<&State>) -> Vec<Edit> {
        let Some(all) = self.inside(key) else { return compare(key, states) };
        let mut edits = Vec::new();
        for steps in all {
            // One path may lie inside another.
            let mut more = compare_at(key, steps, states);
            more.retain(|edit| !edits.contains(edit));
            edits.extend(more);
        }
        edits
    }

    /// Whether an edit may concern a path, as far as the keys on the way tell.
    ///
    /// This is for the blocks of Terraform, whose paths leave out the position of a single nested block.
    pub fn may_include(self, edit: &Edit) -> bool {
        let Some(all) = self.inside(&edit.key) else { return true };
        let is_name = |text: &&str| text.parse::<usize>().is_err();
        let steps = edit.steps();
        all.into_iter().any(|wanted| {
            let wanted = wanted.iter().filter_map(WrittenStep::key).filter(is_name);
            let edited = steps.iter().map(|step| step.trim_matches(['\'', '"'])).filter(is_name);
            wanted.zip(edited).all(|(wanted, edited)| wanted == edited)
        })
    }
}
