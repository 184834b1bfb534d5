//! [`Fleet`]: what hosts get, as far as their facts and the files say.

mod any;
mod calls;
mod fate;
mod file;
mod host;
mod new_hosts;
pub mod notes;
mod rows;
mod warnings;

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use strata_files::Files;
use strata_hiera::index::{Level, Section};
use strata_hiera::{Facts, LookupKey, Store, Tree};
use strata_site::diff::HostKind;
use strata_site::host_name;
use strata_site::model::HostId;
use strata_site::secrets::Secrets;

use super::catalog::KeptCatalogs;
use super::hosts::Host;
use super::question::Question;
use super::samples::{System, TypicalHost};
use super::{Builder, Site};
pub use file::File;
pub use host::HostLevel;

/// Hosts and their trees, for questions about values: [`Self::rows`], [`Self::diff`] and `test`.
///
/// A [`Site`] must prove its findings, so it treats a missing variable or file as unknown. A fleet
/// gives each host the result of its own lookup, in which both are empty. By default, nothing is decrypted.
///
/// ```
/// use std::sync::Arc;
/// use strata_hiera::{Facts, Tree, files::Memory};
/// use strata_kind_puppet::Fleet;
///
/// let hosts = ["web", "db"].map(|role| Facts::from([("role", role)])).into();
/// let fleet = |data: &str| {
///     let config = "{version: 5, hierarchy: [{name: Role, path: '%{role}.yaml'}]}";
///     let files = Memory::from_iter([("hiera.yaml", config), ("data/web.yaml", data)]);
///     Tree::open_in(".", Arc::new(files)).map(|tree| Fleet::new(tree, &hosts))
/// };
///
/// let diff = fleet("port: 80")?.diff(&fleet("port: 443")?, None);
/// assert_eq!(diff.groups[0].hosts, [0]);
/// assert_eq!(diff.groups[0].changes[0].edit.path, "port");
/// # Ok::<(), strata_hiera::Report>(())
/// ```
#[derive(Default)]
pub struct Fleet {
    pub(crate) facts: Arc<[Facts]>,
    pub(crate) parts: Vec<Part>,
    /// For each host, its part and its id there.
    pub(crate) places: Vec<(usize, HostId)>,
    /// The operating systems that the site file names for samples.
    pub(crate) systems: Vec<System>,
    /// For a fleet of samples, its *twin*: the fleet of their typical hosts. See [`Self::typical`].
    pub(crate) twin: OnceLock<Box<Self>>,
    /// For a twin, the fleet of the further hosts that its diff has tried.
    pub(crate) trials: OnceLock<Box<Self>>,
    /// For a twin, how each of its hosts was made up. Otherwise it is empty.
    pub(crate) typical_hosts: Arc<[TypicalHost]>,
    pub(crate) explained: KeptCatalogs,
    /// For a published diff, the rules that guess secrets. Catalogs then mark the guessed ones too.
    pub(crate) guesses: Option<Secrets>,
}

/// The hosts that read one tree, usually those of one environment. Its site numbers them from 0.
pub(crate) struct Part {
    pub site: Site,
    /// For each host of the site, its id in the fleet.
    pub ids: Arc<[HostId]>,
    /// The modules of the Puppetfile that are not installed. Found on first use.
    missing_modules: OnceLock<BTreeSet<String>>,
}

impl Fleet {
    /// Creates a fleet whose hosts all read one tree.
    pub fn new(tree: Tree, hosts: &Arc<[Facts]>) -> Self {
        Builder::default().fleet(tree, hosts)
    }

    /// See [`Site::paths_of`].
    pub fn paths_of(&self, identity: &str) -> Vec<&str> {
        self.sites().flat_map(|site| site.paths_of(identity)).collect()
    }

    /// See [`Site::with_files_read_again`].
    #[must_use]
    pub fn with_files_read_again(
        &self,
        paths: &[String],
        files: &Arc<dyn Files>,
        store: &Arc<Store>,
    ) -> Self {
        let mut sites = Vec::new();
        for part in &self.parts {
            let site = part.site.with_files_read_again(paths, files, store);
            sites.push((site, Arc::clone(&part.ids)));
        }
        Self::of_sites(&self.facts, sites).with_systems(&self.systems)
    }

    /// See [`Site::with_code_of`].
    pub(crate) fn with_code_of(&self, builder: &Builder, store: &Arc<Store>) -> Option<Self> {
        let mut sites = Vec::new();
        for Part { site, ids, .. } in &self.parts {
            let facts: Vec<_> = ids.iter().map(|id| &self.facts[*id as usize]).collect();
            sites.push((site.with_code_of(builder, &facts, store)?, Arc::clone(ids)));
        }
        Some(Self::of_sites(&self.facts, sites).with_systems(&self.systems))
    }

    /// The hosts, in the order given. A [`HostId`] is a position in this list.
    pub fn hosts(&self) -> &[Facts] {
        &self.facts
    }

    /// Whether the hosts are [samples](crate::samples).
    pub fn has_samples(&self) -> bool {
        self.sites().any(|site| site.hosts.are_samples)
    }

    /// Whether the hosts are the samples of a module in its own repository. There are no real ones to fetch then.
    pub fn is_of_module(&self) -> bool {
        self.has_samples() && self.trees().any(super::is_own_module)
    }

