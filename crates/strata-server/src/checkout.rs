//! What the explorer needs to know about a site.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Report;
use strata_files::Files;
use strata_hiera::{Facts, Tree};
use strata_site::{Fleet, lint};

type Open = dyn Fn(Option<&str>, Arc<dyn Files>) -> Result<Tree, Report> + Send + Sync;

/// A site's hosts, and the way to open its trees.
#[non_exhaustive]
pub struct Checkout {
    /// Tells this site from others, so that a client can recognize its server.
    pub id: String,
    /// The hosts, in the order to show them. Without any, the explorer shows one that has no facts.
    pub hosts: Arc<[Facts]>,
    /// All hosts, if [`Self::hosts`] is a selection. Without them, `lint` would call their data unused.
    pub all_hosts: Arc<[Facts]>,
    /// The environments that have a tree of their own. It is empty if all hosts share one tree.
    pub environments: Vec<String>,
    /// The findings to report.
    pub lint: lint::Settings,
    /// The top directory of the git work tree, for comparing revisions.
    pub repository: Option<PathBuf>,
    pub(crate) files: Arc<dyn Files>,
    pub(crate) open: Box<Open>,
}

impl Checkout {
    /// `open` returns the tree of an environment, or the default one. It must read from the files
    /// that it is given, which are `files` or those of a revision.
    pub fn new(
        hosts: Arc<[Facts]>,
        files: Arc<dyn Files>,
        open: impl Fn(Option<&str>, Arc<dyn Files>) -> Result<Tree, Report> + Send + Sync + 'static,
    ) -> Self {
        Self {
            id: String::new(),
            all_hosts: Arc::clone(&hosts),
            hosts,
            environments: Vec::new(),
            lint: lint::Settings::default(),
            repository: None,
            files,
            open: Box::new(open),
        }
    }

    pub(crate) fn fleet(&self, files: &Arc<dyn Files>) -> Result<Fleet, Report> {
        let hosts = if self.hosts.is_empty() { &[Facts::default()].into() } else { &self.hosts };
        if self.environments.is_empty() {
            return Ok(Fleet::new((self.open)(None, Arc::clone(files))?, hosts));
        }
        Fleet::of_environments(hosts, |name| (self.open)(Some(name), Arc::clone(files)))
    }
}
