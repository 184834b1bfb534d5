//! The diffs of `strata diff`, kept for the pages that show them.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::Report;
use strata_files::OldAndNew;
use strata_repository::{DiffRequest, SiteDiff, revision_error};
use strata_site::secrets::Audience;
use strata_site::{AnyFleet, HostId};
use strata_sources::RevisionError;
use strata_workspace::Sites;
use strata_workspace::diff::Keys;

use crate::background::Background;
use crate::problem::Problem;
use crate::sites::{Edition, id_of};
use crate::snapshot::{Snapshot, host_names};

/// Only one comparison of revisions is computed at a time. The others wait.
static IS_COMPARING: AtomicBool = AtomicBool::new(false);

/// The results for all sites of a repository, by their revisions.
pub(crate) struct Reviews(Background<Vec<String>, Arc<Review>>);

/// One result for each site of the repository.
pub(crate) struct Review(Vec<Result<Arc<SiteDiff>, Problem>>);

impl Reviews {
    pub(crate) const fn new() -> Self {
        Self(Background::new(&IS_COMPARING))
    }
}

impl Edition {
    /// Compares git revisions for all sites. Without `to`, the new side is the working tree.
    pub(crate) fn review(&self, from: &str, to: Option<&str>) -> Result<Arc<Review>, Problem> {
        if self.site.checkout.repository.is_none() {
            return Err(revision_error(&RevisionError::NoRepository(".".into())).into());
        }
        let revisions: Vec<_> = [from].into_iter().chain(to).map(str::to_owned).collect();
        // The work must not keep the state alive that has its result, or a change could not stop it.
        let repository = Arc::downgrade(&self.repository);
        let fleets: Vec<_> =
            self.states.iter().map(|state| Arc::clone(&state.site.fleet)).collect();
        let own = revisions.clone();
        let work = move || {
            let sites = repository.upgrade().ok_or_else(Problem::busy)?.sites.apart();
            Ok(Arc::new(Review::new(&sites, &fleets, &own)))
        };
        self.repository.reviews.0.poll(revisions, "Strata is comparing the revisions", work)
    }
}

impl Review {
    pub(crate) fn of(&self, edition: &Edition) -> Result<Arc<SiteDiff>, Problem> {
        self.0[edition.position].clone()
    }

    /// `fleets` has the current one of each site.
    fn new(sites: &Sites, fleets: &[Arc<dyn AnyFleet>], revisions: &[String]) -> Self {
        let request = DiffRequest { revisions, ..DiffRequest::new(Audience::Published) };
        let mut review = sites.diff(request, Keys::default(), &|_, _, compare| compare());

        let mut results = Vec::new();
        for (served, fleet) in sites.selected.iter().zip(fleets) {
            if let Some(at) = review.diffs.iter().position(|(site, _)| id_of(site) == id_of(served))
            {
                let (_, mut result) = review.diffs.swap_remove(at);
                // An earlier revision may have in plain text what is a secret today.
                fleet.hide_secrets_in(&mut result.diff);
                // The pages need only the names, and the fleets are large.
                if let Some(fleets) = result.fleets.take() {
                    result.names = host_names(fleets.new.hosts());
                }
                result.warnings.clear();
                results.push(Ok(Arc::new(result)));
                continue;
            }
            // The failure of the first site may have ended the review.
            let own_failure = review.failures.iter().find(|(site, _)| id_of(site) == id_of(served));
            results.push(Err(match own_failure.or(review.failures.first()) {
                Some((site, errors)) => Report::new(errors.clone(), site.sources()).into(),
                None => Problem::untouched(),
            }));
        }
        Self(results)
    }
}

impl Snapshot {
    /// Compares two hosts, as `--between` does.
    pub(crate) fn compare_hosts(&self, hosts: OldAndNew<HostId>) -> Result<SiteDiff, Problem> {
        let site = self.checkout.site.apart();
        let pair = hosts.map(|host| self.checkout.hosts[host as usize].clone()).into_array().into();
        let request = DiffRequest {
            between: Some(hosts.map(|host| self.name(host))),
            pair: Some(&pair),
            ..DiffRequest::new(Audience::Published)
        };
        let result = site.diff(&request).map_err(|errors| Report::new(errors, site.sources()))?;
        // Its fleet has a copy of all data, and a page can take the facts from the snapshot.
        Ok(SiteDiff { fleets: None, warnings: Vec::new(), ..result })
    }
}
