//! Remembers the answers of the package managers, and lays a plan's transactions over them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use super::batch::Batch;
use super::manager::{ByName, Effect, Installed, Manager, Mark, Names, Request, Verb};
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
    pub(super) batch: Batch,
}

#[derive(Clone, Default)]
pub(super) struct State {
    installed: Query<Installed>,
    latest: Query<String>,
    /// The [policy](Manager::policy) of all packages, with its generation.
    policy: Option<(u64, Rc<str>)>,
    /// The copies of a host share it, so that a run does not repeat the simulation of its rehearsal.
    simulation: Rc<RefCell<Option<Simulation>>>,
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

struct Simulation {
    generation: u64,
    request: Request,
    planned: Vec<Effect>,
    effects: Vec<Effect>,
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
            self.policy = None;
        }
        if package.ensure == Ensure::Latest
            && package.origin.release.is_none()
            && self.latest.names.insert(package.name.clone())
        {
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

pub(super) fn latest(
    host: &mut Host,
    manager: &dyn Manager,
    package: &Package,
) -> Result<Option<String>> {
    let name = &package.name;
    if let Some(release) = &package.origin.release {
        return Ok(manager.latest(host, &Names::from([name.clone()]), Some(release))?.remove(name));
    }
    let all = answers(
        host,
        manager,
        |state| &mut state.latest,
        |manager, host, names| manager.latest(host, names, None),
    )?;
    Ok(all.get(name).cloned())
}

/// Returns the version to ask for. One query serves all packages, because each loads the whole index.
pub(super) fn resolve(
    host: &mut Host,
    manager: &dyn Manager,
    package: &Package,
    wanted: Option<&str>,
) -> Result<Option<String>> {
    let name = &package.name;
    if let Some(release) = &package.origin.release {
        let policy = manager.policy(host, &Names::from([name.clone()]), Some(release))?;
        return manager.resolve(host, &policy, name, wanted);
    }
    let generation = host.generation;
    let state = host.caches.get::<Packages>().of(manager);
    let policy = match &state.policy {
        Some((asked_at, policy)) if *asked_at == generation => policy.clone(),
        _ => {
            let names = state.installed.names.clone();
            manager.policy(host, &names, None)?.into()
        }
    };
    host.caches.get::<Packages>().of(manager).policy = Some((generation, policy.clone()));
    manager.resolve(host, &policy, name, wanted)
}

/// See [`Manager::simulate`].
pub(super) fn simulate(
    host: &mut Host,
    manager: &dyn Manager,
    request: &Request,
    planned: &[Effect],
) -> Result<Vec<Effect>> {
    let generation = host.generation;
    let last = host.caches.get::<Packages>().of(manager).simulation.clone();
    if let Some(last) = &*last.borrow()
        && (last.generation, &last.request, &*last.planned) == (generation, request, planned)
    {
        return Ok(last.effects.clone());
    }
    let effects = manager.simulate(host, request, planned)?;
    let simulation = Simulation {
        generation,
        request: request.clone(),
        planned: planned.to_vec(),
        effects: effects.clone(),
    };
    last.replace(Some(simulation));
    Ok(effects)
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
