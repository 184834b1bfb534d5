//! What a layered project reads outside its own directories: shared modules, and the saved facts of all hosts.
//!
//! A shared module is above the root module, or in the cache at the commit that `strata.lock` pins. Only a
//! configuration that calls `hosts(…)` gets the facts.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::SourceMap;
use strata_fetch::Cache;
use strata_files::Files;
use strata_manifest::{Failure, Inventory};
use strata_repository::hosts::{Place, is_fleet};
use strata_repository::{OpenSite, Settings, real, settings, shortened};
use strata_site::layers::Reading;
use strata_sources::ConfigurationFiles;

use crate::ProjectReading;
use crate::compile::{HostFinder, cannot_open};

#[derive(Default)]
pub struct Outside {
    cache: Option<Cache>,
    /// The argument of `--facts`. It counts only if it has more than one host.
    given_facts: Option<PathBuf>,
    site_facts: Option<PathBuf>,
    /// The revision that has the facts. Without one, they are on the disk.
    version: Option<Arc<dyn Files>>,
    inventory: OnceLock<Arc<Inventory>>,
}

impl Outside {
    pub(crate) fn new(
        cache: Option<Cache>,
        given_facts: Option<PathBuf>,
        site_facts: Option<PathBuf>,
    ) -> Self {
        Self { cache, given_facts, site_facts, ..Self::default() }
    }

    pub(crate) fn of(site: &OpenSite) -> Arc<Self> {
        let beside = site.kind().beside("facts").ok();
        let of_site = site.settings.facts.clone().or(beside).filter(|path| path.exists());
        let cache = site.options.tree.cache.clone().map(Cache::new);
        Arc::new(Self::new(cache, site.given.facts.clone(), of_site))
    }

    /// Returns the same with the facts of a revision.
    pub(crate) fn in_version(&self, files: &Arc<dyn Files>) -> Self {
        let version = Some(Arc::clone(files));
        Self { version, ..Self::new(self.cache.clone(), None, self.facts().map(Path::to_owned)) }
    }

    /// Returns where the facts of all hosts are.
    fn facts(&self) -> Option<&Path> {
        match &self.given_facts {
            Some(given) if self.given_facts == self.site_facts || is_fleet(given) => Some(given),
            _ => self.site_facts.as_deref(),
        }
    }

    /// Opens the files of a commit, if it was fetched.
    pub(crate) fn commit(&self, id: &str) -> Result<Option<Arc<dyn Files>>, Failure> {
        let Some(tree) = self.cache.as_ref().and_then(|cache| cache.tree(id)) else {
            return Ok(None);
        };
        let files = ConfigurationFiles::open(&tree).map_err(|error| cannot_open(&tree, &error))?;
        Ok(Some(Arc::new(files)))
    }

    /// Reads the saved facts of all hosts, if there are any.
    pub(crate) fn inventory(&self, sources: &SourceMap) -> Result<Option<Arc<Inventory>>, Failure> {
        if let Some(known) = self.inventory.get() {
            return Ok(Some(Arc::clone(known)));
        }
        let Some(facts) = self.facts() else { return Ok(None) };
        let place = self.version.as_deref().map_or(Place::Disk, Place::Version);
        let inventory = HostFinder::default().inventory(facts, place, sources)?;
        Ok(Some(Arc::clone(self.inventory.get_or_init(|| Arc::new(inventory)))))
    }
}

/// Adds to a reading what a layered project may read outside its directories.
pub(crate) fn project_reading(site: &OpenSite, reading: Reading) -> ProjectReading {
    ProjectReading { site: reading, outside: Some(Outside::of(site)) }
}

/// Returns the directory so many levels above a root module. It must be in the repository, or without git, in the site.
pub(crate) fn directory_above(root_module: &Path, levels: usize) -> Option<PathBuf> {
    let top = settings::find(root_module, ".git");
    let top = top.or_else(|| settings::find(root_module, Settings::FILE_NAME))?;
    if !real(root_module).ancestors().nth(levels)?.starts_with(real(&top)) {
        return None;
    }
    let mut written = root_module.to_owned();
    written.extend(std::iter::repeat_n("..", levels));
    Some(shortened(&written))
}
