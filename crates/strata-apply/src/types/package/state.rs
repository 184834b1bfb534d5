//! Remembers the answers of the package managers, and lays a plan's transactions over them.

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use super::manager::{ByName, Effect, Installed, Manager, Mark, Names, Verb};
use crate::host::Host;
use crate::problem::Result;
use crate::schema::package::{Ensure, Package};

#[derive(Clone, Default)]
pub(crate) struct Packages {
    by_program: BTreeMap<&'static str, State>,
    /// The latest resource with a planned transaction. Its effects on packages are known.
    pub(super) simulated: Option<Rc<str>>,
    /// The latest resource whose effects on packages are not known.
    pub(super) opaque: Option<Rc<str>>,
}

#[derive(Clone, Default)]
pub(super) struct State {
    installed: Query<Installed>,
    latest: Query<String>,
    /// The last effect on each package.
    pub(super) planned: Vec<Effect>,
    /// The planned marks of each package, in order.
    pub(super) marks: ByName<Vec<Mark>>,
    /// Whether the plan has finished an interrupted dpkg.
    pub(super) is_recovered: bool,
    /// The generation at which dpkg was last found not to be interrupted.
    pub(super) needs_no_recovery: Option<u64>,
    /// Whether this run has updated the whole index, or planned to.
    pub(super) is_updated: bool,
    /// The resources that a transaction must not undo.
    declared: ByName<Vec<Declaration>>,
}

#[derive(Clone)]
pub(super) struct Declaration {
    pub(super) id: Rc<str>,
    pub(super) package: Package,
}

/// One question about the packages of all resources.
#[derive(Clone, Default)]
struct Query<T> {
    names: Names,
    answers: ByName<T>,
    generation: Option<u64>,
}

impl Packages {
    pub(super) fn of(&mut self, manager: &dyn Manager) -> &mut State {
        self.by_program.entry(manager.program()).or_default()
    }
}

impl State {
    pub(super) fn register(&mut self, package: &Package) {
        if self.installed.names.insert(package.name.clone()) {
            self.installed.generation = None;
        }
        if package.ensure == Ensure::Latest && self.latest.names.insert(package.name.clone()) {
            self.latest.generation = None;
        }
    }

    pub(super) fn declare(&mut self, id: Rc<str>, package: &Package) {
        let alike = self.declared.entry(package.name.clone()).or_default();
        alike.retain(|other| other.package != *package);
        alike.push(Declaration { id, package: package.clone() });
    }

    pub(super) fn declarations(&self) -> Vec<Declaration> {
        self.declared.values().flatten().cloned().collect()
    }
}

/// Returns the state of a package, in a plan as the earlier resources will leave it.
pub(super) fn installed(host: &mut Host, manager: &dyn Manager, name: &str) -> Result<Installed> {
    let mut installed = installed_today(host, manager, name)?;
    let state = host.caches.get::<Packages>().of(manager);
    if state.is_recovered && installed.is_recoverable {
        installed.is_broken = false;
    }
    if let Some(effect) = state.planned.iter().find(|effect| effect.concerns(name)) {
        installed = if effect.removes() {
            Installed { can_be_purged: installed.can_be_purged, ..Installed::default() }
        } else {
            let is_automatic = installed.is_automatic || effect.verb == Verb::Install;
            Installed {
                versions: vec![effect.version.clone()],
                is_automatic,
                ..Installed::default()
            }
        };
    }
    for mark in state.marks.get(name).into_iter().flatten() {
        match mark {
            Mark::Manual => installed.is_automatic = false,
            Mark::Hold => installed.is_held = true,
            Mark::Release => installed.is_held = false,
            Mark::Purge => installed.can_be_purged = false,
        }
    }
    Ok(installed)
}

/// Returns the state of a package that a simulation starts from.
pub(super) fn installed_today(
    host: &mut Host,
    manager: &dyn Manager,
    name: &str,
) -> Result<Installed> {
    Ok(all_installed(host, manager)?.get(name).cloned().unwrap_or_default())
}

pub(super) fn all_installed<'h>(
    host: &'h mut Host,
    manager: &dyn Manager,
) -> Result<&'h ByName<Installed>> {
    answers(host, manager, |state| &mut state.installed, Manager::installed)
}

pub(super) fn latest(host: &mut Host, manager: &dyn Manager, name: &str) -> Result<Option<String>> {
    Ok(answers(host, manager, |state| &mut state.latest, Manager::latest)?.get(name).cloned())
}

/// Whether an earlier part of the plan may change the package manager's answers.
pub(super) fn is_in_doubt(host: &mut Host, manager: &dyn Manager) -> bool {
    if host.pending.opaque != host.caches.get::<Packages>().simulated {
        host.caches.get::<Packages>().opaque.clone_from(&host.pending.opaque);
    }
    let is_planned = |it: &&str| host.files.planned_in(Path::new(it)).next().is_some();
    manager.configuration().iter().any(is_planned) || host.caches.get::<Packages>().opaque.is_some()
}

fn answers<'h, 'm, T>(
    host: &'h mut Host,
    manager: &(dyn Manager + 'm),
    query: fn(&mut State) -> &mut Query<T>,
    ask: fn(&(dyn Manager + 'm), &Host, &Names) -> Result<ByName<T>>,
) -> Result<&'h ByName<T>> {
    let generation = Some(host.generation);
    let known = query(host.caches.get::<Packages>().of(manager));
    if known.generation != generation {
        let names = known.names.clone();
        let answers = ask(manager, host, &names)?;
        *query(host.caches.get::<Packages>().of(manager)) = Query { names, answers, generation };
    }
    Ok(&query(host.caches.get::<Packages>().of(manager)).answers)
}
