//! Compares git revisions.

use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_files::Files;
use strata_hiera::LookupKey;
use strata_site::diff::Diff;
use strata_sources::{Revision, RevisionError, Version};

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
        self.comparisons
            .poll((from.clone(), to.clone()), move || site.diff(&from, to.as_deref()).map(Arc::new))
            .unwrap_or_else(|| Err(Problem::pending("Strata is comparing the revisions")))
    }

    fn diff(&self, from: &str, to: Option<&str>) -> Result<Diff, Problem> {
        let commit = |name: &str| Version::Commit(name.to_owned());
        let versions = [commit(from), to.map_or(Version::Working, commit)];
        let modules = self.fleet.trees().flat_map(|tree| tree.layout().module_path.clone());
        let compared = match &self.checkout.repository {
            Some(root) => Revision::compare(root, &versions, &modules.collect::<Vec<_>>()),
            None => Err(RevisionError::NoRepository(".".into())),
        };
        let (revisions, changes) = compared.map_err(|error| problem(&error))?;
        let revisions = revisions.map(Arc::new);
        let fleet =
            |at: usize| self.checkout.fleet(&(Arc::clone(&revisions[at]) as Arc<dyn Files>));
        let mut diff = fleet(0)?.diff_revisions(&fleet(1)?, &changes, |_| true);
        if let Some(failure) = revisions.iter().find_map(|revision| revision.failure()) {
            return Err(problem(failure));
        }
        diff.hide(|key| self.fleet.is_secret(&LookupKey::root_only(key)));
        Ok(diff)
    }
}

fn problem(error: &RevisionError) -> Problem {
    Diagnostic::error("site-revision", error.message()).hint(error.help()).into()
}
