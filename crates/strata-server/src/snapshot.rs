//! One state of a site, indexed for the pages.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_diagnostics::{Report, did_you_mean};
use strata_hiera::{Layer, LookupKey};
use strata_site::diff::Diff;
use strata_site::{DEFAULT_ENVIRONMENT, Fleet, HostId, Row, host_name};
use strata_sources::History;
use strata_value::{Key, Value};

use crate::background::Background;
use crate::problem::Problem;
use crate::{Checkout, Route};

/// The name of the only host of a site without facts.
const NO_FACTS: &str = "(no facts)";
/// The most lookups that a request does for one key. They take about 20 ms.
const QUICK_LOOKUPS: usize = 1000;
const RECENT_COMMITS: usize = 15;

static IS_COMPARING: AtomicBool = AtomicBool::new(false);
static IS_LOOKING_UP: AtomicBool = AtomicBool::new(false);

/// A key, a merge and some hosts.
type RowsQuestion = (String, Option<Value>, Vec<HostId>);

pub(crate) struct Snapshot {
    pub checkout: Checkout,
    pub fleet: Arc<Fleet>,
    /// For each host, its name in addresses.
    pub names: Vec<String>,
    ids: HashMap<String, HostId>,
    /// The root keys, in alphabetical order.
    pub keys: Vec<String>,
    /// The paths of the data files, in alphabetical order.
    pub files: Vec<String>,
    /// The environments that have hosts.
    pub environments: BTreeSet<String>,
    /// `None` outside a git repository.
    pub history: Option<History>,
    /// By the old revision and the new one.
    pub comparisons: Background<(String, Option<String>), Arc<Diff>>,
    rows: Background<RowsQuestion, Arc<[Row]>>,
}

impl Snapshot {
    /// Fails if `hiera.yaml` is invalid, which leaves nothing to show.
    pub(crate) fn new(checkout: Checkout) -> Result<Self, Report> {
        let fleet = checkout.fleet()?;
        for tree in fleet.trees() {
            let report = |errors| Report::new(errors, tree.sources());
            tree.levels(&Layer::Global).and(tree.levels(&Layer::Environment)).map_err(report)?;
        }
        let keys: Vec<_> = fleet.keys().into_iter().map(str::to_owned).collect();
        // This reads the Puppet code, which the first page would otherwise wait for.
        fleet.is_secret(&LookupKey::root_only(""));
        let names = names(&checkout);
        Ok(Self {
            environments: (0..names.len() as HostId)
                .map(|host| environment(&fleet, host).to_owned())
                .collect(),
            ids: names.iter().cloned().zip(0..).collect(),
            names,
            keys,
            files: fleet.files().into_iter().map(str::to_owned).collect(),
            // The page of revisions reports why git fails.
            history: checkout
                .repository
                .as_ref()
                .and_then(|it| History::read(it, RECENT_COMMITS).ok()),
            comparisons: Background::new(&IS_COMPARING),
            rows: Background::new(&IS_LOOKING_UP),
            fleet,
            checkout,
        })
    }

    pub(crate) fn name(&self, host: HostId) -> &str {
        &self.names[host as usize]
    }

    pub(crate) fn hosts(&self) -> impl Iterator<Item = HostId> + use<> {
        0..self.names.len() as HostId
    }

    pub(crate) fn find_host(&self, name: &str) -> Option<HostId> {
        self.ids.get(name).copied()
    }

    pub(crate) fn host(&self, name: &str) -> Result<HostId, Problem> {
        self.find_host(name).ok_or_else(|| {
            let names = || self.names.iter().map(String::as_str);
            let in_full = names().find(|full| full.split('.').next() == Some(name));
            let close = in_full.or_else(|| did_you_mean(name, names()));
            Problem::not_found("host", name, close.map(|it| (it, Route::Host(it.to_owned()))))
        })
    }

    /// Reads a root key, or a dotted key that digs into one.
    ///
    /// It refuses names that no file ever had, because parsing would keep them in memory permanently.
    pub(crate) fn key(&self, text: &str) -> Option<LookupKey> {
        if self.has_key(text) {
            return Some(LookupKey::root_only(text));
        }
        let is_known = |name: &str| {
            name.is_empty() || name.parse::<u32>().is_ok() || Key::known(name).is_some()
        };
        let mut parts = text.split(['\'', '"']).enumerate();
        parts
            .all(
                |(at, part)| {
                    if at % 2 == 1 { is_known(part) } else { part.split('.').all(is_known) }
                },
            )
            .then(|| LookupKey::parse(text, self.fleet.tree(0).dialect()).ok())?
    }

