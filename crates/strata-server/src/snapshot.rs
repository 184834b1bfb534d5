//! One state of a site, indexed for the pages.

use std::collections::{BTreeSet, HashMap};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};

use strata_diagnostics::{Diagnostics, Report, did_you_mean, full_name, is_short_for};
use strata_hiera::{Facts, LookupKey, Terms};
use strata_repository::{OpenSite, reading, real};
use strata_site::layers::{LayeredFleet, Table};
use strata_site::records::SENSITIVE;
use strata_site::search::similar_key;
use strata_site::secrets::CodeSecrets;
use strata_site::{
    AnyFile, AnyFleet, DEFAULT_ENVIRONMENT, HostId, Parameter, host_label, host_name,
};
use strata_sources::History;
use strata_value::Key;
use strata_value::written_path::{WrittenPath, WrittenStep};

use crate::problem::Problem;
use crate::slow::SlowResults;
use crate::{Checkout, Route};

const RECENT_COMMITS: usize = 15;

/// The fleet of a [`Checkout`], with its hosts, keys and files by name.
///
/// Its data never changes, so requests share it without a lock.
pub(crate) struct Snapshot {
    pub checkout: Checkout,
    pub fleet: Arc<dyn AnyFleet>,
    /// For each host, its name in addresses.
    pub host_names: Vec<String>,
    host_ids: HashMap<String, HostId>,
    /// The root keys, in alphabetical order.
    pub keys: Vec<String>,
    /// The paths of the data files, in alphabetical order.
    pub files: Vec<String>,
    /// The environments that have hosts.
    pub environments: BTreeSet<String>,
    /// `None` outside a git repository.
    pub history: Option<History>,
    pub slow: SlowResults,
    /// The host that only the address of a page describes.
    pub new_host: Option<HostId>,
    /// The same site with the new host that was asked for last.
    pub with_new_host: Mutex<Option<Arc<Self>>>,
    pub code_secrets: OnceLock<CodeSecrets>,
    read_files: OnceLock<BTreeSet<String>>,
    directories: OnceLock<Vec<PathBuf>>,
}

impl Snapshot {
    /// Fails if `hiera.yaml`, the manifest or the document is invalid, which leaves nothing to show.
    ///
    /// Without a `history` that is known to be current, it runs git.
    pub(crate) fn new(checkout: Checkout, history: Option<History>) -> Result<Self, Report> {
        let fleet = checkout.fleet()?;
        checkout.check_hierarchies()?;
        // This reads the Puppet code, which the first page would otherwise wait for.
        fleet.is_secret(&LookupKey::root_only(""));
        Ok(Self::of_fleet(checkout, fleet, history))
    }

    /// Stands in for a site that has never been readable.
    pub(crate) fn empty(site: &OpenSite) -> Self {
        let checkout = Checkout::without_hosts(site);
        let table = Table::broken(Diagnostics::new(), 0);
        let reading = reading(&site.working_tree(), &Arc::default());
        let fleet = LayeredFleet::new(site.about(), table, &reading, &checkout.hosts);
        Self::of_fleet(checkout, Arc::new(fleet), None)
    }

    fn of_fleet(checkout: Checkout, fleet: Arc<dyn AnyFleet>, history: Option<History>) -> Self {
        let host_names = host_names(&checkout.hosts);
        let hosts = 0..host_names.len() as HostId;
        let environments: BTreeSet<_> =
            hosts.map(|host| fleet.host_environment(host).unwrap_or(DEFAULT_ENVIRONMENT)).collect();
        // The page of revisions reports why git fails.
        let history =
            history.or_else(|| History::read(checkout.repository.as_ref()?, RECENT_COMMITS).ok());
        Self {
            host_ids: host_names.iter().cloned().zip(0..).collect(),
            host_names,
            keys: fleet.keys().into_iter().map(str::to_owned).collect(),
            files: fleet.files().into_iter().map(str::to_owned).collect(),
            environments: environments.into_iter().map(str::to_owned).collect(),
            history,
            slow: SlowResults::new(),
            new_host: None,
            with_new_host: Mutex::default(),
            code_secrets: OnceLock::new(),
            read_files: OnceLock::new(),
            directories: OnceLock::new(),
            fleet,
            checkout,
        }
    }

