//! Reads the files of all environments into a table of layers.
//!
//! Environments differ in how many layers they have, so there are as many levels as any of them needs.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostics, Work};
use strata_lookup::Facts;
use strata_site::layers::{
    Alternative, Choice, HostRules, Layer, LayerId, Level, Reading, RootKey, Rules, Table,
};
use strata_site::model::marks::{hidden_if, replace_leaves};
use strata_site::model::parallel;
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::conventions::json_dialects::are_equal_for_aspnet;
use crate::conventions::{LayerBuilder, LooseKeys, Merged, helm};
use crate::fleet::SettingsForm;
use crate::parsed::ParsedFiles;
use crate::stacking::{Neighbors, own_file};
use crate::uncertain::HostDoubts;
use crate::{Convention, file, files_of_environment};

/// A file with the convention that reads it. Two conventions may find different values in one file.
type FileToRead<'h> = (&'h str, Option<Convention>);

/// The layers that are whole files, each read once.
struct FileLayers<'h> {
    reading: &'h Reading,
    ids: BTreeMap<FileToRead<'h>, LayerId>,
    layers: Vec<Layer>,
    /// For each layer, what its reader has noticed.
    warnings: Vec<Diagnostics>,
    /// The values of the files that an environment may read. They are `None` if the file is broken.
    possible: BTreeMap<&'h str, Option<Map>>,
}

/// With `is_guess`, the names of files have given the environments.
///
/// It reads only the files that `parsed` lacks, and adds them there.
pub(crate) fn read(
    reading: &Reading,
    hosts: &[Facts],
    is_guess: bool,
    parsed: &mut ParsedFiles,
) -> Table {
    let conventions: Vec<_> = hosts.iter().map(Convention::of_host).collect();
    let mut files = FileLayers::read(reading, hosts, &conventions, parsed);
    let mut builder = LayerBuilder::new(reading, parsed);
    let neighbors = if is_guess {
        Neighbors::among(reading.site_hosts.iter().chain(hosts))
    } else {
        Neighbors::default()
    };

    let mut loose_keys = LooseKeys::default();
    let mut chains = Vec::new();
    let mut results = Vec::new();
    let mut all_doubts = Vec::new();
    let mut host_rules = Vec::new();
    for (host, &convention) in hosts.iter().zip(&conventions) {
        let paths = files_of_environment(host);
        Work::Evaluation.add();
        let Merged { chain, values, placeholders } = match convention {
            Some(convention) if convention.has_properties() => {
                builder.add(host, convention, &mut files.layers, &mut files.warnings)
            }
            _ => files.merge(&paths, convention),
        };
        let mut doubts = HostDoubts { placeholders, ..HostDoubts::default() };
        let mut rules = rules_of(convention);
        if convention == Some(Convention::Helm) && values.is_ok() {
            for lower in neighbors.sets_below(&paths) {
                files.add_alternative(&paths, &lower, &mut doubts, &mut rules);
            }
        }
        loose_keys.add(convention, &values);
        chains.push(chain);
        results.push(values);
        all_doubts.push(doubts);
        host_rules.push(rules);
    }

    let depth = chains.iter().map(Vec::len).max().unwrap_or(0);
    let choices = |chain: &Vec<LayerId>| {
        let mut choices: Vec<_> = chain.iter().copied().map(Choice::Read).collect();
        choices.resize(depth, Choice::NotSearched);
        choices
    };
    let FileLayers { layers, warnings, .. } = files;
    let has_doubts_by_path = all_doubts.iter().any(|host| !host.placeholders.is_empty())
        || host_rules.iter().any(|host| !host.alternatives.is_empty());
    let keys = keys(&layers, &results, &all_doubts);
    let form = SettingsForm { conventions, warnings, loose_keys, doubts: all_doubts };
    Table {
        levels: (0..depth).map(level).collect(),
        keys,
        choices: chains.iter().map(choices).collect(),
        results,
        result_of: (0..hosts.len() as u32).collect(),
        layers,
        host_rules,
        ..Table::new(Rules { has_doubts_by_path, ..Rules::PLAIN }, form)
    }
}

fn rules_of(convention: Option<Convention>) -> HostRules {
    let has_own_merge = convention.is_some_and(Convention::has_properties);
    let mut rules = HostRules { has_own_merge, ..HostRules::default() };
    if convention == Some(Convention::AspNet) {
        rules.merges_lists_by_position = true;
        rules.reads_alike = Some(are_equal_for_aspnet);
    }
    rules
}

