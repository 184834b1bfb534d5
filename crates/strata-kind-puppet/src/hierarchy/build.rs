//! Builds a [`Hierarchy`], and its next version after some files have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Reader, Section};
use strata_hiera::{Layer, Tree};
use strata_site::model::{HostId, parallel};

use super::locate::{Located, Locator, Slot};
use super::{Failure, Hierarchy, LevelId, LevelOutline, Reach, Source, SourceId, variable_names};
use crate::data_file::{DataFile, FileId};
use crate::hosts::Hosts;

/// The hosts of each [`Source`], in search order.
pub(super) type Readers = BTreeMap<(LevelId, Slot, Option<FileId>), Vec<HostId>>;

/// The contents of all `hiera.yaml` files.
#[derive(Default)]
struct Layers {
    levels: Vec<Level>,
    warnings: Diagnostics,
    failures: Vec<Failure>,
}

/// The distinct files among the located paths. Symbolic links give one file several paths.
#[derive(Default)]
struct Distinct<'a> {
    ids: HashMap<(&'a str, Option<Reader>), FileId>,
    by_path: HashMap<String, FileId>,
    /// For each file, the level and the path to read it by.
    names: Vec<(LevelId, &'a str)>,
    identities: Vec<String>,
}

impl Hierarchy {
    pub(crate) fn new(
        tree: &Tree,
        hosts: &Hosts,
        reach: Reach,
        modules: Option<&BTreeSet<String>>,
    ) -> Self {
        let Layers { levels, warnings, failures } = Layers::read(tree, hosts, modules);
        let variables: BTreeSet<_> =
            levels.iter().flat_map(|level| variable_names(level.tokens())).collect();
        hosts.prefetch(&Vec::from_iter(variables));
        let locator = Locator::new(tree, hosts, &levels, reach);
        let located = match reach {
            Reach::AllFiles => parallel::map(&levels, |level| locator.locate(level)),
            Reach::OwnFiles => parallel::map_cheap(&levels, |level| locator.locate(level)),
        };

        let distinct = Distinct::among(tree, &levels, &located);
        let mut files = parallel::map_cheap(&distinct.names, |(level, path)| {
            DataFile::read(tree, path, &levels[*level])
        });
        let readers = readers(&levels, &located, &distinct, &mut files);
        let Distinct { by_path, names, identities, .. } = distinct;
        let mut hierarchy = Self {
            named_by: names.into_iter().map(|(level, _)| level).collect(),
            outlines: levels.iter().map(LevelOutline::of).collect(),
            levels: levels.into(),
            files,
            by_path: Arc::new(by_path),
            identities: identities.into(),
            invalid_layers: failures.iter().map(|failure| failure.layer.clone()).collect(),
            layer_failures: failures,
            path_failures: located.iter().flat_map(|level| level.failures.clone()).collect(),
            warnings,
            ..Self::default()
        };
        hierarchy.set_sources(readers, hosts.all.len());
        hierarchy.finish(tree);
        hierarchy
    }

    /// Makes a source of each entry that has hosts, and marks its file as read.
    pub(super) fn set_sources(&mut self, readers: Readers, host_count: usize) {
        let mut sources = Vec::new();
        let mut sources_of = vec![Vec::new(); host_count];
        for ((level, slot, file), mut hosts) in readers {
            if hosts.is_empty() {
                continue;
            }
            hosts.sort_unstable();
            hosts.dedup();
            for host in &hosts {
                sources_of[*host as usize].push(sources.len() as SourceId);
            }
            if let Some(file) = file {
                self.files[file].is_read = true;
            }
            sources.push(Source { level, slot, file, hosts });
        }
        self.sources = sources.into();
        self.sources_of = sources_of.into();
    }

    /// Lists the paths that lead to the file with this identity.
    pub(crate) fn paths_of(&self, identity: &str) -> Vec<&str> {
        let paths = self.by_path.iter().filter(|(_, id)| self.identities[**id] == identity);
        paths.map(|(path, _)| path.as_str()).collect()
    }

    /// Returns the same hosts and files, with the content that `tree` has for some paths.
    pub(crate) fn with_files_read_again(&self, tree: &Tree, paths: &[String]) -> Self {
        let mut next = self.clone();
        for (id, file) in next.files.iter_mut().enumerate() {
            if paths.iter().any(|path| path == file.text.name()) {
                let new = DataFile::read(tree, file.text.name(), &self.levels[self.named_by[id]]);
                let old = std::mem::replace(file, new);
                file.is_read = old.is_read;
            }
        }
        next.finish(tree);
        next
    }

    /// Derives what depends on the content of the files.
    pub(super) fn finish(&mut self, tree: &Tree) {
        // A host's own lookup must find the same version of a file through any link to it.
        for (path, id) in &*self.by_path {
            let file = &self.files[*id];
            if file.text.name() != path
                && let Some(stored) = &file.stored
            {
                tree.link_data_file(path, stored);
            }
        }
        let mut failures = self.layer_failures.clone();
        failures.extend(self.sources.iter().filter_map(|source| self.failure_of(source)));
        failures.extend_from_slice(&self.path_failures);
        self.failures = failures;
    }

    /// Returns the error of a source's function or file, if it has one.
    fn failure_of(&self, source: &Source) -> Option<Failure> {
        let level = &self.levels[source.level];
        let of_file =
            source.file.map(|file| &self.files[file].diagnostics).filter(|all| all.has_errors());
        let errors = level.function_error().or_else(|| of_file.cloned())?;
        // Hosts that only may read the source do not fail. The failure then has no hosts, so that its error is still reported.
        let hosts = if source.slot.is_certain { &source.hosts[..] } else { &[] };
        Some(Failure {
            layer: level.layer().clone(),
            section: level.section(),
            hosts: hosts.into(),
            errors,
        })
    }
}

/// Turns the located paths into files. Paths that lead to the same file become one source.
fn readers(
    levels: &[Level],
    located: &[Located],
    distinct: &Distinct<'_>,
    files: &mut [DataFile],
) -> Readers {
    let mut readers = Readers::new();
    for (level, located) in located.iter().enumerate() {
        let backend = levels[level].reader();
        for ((slot, path), hosts) in &located.readers {
            let mut file = path.as_deref().map(|path| distinct.ids[&(path, backend)]);
            // Without a known backend, every value is unknown. So its files are read, but share one source.
            if backend.is_none()
                && let Some(file) = file.take()
            {
                files[file].is_read = true;
            }
            readers.entry((level, *slot, file)).or_default().extend(hosts);
        }
    }
    readers
}

impl Layers {
    fn read(tree: &Tree, hosts: &Hosts, modules: Option<&BTreeSet<String>>) -> Self {
        let mut all = Self::default();
        let failure = |layer, errors| Failure {
            layer,
            section: Section::Main,
            hosts: Arc::clone(&hosts.all),
            errors,
        };
        let layers = match modules {
            Some(names) => {
                let of_modules = names.iter().cloned().map(Layer::Module);
                Ok([Layer::Global, Layer::Environment].into_iter().chain(of_modules).collect())
            }
            None => tree.layers(),
        };
        let layers = layers.unwrap_or_else(|errors| {
            all.failures.push(failure(Layer::Environment, errors));
            Vec::new()
        });
        for layer in layers {
            match tree.levels(&layer) {
                Ok((levels, warnings)) => {
                    all.levels.extend(levels);
                    all.warnings.extend(warnings);
                }
                Err(errors) => all.failures.push(failure(layer, errors)),
            }
        }
        all
    }
}

impl<'a> Distinct<'a> {
    fn among(tree: &Tree, levels: &[Level], located: &'a [Located]) -> Self {
        let mut paths = Vec::new();
        for (level, located) in located.iter().enumerate() {
            paths.extend(located.paths.iter().map(|path| (level, path.as_str())));
        }
        let identities = parallel::map_cheap(&paths, |(_, path)| tree.files().identity(path));
        let mut distinct = Self::default();
        let mut by_identity = HashMap::new();
        for ((level, path), identity) in paths.into_iter().zip(&identities) {
            let reader = levels[level].reader();
            // Both YAML backends parse a file in the same way, so they share it.
            let decrypts = reader == Some(Reader::Eyaml);
            let format = if decrypts { Some(Reader::Yaml) } else { reader };
            let id = *by_identity.entry((identity, format)).or_insert_with(|| {
                distinct.names.push((level, path));
                distinct.identities.push(identity.clone());
                distinct.names.len() - 1
            });
            if decrypts {
                // Read it by the level of eyaml, which knows its encrypted values.
                distinct.names[id].0 = level;
            }
            if identity.ends_with(path) {
                // Messages should name the file rather than a link to it.
                distinct.names[id].1 = path;
            }
            distinct.ids.insert((path, reader), id);
            distinct.by_path.entry_ref(path).or_insert(id);
        }
        distinct
    }
}