    /// The paths of all files that the fleet has read, whether data or code.
    pub(crate) fn read_files(&self) -> &BTreeSet<String> {
        let all = || self.fleet.source_maps().iter().flat_map(|sources| sources.names()).collect();
        self.read_files.get_or_init(all)
    }

    /// The real paths of the site's directory, and of those with its modules.
    pub(crate) fn directories(&self) -> &[PathBuf] {
        self.directories.get_or_init(|| {
            let site = &self.checkout.site;
            let mut all = Vec::from_iter(site.home().ok());
            all.extend(site.options.tree.environments());
            all.extend(site.kind().installed(site).into_iter().map(PathBuf::from));
            all.iter().map(real).collect()
        })
    }

    /// Without facts, the hosts are samples, which say little about the real ones.
    pub(crate) fn has_facts(&self) -> bool {
        !self.checkout.all_hosts.is_empty()
    }

    /// Names the readers of a file that none of the hosts reads. Others may exist.
    pub(crate) fn no_readers(&self) -> String {
        let noun = self.noun();
        if !self.has_facts() {
            format!("unknown {noun}s")
        } else if self.checkout.hosts.len() < self.checkout.all_hosts.len() {
            format!("no selected {noun}")
        } else {
            format!("no {noun}")
        }
    }

    /// Tells the site from the others of its repository.
    pub(crate) fn title(&self) -> String {
        self.checkout.site.name()
    }