impl<'h> FileLayers<'h> {
    fn read(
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
                None => layer((path, convention), level, reading),
            }
        });
        for (((path, convention), _), file) in wanted.into_iter().zip(&read) {
            parsed.layers.entry((path.to_owned(), convention)).or_insert_with(|| file.clone());
        }
        let (layers, warnings) = read.into_iter().unzip();
        Self { reading, ids, layers, warnings, possible: BTreeMap::new() }
    }

    fn merge(&self, paths: &[&'h str], convention: Option<Convention>) -> Merged {
        let chain: Vec<_> = paths.iter().map(|path| self.ids[&(*path, convention)]).collect();
        let mut errors = Diagnostics::new();
        errors.extend(chain.iter().flat_map(|id| self.layers[*id].errors.clone()));
        let maps: Vec<_> = chain.iter().map(|id| &self.layers[*id].values).collect();
        let has_chart = convention == Some(Convention::Helm) && self.starts_with_chart(paths);
        let values =
            if errors.is_empty() { Ok(helm::merge(&maps, has_chart)) } else { Err(errors) };
        Merged { chain, values, placeholders: Vec::new() }
    }

    fn starts_with_chart(&self, paths: &[&str]) -> bool {
        paths.first().is_some_and(|first| helm::chart_of(first, &*self.reading.files).is_some())
    }

    /// Merges an environment of Helm with further files right below its own. A broken one fails only its own environment.
    fn add_alternative(
        &mut self,
        paths: &[&'h str],
        lower: &[&'h str],
        doubts: &mut HostDoubts,
        rules: &mut HostRules,
    ) {
        let Some((position, _)) = own_file(paths) else { return };
        let added: Option<Vec<_>> = lower.iter().map(|path| self.possible_layer(path)).collect();
        let Some(added) = added else { return };
        let values_of =
            |path: &&'h str| &self.layers[self.ids[&(*path, Some(Convention::Helm))]].values;
        let mut maps: Vec<_> = paths.iter().map(values_of).collect();
        maps.splice(position..position, &added);
        rules.alternatives.push(Alternative {
            files: lower.iter().map(|path| (*path).to_owned()).collect(),
            values: helm::merge(&maps, self.starts_with_chart(paths)),
        });
        doubts.possible_layers.extend(added);
    }

    /// The table may lack the file, and so cannot tell that it is a secret. That is why its values get the marks.
    fn possible_layer(&mut self, path: &'h str) -> Option<Map> {
        let file = (path, Some(Convention::Helm));
        let marked = |layer: &Layer| {
            let hide = |leaf: &Value| layer.is_secret.then(|| hidden_if(true, leaf));
            let values = layer.values.map_values(|_, entry| replace_leaves(&entry.value, hide));
            layer.errors.is_empty().then_some(values)
        };
        let known = self.possible.entry(path).or_insert_with(|| match self.ids.get(&file) {
            Some(id) => marked(&self.layers[*id]),
            None => marked(&layer(file, 0, self.reading).0),
        });
        known.clone()
    }
}

/// Also returns the warnings about the file.
fn layer(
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

/// A lookup names a root key by its text, as in `404.page`.
fn with_text_keys(map: Map) -> Map {
    if map.iter().all(|entry| entry.key.is_text()) {
        return map;
    }
    let as_text = |entry: &Entry| Entry { key: Key::new(&entry.key.to_string()), ..entry.clone() };
    Map::new(map.iter().map(as_text).collect())
}

fn level(number: usize) -> Level {
    Level::named(if number == 0 { "base" } else { "override" })
}

/// Under a convention, a result can have a root key that none of its layers has.
fn keys(
    layers: &[Layer],
    results: &[Result<Map, Diagnostics>],
    doubts: &[HostDoubts],
) -> Vec<RootKey> {
    let maps = layers.iter().map(|layer| &layer.values).chain(results.iter().flatten());
    let maps = maps.chain(doubts.iter().flat_map(|host| &host.possible_layers));
    let names: hashbrown::HashSet<_> = maps.flatten().map(|entry| entry.key).collect();
    let key = |name| RootKey { deep_merge: Some(Origin::NONE), ..RootKey::new(name) };
    names.into_iter().map(key).collect()
}
