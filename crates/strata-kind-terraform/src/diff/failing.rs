//! Decides whether a change can reach a stack that loads on neither side.
//!
//! The error may be Strata's alone, as with a default of `get_env` that the real job never takes. So the stack is in
//! doubt if a changed file may be one of its inputs. To find these, a unit is evaluated again with an unknown value
//! for each error. That shows its includes, its files and its module.

use std::path::Path;

use strata_site::diff::is_document;

use super::both_ok;
use super::outcome::StackOutcome;
use super::pair::StackPair;
use super::paths::has_extension;
use super::plan::LoadRecipe;

impl StackPair<'_> {
    /// Returns the outcome of a stack that loads on neither side, or `None` if it reads a changed file.
    pub(super) fn outcome_if_unreached(&self) -> Option<StackOutcome> {
        let stack = self.stacks.new?;
        if self.stacks.old != Some(stack) {
            return None;
        }
        let recipes = || {
            self.context.checkouts.as_ref().map(|checkout| {
                let open = checkout.open_despite_errors(stack);
                Some(open.map(|open| LoadRecipe::of_open_stack(open, checkout)))
            })
        };
        let Ok(sides) = both_ok(self.evaluate(recipes)) else {
            // A file does not parse, so it may name any changed file. Only a change to documents or comments is sure to miss the stack.
            return self.changes_only_prose().then(StackOutcome::default);
        };
        let outcome = self.compare_sides(&sides);
        let is_reached = outcome.needs_plan() || outcome.verdicts.has_compared_a_file();
        if is_reached { None } else { Some(outcome) }
    }

    /// Whether only documents and comments change.
    fn changes_only_prose(&self) -> bool {
        self.context.revisions.changes.changed.iter().all(|changed| {
            let path = Path::new(changed);
            let is_prose = is_document(path) || has_extension(path, &["md"]);
            is_prose || self.context.differs_only_in_comments(changed)
        })
    }
}