    /// What pages call a host.
    pub(crate) fn noun(&self) -> &'static str {
        self.fleet.plain_noun()
    }

    /// The same, at the start of a heading.
    pub(crate) fn capital_noun(&self) -> String {
        let (first, rest) = self.noun().split_at(1);
        first.to_uppercase() + rest
    }

    /// Whether the environment of a host says more than its name does.
    pub(crate) fn has_several_environments(&self) -> bool {
        self.environments.len() > 1 && self.fleet.shows_environments()
    }

    /// Whether a user can describe a further host by its facts.
    pub(crate) fn takes_new_hosts(&self) -> bool {
        self.checkout.site.usage.takes("--like")
    }

    /// What a level searches.
    pub(crate) fn place_noun(&self) -> &'static str {
        if self.fleet.terms() == Terms::Document { "section" } else { "file" }
    }

    pub(crate) fn name(&self, host: HostId) -> &str {
        &self.host_names[host as usize]
    }

    pub(crate) fn hosts(&self) -> impl Iterator<Item = HostId> + use<> {
        0..self.host_names.len() as HostId
    }

    pub(crate) fn find_host(&self, name: &str) -> Option<HostId> {
        let as_sample = || self.host_names.iter().position(|it| host_label(it) == name);
        let found = self.host_ids.get(name).copied();
        found.or_else(|| Some(self.fleet.has_samples().then(as_sample)?? as HostId))
    }

    /// Like [`Self::find_host`], but also takes a short name that only one host has.
    pub(crate) fn meant_host(&self, name: &str) -> Option<HostId> {
        let names = self.host_names.iter().map(String::as_str);
        self.find_host(name).or_else(|| self.find_host(full_name(name, names)?))
    }

    /// Like [`Self::meant_host`], with a suggestion for a wrong name.
    pub(crate) fn host(&self, name: &str) -> Result<HostId, Problem> {
        if let Some(host) = self.meant_host(name) {
            return Ok(host);
        }
        let names = || self.host_names.iter().map(String::as_str);
        let with_domain = names().find(|full| is_short_for(name, full));
        let similar = with_domain.or_else(|| did_you_mean(name, names()));
        Err(Problem::not_found(
            self.noun(),
            name,
            similar.map(|it| (it, Route::Host(it.to_owned()))),
        ))
    }

    /// Finds the class parameter of a root key. Its default is code, so it loses a guessed secret too.
    pub(crate) fn parameter(&self, host: HostId, key: &str) -> Option<Parameter> {
        let mut parameter = self.fleet.parameter(host, key)?;
        if let Some(default) = &mut parameter.default
            && self.checkout.site.settings.secrets().is_in_code(key, default)
        {
            SENSITIVE.clone_into(default);
        }
        Some(parameter)
    }

    /// Reads a root key, or a path into one.
    ///
    /// It refuses names that no file ever had, because parsing would keep them in memory permanently.
    pub(crate) fn key(&self, text: &str) -> Option<LookupKey> {
        if self.has_key(text) || self.fleet.parameter(0, text).is_some() {
            return Some(LookupKey::root_only(text));
        }
        if self.has_only_known_names(text) {
            return self.fleet.typed_key(text).ok();
        }
        // A path keeps only its names before the first bracket.
        let path = WrittenPath::to_one_value(text).ok()?;
        let is_plain = |(position, step): &(usize, &WrittenStep)| {
            *position == 0 || matches!(step, WrittenStep::Word(_) | WrittenStep::Quoted(_))
        };
        let mut plain_steps = path.steps().iter().enumerate().take_while(is_plain);
        if plain_steps.all(|(_, step)| step.key().is_some_and(|name| self.is_known_name(name))) {
            return LookupKey::of_path(text).ok();
        }
        None
    }

    /// Whether each name of a dotted key, such as `users."a.b".0`, is known.
    fn has_only_known_names(&self, key: &str) -> bool {
        let is_known = |name| self.is_known_name(name);
        for (position, piece) in key.split(['\'', '"']).enumerate() {
            // Every second piece is in quotes, where a dot is part of the name.
            let is_quoted = position % 2 == 1;
            let are_known =
                if is_quoted { is_known(piece) } else { piece.split('.').all(is_known) };
            if !are_known {
                return false;
            }
        }
        true
    }

    /// Whether a name is an index, a name in some file, or a part of a root key such as `local.tags`.
    fn is_known_name(&self, name: &str) -> bool {
        matches!(name, "" | "var")
            || name.parse::<i64>().is_ok()
            || Key::known(name).is_some()
            || self.keys.iter().any(|key| key.split('.').any(|part| part == name))
    }

    /// Returns the root key of a path, as the files have it.
    pub(crate) fn root_of(&self, key: &LookupKey) -> String {
        self.fleet.own_key(key).root().to_string()
    }

    pub(crate) fn has_key(&self, root: &str) -> bool {
        self.keys.binary_search_by(|key| key.as_str().cmp(root)).is_ok()
    }

    /// Like [`Self::has_key`], for a key that may be dotted.
    pub(crate) fn has_page_for(&self, key: &str) -> bool {
        self.key(key).is_some_and(|key| self.has_key(&self.root_of(&key)))
    }

    /// `route` gives the address of a key with a similar name.
    pub(crate) fn no_key(&self, text: &str, route: impl Fn(String) -> Route) -> Problem {
        let root = text.split('.').next().filter(|root| self.has_key(root));
        let similar = root.or_else(|| similar_key(text, self.keys.iter().map(String::as_str)));
        let has_suggestion = similar.is_some();
        let problem = Problem::not_found("key", text, similar.map(|it| (it, route(it.to_owned()))));
        if self.has_facts() || self.fleet.has_samples() || has_suggestion {
            return problem;
        }
        problem.with_hint("add facts; without them, only the keys that every host gets are known")
    }

    pub(crate) fn file(&self, path: &str) -> Result<Box<dyn AnyFile + '_>, Problem> {
        self.fleet.file(path).ok_or_else(|| {
            let similar = did_you_mean(path, self.files.iter().map(String::as_str));
            Problem::not_found("file", path, similar.map(|it| (it, Route::File(it.to_owned()))))
        })
    }

    pub(crate) fn environment(&self, host: HostId) -> &str {
        self.fleet.host_environment(host).unwrap_or(DEFAULT_ENVIRONMENT)
    }
}

/// A host may have facts in several environments. Outside `production`, it is then `NAME@ENVIRONMENT`.
pub(crate) fn host_names(hosts: &[Facts]) -> Vec<String> {
    let mut counts: HashMap<_, usize> = HashMap::new();
    for host in hosts {
        *counts.entry(host_name(host)).or_default() += 1;
    }
    let mut names = Vec::new();
    for host in hosts {
        let name = host_name(host);
        let environment = host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT);
        if counts[name] > 1 && environment != DEFAULT_ENVIRONMENT {
            names.push(format!("{name}@{environment}"));
        } else {
            names.push(name.to_owned());
        }
    }
    names
}
