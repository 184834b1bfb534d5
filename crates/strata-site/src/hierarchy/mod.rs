//! Which hosts read which files, and in which order.

mod absent;
mod locate;
mod unnamed;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Reader, Section};
use strata_hiera::{Layer, LookupKey, Tree};

use crate::data_file::{DataFile, FileId};
use crate::hosts::{HostId, Hosts};
use crate::parallel;
pub(crate) use absent::absent;
use locate::{Located, Locator, Slot};
pub(crate) use unnamed::{EXTENSIONS, is_data};

pub(crate) type LevelId = usize;

/// Sources are numbered in search order.
pub(crate) type SourceId = u32;

#[derive(Default)]
pub(crate) struct Hierarchy {
    /// The levels of all layers, in search order.
    pub levels: Vec<Level>,
    /// Every file that a level can name, whether or not a host reads it.
    pub files: Vec<DataFile>,
    /// The file at each path. Symbolic links give a file several.
    pub by_path: HashMap<String, FileId>,
    /// For each file, a level that can name it: one that decrypts, or else the first.
    pub named_by: Vec<LevelId>,
    pub sources: Vec<Source>,
    /// For each host, its sources in ascending order.
    pub sources_of: Vec<Vec<SourceId>>,
    pub failures: Vec<Failure>,
    /// The layers whose `hiera.yaml` is invalid.
    pub invalid_layers: Vec<Layer>,
    /// Warnings about the `hiera.yaml` files.
    pub warnings: Diagnostics,
    unnamed: OnceLock<unnamed::Unnamed>,
}

/// A file at one position of a level, with the hosts that read it there.
pub(crate) struct Source {
    pub level: LevelId,
    pub slot: Slot,
    /// `None` if the level's data is unknown.
    pub file: Option<FileId>,
    /// In ascending order, like every list of hosts.
    pub hosts: Vec<HostId>,
}

/// Errors that make all lookups in a layer fail for some hosts.
pub(crate) struct Failure {
    pub layer: Layer,
    /// A lookup reaches `default_hierarchy` only if no other level has the key.
    pub section: Section,
    pub hosts: Arc<[HostId]>,
    pub errors: Diagnostics,
}

type FileIds<'a> = HashMap<(&'a str, Option<Reader>), FileId>;

impl Hierarchy {
    pub(crate) fn new(tree: &Tree, hosts: &Hosts) -> Self {
        let mut hierarchy =
            Self { sources_of: vec![Vec::new(); hosts.all.len()], ..Self::default() };
        hierarchy.read_levels(tree, hosts);
        let used = hierarchy.levels.iter().flat_map(|level| &level.tokens().variables);
        hosts.prefetch(&Vec::from_iter(used.map(|it| it.name.as_str()).collect::<BTreeSet<_>>()));
        let locator = Locator::new(tree, hosts, &hierarchy.levels);
        let located = parallel::map(&hierarchy.levels, |level| locator.locate(level));
        let ids = hierarchy.read_files(tree, &located);
        for (level, located) in located.iter().enumerate() {
            hierarchy.add_sources(level, located, &ids);
        }
        drop(ids);
        hierarchy.failures.extend(located.into_iter().flat_map(|level| level.failures));
        hierarchy
    }

    pub(crate) fn source(&self, id: SourceId) -> &Source {
        &self.sources[id as usize]
    }

    pub(crate) fn level_of(&self, id: SourceId) -> &Level {
        &self.levels[self.source(id).level]
    }

    /// The files that some host reads, or may read. Only these get findings.
    pub(crate) fn files_in_use(&self) -> impl Iterator<Item = &DataFile> {
        self.files.iter().filter(|file| file.is_read && file.reader.is_some())
    }

    /// Whether no host can read both sources, like two files of `roles/%{role}.yaml`.
    pub(crate) fn are_exclusive(&self, a: SourceId, b: SourceId) -> bool {
        a != b && self.rank(a) == self.rank(b) && self.level_of(a).has_plain_paths()
    }

    /// Whether every host reads a source, whatever its facts are.
    pub(crate) fn is_fixed(&self, id: SourceId) -> bool {
        let level = self.level_of(id);
        let own =
            level.paths().nth(self.source(id).slot.position).filter(|_| level.has_plain_paths());
        level.tokens().variables.is_empty() || own.is_some_and(|(path, _)| !path.contains("%{"))
    }

