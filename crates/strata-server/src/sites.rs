//! The sites of the repository, and which of them a request is about.
//!
//! With several sites, the addresses of each start with `/sites/ID`. An address without that goes to the first site that
//! has its host, its key or its file, as a name on the command line does. So it still works after a site is added.

use std::ops::Deref;
use std::sync::Arc;

use strata_repository::OpenSite;
use strata_workspace::Sites;

use crate::comparison::Reviews;
use crate::live::{Live, SiteState};
use crate::snapshot::Snapshot;
use crate::{Address, Route, address};

/// The list of sites between two changes of the files.
pub(crate) struct Repository {
    /// There is at least one.
    pub served: Vec<ServedSite>,
    pub sites: Sites,
    pub reviews: Reviews,
}

#[derive(Clone)]
pub(crate) struct ServedSite {
    /// See [`id_of`].
    pub id: String,
    pub live: Arc<Live>,
}

/// Everything that one response is made from. It derefs to the state of its own site.
#[derive(Clone)]
pub(crate) struct Edition {
    pub repository: Arc<Repository>,
    /// One for each site of the repository.
    pub states: Arc<[SiteState]>,
    /// The position of its own site.
    pub position: usize,
    /// Whether the address names no site, so that the API answers for all, as the commands do.
    pub is_for_all: bool,
    /// The start of all addresses: the base path and the token.
    pub root: Arc<str>,
    /// Changes whenever a page may have.
    pub version: i64,
}

/// Names a site by its directory and its kind, which no other site changes.
pub(crate) fn id_of(site: &OpenSite) -> String {
    let kind = site.kind_name();
    site.label.as_ref().map_or_else(|| kind.to_owned(), |label| format!("{label}:{kind}"))
}

impl Repository {
    /// Returns the positions of the sites that an address may mean. `name` is an id, or only a directory.
    pub(crate) fn named(&self, name: Option<&str>) -> Vec<usize> {
        let all = 0..self.served.len();
        let Some(name) = name else {
            // A site file that is added in a directory does not take over the addresses of the top.
            let mut positions: Vec<_> = all.collect();
            positions.sort_by_key(|at| self.sites.selected[*at].label.is_some());
            return positions;
        };
        if let Some(exact) = self.served.iter().position(|site| site.id == name) {
            return vec![exact];
        }
        all.filter(|at| self.sites.selected[*at].label.as_deref() == Some(name)).collect()
    }
}

impl Edition {
    /// The start of its site's addresses, after the root. The only site has none.
    pub(crate) fn prefix(&self) -> String {
        if self.states.len() == 1 {
            return String::new();
        }
        format!("/sites/{}", address::escaped(&self.repository.served[self.position].id))
    }

    /// Returns the same edition for each site.
    pub(crate) fn of_each_site(&self) -> impl Iterator<Item = Self> {
        (0..self.states.len()).map(|position| Self { position, ..self.clone() })
    }

    pub(crate) fn of_other_sites(&self) -> impl Iterator<Item = Self> {
        self.of_each_site().filter(|other| other.position != self.position)
    }

    /// Returns it with another snapshot for its own site.
    pub(crate) fn with_snapshot(&self, snapshot: Arc<Snapshot>) -> Self {
        let mut states = self.states.to_vec();
        states[self.position].site = snapshot;
        Self { states: states.into(), ..self.clone() }
    }
}

impl Deref for Edition {
    type Target = SiteState;

    fn deref(&self) -> &SiteState {
        &self.states[self.position]
    }
}

impl Snapshot {
    /// Whether it has the host, the key or the file of an address.
    pub(crate) fn has_subject_of(&self, address: &Address) -> bool {
        let has_host = |name: &str| self.meant_host(name).is_some();
        match &address.route {
            Route::Host(host) | Route::Key(host, _) | Route::Catalog(host) => has_host(host),
            Route::Values(key) | Route::History(key) => self.has_page_for(key),
            Route::File(path) => self.fleet.file(path).is_some() || self.has_read(path),
            Route::CompareHosts => address.get("a").is_some_and(has_host),
            Route::NewHost => self.takes_new_hosts(),
            _ => {
                address.get("like").is_some_and(has_host)
                    || address.get("file").is_some_and(|path| self.fleet.file(path).is_some())
            }
        }
    }
}
