//! Compares git revisions.

use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_files::Files;
use strata_hiera::LookupKey;
use strata_site::Fleet;
use strata_site::diff::Diff;
use strata_sources::{Revision, RevisionError};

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
        let old = self.at(from)?;
        let new = to.map(|name| self.at(name)).transpose()?;
        let mut diff = old.1.diff(new.as_ref().map_or(&self.fleet, |new| &new.1), |_| true);
        let mut revisions = [&old].into_iter().chain(&new);
        if let Some(failure) = revisions.find_map(|(revision, _)| revision.failure()) {
            return Err(problem(failure));
        }
        diff.hide(|key| self.fleet.is_secret(&LookupKey::root_only(key)));
        Ok(diff)
    }

    fn at(&self, name: &str) -> Result<(Arc<Revision>, Fleet), Problem> {
        let modules = self.fleet.trees().flat_map(|tree| tree.layout().module_path.clone());
        let revision = match &self.checkout.repository {
            Some(root) => Revision::open(root, name, &modules.collect::<Vec<_>>()),
            None => Err(RevisionError::NoRepository(".".into())),
        };
        let revision = Arc::new(revision.map_err(|error| problem(&error))?);
        let fleet = self.checkout.fleet(&(Arc::clone(&revision) as Arc<dyn Files>))?;
        Ok((revision, fleet))
    }
}

fn problem(error: &RevisionError) -> Problem {
    Diagnostic::error("site-revision", error.message()).hint(error.help()).into()
}