    /// Orders sources as far as that is known. The matches of one pattern have the same rank.
    pub(crate) fn rank(&self, id: SourceId) -> (LevelId, usize) {
        (self.source(id).level, self.source(id).slot.position)
    }

    fn read_levels(&mut self, tree: &Tree, hosts: &Hosts) {
        let mut fail = |layer: Layer, errors| {
            self.invalid_layers.push(layer.clone());
            self.failures.push(Failure {
                layer,
                section: Section::Main,
                hosts: Arc::clone(&hosts.all),
                errors,
            });
        };
        let layers = match tree.layers() {
            Ok(layers) => layers,
            Err(errors) => return fail(Layer::Environment, errors),
        };
        for layer in layers {
            match tree.levels(&layer) {
                Ok((levels, warnings)) => {
                    self.levels.extend(levels);
                    self.warnings.extend(warnings);
                }
                Err(errors) => fail(layer, errors),
            }
        }
    }

    /// Reads each file once, even if symbolic links give it several paths.
    fn read_files<'a>(&mut self, tree: &Tree, located: &'a [Located]) -> FileIds<'a> {
        let paths = located.iter().enumerate().flat_map(|(level, located)| {
            located.paths.iter().map(move |path| (level, path.as_str()))
        });
        let paths: Vec<_> = paths.collect();
        let identities = parallel::map(&paths, |(_, path)| tree.files().identity(path));
        let (mut ids, mut by_identity, mut distinct) = (FileIds::new(), FileIds::new(), Vec::new());
        for ((level, path), identity) in paths.into_iter().zip(&identities) {
            let reader = self.levels[level].reader();
            let decrypts = reader == Some(Reader::Eyaml);
            let format = if decrypts { Some(Reader::Yaml) } else { reader };
            let id = *by_identity.entry((identity, format)).or_insert_with(|| {
                distinct.push((level, path));
                distinct.len() - 1
            });
            if decrypts {
                distinct[id].0 = level;
            }
            if identity.ends_with(path) {
                // Messages should name the file rather than a link to it.
                distinct[id].1 = path;
            }
            ids.insert((path, reader), id);
            self.by_path.entry_ref(path).or_insert(id);
        }
        self.files = parallel::map(&distinct, |(level, path)| {
            DataFile::read(tree, path, &self.levels[*level])
        });
        self.named_by = distinct.into_iter().map(|(level, _)| level).collect();
        ids
    }

    fn add_sources(&mut self, level: LevelId, located: &Located, ids: &FileIds<'_>) {
        let reader = self.levels[level].reader();
        let mut sources: BTreeMap<_, Vec<HostId>> = BTreeMap::new();
        for ((slot, path), hosts) in &located.readers {
            let file = path.as_deref().map(|path| ids[&(path, reader)]);
            if let Some(file) = file {
                self.files[file].is_read = true;
            }
            // The files of an unknown level are all alike, so they need not separate their hosts.
            sources.entry((*slot, reader.and(file))).or_default().extend(hosts);
        }
        for ((slot, file), mut hosts) in sources {
            hosts.sort_unstable();
            hosts.dedup();
            self.add_source(Source { level, slot, file, hosts });
        }
    }

    fn add_source(&mut self, source: Source) {
        let level = &self.levels[source.level];
        let of_file =
            source.file.map(|file| &self.files[file].diagnostics).filter(|all| all.has_errors());
        if let Some(errors) = level.function_error().or_else(|| of_file.cloned()) {
            let hosts = if source.slot.is_certain { &source.hosts[..] } else { &[] };
            self.failures.push(Failure {
                layer: level.layer().clone(),
                section: level.section(),
                hosts: hosts.into(),
                errors,
            });
        }
        for host in &source.hosts {
            self.sources_of[*host as usize].push(self.sources.len() as SourceId);
        }
        self.sources.push(source);
    }
}

impl Failure {
    pub(crate) fn has(&self, host: HostId) -> bool {
        self.hosts.binary_search(&host).is_ok()
    }

    /// Whether every lookup of the key fails.
    pub(crate) fn breaks(&self, key: &LookupKey) -> bool {
        self.section == Section::Main && self.affects(key)
    }

    pub(crate) fn affects(&self, key: &LookupKey) -> bool {
        !matches!(&self.layer, Layer::Module(name) if key.module() != Some(name))
    }
}
