//! The hosts that `strata fetch` has brought. They count if the site has no facts of its own.

use std::path::PathBuf;
use std::sync::PoisonError;
use std::time::{Duration, SystemTime};

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_facts::Classification;
use strata_fetch::hosts::Request;
use strata_fetch::{CachedHost, CachedHosts};
use strata_hiera::Facts;
use strata_repository::hosts::{classifier, with_clientcert};
use strata_site::parallel;

use crate::Builder;
use crate::repository::PuppetSite;
use crate::repository::settings::HieraSettings;

/// If the last fetch is older than this, commands print a note.
const FRESH: Duration = Duration::from_hours(24);

impl PuppetSite<'_> {
    /// Says what `strata fetch hosts` must bring for this site. It reads all data and all code.
    pub fn hosts_request(&self) -> Result<Request, Diagnostics> {
        let mut request = Request::default();
        let settings = HieraSettings::of(&self.settings);
        request.filter = settings.host_filter;
        request.variables.extend(settings.more_facts);
        request.wants_all_facts = request.variables.remove("*");
        let mut environments: Vec<_> =
            self.kind().environments(self).into_iter().map(Some).collect();
        if !self.setup.has_several_trees() {
            environments = vec![None];
        }
        for name in environments {
            let tree = self.version.tree(self.setup, name.as_deref())?;
            request.variables.extend(Builder::default().site(tree, &[]).variables_in_use());
        }
        Ok(request)
    }

    /// Returns the file of the fetched hosts, if they are the ones in use.
    pub(crate) fn fetched_hosts_path(&self) -> Option<PathBuf> {
        if self.options.facts.is_some() {
            return None;
        }
        let path = self.setup.cache()?.hosts_path(&self.home().ok()?);
        (path.exists() && !self.facts_path().is_ok_and(|facts| facts.is_dir())).then_some(path)
    }

    /// Returns when the hosts in use were fetched.
    pub fn time_of_fetch(&self) -> Option<SystemTime> {
        self.fetched_hosts_path()?;
        *self.state.fetched.lock().ok()?
    }

    pub(super) fn fetched_hosts(
        &self,
        notes: &mut Diagnostics,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let Some(cached) = self.cached_hosts(notes)? else { return Ok(None) };
        let positions: Vec<_> = (0..cached.count()).collect();
        let batches: Vec<_> = positions.chunks(512).collect();
        let read = |batch: &&[usize]| batch.iter().map(|at| host(&cached, *at)).collect::<Vec<_>>();
        parallel::map(&batches, read).into_iter().flatten().collect::<Result<_, _>>().map(Some)
    }

    pub(super) fn fetched_host(
        &self,
        name: &str,
        notes: &mut Diagnostics,
    ) -> Result<Option<Facts>, Diagnostics> {
        let Some(cached) = self.cached_hosts(notes)? else { return Ok(None) };
        cached.position(name).map(|at| host(&cached, at)).transpose()
    }

    /// Opens the fetched hosts if they are in use, records their age, and adds a note if they are old.
    fn cached_hosts(&self, notes: &mut Diagnostics) -> Result<Option<CachedHosts>, Diagnostics> {
        let (Some(cache), Some(_)) = (self.setup.cache(), self.fetched_hosts_path()) else {
            return Ok(None);
        };
        let Some(cached) = cache.hosts(&self.home()?).map_err(|error| Diagnostics::from(*error))?
        else {
            return Ok(None);
        };
        *self.state.fetched.lock().unwrap_or_else(PoisonError::into_inner) =
            SystemTime::now().checked_sub(cached.age());
        let age = age_in_words(cached.age());
        // `--verbose` lists this among the files that were read.
        let hosts = count(cached.count(), "host");
        self.sources().add_name(format!("{hosts} from the cache, fetched {age} ago"));
        if cached.age() > FRESH {
            let note =
                Diagnostic::info(strata_fetch::FETCH, format!("the hosts were fetched {age} ago"));
            notes.push(note.hint("run `strata fetch hosts`"));
        }
        Ok(Some(cached))
    }
}

fn host(cached: &CachedHosts, at: usize) -> Result<Facts, Diagnostics> {
    let CachedHost { facts, classification, .. } =
        cached.host(at).map_err(|error| Diagnostics::from(*error))?;
    let facts = with_clientcert(facts);
    match classification {
        Some(output) => Ok(classifier::apply(&Classification::of_output(&output)?, facts)),
        None => Ok(facts),
    }
}

/// For example `3 hours`.
pub fn age_in_words(age: Duration) -> String {
    let minutes = usize::try_from(age.as_secs() / 60).unwrap_or(usize::MAX);
    match minutes {
        0..60 => count(minutes, "minute"),
        60..1440 => count(minutes / 60, "hour"),
        _ => count(minutes / 1440, "day"),
    }
}
