//! Plain settings: files of YAML, JSON and TOML that merge with nothing to declare.
//!
//! Each environment is a host, and its fact `files` lists its layers, lowest first. Environments differ in how many
//! they have, so there are as many levels as any of them needs.

mod conventions;
mod explain;
mod file;
pub(crate) mod helm;
pub(crate) mod spelling;

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_files::DecryptSops;
use strata_hiera::{Facts, LookupKey};
use strata_value::{Entry, Key, Map, Origin, Value};

use super::AnyFleet;
use super::project::{Choice, Form, Layer, LayerId, LayeredFleet, Level, Reading, RootKey, Table};
use crate::model::{About, HostId, parallel};
pub use conventions::{Convention, SpringEnvironment, spring_environments};
use conventions::{LayerBuilder, LooseKeys};
pub(crate) use file::{has_outline, is_yaml};
pub(crate) use strata_settings::shared::overlay;

const FILES: &str = "files";

/// Describes plain settings.
pub const ABOUT: &About = &About {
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
}

/// Merges files of settings, and returns the result with the warnings about them. Later files win.
///
/// The encrypted values of a `sops` file are marked as secrets. Without `sops`, they stay encrypted.
///
/// ```
/// use strata_diagnostics::SourceMap;
/// use strata_site::layered::merge_settings;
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

/// Returns an environment of [plain settings](super::project::Project::Settings) as a host. The last file wins.
pub fn host_of_environment(name: &str, files: &[String]) -> Facts {
    let files: Vec<_> = files.iter().map(Value::string).collect();
    let mut host = Facts::from(Map::from_iter([(Key::new(FILES), Value::list(files))]));
    // In `charts/api:live`, the directory only tells the environments of several bases apart.
    host.environment = name.rsplit(':').next().map(str::to_owned);
    host.with_name(name)
}

/// The reverse of [`host_of_environment`].
pub fn files_of_environment(host: &Facts) -> Vec<&str> {
    let files = host.values.get(Key::new(FILES)).and_then(Value::as_seq);
    files.into_iter().flat_map(|all| all.iter().filter_map(Value::as_str)).collect()
}

pub(crate) fn read(reading: &Reading, hosts: &[Facts]) -> Table {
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
        let source = reading.sources.add(path, file::text(path, &*reading.files)?);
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

impl LayeredFleet {
    /// Like [`AnyFleet::keys_of`], but plain settings keep the order of their files.
    pub fn keys_to_print(&self, host: HostId) -> Vec<&LookupKey> {
        match self.result(host) {
            Ok(values) if self.about.is_plain() => {
                values.iter().filter_map(|entry| Some(&self.key(entry.key)?.name)).collect()
            }
            Err(_) if self.table.form.evaluated().is_some() => Vec::new(),
            _ => self.keys_of(host),
        }
    }
}
