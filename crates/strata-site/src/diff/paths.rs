//! [`DiffPaths`]: limits a diff to some paths into the values, such as `users.alice.shell`, if the user asks for those.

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

    /// Whether there are no paths, so that whole values are compared.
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
            // One path may lie inside another, so drop the edits that are already known.
            let mut more = compare_at(key, steps, states);
            more.retain(|edit| !edits.contains(edit));
            edits.extend(more);
        }
        edits
    }

    /// Whether an edit of a Terraform block may be at, above or below one of the paths.
    ///
    /// It compares only names, since a path may omit the position of a nested block: `disk.size` matches `disk.0.size`.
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
