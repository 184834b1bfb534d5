//! [`FileLayers`]: reads and merges the environments whose layers are whole files, for the [table](crate::table).
//!
//! Those are all environments except the ones of Spring and ASP.NET. For Helm, it also adds the defaults of subcharts.

use std::collections::BTreeMap;
use std::rc::Rc;

use strata_diagnostics::Diagnostics;
use strata_lookup::Facts;
use strata_settings::shared::overlay;
use strata_site::layers::{Alternative, Layer, LayerId, Reading};
use strata_site::model::marks::hidden_if;
use strata_site::model::parallel;
use strata_value::{Entry, Key, Map, Value};

use crate::conventions::helm::chart::{Dependency, dependencies_of};
use crate::conventions::helm::values::{Release, Subchart, nested, release};
use crate::conventions::{Merged, helm};
use crate::parsed::ParsedFiles;
use crate::stacking::PossibleLayers;
use crate::{Convention, file, files_of_environment};

/// A file with the convention that reads it. Two conventions may find different values in one file.
type FileToRead<'h> = (&'h str, Option<Convention>);

/// The layers that are whole files, each read once.
pub(crate) struct FileLayers<'h> {
    reading: &'h Reading,
    ids: BTreeMap<FileToRead<'h>, LayerId>,
    pub layers: Vec<Layer>,
    /// For each layer, what its reader has noticed.
    pub warnings: Vec<Diagnostics>,
    /// The values of the files that a guess [cannot place](crate::stacking). They are `None` if the file is broken.
    possible: BTreeMap<String, Option<Map>>,
    /// The dependencies of each chart, by its directory.
    dependencies: BTreeMap<&'h str, Result<Rc<[Dependency]>, Diagnostics>>,
    /// The layers with the defaults of subcharts, by their file and the keys that lead to them.
    pub of_subcharts: hashbrown::HashMap<(String, Vec<Key>), LayerId>,
}

impl<'h> FileLayers<'h> {
    /// Reads the files of all hosts in parallel. It takes a file from `parsed` if it can, and adds the others there.
    pub(crate) fn read(
        reading: &'h Reading,
        hosts: &'h [Facts],
        conventions: &[Option<Convention>],
        parsed: &mut ParsedFiles,
    ) -> Self {
        let mut ids = BTreeMap::new();
        // Each file once, with the first level that has it.
        let mut wanted = Vec::new();
        for (host, &convention) in hosts.iter().zip(conventions) {
            if convention.is_some_and(Convention::has_properties) {
                continue;
            }
            for (level, path) in files_of_environment(host).into_iter().enumerate() {
                ids.entry((path, convention)).or_insert_with(|| {
                    wanted.push(((path, convention), level));
                    wanted.len() - 1
                });
            }
        }
        let known = &parsed.layers;
        let read = parallel::map_cheap(&wanted, |&((path, convention), level)| {
            match known.get(&(path.to_owned(), convention)) {
                Some((known, warnings)) => (Layer { level, ..known.clone() }, warnings.clone()),
                None => read_layer((path, convention), level, reading),
            }
        });
        for (((path, convention), _), file) in wanted.into_iter().zip(&read) {
            parsed.layers.entry((path.to_owned(), convention)).or_insert_with(|| file.clone());
        }
        let (layers, warnings) = read.into_iter().unzip();
        Self {
            reading,
            ids,
            layers,
            warnings,
            possible: BTreeMap::new(),
            dependencies: BTreeMap::new(),
            of_subcharts: hashbrown::HashMap::new(),
        }
    }

