//! What the resources of a run declare, in the terms of a record.

use std::collections::{HashMap, HashSet};
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::item::{Item, ItemKey};
use super::record::Record;
use super::survey::inspector;
use super::trace::Trace;
use crate::diff;
use crate::host::Host;
use crate::problem::Result;
use crate::source::{Owner, Resource, StillDeclared};
use crate::types::Desired;

/// The items that are not leftovers.
pub(super) struct Declared {
    /// The resolved paths of all resources.
    paths: HashSet<PathBuf>,
    /// The directories and links that lead to those.
    on_the_way: HashSet<PathBuf>,
    /// The SHA-256 of the key of each thing, as in [`StillDeclared`].
    things: HashSet<String>,
    /// The [properties](Desired::properties) of the resources. They are `None` for a resource that is left out.
    properties: HashMap<ItemKey, Option<Vec<String>>>,
}

impl Declared {
    /// Looks at the host as it is now, because a new user decides where the file of their keys is.
    pub(super) fn new(list: &[Resource<'_>], host: &Host) -> Result<Self> {
        let mut inspector = inspector(host);
        let mut paths = Vec::new();
        for resource in list {
            paths.extend(resource.paths_on(&mut inspector)?);
        }
        let things = list.iter().flat_map(|resource| &resource.things);
        let things = things.map(|thing| digest_of_thing(&thing.key));
        let properties = properties_of(list, host);
        Ok(Self { properties, ..Self::of_parts(&paths, things.collect(), host) })
    }

    pub(super) fn by_earlier_release(declared: &StillDeclared, host: &Host) -> Self {
        Self::of_parts(&declared.paths, declared.things.iter().cloned().collect(), host)
    }

    fn of_parts(written: &[PathBuf], things: HashSet<String>, host: &Host) -> Self {
        let mut resolver = Resolver::default();
        let paths = written.iter().map(|path| resolver.resolve(path, host)).collect();
        let mut on_the_way = HashSet::new();
        for (written, resolved) in resolver.directories {
            on_the_way.extend(resolved.ancestors().map(Path::to_owned));
            let entries = written.ancestors().filter_map(|above| host.files.entry(above).ok());
            on_the_way.extend(entries.map(|entry| entry.path));
        }
        Self { paths, on_the_way, things, properties: HashMap::new() }
    }

    /// Whether a resource declares the item, or needs it to reach its own path.
    pub(super) fn has(&self, key: &ItemKey) -> bool {
        self.has_exactly(key) || key.path().is_some_and(|path| self.on_the_way.contains(path))
    }

    /// Like [`Self::has`], but also knows the items of properties.
    pub(super) fn has_item(&self, key: &ItemKey, item: &Item) -> bool {
        let Some(property) = &item.property else { return self.has(key) };
        match self.properties.get(&property.of) {
            Some(Some(names)) => names.contains(&property.name),
            Some(None) => true,
            None => false,
        }
    }

    pub(super) fn has_exactly(&self, key: &ItemKey) -> bool {
        match key {
            ItemKey::Path(path) => self.paths.contains(path),
            ItemKey::Thing(key) => self.things.contains(&digest_of_thing(key)),
        }
    }

    /// Gives an item the declared path that its own path leads to.
    ///
    /// Suppose that somebody moves `/srv/app` to `/data/app`, and leaves a link or a bind mount. The item
    /// `/srv/app/a.conf` is then the declared `/data/app/a.conf`, and no leftover.
    pub(super) fn follow_moves(&self, record: &mut Record, host: &Host) {
        let undeclared = record.items.keys().filter(|key| !self.has(key));
        let mut old_paths = HashMap::new();
        for path in undeclared.filter_map(ItemKey::path) {
            if let Some(place) = Place::of(path, host) {
                old_paths.insert(place, path.to_owned());
            }
        }
        let names: HashSet<_> = old_paths.keys().map(|place| place.name.clone()).collect();
        let mut namesakes = Vec::from_iter(self.paths.union(&self.on_the_way));
        namesakes.retain(|path| path.file_name().is_some_and(|name| names.contains(name)));
        namesakes.sort();
        for new in namesakes {
            if let Some(old) = Place::of(new, host).and_then(|place| old_paths.remove(&place)) {
                record.move_item(old, new.clone());
            }
        }
    }
}

fn properties_of(list: &[Resource<'_>], host: &Host) -> HashMap<ItemKey, Option<Vec<String>>> {
    let mut resolver = Resolver::default();
    let mut all = HashMap::new();
    for resource in list {
        let names = resource.desired().map(Desired::properties);
        if names.as_ref().is_some_and(Vec::is_empty) {
            continue;
        }
        let paths = resource.paths().into_iter().map(|path| resolver.resolve(&path, host));
        let things = resource.things.iter().map(|thing| ItemKey::Thing(thing.key.clone()));
        for key in paths.map(ItemKey::Path).chain(things) {
            // A manifest may declare a path twice.
            match (all.entry(key).or_insert(Some(Vec::new())), &names) {
                (Some(known), Some(names)) => known.extend_from_slice(names),
                (known, _) => *known = None,
            }
        }
    }
    all
}

pub(super) fn digest_of_thing(key: &str) -> String {
    diff::sha256_of(key.as_bytes())
}

/// A name in a directory, whichever path leads to that directory.
#[derive(PartialEq, Eq, Hash)]
struct Place {
    device: u64,
    inode: u64,
    name: OsString,
}

impl Place {
    fn of(path: &Path, host: &Host) -> Option<Self> {
        let directory = host.files.target(path.parent()?).ok()?;
        let found = host.files.on_disk(&directory.path).symlink_metadata().ok()?;
        Some(Self { device: found.dev(), inode: found.ino(), name: path.file_name()?.to_owned() })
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
            let resolved = host.files.resolved(directory);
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
    (owner.release, &owner.undone, &owner.earlier_decisions).hash(&mut hasher);
    if owner.prunes {
        owner.facts.hash(&mut hasher);
    }
    for resource in list {
        (&resource.id, &resource.things, &resource.subscribes).hash(&mut hasher);
        resource.desired().map(|it| (it.properties(), it.writing())).hash(&mut hasher);
        // Hashing a `Path` would parse it.
        match resource.desired().and_then(Desired::whole_path) {
            Some(whole) => whole.path.as_os_str().hash(&mut hasher),
            None => resource.paths().hash(&mut hasher),
        }
    }
    hasher.finish()
}
