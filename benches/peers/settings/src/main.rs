//! Times `strata-settings`, figment and config-rs as they merge the same three files into one struct.
//!
//!     cargo run --release --manifest-path benches/peers/settings/Cargo.toml
//!
//! A load reads the files and the environment, merges them and deserializes. The libraries take
//! turns, and each figure is a median. Every result must equal the struct that the files were made from.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use figment::providers::{Env, Format as _, Json, Toml, Yaml};
use serde::Deserialize;
use serde_json::{Value, json};

const PREFIX: &str = "SETTINGS_PEERS_";

#[derive(Debug, Deserialize, PartialEq)]
struct Config {
    services: BTreeMap<String, Service>,
}

#[derive(Debug, Deserialize, PartialEq)]
struct Service {
    image: String,
    replicas: u32,
    enabled: bool,
    args: Vec<String>,
    limits: Limits,
}

#[derive(Debug, Deserialize, PartialEq)]
struct Limits {
    cpu: f64,
    memory: String,
    timeout: u32,
}

type Load = fn(&[PathBuf]) -> Config;

const LIBRARIES: [(&str, Load); 3] =
    [("Strata", with_strata), ("figment", with_figment), ("config-rs", with_config)];

fn with_strata(files: &[PathBuf]) -> Config {
    let mut settings = strata_settings::Settings::new();
    for file in files {
        settings = settings.file(file).unwrap();
    }
    settings.env(PREFIX).unwrap().deserialize().unwrap()
}

fn with_figment(files: &[PathBuf]) -> Config {
    let mut figment = figment::Figment::new();
    for file in files {
        figment = match file.extension().and_then(|extension| extension.to_str()) {
            Some("json") => figment.merge(Json::file_exact(file)),
            Some("toml") => figment.merge(Toml::file_exact(file)),
            _ => figment.merge(Yaml::file_exact(file)),
        };
    }
    figment.merge(Env::prefixed(PREFIX).split("__")).extract().unwrap()
}

fn with_config(files: &[PathBuf]) -> Config {
    let mut builder = config::Config::builder();
    for file in files {
        builder = builder.add_source(config::File::from(file.as_path()));
    }
    let variables = config::Environment::with_prefix(PREFIX).separator("__");
    builder.add_source(variables).build().unwrap().try_deserialize().unwrap()
}

/// Returns three layers, and their merge. The second changes every other service, and the third every fifth.
fn layers(services: usize) -> ([Value; 3], Config) {
    let mut base = json!({});
    let mut live = json!({});
    let mut local = json!({});
    let mut merged = json!({});
    for number in 0..services {
        let name = format!("service_{number}");
        let mut service = json!({
            "image": format!("registry.example/team/{name}"),
            "replicas": 1,
            "enabled": true,
            "args": ["serve", "verbose"],
            "limits": {"cpu": 0.3, "memory": "512Mi", "timeout": 30},
        });
        base[&name] = service.clone();
        if number % 2 == 0 {
            live[&name] = json!({"replicas": 8, "args": ["serve"], "limits": {"memory": "2Gi"}});
            service["replicas"] = json!(8);
            service["args"] = json!(["serve"]);
            service["limits"]["memory"] = json!("2Gi");
        }
        if number % 5 == 0 {
            local[&name] = json!({"enabled": false});
            service["enabled"] = json!(false);
        }
        merged[&name] = service;
    }
    let expected = Config { services: serde_json::from_value(merged).unwrap() };
    ([base, live, local].map(|services| json!({"services": services})), expected)
}

fn write_layer(path: &Path, format: &str, layer: &Value) {
    let mut text = String::new();
    match format {
        "JSON" => text = serde_json::to_string_pretty(layer).unwrap(),
        "TOML" => text = toml::to_string(layer).unwrap(),
        _ => write_yaml(layer, "", &mut text),
    }
    std::fs::write(path, text).unwrap();
}

/// Writes the value after a key or a dash, in block style.
fn write_yaml(value: &Value, indent: &str, out: &mut String) {
    let deeper = format!("{indent}  ");
    match value {
        Value::Object(map) => {
            for (key, member) in map {
                write!(out, "\n{indent}{key}:").unwrap();
                write_yaml(member, &deeper, out);
            }
        }
        Value::Array(list) => {
            for member in list {
                write!(out, "\n{indent}-").unwrap();
                write_yaml(member, &deeper, out);
            }
        }
        Value::String(text) => write!(out, " {text}").unwrap(),
        other => write!(out, " {other}").unwrap(),
    }
}

/// Returns the median time of each library.
fn measure(files: &[PathBuf], expected: &Config, rounds: usize) -> [Duration; 3] {
    let mut times: [Vec<Duration>; 3] = Default::default();
    for _ in 0..rounds {
        for ((name, load), own) in LIBRARIES.iter().zip(&mut times) {
            let start = Instant::now();
            let config = load(files);
            own.push(start.elapsed());
            assert!(config == *expected, "{name} gives another result");
        }
    }
    times.map(|mut own| {
        own.sort();
        own[own.len() / 2]
    })
}

fn main() {
    let directory = tempfile::tempdir().unwrap();
    for (size, services, rounds) in [("small", 10, 2001), ("large", 1000, 41)] {
        let (layers, expected) = layers(services);
        for format in ["YAML", "JSON", "TOML"] {
            let mut files = Vec::new();
            for (number, layer) in layers.iter().enumerate() {
                let path = directory.path().join(format!("{number}.{}", format.to_lowercase()));
                write_layer(&path, format, layer);
                files.push(path);
            }
            let bytes: u64 = files.iter().map(|file| file.metadata().unwrap().len()).sum();
            println!("{size} {format} has {bytes} bytes");
            let times = measure(&files, &expected, rounds);
            for ((name, _), time) in LIBRARIES.iter().zip(times) {
                let microseconds = time.as_secs_f64() * 1e6;
                let ratio = time.div_duration_f64(times[0]);
                println!("  {name}, {size} {format} {microseconds:.1} µs, ratio {ratio:.2}");
            }
        }
    }
}