    /// Merges the files of an environment. Also returns the subcharts that it enables.
    pub(crate) fn merge(
        &mut self,
        paths: &[&'h str],
        convention: Option<Convention>,
    ) -> (Merged, Vec<Subchart>) {
        let chain: Vec<_> = paths.iter().map(|path| self.ids[&(*path, convention)]).collect();
        let mut errors = Diagnostics::new();
        errors.extend(chain.iter().flat_map(|id| self.layers[*id].errors.clone()));
        let maps: Vec<_> = chain.iter().map(|id| self.layers[*id].values.clone()).collect();
        let merged = if !errors.is_empty() {
            Err(errors)
        } else if convention == Some(Convention::Helm) {
            self.release(paths, &maps)
        } else {
            Ok(Release { values: overlay_all(&maps), subcharts: Vec::new() })
        };
        let (values, subcharts) = match merged {
            Ok(release) => (Ok(release.values), release.subcharts),
            Err(errors) => (Err(errors), Vec::new()),
        };
        (Merged { chain, values, placeholders: Vec::new() }, subcharts)
    }

    /// Merges `maps` as Helm does. `paths` are the environment's own files, and the first of them tells which chart it installs.
    fn release(&mut self, paths: &[&'h str], maps: &[Map]) -> Result<Release, Diagnostics> {
        let Reading { files, sources, .. } = self.reading;
        let Some(chart) = helm::chart_under(paths[0], &**files) else {
            return Ok(Release { values: overlay_all(maps), subcharts: Vec::new() });
        };
        let read = || dependencies_of(chart, &**files, sources).map(Rc::from);
        let dependencies = self.dependencies.entry(chart).or_insert_with(read).clone()?;
        let has_defaults = helm::chart_of(paths[0], &**files).is_some();
        let (defaults, given) = maps.split_at(usize::from(has_defaults));
        release(&overlay_all(given), &overlay_all(defaults), &dependencies)
    }

    /// Returns the layer with the defaults of a subchart, if the repository has those.
    pub(crate) fn layer_of(&mut self, subchart: &Subchart) -> Option<LayerId> {
        let chart = subchart.chart()?;
        let source = chart.file.as_ref()?;
        let path = subchart.path();
        let id = self.of_subcharts.entry((source.name().to_owned(), path.clone()));
        Some(*id.or_insert_with(|| {
            self.layers.push(Layer {
                values: nested(&path, chart.defaults.clone()),
                is_secret: chart.is_secret,
                is_whole_file: false,
                ..Layer::of_file(source.name(), Some(source.clone()), 0)
            });
            self.warnings.push(Diagnostics::new());
            self.layers.len() - 1
        }))
    }

    /// Merges an environment of Helm as if it also had some files that a guess cannot place. Also returns their values.
    ///
    /// Returns `None` if one of those files is broken, because that fails only the file's own environment.
    pub(crate) fn alternative(
        &mut self,
        paths: &[&'h str],
        more: PossibleLayers,
    ) -> Option<(Alternative, Vec<Map>)> {
        let added = more.files.iter().map(|path| self.possible_layer(path));
        let added: Vec<_> = added.collect::<Option<_>>()?;
        let values_of = |path| &self.layers[self.ids[&(path, Some(Convention::Helm))]].values;
        let mut maps: Vec<_> = paths.iter().copied().map(values_of).cloned().collect();
        // A file that shares no key with the environment is for another chart.
        let is_known = |entry: &Entry| maps.iter().any(|map| map.get(entry.key).is_some());
        if more.is_stray && !added.iter().flatten().any(is_known) {
            return None;
        }
        maps.splice(more.position..more.position, added.iter().cloned());
        let values = self.release(paths, &maps).ok()?.values;
        Some((Alternative { files: more.files, values }, added))
    }

    /// Returns the values of a file that a guess cannot place, unless it is broken.
    ///
    /// If the file is a secret, this marks its values. The table may have no layer for it that could say so.
    fn possible_layer(&mut self, path: &str) -> Option<Map> {
        let file = (path, Some(Convention::Helm));
        let marked = |layer: &Layer| {
            let hide = |leaf: &Value| layer.is_secret.then(|| hidden_if(true, leaf));
            let values = layer.values.map_values(|_, entry| entry.value.map_leaves(hide));
            layer.errors.is_empty().then_some(values)
        };
        let ids: &BTreeMap<FileToRead<'_>, _> = &self.ids;
        let known = self.possible.entry(path.to_owned()).or_insert_with(|| match ids.get(&file) {
            Some(id) => marked(&self.layers[*id]),
            None => marked(&read_layer(file, 0, self.reading).0),
        });
        known.clone()
    }
}

fn overlay_all(maps: &[Map]) -> Map {
    maps.iter().fold(Map::default(), |merged, layer| overlay(&merged, layer))
}

/// Reads a file as a layer, and returns the warnings about it too. A broken file gives a layer with errors.
fn read_layer(
    (path, convention): FileToRead<'_>,
    level: usize,
    reading: &Reading,
) -> (Layer, Diagnostics) {
    let is_secret = reading.files.is_secret(path);
    let mut layer = Layer { is_secret, ..Layer::of_file(path, None, level) };
    let read = || -> Result<_, Diagnostics> {
        let source = reading.sources.add(path, file::text(path, &*reading.files, convention)?);
        Ok((file::read(&source, convention, reading.sops.as_deref())?, source))
    };
    match read() {
        Ok(((values, warnings), source)) => {
            layer.values = with_text_keys(values);
            layer.start = source.span(0..0);
            layer.source = Some(source);
            (layer, warnings)
        }
        Err(errors) => (Layer { errors, ..layer }, Diagnostics::new()),
    }
}

/// Turns the root keys into strings, because a lookup such as `404.page` names its root key by a string.
fn with_text_keys(map: Map) -> Map {
    if map.iter().all(|entry| entry.key.is_text()) {
        return map;
    }
    let as_text = |entry: &Entry| Entry { key: Key::new(&entry.key.to_string()), ..entry.clone() };
    Map::new(map.iter().map(as_text).collect())
}