    pub(crate) fn host_kind(&self) -> HostKind {
        if self.is_of_module() {
            HostKind::SamplesOfModule
        } else if self.has_samples() {
            HostKind::Samples
        } else {
            HostKind::Real
        }
    }

    /// Lists the [names](host_name) of the hosts.
    pub fn names(&self) -> Vec<&str> {
        self.facts.iter().map(host_name).collect()
    }

    /// Lists the root keys that some host has.
    pub fn keys(&self) -> BTreeSet<&str> {
        self.sites().flat_map(Site::keys).map(LookupKey::as_str).collect()
    }

    /// Returns the tree that a host reads.
    pub fn tree(&self, host: HostId) -> &Tree {
        &self.site_of(host).tree
    }

    /// Lists the trees that the hosts read.
    pub fn trees(&self) -> impl Iterator<Item = &Tree> {
        self.sites().map(|site| &site.tree)
    }

    /// Lists the hosts of each of [`Self::trees`].
    pub fn hosts_of_trees(&self) -> impl Iterator<Item = &[HostId]> {
        self.parts.iter().map(|part| &part.ids[..])
    }

    /// Returns the options that treat as empty all levels whose functions Strata cannot run.
    pub fn unknown_level_flags(&self) -> BTreeSet<String> {
        let levels = self.parts.iter().flat_map(Part::levels);
        levels.filter(|level| level.reader().is_none()).map(Level::flag).collect()
    }

    /// Whether some host reads a file that the name of its tree's environment leads to.
    pub(crate) fn has_environment_data(&self) -> bool {
        self.parts.iter().any(Part::has_environment_data)
    }

    /// Whether the path of some level has the name of the environment.
    pub(crate) fn chooses_files_by_environment(&self) -> bool {
        let levels = self.sites().flat_map(|site| site.hierarchy.levels.iter());
        levels.flat_map(Level::paths).any(|(path, _)| path.contains("environment}"))
    }

    /// Lists the [missing modules](crate::missing_modules) that the values of some keys depend on.
    pub fn missing_modules<'k>(
        &self,
        keys: impl IntoIterator<Item = &'k LookupKey>,
    ) -> BTreeSet<String> {
        let mut modules = BTreeSet::new();
        for key in keys {
            for part in &self.parts {
                let question = Question::new(&part.site, key, None);
                modules.extend(part.missing_modules_of(&question).cloned());
            }
        }
        modules
    }

    /// Returns a host's part, and its id there.
    pub(crate) fn place(&self, host: HostId) -> (&Part, HostId) {
        let (part, local) = self.places[host as usize];
        (&self.parts[part], local)
    }

    pub(crate) fn site_of(&self, host: HostId) -> &Site {
        &self.place(host).0.site
    }

    /// Returns the variables of a host, as its site knows them.
    pub(crate) fn scope_of(&self, host: HostId) -> &Host {
        let (part, local) = self.place(host);
        &part.site.hosts[local]
    }

    pub(crate) fn sites(&self) -> impl Iterator<Item = &Site> {
        self.parts.iter().map(|part| &part.site)
    }

    /// Joins sites to a fleet. Each site comes with the ids of its hosts.
    pub(crate) fn of_sites(hosts: &Arc<[Facts]>, sites: Vec<(Site, Arc<[HostId]>)>) -> Self {
        let mut places = vec![(0, 0); hosts.len()];
        let mut parts = Vec::new();
        for (site, ids) in sites {
            for (local, id) in (0..).zip(ids.iter()) {
                places[*id as usize] = (parts.len(), local);
            }
            parts.push(Part { site, ids, missing_modules: OnceLock::new() });
        }
        Self { facts: Arc::clone(hosts), parts, places, ..Self::default() }
    }
}

impl Part {
    /// Translates hosts of the site to hosts of the fleet.
    pub(crate) fn in_fleet(&self, hosts: &[HostId]) -> Vec<HostId> {
        hosts.iter().map(|host| self.ids[*host as usize]).collect()
    }

    /// Lists the missing modules of a key, and of the keys in its tokens.
    pub(crate) fn missing_modules_of(
        &self,
        question: &Question<'_>,
    ) -> impl Iterator<Item = &String> {
        let modules = question.keys.iter().filter_map(|key| key.name.module());
        let find_missing = || crate::missing_modules(&self.site.tree);
        modules.filter_map(move |module| self.missing_modules.get_or_init(find_missing).get(module))
    }

    fn has_environment_data(&self) -> bool {
        let Some(environment) = self.site.tree.environment() else { return false };
        let hierarchy = &self.site.hierarchy;
        for source in hierarchy.sources.iter() {
            let Some(file) = source.file else { continue };
            let variables = &hierarchy.levels[source.level].tokens().variables;
            let uses_name = variables.iter().any(|used| used.name.ends_with("environment"));
            if uses_name && hierarchy.files[file].text.name().contains(environment) {
                return true;
            }
        }
        false
    }

    /// Lists the levels that a lookup of a host can search.
    fn levels(&self) -> impl Iterator<Item = &Level> {
        let levels = self.site.hierarchy.levels.iter();
        levels.filter(|level| level.section() != Section::Plan && !level.is_assumed_missing())
    }
}
