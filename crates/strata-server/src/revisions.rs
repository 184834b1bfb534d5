//! Compares git revisions.

use std::sync::Arc;

use strata_site::diff::Diff;

use crate::problem::Problem;
use crate::snapshot::Snapshot;

impl Snapshot {
    /// Without `to`, the new side is the working tree. The result may be [pending](Problem::pending).
    pub(crate) fn compare(
        self: &Arc<Self>,
        from: &str,
        to: Option<&str>,
    ) -> Result<Arc<Diff>, Problem> {
        let (site, from, to) = (Arc::clone(self), from.to_owned(), to.map(str::to_owned));
        let question = (from.clone(), to.clone());
        let work = move || Ok(Arc::new(site.checkout.compare(&from, to.as_deref())?));
        let pending = || Err(Problem::pending("Strata is comparing the revisions"));
        self.comparisons.poll(question, work).unwrap_or_else(pending)
    }
}
