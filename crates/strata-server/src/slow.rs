//! The questions to a snapshot that can take longer than a page may. Their results may be
//! [pending](Problem::pending).

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_hiera::LookupKey;
use strata_site::diff::Diff;
use strata_site::search::ValueIndex;
use strata_site::table::{TableOptions, ValueTable};
use strata_site::{HostId, Location, Row};
use strata_sources::Blame;
use strata_value::Value;

use crate::background::Background;
use crate::problem::Problem;
use crate::snapshot::Snapshot;

/// The most lookups that a request does for one key. They take about 20 ms.
const QUICK_LOOKUPS: usize = 1000;

/// Only one comparison of revisions is computed at a time. The others wait.
static IS_COMPARING: AtomicBool = AtomicBool::new(false);
static IS_BLAMING: AtomicBool = AtomicBool::new(false);
static IS_INDEXING: AtomicBool = AtomicBool::new(false);
static IS_TABULATING: AtomicBool = AtomicBool::new(false);
static IS_LOOKING_UP: AtomicBool = AtomicBool::new(false);

/// The results that a snapshot keeps.
pub(crate) struct SlowResults {
    comparisons: Background<Revisions, Arc<Diff>>,
    rows: Background<RowsQuestion, Arc<[Row]>>,
    blames: Background<Vec<Location>, Arc<[Blame]>>,
    values: Background<(), Arc<ValueIndex>>,
    tables: Background<RowsQuestion, Arc<ValueTable>>,
}

#[derive(Clone, PartialEq)]
struct Revisions {
    from: String,
    to: Option<String>,
}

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
            rows: Background::new(&IS_LOOKING_UP),
            blames: Background::new(&IS_BLAMING),
            values: Background::new(&IS_INDEXING),
            tables: Background::new(&IS_TABULATING),
        }
    }
}

impl Snapshot {
    /// Compares git revisions. Without `to`, the new side is the working tree.
    pub(crate) fn compare(
        self: &Arc<Self>,
        from: &str,
        to: Option<&str>,
    ) -> Result<Arc<Diff>, Problem> {
        let question = Revisions { from: from.to_owned(), to: to.map(str::to_owned) };
        let Revisions { from, to } = question.clone();
        let site = Arc::clone(self);
        let work = move || {
            let mut diff = site.checkout.compare(&from, to.as_deref())?;
            // An earlier revision may have in plain text what is a secret today.
            site.fleet.hide_secrets_in(&mut diff);
            Ok(Arc::new(diff))
        };
        let result = self.slow.comparisons.poll(question, work);
        result.unwrap_or_else(|| Err(Problem::pending("Strata is comparing the revisions")))
    }

    /// Returns the index for a search of values. Only the first search makes it.
    pub(crate) fn values(&self) -> Result<Arc<ValueIndex>, Problem> {
        let fleet = Arc::clone(&self.fleet);
        let result = self.slow.values.poll((), move || Ok(Arc::new(ValueIndex::new(&*fleet))));
        result.unwrap_or_else(|| Err(Problem::pending("Strata is searching the values")))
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
        let result = self.slow.tables.poll(question, work);
        result.unwrap_or_else(|| Err(Problem::pending("Strata is comparing all values")))
    }

    /// Asks git who last changed the entries that start at some places.
    pub(crate) fn blames(self: &Arc<Self>, places: Vec<Location>) -> Result<Arc<[Blame]>, Problem> {
        let site = Arc::clone(self);
        let own = places.clone();
        let work = move || own.iter().map(|place| site.blame(place)).collect();
        let result = self.slow.blames.poll(places, work);
        result.unwrap_or_else(|| Err(Problem::pending("Strata is asking git")))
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
        let result = self.slow.rows.poll(question, work);
        result
            .unwrap_or_else(|| Err(Problem::pending("Strata is looking up the key for each host")))
    }
}
