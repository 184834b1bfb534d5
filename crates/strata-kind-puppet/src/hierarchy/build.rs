//! Builds a [`Hierarchy`], and its next version after some files have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Reader, Section};
use strata_hiera::{Layer, Tree};
use strata_site::model::{HostId, parallel};

use super::locate::{Located, Locator};
use super::{Failure, Hierarchy, LevelId, LevelOutline, Reach, Source, SourceId};
use crate::data_file::{DataFile, FileId};
use crate::hosts::Hosts;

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
        let Layers { levels, warnings, failures: of_layers } = Layers::read(tree, hosts, modules);
        let used = levels.iter().flat_map(|level| &level.tokens().variables);
        let variables: BTreeSet<_> = used.map(|variable| variable.name.as_str()).collect();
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
        let sources = sources(&levels, &located, &distinct, &mut files);
        let mut sources_of = vec![Vec::new(); hosts.all.len()];
        for (id, source) in sources.iter().enumerate() {
            for host in &source.hosts {
                sources_of[*host as usize].push(id as SourceId);
            }
        }

        let Distinct { by_path, names, identities, .. } = distinct;
        let of_paths = located.iter().flat_map(|level| level.failures.clone()).collect();
        let mut hierarchy = Self {
            named_by: names.into_iter().map(|(level, _)| level).collect(),
            outlines: levels.iter().map(LevelOutline::of).collect(),
            levels: levels.into(),
            files,
            by_path: Arc::new(by_path),
            identities: identities.into(),
            sources: sources.into(),
            sources_of: sources_of.into(),
            failures: Vec::new(),
            invalid_layers: of_layers.iter().map(|failure| failure.layer.clone()).collect(),
            failures_of_layout: [of_layers, of_paths],
            warnings,
            unnamed: Arc::default(),
        };
        hierarchy.finish(tree);
        hierarchy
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
                let mut new =
                    DataFile::read(tree, file.text.name(), &self.levels[self.named_by[id]]);
                new.is_read = file.is_read;
                *file = new;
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
        let [of_layers, of_paths] = self.failures_of_layout.clone();
        let of_sources: Vec<_> =
            self.sources.iter().filter_map(|source| self.failure_of(source)).collect();
        self.failures = [of_layers, of_sources, of_paths].concat();
    }

    fn failure_of(&self, source: &Source) -> Option<Failure> {
        let level = &self.levels[source.level];
        let of_file =
            source.file.map(|file| &self.files[file].diagnostics).filter(|all| all.has_errors());
        let errors = level.function_error().or_else(|| of_file.cloned())?;
        // The error is reported even if no host is sure to meet it.
        let hosts = if source.slot.is_certain { &source.hosts[..] } else { &[] };
        Some(Failure {
            layer: level.layer().clone(),
            section: level.section(),
            hosts: hosts.into(),
            errors,
        })
    }
}

/// Lists the sources in search order, and marks the files that have hosts.
fn sources(
    levels: &[Level],
    located: &[Located],
    distinct: &Distinct<'_>,
    files: &mut [DataFile],
) -> Vec<Source> {
    let mut sources = Vec::new();
    for (level, located) in located.iter().enumerate() {
        let backend = levels[level].reader();
        // Paths that lead to the same file become one source.
        let mut readers: BTreeMap<_, Vec<HostId>> = BTreeMap::new();
        for ((slot, path), hosts) in &located.readers {
            let mut file = path.as_deref().map(|path| distinct.ids[&(path, backend)]);
            if let Some(file) = file {
                files[file].is_read = true;
            }
            // Without a known backend, every value is unknown. So the files need not separate their hosts.
            if backend.is_none() {
                file = None;
            }
            readers.entry((*slot, file)).or_default().extend(hosts);
        }
        for ((slot, file), mut hosts) in readers {
            hosts.sort_unstable();
            hosts.dedup();
            sources.push(Source { level, slot, file, hosts });
        }
    }
    sources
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
