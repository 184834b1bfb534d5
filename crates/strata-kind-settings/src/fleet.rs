//! Reads plain settings into a table of layers.
//!
//! Each environment is a host, and its fact `files` lists its layers, lowest first. Environments differ in how many
//! they have, so there are as many levels as any of them needs.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_files::DecryptSops;
use strata_lookup::{Facts, LevelReport, LookupKey};
use strata_settings::shared::overlay;
use strata_site::diff::DiffPaths;
use strata_site::diff::tally::Tally;
use strata_site::layers::diff::{LayerComparison, WantedKeys};
use strata_site::layers::lint::fix::LayerEntry;
use strata_site::layers::lint::fix::doubt::Doubts;
use strata_site::layers::{
    Choice, Form, Layer, LayerId, LayeredFleet, Level, Reading, RootKey, Table,
};
use strata_site::model::{About, HostId, parallel};
use strata_site::secrets::EncryptedKeys;
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::conventions::{LayerBuilder, LooseKeys, convention_of, convention_of_layer, key_in};
use crate::diff::edits_of_spelling;
use crate::explain::reports_on_plain_files;
use crate::lint::fix::of_other_readers;
use crate::{Convention, Utf16, file};

const FILES: &str = "files";

/// Describes plain settings.
pub(crate) const ABOUT: &About = &About {
    name: "settings",
    title: "the plain settings",
    noun: "environment",
    host_variables: &["facts.files"],
    test_examples: "\
#   where: environment == \"live\"   the environments; by default, all
#   expect: {db.port: 5432}        exact values
#   absent: [db.legacy]            keys that must not be set
#   assert:                        Expr conditions
#     - lookup(\"workers\") >= 2
",
    ..About::PLAIN
};

pub(crate) struct SettingsForm {
    /// For each layer, what its reader has noticed. Only `lint` shows that.
    pub warnings: Vec<Diagnostics>,
    loose_keys: LooseKeys,
}

impl Form for SettingsForm {
    fn key_for(&self, written: &str) -> Option<String> {
        self.loose_keys.spell(written)
    }

    fn key_in(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        values: &Map,
        key: &LookupKey,
    ) -> Option<LookupKey> {
        Some(key_in(fleet, host, values, key).into_owned())
    }

    fn has_own_merge(&self, fleet: &LayeredFleet, host: HostId) -> bool {
        convention_of(fleet, host).is_some()
    }

    fn merges_lists_by_position(&self, fleet: &LayeredFleet, host: HostId) -> bool {
        convention_of(fleet, host) == Some(Convention::AspNet)
    }

    fn reports(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        key: &LookupKey,
    ) -> Option<Vec<LevelReport>> {
        Some(reports_on_plain_files(fleet, host, key))
    }

    fn is_whole_file(&self, fleet: &LayeredFleet, layer: LayerId) -> bool {
        // A convention splits and respells the keys.
        convention_of_layer(fleet, layer).is_none()
    }

    fn encrypted_keys(&self, fleet: &LayeredFleet) -> EncryptedKeys {
        crate::encrypted_keys::find(fleet)
    }

    fn further_edits(
        &self,
        comparison: &LayerComparison<'_>,
        groups: &[Vec<HostId>],
        is_wanted: WantedKeys<'_>,
        paths: DiffPaths<'_>,
    ) -> Tally {
        edits_of_spelling(comparison, groups, is_wanted, paths)
    }

    fn forbids_fixes(&self, fleet: &LayeredFleet, layer: LayerId) -> Option<&'static str> {
        let is_spring = convention_of_layer(fleet, layer) == Some(Convention::Spring);
        is_spring.then_some("Spring may combine this profile with one that sets another value")
    }

    fn doubts_fix(&self, doubts: &Doubts<'_>, entry: &LayerEntry<'_>) -> Option<&'static str> {
        of_other_readers(doubts, entry, &self.warnings)
    }
}