    /// Looks up a key for some hosts, in ascending order. The result may be [pending](Problem::pending).
    pub(crate) fn rows(
        self: &Arc<Self>,
        key: &LookupKey,
        merge: Option<Value>,
        hosts: Vec<HostId>,
    ) -> Result<Arc<[Row]>, Problem> {
        let mut is_wanted = vec![false; self.names.len()];
        for host in &hosts {
            is_wanted[*host as usize] = true;
        }
        let is_quick = self.fleet.lookups_among(key, |it| is_wanted[it as usize]) <= QUICK_LOOKUPS;
        let question = (key.as_str().to_owned(), merge.clone(), hosts);
        let (site, key) = (Arc::clone(self), key.clone());
        let work = move || {
            Ok(site
                .fleet
                .rows_among(&key, merge.as_ref(), None, |it| is_wanted[it as usize])?
                .into())
        };
        if is_quick {
            return work();
        }
        let pending = || Err(Problem::pending("Strata is looking up the key for each host"));
        self.rows.poll(question, work).unwrap_or_else(pending)
    }

    pub(crate) fn has_key(&self, root: &str) -> bool {
        self.keys.binary_search_by(|key| key.as_str().cmp(root)).is_ok()
    }

    /// `route` gives the address of a key with a similar name.
    pub(crate) fn no_key(&self, text: &str, route: impl Fn(String) -> Route) -> Problem {
        let root = text.split('.').next().filter(|root| self.has_key(root));
        let close = root.or_else(|| did_you_mean(text, self.keys.iter().map(String::as_str)));
        Problem::not_found("key", text, close.map(|it| (it, route(it.to_owned()))))
    }

    pub(crate) fn file(&self, path: &str) -> Result<strata_site::File<'_>, Problem> {
        self.fleet.file(path).ok_or_else(|| {
            let close = did_you_mean(path, self.files.iter().map(String::as_str));
            Problem::not_found("data file", path, close.map(|it| (it, Route::File(it.to_owned()))))
        })
    }

    pub(crate) fn environment(&self, host: HostId) -> &str {
        environment(&self.fleet, host)
    }

    /// Lists the files and directories that the trees read, and the references of git.
    pub(crate) fn paths(&self) -> BTreeSet<PathBuf> {
        // A link may lead out of the tree, for one file or for its directory.
        let files = self.files.iter().flat_map(|file| Path::new(file).ancestors().take(2));
        let mut paths: BTreeSet<_> = files.map(Path::to_owned).collect();
        paths.extend(self.history.iter().flat_map(|history| history.references.clone()));
        for (tree, hosts) in self.fleet.trees().zip(self.fleet.hosts_of_trees()) {
            paths.extend(tree.layout().module_path.iter().map(PathBuf::from));
            paths.extend(tree.sources().names().into_iter().map(PathBuf::from));
            for resolved in self.fleet.levels_of(hosts[0]) {
                // Only the directories before the first token are the same for all hosts.
                let directory = resolved.level.datadir().0;
                let fixed = directory.split_once("%{").map_or(Some(directory), |(start, _)| {
                    start.rsplit_once('/').map(|(fixed, _)| fixed)
                });
                paths.extend(fixed.filter(|it| !it.is_empty()).map(PathBuf::from));
            }
        }
        paths
    }
}

fn environment(fleet: &Fleet, host: HostId) -> &str {
    let own = fleet.hosts()[host as usize].environment.as_deref();
    fleet.tree(host).environment().or(own).unwrap_or(DEFAULT_ENVIRONMENT)
}

/// A host may have facts in several environments. Outside `production`, it is then `NAME@ENVIRONMENT`.
fn names(checkout: &Checkout) -> Vec<String> {
    if checkout.hosts.is_empty() {
        return vec![NO_FACTS.to_owned()];
    }
    let mut counts: HashMap<_, usize> = HashMap::new();
    for host in checkout.hosts.iter() {
        *counts.entry(host_name(host)).or_default() += 1;
    }
    let name = |host| match (host_name(host), host.environment.as_deref()) {
        (name, Some(other)) if counts[name] > 1 && other != DEFAULT_ENVIRONMENT => {
            format!("{name}@{other}")
        }
        (name, _) => name.to_owned(),
    };
    checkout.hosts.iter().map(name).collect()
}
