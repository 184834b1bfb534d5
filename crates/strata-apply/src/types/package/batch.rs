//! Installs the new packages that are ready together in one transaction.
//!
//! The first of them makes the transaction in its turn. Each of the others then finds its work done, and reports it.
//! If the transaction fails, every package that is still missing has a transaction of its own, so the error is its own.

use super::manager::{ByName, Effect, Manager, Mark, Request, Verb};
use super::negotiate::{Verdict, negotiate};
use super::state::{self, Packages};
use super::transaction::Transaction;
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::Host;
use crate::problem::Result;
use crate::schema::package::Package;

#[derive(Clone, Default)]
pub(super) struct Batch {
    /// The packages whose turns are still to come, and that need nothing more.
    ready: Vec<Package>,
    /// The packages that an earlier turn has taken along.
    brought: ByName<Effect>,
    has_failed: bool,
}

/// A transaction for several resources.
pub(super) struct Joint {
    pub(super) transaction: Transaction,
    /// The effects on the packages of the other resources, by their declared names.
    pub(super) peers: ByName<Effect>,
}

/// Says which packages the next one may take along.
pub(crate) fn set_ready(host: &mut Host, ready: Vec<Package>) {
    host.caches.get::<Packages>().batch.ready = ready;
}

impl Package {
    /// Whether it is to be installed, and the host has no version of it.
    pub(crate) fn is_missing(&self, host: &mut Host) -> bool {
        // The resource's own check reports a package manager that cannot be asked.
        !self.ensure.is_absent()
            && crate::types::Desired::has_work(self, host).is_ok_and(|has| !has)
    }

    /// Returns the change that an earlier turn has made for it.
    pub(super) fn take_brought(&self, host: &mut Host, is_installed: bool) -> Option<Change> {
        let brought = host.caches.get::<Packages>().batch.brought.remove(&self.name);
        let effect = brought.filter(|_| is_installed)?;
        if host.is_plan() {
            host.pending.installs_package();
            host.caches.get::<Packages>().simulated = Some(host.pending.current.clone());
        }
        let change = Change { is_done: true, ..Change::new(Outcome::Created) };
        Some(change.action(format!("install {}", effect.version)))
    }

    /// Returns `None` if the package must go alone. Its own transaction then reports any problem.
    pub(super) fn join_others(
        &self,
        host: &mut Host,
        manager: &'static dyn Manager,
        request: &Request,
    ) -> Option<Joint> {
        let batch = &mut host.caches.get::<Packages>().batch;
        let mut ready = std::mem::take(&mut batch.ready);
        // A tag of apk holds for one name.
        if batch.has_failed || self.origin.file.is_some() || self.origin.release.is_some() {
            return None;
        }
        ready.retain(|other| {
            other.name != self.name
                && (other.provider, &other.origin) == (self.provider, &self.origin)
        });
        let mut joint = request.clone();
        for other in &ready {
            let installed = state::installed(host, manager, &other.name).ok()?;
            if let Ok(Some(other)) = other.request(host, manager, &installed) {
                joint.companions.insert(other.name, other.goal);
            }
        }
        let names: Vec<_> = joint.companions.keys().cloned().collect();
        if names.is_empty() {
            return None;
        }
        let Ok(Verdict::Agreed(transaction)) = negotiate(host, manager, joint) else { return None };
        // `allow_removal` holds for one resource.
        transaction.require_no_loss(|_| false).ok()?;
        let mut peers = ByName::new();
        for name in names {
            let is_own = |effect: &&Effect| effect.concerns(&name) && effect.verb == Verb::Install;
            peers.insert(name.clone(), transaction.others.iter().find(is_own)?.clone());
        }
        Some(Joint { transaction: *transaction, peers })
    }
}

impl Step for Joint {
    fn perform(&self, host: &mut Host) -> Result<()> {
        host.caches.get::<Packages>().batch.brought.extend(self.peers.clone());
        if self.transaction.perform(host).is_ok() {
            return Ok(());
        }
        host.generation += 1;
        host.caches.get::<Packages>().batch.has_failed = true;
        let Transaction { manager, request, .. } = &self.transaction;
        let installed = state::installed(host, *manager, &request.name)?;
        if !installed.versions.is_empty() && !installed.is_broken {
            return Ok(());
        }
        let mut alone = Request { installed, ..request.clone() };
        alone.companions.retain(|name, _| !self.peers.contains_key(name));
        manager.perform(host, &alone, false).map_err(super::manager::hide_credentials)
    }

    fn assume(&self, host: &mut Host) {
        self.transaction.assume(host);
        let packages = host.caches.get::<Packages>();
        packages.batch.brought.extend(self.peers.clone());
        let marks = &mut packages.of(self.transaction.manager).marks;
        for name in self.peers.keys() {
            marks.entry(name.clone()).or_default().push(Mark::Manual);
        }
    }
}
