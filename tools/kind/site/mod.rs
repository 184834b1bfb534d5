//! Files of `NAME=VALUE`. Each `STAGE.env` is a host, and overrides the `common.env` beside it.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Span};
use strata_hiera::Facts;
use strata_value::{Entry, Key, Map, Origin, Value};

use super::project::{
    Choice, Form, Layer, LayeredFleet, Level, Reading, RootKey, Table, main_text,
};
use crate::model::{About, host_name};

/// Describes the kind.
pub const ABOUT: &About =
    &About { name: "dotenv", title: "the files of variables", noun: "stage", ..About::PLAIN };

/// The name of the file that all stages read, without its extension.
pub const COMMON: &str = "common";

struct Dotenv;

impl Form for Dotenv {}

/// Reads the files of some stages in a directory.
pub fn read(directory: &str, reading: &Reading, hosts: &Arc<[Facts]>) -> LayeredFleet {
    let mut layers = vec![layer(format!("{directory}/{COMMON}.env"), 0, reading)];
    for host in hosts.iter() {
        layers.push(layer(format!("{directory}/{}.env", host_name(host)), 1, reading));
    }
    let entries = layers.iter().flat_map(|layer| &layer.values);
    let table = Table {
        form: Box::new(Dotenv),
        levels: vec![Level::named(COMMON), Level::named("stage")],
        keys: entries.map(|entry| RootKey::new(entry.key)).collect(),
        choices: (1..layers.len()).map(|own| vec![Choice::Read(0), Choice::Read(own)]).collect(),
        results: layers[1..].iter().map(|own| merged([&layers[0], own])).collect(),
        result_of: (0..hosts.len() as u32).collect(),
        layers,
    };
    LayeredFleet::of_table(ABOUT, table, reading, hosts)
}

fn layer(path: String, level: usize, reading: &Reading) -> Layer {
    let mut layer = Layer {
        name: path.clone(),
        file: path,
        source: None,
        start: Span::NONE,
        level,
        values: Map::default(),
        errors: Diagnostics::new(),
        is_secret: false,
    };
    let source = match main_text(&layer.file, reading) {
        Ok(text) => reading.sources.add(&layer.file, text),
        Err(errors) => return Layer { errors, ..layer },
    };
    let mut entries = Vec::new();
    let mut address = source.base();
    for line in source.text().split_inclusive('\n') {
        if let Some((name, value)) = line.trim_end().split_once('=') {
            let origin = Origin::at(address);
            entries.push(Entry {
                key: Key::new(name),
                key_origin: origin,
                value: Value::string(value).at(origin),
            });
        }
        address += line.len() as u32;
    }
    layer.values = last_of_each(&entries);
    layer.source = Some(source);
    layer
}

fn merged(layers: [&Layer; 2]) -> Result<Map, Diagnostics> {
    match layers.iter().find(|layer| layer.errors.has_errors()) {
        Some(broken) => Err(broken.errors.clone()),
        None => Ok(last_of_each(layers.iter().flat_map(|layer| &layer.values))),
    }
}

fn last_of_each<'e>(entries: impl IntoIterator<Item = &'e Entry>) -> Map {
    let by_name: BTreeMap<_, _> =
        entries.into_iter().map(|it| (it.key.to_string(), it.clone())).collect();
    Map::new(by_name.into_values().collect())
}
