//! A Hiera tree in a repository, with any Puppet code beside it.
//!
//! `find` completes the options to a `TreeSetup`, from which `layout` opens a tree in any `Version` of the files.
//! `site` answers the questions of all kinds, and [`PuppetSite`] those that only Puppet has.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this part reads the disk"
)]

mod agents;
mod changes;
mod dialect;
mod diff;
mod draft;
mod editor;
mod find;
mod fleets;
mod hosts;
mod layout;
mod lint;
mod lookup;
mod modules;
mod moved;
mod settings;
mod setup;
mod site;
mod survey;
mod version;

use std::ops::Deref;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::SystemTime;

use strata_diagnostics::Diagnostics;
use strata_hiera::Facts;
use strata_repository::{OpenSite, disk, only_for_hiera};

use crate::{Fleet, Site};
pub use find::PuppetKind;
pub use hosts::fetched::age_in_words;
use modules::Mounts;
use setup::TreeSetup;
pub use survey::Survey;
use version::Version;

/// A tree that was found, with what has been read of it.
#[derive(Clone)]
struct HieraSite {
    setup: TreeSetup,
    /// The fetched modules.
    mounts: Mounts,
    /// The working tree, with those modules.
    version: Version,
    /// The fleet of the selected hosts.
    fleet: OnceLock<Arc<Fleet>>,
    /// The last fleet, if only facts have changed since. The next one can start from it.
    fleet_of_old_hosts: Option<Arc<Fleet>>,
    /// See [`PuppetSite::index`].
    index: OnceLock<Arc<Index>>,
    /// When `strata fetch` brought the hosts that were read last.
    fetched: Arc<Mutex<Option<SystemTime>>>,
}

/// A [`Site`] with the hosts that it was made with.
struct Index {
    site: Site,
    hosts: Arc<[Facts]>,
}

/// An [`OpenSite`] that is a Hiera tree.
#[derive(Clone, Copy)]
pub struct PuppetSite<'s> {
    site: &'s OpenSite,
    state: &'s HieraSite,
    setup: &'s TreeSetup,
    version: &'s Version,
}

impl HieraSite {
    fn new(setup: TreeSetup) -> Self {
        Self {
            setup,
            mounts: Mounts::default(),
            version: Version::of(disk()),
            fleet: OnceLock::new(),
            fleet_of_old_hosts: None,
            index: OnceLock::new(),
            fetched: Arc::default(),
        }
    }

    const fn within<'s>(&'s self, site: &'s OpenSite) -> PuppetSite<'s> {
        PuppetSite { site, state: self, setup: &self.setup, version: &self.version }
    }
}

impl<'s> PuppetSite<'s> {
    /// Fails for a site of another kind.
    pub fn of(site: &'s OpenSite) -> Result<Self, Diagnostics> {
        let state: &HieraSite = site.of_kind().ok_or_else(|| only_for_hiera("this command"))?;
        Ok(state.within(site))
    }
}

impl Deref for PuppetSite<'_> {
    type Target = OpenSite;

    fn deref(&self) -> &OpenSite {
        self.site
    }
}
