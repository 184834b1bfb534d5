//! The `package` and `repository` types.
//!
//! After an index update or an `exec`, a plan shows `?` for a missing package and for a `latest`
//! that is up to date. With dnf and apk, a removal after a planned installation is `?` too. A
//! change of `hold` or of the manual mark refreshes no subscriber.

mod apk;
mod apt;
pub(crate) mod batch;
mod dnf;
mod dpkg;
mod index;
mod isolate;
mod manager;
mod marks;
mod negotiate;
mod original;
mod policy;
pub(crate) mod rehearsal;
mod repository;
mod sources;
mod state;
mod transaction;
mod version;

use std::path::Path;

use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Caches, Host};
use crate::problem::{Problem, ProblemKind, Result};
use crate::schema::package::{Ensure, PROVIDERS, Package, Provider};

use manager::{ByName, Goal, Installed, Manager, Request};
use negotiate::Verdict;
pub(crate) use original::PackageOriginal;
use state::Packages;

const fn manager(provider: Provider) -> &'static dyn Manager {
    match provider {
        Provider::Apt => &apt::Apt,
        Provider::Dnf => &dnf::Dnf,
        Provider::Apk => &apk::Apk,
    }
}

/// Returns the chosen package manager, or else the first one that the host has.
fn find_provider(host: &Host, chosen: Option<Provider>) -> Result<Provider> {
    let is_installed = |provider: &Provider| host.has_program(manager(*provider).program());
    match chosen {
        Some(provider) if is_installed(&provider) => Ok(provider),
        Some(provider) => {
            Err(Problem::new(format!("cannot find `{}`", manager(provider).program()))
                .help("leave out `provider` to use the host's package manager"))
        }
        None => {
            PROVIDERS.iter().map(|(_, provider)| *provider).find(is_installed).ok_or_else(|| {
                Problem::new("cannot find a package manager")
                    .help("add the directory of `apt-get`, `dnf` or `apk` to `PATH`")
            })
        }
    }
}

fn key(name: &str) -> String {
    format!("package#{name}")
}

impl Desired for Package {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let manager = self.register(host, true)?;
        let is_in_doubt = state::is_in_doubt(host, manager);
        let change = self.compare(host, manager).map_err(manager::hide_credentials);
        if !is_in_doubt {
            return change.map(|(change, _)| change);
        }
        let (change, has_transaction) = change.map_err(|problem| match problem.kind {
            ProblemKind::Unknown => problem,
            _ => problem.for_now(),
        })?;
        if has_transaction {
            host.note("an earlier change may alter this transaction");
        } else if self.ensure == Ensure::Latest {
            return Err(Problem::unknown("there may be a newer version by then"));
        }
        Ok(change)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.register(host, self.binds_earlier).map(drop)
    }

    fn admit(&self, _: &mut Caches) -> Result<()> {
        self.provider.map_or(Ok(()), |provider| self.check_hold(provider))
    }

    fn assume_unknown(&self, host: &mut Host) {
        match self.ensure {
            Ensure::Absent | Ensure::Purged => host.pending.may_change_anything(),
            _ => host.pending.installs_package(),
        }
    }

    /// A check would simulate the transaction, which takes a second.
    fn has_work(&self, host: &mut Host) -> Result<bool> {
        let manager = self.register(host, false)?;
        Ok(!state::installed(host, manager, &self.name)?.versions.is_empty())
    }

    fn as_package(&self) -> Option<&Package> {
        Some(self)
    }

    fn subject(&self) -> Option<String> {
        Some(self.name.clone())
    }

    fn key(&self) -> Option<String> {
        Some(key(&self.name))
    }
}