/// Merges files of settings, and returns the result with the warnings about them. Later files win.
///
/// The encrypted values of a `sops` file are marked as secrets. Without `sops`, they stay encrypted.
///
/// ```
/// use strata_diagnostics::SourceMap;
/// use strata_kind_settings::merge_settings;
///
/// let sources = SourceMap::default();
/// let base = sources.add("default.yaml", "db: {host: localhost, port: 5432}".into());
/// let live = sources.add("live.json", r#"{"db": {"host": "db.internal"}}"#.into());
///
/// let (merged, _) = merge_settings(&[base, live], None).unwrap();
/// let text = strata_codec::yaml::write(&strata_value::Value::map(merged));
/// assert_eq!(text, "---\ndb:\n  host: db.internal\n  port: 5432\n");
/// ```
pub fn merge_settings(
    files: &[Arc<SourceFile>],
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    const WORTH_A_THREAD: usize = 64 << 10;
    let read = |file: &Arc<SourceFile>| file::read(file, sops);
    let layers = if files.iter().any(|file| file.text().len() > WORTH_A_THREAD) {
        parallel::map(files, read)
    } else {
        files.iter().map(read).collect()
    };

    let mut merged = Map::default();
    let mut warnings = Diagnostics::new();
    let mut errors = Diagnostics::new();
    for layer in layers {
        match layer {
            Ok((values, more)) => {
                merged = overlay(&merged, &values);
                warnings.extend(more);
            }
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() { Ok((merged, warnings)) } else { Err(errors) }
}

/// Returns an environment of plain settings as a host. The last file wins.
pub(crate) fn host_of_environment(name: &str, files: &[String]) -> Facts {
    let files: Vec<_> = files.iter().map(Value::string).collect();
    let mut host = Facts::from(Map::from_iter([(Key::new(FILES), Value::list(files))]));
    // In `charts/api:live`, the directory only tells the environments of several bases apart.
    host.environment = name.rsplit(':').next().map(str::to_owned);
    host.with_name(name)
}

/// The reverse of `host_of_environment`.
pub fn files_of_environment(host: &Facts) -> Vec<&str> {
    let files = host.values.get(Key::new(FILES)).and_then(Value::as_seq);
    files.into_iter().flat_map(|all| all.iter().filter_map(Value::as_str)).collect()
}

/// Merges the files of each environment. The hosts come from `host_of_environment`.
pub(crate) fn fleet_of(reading: &Reading, hosts: &Arc<[Facts]>) -> LayeredFleet {
    LayeredFleet::new(ABOUT, read(reading, hosts), reading, hosts)
}

fn read(reading: &Reading, hosts: &[Facts]) -> Table {
    let mut ids: BTreeMap<&str, LayerId> = BTreeMap::new();
    // Each file once, with the first level that has it.
    let mut paths = Vec::new();
    let mut chains: Vec<Vec<LayerId>> = Vec::new();
    for host in hosts {
        let mut chain = Vec::new();
        let is_plain = Convention::of_host(host).is_none();
        let files = if is_plain { files_of_environment(host) } else { Vec::new() };
        for (level, path) in files.into_iter().enumerate() {
            chain.push(*ids.entry(path).or_insert_with(|| {
                paths.push((path, level));
                paths.len() - 1
            }));
        }
        chains.push(chain);
    }
    let (mut layers, mut warnings): (Vec<_>, Vec<_>) =
        parallel::map_cheap(&paths, |(path, level)| layer(path, *level, reading))
            .into_iter()
            .unzip();

    let mut builder = LayerBuilder::new(reading);
    let mut loose_keys = LooseKeys::default();
    let mut results = Vec::new();
    for (host, chain) in hosts.iter().zip(&mut chains) {
        let convention = Convention::of_host(host);
        let values = match convention {
            Some(convention) => {
                let (own_chain, values) = builder.add(host, convention, &mut layers, &mut warnings);
                *chain = own_chain;
                values
            }
            None => result(chain, &layers),
        };
        loose_keys.add(convention, &values);
        results.push(values);
    }

    let depth = chains.iter().map(Vec::len).max().unwrap_or(0);
    let choices = |chain: &Vec<LayerId>| {
        let mut choices: Vec<_> = chain.iter().copied().map(Choice::Read).collect();
        choices.resize(depth, Choice::NotSearched);
        choices
    };
    Table {
        form: Box::new(SettingsForm { warnings, loose_keys }),
        levels: (0..depth).map(level).collect(),
        keys: keys(&layers, &results),
        choices: chains.iter().map(choices).collect(),
        results,
        result_of: (0..hosts.len() as u32).collect(),
        layers,
    }
}

/// Also returns the warnings about the file.
fn layer(path: &str, level: usize, reading: &Reading) -> (Layer, Diagnostics) {
    let mut layer = Layer {
        name: path.to_owned(),
        file: path.to_owned(),
        source: None,
        start: Span::NONE,
        level,
        values: Map::default(),
        errors: Diagnostics::new(),
        is_secret: reading.files.is_secret(path),
    };
    let read = || -> Result<_, Diagnostics> {
        let source = reading
            .sources
            .add(path, file::text(path, &*reading.files, Utf16::of_plain_file(path))?);
        Ok((file::read(&source, reading.sops.as_deref())?, source))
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
fn keys(layers: &[Layer], results: &[Result<Map, Diagnostics>]) -> Vec<RootKey> {
    let maps = layers.iter().map(|layer| &layer.values).chain(results.iter().flatten());
    let names: hashbrown::HashSet<_> = maps.flatten().map(|entry| entry.key).collect();
    let key = |name| RootKey { deep_merge: Some(Origin::NONE), ..RootKey::new(name) };
    names.into_iter().map(key).collect()
}

fn result(chain: &[LayerId], layers: &[Layer]) -> Result<Map, Diagnostics> {
    let mut merged = Map::default();
    let mut errors = Diagnostics::new();
    for layer in chain.iter().map(|id| &layers[*id]) {
        merged = overlay(&merged, &layer.values);
        errors.extend(layer.errors.clone());
    }
    if errors.is_empty() { Ok(merged) } else { Err(errors) }
}
