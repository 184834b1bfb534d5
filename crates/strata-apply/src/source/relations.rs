//! Finds out from the resources' claims which must wait for which.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use super::resource::Resource;
use crate::schema::claims::{Claims, Thing};

/// Indices refer to a list of resources.
pub(crate) struct Relations {
    pub(super) claims: Vec<Claims>,
    providers: HashMap<Thing, Vec<usize>>,
    removers: HashMap<Thing, Vec<usize>>,
}

/// One resource should run after another.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) later: usize,
    pub(super) earlier: usize,
}

impl Relations {
    pub(super) fn of(list: &[Resource<'_>]) -> Self {
        Self::new(list.iter().map(Resource::claims).collect())
    }

    pub(crate) fn new(claims: Vec<Claims>) -> Self {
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

    pub(super) fn providers(&self, thing: &Thing) -> &[usize] {
        self.providers.get(thing).map_or(&[], Vec::as_slice)
    }

    pub(super) fn removers(&self, thing: &Thing) -> &[usize] {
        self.removers.get(thing).map_or(&[], Vec::as_slice)
    }

    /// Lists the waits. Those for paths come late, because a missing directory can be made on the way,
    /// but a missing owner cannot. Those for agreement matter least.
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
        for at in 0..self.claims.len() {
            self.add_waits_for_agreement(at, &mut waits);
        }
        waits
    }

    /// Lists, for a resource that sweeps a directory, the resources that make or remove paths there.
    pub(super) fn inside_swept(&self, at: usize) -> Vec<usize> {
        let Some(swept) = &self.claims[at].sweeps else { return Vec::new() };
        let is_inside =
            |thing: &Thing| thing.path().and_then(Path::parent).is_some_and(|it| swept.reaches(it));
        let overlaps =
            |filled: &PathBuf| swept.directory.starts_with(filled) || swept.reaches(filled);
        let has_path_inside = |claims: &Claims| {
            claims.provides.iter().chain(&claims.removes).any(is_inside)
                || claims.fills.iter().any(overlaps)
        };
        (0..self.claims.len()).filter(|other| has_path_inside(&self.claims[*other])).collect()
    }

    /// What is provided comes first, and what is removed goes last.
    fn add_waits(&self, at: usize, thing: &Thing, waits: &mut Vec<Wait>) {
        let providers = self.providers(thing).iter();
        waits.extend(providers.filter(|it| **it != at).map(|it| Wait { later: at, earlier: *it }));
        let removers = self.removers(thing).iter();
        waits.extend(removers.filter(|it| **it != at).map(|it| Wait { later: *it, earlier: at }));
    }

    fn add_waits_for_agreement(&self, at: usize, waits: &mut Vec<Wait>) {
        for place in &self.claims[at].agrees_with {
            for (earlier, other) in self.claims.iter().enumerate() {
                // An editor only needs its file.
                let things = other.provides.iter().chain(&other.removes).chain(&other.needs);
                let changes_it = things.filter_map(Thing::path).any(|path| path.starts_with(place))
                    || other.sweeps.as_ref().is_some_and(|it| it.purges && it.reaches(place));
                if changes_it && other.agrees_with.is_empty() {
                    waits.push(Wait { later: at, earlier });
                }
            }
        }
    }

    /// The nearest declared path is enough, because that waits for the next one itself.
    fn add_waits_for_path(&self, at: usize, path: &Path, waits: &mut Vec<Wait>) {
        let before = waits.len();
        for above in path.ancestors() {
            self.add_waits(at, &Thing::Path(above.to_owned()), waits);
            self.add_waits(at, &Thing::Home(above.to_owned()), waits);
            // Archives that share a directory need nothing of each other.
            let tree = Thing::Tree(above.to_owned());
            if !self.claims[at].provides.contains(&tree) {
                self.add_waits(at, &tree, waits);
            }
            if waits.len() > before {
                return;
            }
        }
    }
}

/// Lists `0..count`, and pulls in front of each index those that it `waits_for`. Tolerates cycles.
///
/// This is a depth-first search without recursion, because chains can be long.
pub(crate) fn dependency_order<'w>(
    count: usize,
    waits_for: impl Fn(usize) -> &'w [usize],
) -> Vec<usize> {
    let mut is_reached = vec![false; count];
    let mut order = Vec::with_capacity(count);
    // Each index comes twice: to queue what it waits for, and to take its place.
    let mut pending: Vec<_> = (0..count).rev().map(|at| (at, false)).collect();
    while let Some((at, is_ready)) = pending.pop() {
        if is_ready {
            order.push(at);
        } else if !std::mem::replace(&mut is_reached[at], true) {
            pending.push((at, true));
            pending.extend(waits_for(at).iter().rev().map(|other| (*other, false)));
        }
    }
    order
}
