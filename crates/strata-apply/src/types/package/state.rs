//! Remembers the answers of the package managers, and lays a plan's transactions over them.

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use super::manager::{ByName, Effect, Installed, Manager, Names};
use crate::host::Host;
use crate::problem::Result;

#[derive(Clone, Default)]
pub(crate) struct Packages {
    by_program: BTreeMap<&'static str, State>,
    /// The latest resource with a planned transaction. Its effects on packages are known.
    pub(super) simulated: Option<Rc<str>>,
    /// The latest resource whose effects on packages are not known.
    opaque: Option<Rc<str>>,
}

#[derive(Clone, Default)]
pub(super) struct State {
    installed: Query<Installed>,
    latest: Query<String>,
    /// The last effect on each package.
    pub(super) planned: Vec<Effect>,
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
    pub(super) fn register(&mut self, name: &str, wants_latest: bool) {
        if self.installed.names.insert(name.to_owned()) {
            self.installed.generation = None;
        }
        if wants_latest && self.latest.names.insert(name.to_owned()) {
            self.latest.generation = None;
        }
    }
}

pub(super) fn installed(host: &mut Host, manager: &dyn Manager, name: &str) -> Result<Installed> {
    if let Some(effect) =
        host.caches.get::<Packages>().of(manager).planned.iter().find(|e| e.concerns(name))
    {
        let versions = if effect.removes() { Vec::new() } else { vec![effect.version.clone()] };
        return Ok(Installed { versions, ..Installed::default() });
    }
    let all = answers(host, manager, |state| &mut state.installed, Manager::installed)?;
    Ok(all.get(name).cloned().unwrap_or_default())
}

pub(super) fn latest(host: &mut Host, manager: &dyn Manager, name: &str) -> Result<Option<String>> {
    Ok(answers(host, manager, |state| &mut state.latest, Manager::latest)?.get(name).cloned())
}

/// Names an earlier part of the plan that may change the package manager's answers.
pub(super) fn doubt(host: &mut Host, manager: &dyn Manager) -> Option<String> {
    if host.pending.opaque != host.caches.get::<Packages>().simulated {
        host.caches.get::<Packages>().opaque.clone_from(&host.pending.opaque);
    }
    host.caches.get::<Packages>().opaque.as_deref().map(str::to_owned).or_else(|| {
        let mut directories = manager.configuration().iter().map(Path::new);
        let path = directories.find_map(|directory| host.files.planned_in(directory).last())?;
        Some(format!("the change to `{}`", path.display()))
    })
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
