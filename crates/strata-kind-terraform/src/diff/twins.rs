//! Tells the files of one environment from those of another, for a unit whose own file is missing.
//!
//! Suppose that all units read `../../${get_env("STAGE")}.tfvars`, and that git has `live.tfvars` but no
//! `sandbox.tfvars`. The guess then has no value for `sandbox/dns`, and any such file fits its path. But `live/dns` is
//! its *twin*: the same unit in a directory that is named after a value of `STAGE`. Twins hardly share such a file,
//! so `live.tfvars` is taken to be for `live/dns` alone. A unit without a twin, such as `shared/iam`, may read it.

use strata_files::OldAndNew;
use strata_files::path::below;

use super::pair::StackPair;
use super::side::{EvaluatedSide, all_units};

impl StackPair<'_> {
    /// Whether a changed file is meant for a twin: this unit has no exact path to the file, and the twin reads it.
    pub(super) fn is_file_of_twin(&self, absolute: &str, sides: &OldAndNew<EvaluatedSide>) -> bool {
        let Some(stack) = self.stacks.new else { return false };
        let top = &self.context.revisions.changes.root;
        for mention in all_units(sides).flat_map(|unit| &unit.unseen) {
            if mention.is_exact() && mention.covers(absolute, top) {
                return false;
            }
        }
        let from_top = below(top, absolute).unwrap_or_default();
        for twin in &self.context.found.new.stacks {
            let mut variables = twin.environment.iter();
            let is_twin_for_file = variables.any(|(name, value)| {
                !stack.environment.contains_key(name)
                    && from_top.contains(value)
                    && is_twin_in(value, &twin.directory, &stack.directory)
            });
            if is_twin_for_file
                && let Ok(open) = self.context.checkouts.new.open(twin)
                && let Some(unit) = &open.unit
                && (unit.looked_at.contains(absolute) || unit.loaded.contains(absolute))
            {
                return true;
            }
        }
        false
    }
}

/// Whether two directories differ in just one name, and that name is `value` in the `twin`.
///
/// A directory such as `live-backup` may well use the file of `live`, so it has no twin there.
fn is_twin_in(value: &str, twin: &str, own: &str) -> bool {
    if own.contains(value) || own.split('/').count() != twin.split('/').count() {
        return false;
    }
    let mut differences = twin.split('/').zip(own.split('/')).filter(|(theirs, own)| theirs != own);
    matches!((differences.next(), differences.next()), (Some((theirs, _)), None) if theirs == value)
}
