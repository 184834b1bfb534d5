//! The `package` type.

mod apk;
mod apt;
mod dnf;
mod isolate;
mod manager;
mod policy;
mod state;
mod transaction;
mod version;

use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::problem::{Problem, ProblemKind, Result};
use crate::schema::package::{Ensure, PROVIDERS, Package, Provider};

use manager::{Goal, Installed, Manager, Request};
use state::Packages;
use transaction::Transaction;

const fn manager(provider: Provider) -> &'static dyn Manager {
    match provider {
        Provider::Apt => &apt::Apt,
        Provider::Dnf => &dnf::Dnf,
        Provider::Apk => &apk::Apk,
    }
}

fn key(name: &str) -> String {
    format!("package#{name}")
}

impl Desired for Package {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let manager = self.register(host)?;
        let doubt = state::doubt(host, manager);
        let change = self.compare(host, manager).map_err(manager::hide_credentials);
        let Some(cause) = doubt else { return change };
        let change = change.map_err(|problem| match problem.kind {
            ProblemKind::Unknown => problem,
            _ => Problem::unknown(format!("{}, but {cause} may fix that", problem.message)),
        })?;
        if !change.steps.is_empty() {
            host.note(format!("{cause} may alter this transaction"));
        } else if self.ensure == Ensure::Latest {
            return Err(Problem::unknown(format!("{cause} may bring a newer version")));
        }
        Ok(change)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.register(host).map(drop)
    }

    fn assume_unknown(&self, host: &mut Host) {
        match self.ensure {
            Ensure::Absent => host.pending.may_change_anything(),
            _ => host.pending.installs_package(),
        }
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
    fn register(&self, host: &mut Host) -> Result<&'static dyn Manager> {
        let mut all = PROVIDERS.iter().map(|(_, provider)| manager(*provider));
        let manager =
            self.provider.map(manager).or_else(|| all.find(|m| host.has_program(m.program())));
        let manager = manager.ok_or_else(|| {
            Problem::new("cannot find a package manager")
                .help("add the directory of `apt-get`, `dnf` or `apk` to `PATH`")
        })?;
        if self.provider.is_some() && !host.has_program(manager.program()) {
            return Err(Problem::new(format!("cannot find `{}`", manager.program()))
                .help("leave out `provider` to use the host's package manager"));
        }
        host.caches
            .get::<Packages>()
            .of(manager)
            .register(&self.name, self.ensure == Ensure::Latest);
        Ok(manager)
    }

    fn compare(&self, host: &mut Host, manager: &'static dyn Manager) -> Result<Change> {
        let installed = state::installed(host, manager, &self.name)?;
        let Some(goal) = self.goal(host, manager, &installed)? else { return Ok(Change::none()) };
        let name = self.name.clone();
        if installed.is_held {
            return Err(Problem::certain(format!("`{name}` is held at its version"))
                .help(format!("release it with `apt-mark unhold {name}`")));
        }
        let outcome = match goal {
            Goal::Remove => Outcome::Removed,
            _ if installed.versions.is_empty() => Outcome::Created,
            _ => Outcome::Changed,
        };
        let transaction = Transaction::simulate(host, manager, Request { name, goal, installed })?;
        if !self.allows_removal {
            transaction.require_no_loss()?;
        }
        let (actions, also) = (transaction.actions(), transaction.keys());
        Ok(Change { actions, also, ..Change::new(outcome) }.step(transaction))
    }

    /// Returns `None` if the package is as desired.
    fn goal(
        &self,
        host: &mut Host,
        manager: &dyn Manager,
        installed: &Installed,
    ) -> Result<Option<Goal>> {
        let working = if installed.is_broken { &[] } else { installed.versions.as_slice() };
        let wanted = match &self.ensure {
            Ensure::Absent => return Ok(installed.versions.first().map(|_| Goal::Remove)),
            Ensure::Version(wanted) if working.iter().any(|v| version::matches(wanted, v)) => {
                return Ok(None);
            }
            Ensure::Version(wanted) => Some(wanted.as_str()),
            _ if working.is_empty() => None,
            Ensure::Present => return Ok(None),
            Ensure::Latest => {
                let latest = state::latest(host, manager, &self.name)?;
                return Ok(latest.filter(|latest| !working.contains(latest)).map(Goal::Upgrade));
            }
        };
        Ok(Some(Goal::Install(manager.resolve(host, &self.name, wanted)?)))
    }
}
