//! What the resources of a run declare, in the terms of a record.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};

use super::record::ItemKey;
use super::trace::Trace;
use crate::host::Host;
use crate::source::{Owner, Resource};
use crate::types::Desired;

/// The items that are not leftovers.
pub(super) struct Declared<'r> {
    /// The resolved paths of all resources, and the directories and links that lead to them.
    paths: HashSet<PathBuf>,
    things: HashSet<&'r str>,
}

impl<'r> Declared<'r> {
    pub(super) fn new(list: &'r [Resource<'_>], host: &Host) -> Self {
        let mut resolver = Resolver::default();
        let mut paths: HashSet<_> =
            host.managed_paths().map(|path| resolver.resolve(path, host)).collect();
        for (written, resolved) in resolver.directories {
            paths.extend(resolved.ancestors().map(Path::to_owned));
            let on_the_way = written.ancestors().filter_map(|above| host.files.entry(above).ok());
            paths.extend(on_the_way.map(|entry| entry.path));
        }
        let things = list.iter().flat_map(|resource| &resource.things);
        Self { paths, things: things.map(|thing| thing.key.as_str()).collect() }
    }

    pub(super) fn has(&self, key: &ItemKey) -> bool {
        match key {
            ItemKey::Path(path) => self.paths.contains(path),
            ItemKey::Thing(key) => self.things.contains(key.as_str()),
        }
    }
}

/// Resolves many paths, and each of their directories once.
#[derive(Default)]
pub(super) struct Resolver {
    directories: Vec<(PathBuf, PathBuf)>,
    positions: HashMap<PathBuf, usize>,
}

impl Resolver {
    /// A path that cannot be read stays as it is.
    pub(super) fn resolve(&mut self, path: &Path, host: &Host) -> PathBuf {
        let Some((directory, name)) = path.parent().zip(path.file_name()) else {
            return path.to_owned();
        };
        if !self.positions.contains_key(directory) {
            let resolved = host
                .files
                .target(directory)
                .map_or_else(|_| directory.to_owned(), |entry| entry.path);
            self.positions.insert(directory.to_owned(), self.directories.len());
            self.directories.push((directory.to_owned(), resolved));
        }
        self.directories[self.positions[directory]].1.join(name)
    }
}

/// Drops the traces whose aspects some resource decides anyway.
pub(super) fn without_declared<'t>(
    mut traces: Vec<&'t Trace>,
    list: &[Resource<'_>],
    host: &Host,
) -> Vec<&'t Trace> {
    let mut resolver = Resolver::default();
    for desired in list.iter().filter_map(Resource::desired) {
        if traces.is_empty() {
            break;
        }
        if let Some(whole) = desired.whole_path() {
            let path = resolver.resolve(whole.path, host);
            traces.retain(|trace| trace.path != path || !trace.aspect.is_declared_by(&whole));
        }
        let claims = desired.claims();
        for removed in claims.removes.iter().filter_map(|thing| thing.path()) {
            let removed = resolver.resolve(removed, host);
            traces.retain(|trace| !trace.path.starts_with(&removed));
        }
        if let Some(mut swept) = claims.sweeps {
            swept.directory = resolver.resolve(&swept.directory, host);
            let is_swept = |path: &Path| {
                path.parent().is_some_and(|parent| swept.reaches(parent)) && !host.manages(path)
            };
            traces.retain(|trace| !is_swept(&trace.path));
        }
    }
    traces
}

/// Sums up all that a record keeps of some resources. Another build may get another sum, which only costs time.
pub(super) fn fingerprint(list: &[Resource<'_>], owner: &Owner) -> u64 {
    let mut hasher = DefaultHasher::new();
    owner.undone.hash(&mut hasher);
    for resource in list {
        (&resource.id, &resource.things, &resource.subscribes).hash(&mut hasher);
        // Hashing a `Path` would parse it.
        match resource.desired().and_then(Desired::whole_path) {
            Some(whole) => whole.path.as_os_str().hash(&mut hasher),
            None => resource.paths().hash(&mut hasher),
        }
    }
    hasher.finish()
}
