//! [`Fleet`]: what hosts get, as far as their facts and the files say.

mod file;
mod host;
mod listing;
mod rows;
mod state;

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_files::Files;
use strata_hiera::index::{Level, Section};
use strata_hiera::{Facts, Kind, LookupKey, Store, Tree, code};

use crate::hierarchy::absent;
use crate::question::Question;
use crate::select::host_name;
use crate::{Builder, HostId, Site};
pub use file::{Fate, File};
pub use host::{HostLevel, Parameter};
pub use listing::Line;
pub use rows::Row;
pub use state::{Error, Location, State};

/// Hosts and their trees, for questions about values: [`Self::rows`], [`Self::diff`] and [`Self::test`].
///
/// A [`Site`] must prove its findings, so it treats a missing variable or file as unknown. A fleet
/// gives each host the result of its own lookup, in which both are empty. Nothing is decrypted.
///
/// ```
/// use std::sync::Arc;
/// use strata_hiera::{Facts, Tree, files::Memory};
/// use strata_site::Fleet;
///
/// let hosts = ["web", "db"].map(|role| Facts::from([("role", role)])).into();
/// let fleet = |data: &str| {
///     let config = "{version: 5, hierarchy: [{name: Role, path: '%{role}.yaml'}]}";
///     let files = Memory::from_iter([("hiera.yaml", config), ("data/web.yaml", data)]);
///     Tree::open_in(".", Arc::new(files)).map(|tree| Fleet::new(tree, &hosts))
/// };
///
/// let diff = fleet("port: 80")?.diff(&fleet("port: 443")?, |_| true);
/// assert_eq!(diff.groups[0].hosts, [0]);
/// assert_eq!(diff.groups[0].changes[0].edit.path, "port");
/// # Ok::<(), strata_hiera::Report>(())
/// ```
pub struct Fleet {
    pub(crate) facts: Arc<[Facts]>,
    pub(crate) parts: Vec<Part>,
    /// For each host, its part and its id there.
    pub(crate) places: Vec<(usize, HostId)>,
}

/// The hosts of one tree.
pub(crate) struct Part {
    pub site: Site,
    /// For each host of the site, its id in the fleet.
    pub ids: Arc<[HostId]>,
    /// Those of the Puppetfile.
    missing_modules: OnceLock<BTreeSet<String>>,
}

impl Fleet {
    /// Creates a fleet whose hosts all read one tree.
    pub fn new(tree: Tree, hosts: &Arc<[Facts]>) -> Self {
        Builder::default().fleet(tree, hosts)
    }

    /// Creates a fleet in which each host reads the tree of its environment, by default `production`.
    pub fn of_environments<E>(
        hosts: &Arc<[Facts]>,
        open: impl FnMut(&str) -> Result<Tree, E>,
    ) -> Result<Self, E> {
        Builder::default().fleet_of_environments(hosts, open)
    }

    /// See [`Site::paths_of`].
    pub fn paths_of(&self, identity: &str) -> Vec<&str> {
        self.parts.iter().flat_map(|part| part.site.paths_of(identity)).collect()
    }

    /// See [`Site::with_files_read_again`].
    #[must_use]
    pub fn with_files_read_again(
        &self,
        paths: &[String],
        files: &Arc<dyn Files>,
        store: &Arc<Store>,
    ) -> Self {
        let next = |part: &Part| {
            (part.site.with_files_read_again(paths, files, store), Arc::clone(&part.ids))
        };
        Self::of_sites(&self.facts, self.parts.iter().map(next).collect())
    }

    /// The hosts, in the order given. A [`HostId`] is a position in this list.
    pub fn hosts(&self) -> &[Facts] {
        &self.facts
    }

    /// Lists the [names](host_name) of the hosts.
    pub fn names(&self) -> Vec<&str> {
        self.facts.iter().map(host_name).collect()
    }

    /// Lists the root keys that some host has.
    pub fn keys(&self) -> BTreeSet<&str> {
        self.parts.iter().flat_map(|part| part.site.keys()).map(LookupKey::as_str).collect()
    }

    /// Returns the tree that a host reads.
    pub fn tree(&self, host: HostId) -> &Tree {
        &self.place(host).0.site.tree
    }