impl Package {
    /// Finds the package manager, and adds the name to its queries.
    ///
    /// Once the resource `binds`, no transaction of another one may undo it.
    fn register(&self, host: &mut Host, binds: bool) -> Result<&'static dyn Manager> {
        let provider = find_provider(host, self.provider)?;
        let manager = manager(provider);
        self.check_hold(provider)?;
        let state = host.caches.get::<Packages>().of(manager);
        state.register(self);
        if binds {
            state.declare(host.pending.current.clone(), self);
        }
        Ok(manager)
    }

    fn check_hold(&self, provider: Provider) -> Result<()> {
        if self.hold == Some(true) && provider != Provider::Apt {
            return Err(Problem::certain(format!(
                "`hold` needs apt, not `{}`",
                manager(provider).program()
            ))
            .help("remove `hold`, and write a version in `ensure`"));
        }
        Ok(())
    }

    /// Returns the difference, and whether it takes a transaction.
    fn compare(&self, host: &mut Host, manager: &'static dyn Manager) -> Result<(Change, bool)> {
        let mut change = Change::new(Outcome::Changed);
        let mut installed = state::installed(host, manager, &self.name)?;
        let recovery = dpkg::Recovery::find(host, manager)?;
        if recovery.is_some() && installed.is_recoverable {
            installed.is_broken = false;
        }
        let request = self.request(host, manager, &installed)?;
        if let Some(done) = self.take_brought(host, request.is_none()) {
            return Ok((marks::add_own(done, manager, self, &installed, false), true));
        }
        let has_transaction = request.is_some();
        if let Some(recovery) = recovery
            && (recovery.has_journal || has_transaction || installed.is_recoverable)
        {
            change = recovery.add_to(change);
        }
        if let Some(request) = request {
            change = self.add_transaction(host, manager, request, change)?;
        }
        change.is_bookkeeping = change.steps.is_empty() && self.ensure != Ensure::Purged;
        change = marks::add_own(change, manager, self, &installed, has_transaction);
        Ok((if change.steps.is_empty() { Change::none() } else { change }, has_transaction))
    }

    fn add_transaction(
        &self,
        host: &mut Host,
        manager: &'static dyn Manager,
        request: Request,
        mut change: Change,
    ) -> Result<Change> {
        if request.goal == Goal::Remove {
            change.outcome = Outcome::Removed;
        } else if request.installed.versions.is_empty() {
            change.outcome = Outcome::Created;
        }
        change.originals.push(self.original(change.outcome));
        // A recovery comes first, and may change what the others need.
        if change.steps.is_empty()
            && let Some(joint) = self.join_others(host, manager, &request)
        {
            let peers: Vec<_> = joint.peers.values().cloned().collect();
            change.actions.extend(joint.transaction.actions(&peers));
            change.also.extend(joint.transaction.keys());
            let declared = host.caches.get::<Packages>().of(manager).declarations();
            let mut effects = joint.transaction.others.clone();
            effects.retain(|effect| !peers.contains(effect));
            return Ok(marks::add_others(change.step(joint), manager, &declared, &effects));
        }
        let transaction = match negotiate::negotiate(host, manager, request)? {
            Verdict::Agreed(transaction) => *transaction,
            Verdict::Contradiction(problem) => return Err(problem),
        };
        let declared = host.caches.get::<Packages>().of(manager).declarations();
        if !self.allows_removal {
            transaction.require_no_loss(|effect| declared.iter().any(|it| it.asks_for(effect)))?;
        }
        change.actions.extend(transaction.actions(&[]));
        change.also.extend(transaction.keys());
        let effects = transaction.others.clone();
        Ok(marks::add_others(change.step(transaction), manager, &declared, &effects))
    }

    /// Returns `None` if the package needs no transaction.
    fn request(
        &self,
        host: &mut Host,
        manager: &dyn Manager,
        installed: &Installed,
    ) -> Result<Option<Request>> {
        let Some(goal) = self.goal(host, manager, installed)? else { return Ok(None) };
        let name = self.name.clone();
        if installed.is_held && self.hold.is_none() {
            return Err(Problem::certain(format!("`{name}` is held at its version"))
                .help(format!("set `hold`, or release it with `apt-mark unhold {name}`")));
        }
        let installed = installed.clone();
        let origin = self.origin.clone();
        Ok(Some(Request {
            name,
            goal,
            installed,
            origin,
            companions: ByName::new(),
            ignores_holds: false,
        }))
    }

    /// Returns `None` if the package is as desired.
    fn goal(
        &self,
        host: &mut Host,
        manager: &dyn Manager,
        installed: &Installed,
    ) -> Result<Option<Goal>> {
        let working = if installed.is_broken { &[] } else { installed.versions.as_slice() };
        if let Some(file) = &self.origin.file {
            let version = self.version_in(host, manager, file)?;
            return Ok((!working.contains(&version)).then_some(Goal::Install(Some(version))));
        }
        let wanted = match &self.ensure {
            Ensure::Absent | Ensure::Purged => {
                return Ok(installed.versions.first().map(|_| Goal::Remove));
            }
            Ensure::Version(wanted) if working.iter().any(|v| version::matches(wanted, v)) => {
                return Ok(None);
            }
            Ensure::Version(wanted) => Some(wanted.as_str()),
            _ if working.is_empty() => None,
            Ensure::Present => return Ok(None),
            Ensure::Latest => {
                let latest = state::latest(host, manager, self)?;
                return Ok(latest.filter(|latest| !working.contains(latest)).map(Goal::Upgrade));
            }
        };
        Ok(Some(Goal::Install(state::resolve(host, manager, self, wanted)?)))
    }

    fn version_in(&self, host: &Host, manager: &dyn Manager, file: &Path) -> Result<String> {
        let target = host.files.target(file)?;
        host.pending.require_known(&target.path)?;
        if !target.exists() {
            return Err(target.is_not("a file").help("declare it as a `file`"));
        }
        if !host.files.is_on_disk(&target.path) {
            return Err(Problem::unknown("its `file` is still to come"));
        }
        let (name, version) = manager.describe_file(host, file)?;
        // The declared name may have an architecture.
        if !self
            .name
            .strip_prefix(&name)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with([':', '.']))
        {
            let message = format!("`{}` has the package `{name}`", file.display());
            return Err(Problem::certain(message).help("set `name` to that"));
        }
        Ok(version)
    }
}
