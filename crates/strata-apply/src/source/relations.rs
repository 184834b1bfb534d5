//! Finds out from the resources' claims which must wait for which, and which contradict each other.

use std::collections::HashMap;
use std::path::Path;

use strata_diagnostics::Diagnostic;

use super::resource::Resource;
use crate::schema::claims::{Claims, Thing};

/// Indices refer to a list of resources.
pub(super) struct Relations {
    claims: Vec<Claims>,
    providers: HashMap<Thing, Vec<usize>>,
    removers: HashMap<Thing, Vec<usize>>,
}

/// One resource should run after another.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) later: usize,
    pub(super) earlier: usize,
}

/// One resource would destroy what another declares.
pub(super) struct Contradiction {
    destroyer: usize,
    victim: usize,
    pub(super) how: Destruction,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Destruction {
    RemovesPath,
    RemovesPackage,
    Purges,
}

impl Relations {
    pub(super) fn of(list: &[Resource<'_>]) -> Self {
        let claims: Vec<Claims> = list.iter().map(Resource::claims).collect();
        let mut providers: HashMap<_, Vec<_>> = HashMap::new();
        let mut removers: HashMap<_, Vec<_>> = HashMap::new();
        for (at, own) in claims.iter().enumerate() {
            for thing in &own.provides {
                providers.entry(thing.clone()).or_default().push(at);
            }
            for thing in &own.removes {
                removers.entry(thing.clone()).or_default().push(at);
            }
        }
        Self { claims, providers, removers }
    }

    /// Lists the waits. Those for paths come last, because a missing directory can be made on the way,
    /// but a missing owner cannot.
    pub(super) fn waits(&self) -> Vec<Wait> {
        let (mut waits, mut for_paths) = (Vec::new(), Vec::new());
        for (at, claims) in self.claims.iter().enumerate() {
            for thing in &claims.needs {
                match thing {
                    Thing::Path(path) => self.add_waits_for_path(at, path, &mut for_paths),
                    _ => self.add_waits(at, thing, &mut waits),
                }
            }
        }
        waits.extend(for_paths);
        waits
    }

    /// Lists, for a resource that purges, the resources that make or remove paths in its directory.
    pub(super) fn inside_purged(&self, at: usize) -> Vec<usize> {
        let Some(purged) = &self.claims[at].purges else { return Vec::new() };
        let is_inside = |thing: &Thing| {
            thing.path().and_then(Path::parent).is_some_and(|it| purged.reaches(it))
        };
        let has_path_inside = |claims: &Claims| {
            claims.provides.iter().chain(&claims.removes).any(is_inside)
                || claims.fills.iter().any(|filled| purged.directory.starts_with(filled))
        };
        (0..self.claims.len()).filter(|other| has_path_inside(&self.claims[*other])).collect()
    }

    /// Lists each destroyer once, with its first victim.
    pub(super) fn contradictions(&self) -> Vec<Contradiction> {
        let mut found: Vec<Contradiction> = Vec::new();
        let mut add = |destroyer, victim, how| {
            if found.iter().all(|known| known.destroyer != destroyer) {
                found.push(Contradiction { destroyer, victim, how });
            }
        };
        for (victim, claims) in self.claims.iter().enumerate() {
            let paths = claims.provides.iter().filter_map(Thing::path);
            for path in paths.chain(claims.fills.iter().map(AsRef::as_ref)) {
                for above in path.ancestors().take_while(|_| !self.removers.is_empty()) {
                    let removers = self.removers.get(&Thing::Path(above.to_owned()));
                    for at in removers.into_iter().flatten() {
                        add(*at, victim, Destruction::RemovesPath);
                    }
                }
            }
            for package in claims.provides.iter().filter(|it| matches!(it, Thing::Package(_))) {
                for at in self.removers.get(package).into_iter().flatten() {
                    add(*at, victim, Destruction::RemovesPackage);
                }
            }
            for filled in &claims.fills {
                for (at, other) in self.claims.iter().enumerate() {
                    if other.purges.as_ref().is_some_and(|purged| purged.reaches(filled)) {
                        add(at, victim, Destruction::Purges);
                    }
                }
            }
        }
        found
    }

    /// What is provided comes first, and what is removed goes last.
    fn add_waits(&self, at: usize, thing: &Thing, waits: &mut Vec<Wait>) {
        let providers = self.providers.get(thing).into_iter().flatten();
        waits.extend(providers.filter(|it| **it != at).map(|it| Wait { later: at, earlier: *it }));
        let removers = self.removers.get(thing).into_iter().flatten();
        waits.extend(removers.filter(|it| **it != at).map(|it| Wait { later: *it, earlier: at }));
    }

    /// The nearest declared path is enough, because that waits for the next one itself.
    fn add_waits_for_path(&self, at: usize, path: &Path, waits: &mut Vec<Wait>) {
        let before = waits.len();
        for above in path.ancestors() {
            self.add_waits(at, &Thing::Path(above.to_owned()), waits);
            self.add_waits(at, &Thing::Home(above.to_owned()), waits);
            if waits.len() > before {
                return;
            }
        }
    }
}

impl Contradiction {
    /// Whether the destroyer runs after its victim.
    pub(super) const fn comes_later(&self) -> bool {
        self.destroyer > self.victim
    }

    /// The message names no path, because that may be a secret.
    pub(super) fn diagnostic(&self, list: &[Resource<'_>]) -> Diagnostic {
        let (destroyer, victim) = (&list[self.destroyer], &list[self.victim]);
        let (message, hint) = match self.how {
            Destruction::RemovesPath => (
                format!("this removes a path that {} declares", victim.id),
                "remove one of them, or make both `absent`",
            ),
            Destruction::RemovesPackage => (
                format!("this removes the package that {} declares", victim.id),
                "remove one of them",
            ),
            Destruction::Purges => (
                format!("`purge` would remove the files that {} extracts", victim.id),
                "remove `purge`, or extract into another directory",
            ),
        };
        Diagnostic::error("resource-conflict", message)
            .at(destroyer.span, "")
            .label(victim.span, "the other resource")
            .path(&*destroyer.id)
            .hint(hint)
    }
}