    /// Lists the trees that the hosts read.
    pub fn trees(&self) -> impl Iterator<Item = &Tree> {
        self.parts.iter().map(|part| &part.site.tree)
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
    pub fn has_environment_data(&self) -> bool {
        self.parts.iter().any(|Part { site: Site { tree, hierarchy, .. }, .. }| {
            hierarchy.sources.iter().any(|source| {
                let mut used = hierarchy.levels[source.level].tokens().variables.iter();
                let path = source.file.map(|file| hierarchy.files[file].text.name());
                used.any(|it| it.name.ends_with("environment"))
                    && path.zip(tree.environment()).is_some_and(|(path, name)| path.contains(name))
            })
        })
    }

    /// Warns of files without keys, and of levels that are empty because a variable or the `datadir` is missing.
    pub fn warnings(&self) -> Vec<Report> {
        self.parts.iter().map(|part| Report::new(part.warnings(), part.site.sources())).collect()
    }

    /// Lists the data files that hosts read, but that hold a string or a list instead of keys.
    pub fn files_without_keys(&self) -> impl Iterator<Item = &str> {
        let files = self.parts.iter().flat_map(|part| part.site.hierarchy.files_in_use());
        files.filter(|it| !it.layer.is_module() && it.has_no_keys()).map(|it| it.text.name())
    }

    /// Lists the [missing modules](crate::missing_modules) that the values of some keys depend on.
    pub fn missing_modules<'k>(
        &self,
        keys: impl IntoIterator<Item = &'k LookupKey>,
    ) -> BTreeSet<String> {
        let mut modules = BTreeSet::new();
        for key in keys {
            for part in &self.parts {
                modules.extend(
                    part.missing_modules_of(&Question::new(&part.site, key, None)).cloned(),
                );
            }
        }
        modules
    }

    /// Returns a host's part, and its id there.
    pub(crate) fn place(&self, host: HostId) -> (&Part, HostId) {
        let (part, local) = self.places[host as usize];
        (&self.parts[part], local)
    }

    /// Each site comes with the ids of its hosts.
    pub(crate) fn of_sites(hosts: &Arc<[Facts]>, sites: Vec<(Site, Arc<[HostId]>)>) -> Self {
        let mut places = vec![(0, 0); hosts.len()];
        let mut parts = Vec::new();
        for (site, ids) in sites {
            for (local, id) in (0..).zip(ids.iter()) {
                places[*id as usize] = (parts.len(), local);
            }
            parts.push(Part { site, ids, missing_modules: OnceLock::new() });
        }
        Self { facts: Arc::clone(hosts), parts, places }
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
        modules.filter_map(|module| {
            self.missing_modules.get_or_init(|| crate::missing_modules(&self.site.tree)).get(module)
        })
    }

    fn levels(&self) -> impl Iterator<Item = &Level> {
        let levels = self.site.hierarchy.levels.iter();
        levels.filter(|level| level.section() != Section::Plan && !level.is_assumed_missing())
    }

    fn warnings(&self) -> Diagnostics {
        let (mut warnings, mut seen) = (Diagnostics::new(), BTreeSet::new());
        for level in self.levels().filter(|level| !level.layer().is_module()) {
            for used in &level.tokens().variables {
                if self.site.hosts.all_lack(&used.name) && seen.insert(used.name.clone()) {
                    let message = format!("no host defines `{}`", used.name);
                    warnings.push(
                        Diagnostic::warning(code(Kind::UndefinedVariable), message)
                            .at(used.span, "expands to nothing")
                            .hint(
                                "if Puppet code or a node classifier sets it, add it to the facts",
                            ),
                    );
                }
            }
            for absent in absent(&self.site.tree, level) {
                if absent.position.is_none() && seen.insert(absent.path.clone()) {
                    let message = format!("there is no data at `{}`", absent.path);
                    warnings.push(
                        Diagnostic::warning("hiera-datadir", message).at(absent.span, "").hint(
                            "check it out, or correct `datadir`; until then, its levels are empty",
                        ),
                    );
                }
            }
        }
        let files = self.site.hierarchy.files_in_use().filter(|file| !file.layer.is_module());
        warnings.extend(files.filter_map(|file| file.no_keys_warning().cloned()));
        warnings
    }
}
