//! Released functions that newer ones have replaced.

use strata_diagnostics::Diagnostics;

use crate::revisions::publish;
use crate::{Comparison, Settings, Workspace};

#[doc(hidden)]
impl Comparison {
    #[deprecated(
        note = "use `prepare_for_publishing` on the result of `Workspace::diff_revisions`"
    )]
    pub fn hide_for_publishing(&mut self, settings: &Settings) {
        publish(&mut self.diff, [&*self.fleets[0], &*self.fleets[1]], settings);
    }
}

#[doc(hidden)]
impl Workspace {
    #[deprecated(note = "use `diff_revisions`")]
    pub fn compare_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Comparison, Diagnostics> {
        self.revisions(arguments, is_staged, Some(is_wanted))
    }

    #[deprecated(note = "use `diff_revisions`")]
    pub fn compare_catalogs_of_revisions(
        &self,
        arguments: &[String],
        is_staged: bool,
    ) -> Result<Comparison, Diagnostics> {
        self.revisions(arguments, is_staged, None)
    }

    #[deprecated(note = "use `diff_between`")]
    pub fn compare_between(
        &self,
        names: [&str; 2],
        is_wanted: &dyn Fn(&str) -> bool,
    ) -> Result<Comparison, Diagnostics> {
        self.between(names, Some(is_wanted))
    }

    #[deprecated(note = "use `diff_between`")]
    pub fn compare_catalogs_between(&self, names: [&str; 2]) -> Result<Comparison, Diagnostics> {
        self.between(names, None)
    }
}
