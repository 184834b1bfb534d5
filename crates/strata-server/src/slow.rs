//! The questions to a snapshot that can take longer than a page may. Their results may be
//! [pending](Problem::pending).

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_files::OldAndNew;
use strata_hiera::LookupKey;
use strata_repository::SiteDiff;
use strata_site::model::PlannedResources;
use strata_site::search::ValueIndex;
use strata_site::table::{TableOptions, ValueTable};
use strata_site::{HostId, Location, Row, State};
use strata_sources::Blame;
use strata_value::Value;

use crate::background::Background;
use crate::problem::Problem;
use crate::snapshot::Snapshot;

/// The most lookups that a request does for one key. They take about 20 ms.
const QUICK_LOOKUPS: usize = 1000;

static IS_COMPARING: AtomicBool = AtomicBool::new(false);
static IS_PLANNING: AtomicBool = AtomicBool::new(false);
static IS_BLAMING: AtomicBool = AtomicBool::new(false);
static IS_INDEXING: AtomicBool = AtomicBool::new(false);
static IS_TABULATING: AtomicBool = AtomicBool::new(false);
static IS_LOOKING_UP: AtomicBool = AtomicBool::new(false);

/// The results that a snapshot keeps.
pub(crate) struct SlowResults {
    comparisons: Background<OldAndNew<HostId>, Arc<SiteDiff>>,
    plans: Background<HostId, Arc<Plan>>,
    rows: Background<RowsQuestion, Arc<[Row]>>,
    blames: Background<Vec<Location>, Arc<[Blame]>>,
    values: Background<(), Arc<ValueIndex>>,
    tables: Background<RowsQuestion, Arc<ValueTable>>,
}

/// The resources of a stack. The error is a [`State::Failed`].
pub(crate) type Plan = Result<PlannedResources, State>;

#[derive(PartialEq)]
struct RowsQuestion {
    key: String,
    merge: Option<Value>,
    hosts: Vec<HostId>,
}

impl SlowResults {
    pub(crate) const fn new() -> Self {
        Self {
            comparisons: Background::new(&IS_COMPARING),
            plans: Background::new(&IS_PLANNING),
            rows: Background::new(&IS_LOOKING_UP),
            blames: Background::new(&IS_BLAMING),
            values: Background::new(&IS_INDEXING),
            tables: Background::new(&IS_TABULATING),
        }
    }
}

impl Snapshot {
    /// Returns the differences between two hosts.
    pub(crate) fn between(
        self: &Arc<Self>,
        hosts: OldAndNew<HostId>,
    ) -> Result<Arc<SiteDiff>, Problem> {
        let site = Arc::clone(self);
        let meanwhile = format!("Strata is comparing the {}s", self.noun());
        let work = move || site.compare_hosts(hosts).map(Arc::new);
        self.slow.comparisons.poll(hosts, &meanwhile, work)
    }

    /// Evaluates the resources of a host, if the site has plans.
    pub(crate) fn plan(self: &Arc<Self>, host: HostId) -> Option<Result<Arc<Plan>, Problem>> {
        let planner = self.checkout.site.kind().planner()?;
        let snapshot = Arc::clone(self);
        let work = move || {
            let site = snapshot.checkout.site.apart();
            let found = planner(&site, &snapshot.checkout.hosts[host as usize]);
            Ok(Arc::new(found.map_err(|errors| State::failed(&errors, site.sources()))))
        };
        Some(self.slow.plans.poll(host, "Strata is evaluating the resources", work))
    }

    /// Returns the index for a search of values. Only the first search makes it.
    pub(crate) fn values(&self) -> Result<Arc<ValueIndex>, Problem> {
        let fleet = Arc::clone(&self.fleet);
        let work = move || Ok(Arc::new(ValueIndex::new(&*fleet)));
        self.slow.values.poll((), "Strata is searching the values", work)
    }

    /// Compares some hosts, which must be in ascending order, at a path or else in all keys.
    pub(crate) fn table(
        &self,
        path: Option<LookupKey>,
        merge: Option<Value>,
        hosts: Vec<HostId>,
    ) -> Result<Arc<ValueTable>, Problem> {
        let key = path.as_ref().map_or("", LookupKey::as_str).to_owned();
        let question = RowsQuestion { key, merge: merge.clone(), hosts: hosts.clone() };
        let is_quick = self.keys.len() * self.host_names.len() <= QUICK_LOOKUPS;
        let fleet = Arc::clone(&self.fleet);
        let work = move || {
            let options = TableOptions {
                paths: path.as_slice(),
                merge: merge.as_ref(),
                follows_code: merge.is_none(),
                ..TableOptions::default()
            };
            Ok(Arc::new(ValueTable::of_hosts(&*fleet, &[hosts], options)?.remove(0)))
        };
        if is_quick {
            return work();
        }
        self.slow.tables.poll(question, "Strata is comparing all values", work)
    }

    /// Asks git who last changed the entries that start at some places.
    pub(crate) fn blames(self: &Arc<Self>, places: Vec<Location>) -> Result<Arc<[Blame]>, Problem> {
        let site = Arc::clone(self);
        let own = places.clone();
        let work = move || own.iter().map(|place| site.blame(place)).collect();
        self.slow.blames.poll(places, "Strata is asking git", work)
    }

    fn blame(&self, Location { file, line, .. }: &Location) -> Result<Blame, Problem> {
        let Some(root) = &self.checkout.repository else {
            return Err(Problem::invalid("the site is not in a git repository", "serve a clone"));
        };
        let lines = self.file(file)?.lines_of(*line);
        Blame::read(root, file.as_ref(), &lines)
            .map_err(|it| Problem::invalid(it.message(), &it.help()))
    }

    /// Looks up a key for some hosts, which must be in ascending order.
    pub(crate) fn rows(
        self: &Arc<Self>,
        key: &LookupKey,
        merge: Option<Value>,
        hosts: Vec<HostId>,
    ) -> Result<Arc<[Row]>, Problem> {
        let mut wanted = vec![false; self.host_names.len()];
        for host in &hosts {
            wanted[*host as usize] = true;
        }
        let is_wanted = move |host: HostId| wanted[host as usize];
        if self.fleet.lookups_among(key, &is_wanted) <= QUICK_LOOKUPS {
            return Ok(self.fleet.rows_among(key, merge.as_ref(), None, is_wanted)?.into());
        }

        let question = RowsQuestion { key: key.as_str().to_owned(), merge: merge.clone(), hosts };
        let fleet = Arc::clone(&self.fleet);
        let key = key.clone();
        let work = move || Ok(fleet.rows_among(&key, merge.as_ref(), None, is_wanted)?.into());
        self.slow.rows.poll(question, "Strata is looking up the key for each host", work)
    }
}
