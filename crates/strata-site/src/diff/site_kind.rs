//! Turns the properties of a kind of site into the choices that a diff's output needs.
//!
//! The other files of a diff use these results, and do not ask [`About`] which kind they have.

use super::Diff;
use super::layout::{Compared, LayoutOptions};
use crate::model::About;

impl LayoutOptions<'_> {
    /// Like [`Self::new`], for a diff of a kind of site.
    pub fn of_kind(about: &About) -> Self {
        let compared = if about.has_plans { Compared::Stacks } else { Compared::Sites };
        Self { shows_facts: about.has_facts, ..Self::new(compared) }
    }
}

impl Diff {
    /// Returns the help of the note about the changed files that [no host reads](super::UnreadFiles::by_hosts).
    pub(super) const fn help_for_unread(&self) -> &'static str {
        if self.about.has_facts {
            "check the file names against the hierarchy or the code, and that the facts cover all hosts"
        } else {
            "check the file names; if Strata has missed a file that uses them, list that in `strata.toml`"
        }
    }
}
