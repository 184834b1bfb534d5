//! `hiera.yaml` version 3, which Puppet still accepts in the global layer.
//!
//! Each backend becomes one level with all the hierarchy's paths. `merge_behavior` only affects
//! the function `hiera_hash`.

use strata_codec::span;
use strata_value::{Key, Kind as ValueKind, Map, Origin, Value};

use super::check::{Errors, Struct, non_empty};
use super::{
    Config, Entry, FunctionKind, FunctionName, Locations, Template, built_in, into_result,
};
use crate::error::{Kind, Outcome, error};

pub(super) const KNOWN: [&str; 6] =
    ["version", "backends", "logger", "merge_behavior", "deep_merge_options", "hierarchy"];

pub(super) fn read(path: &str, root: &str, map: &Map, version_at: Origin) -> Outcome<Config> {
    let mut diagnostics = Errors::new();
    let backends = one_or_many(map, "backends", &["yaml"], &mut diagnostics);
    let hierarchy =
        one_or_many(map, "hierarchy", &["nodes/%{::trusted.certname}", "common"], &mut diagnostics);
    let known: Vec<&str> =
        KNOWN.into_iter().chain(backends.iter().map(|b| b.text.as_str())).collect();
    let top = Struct::new(map, "the configuration", &known, &mut diagnostics);
    if let Some(behavior) = top.text("merge_behavior", &mut diagnostics)
        && !matches!(behavior.text.as_str(), "deep" | "deeper" | "native")
    {
        diagnostics.push(
            error(Kind::Config, "`merge_behavior` must be `native`, `deep` or `deeper`")
                .at(span(behavior.origin), ""),
        );
    }
    let mut entries = Vec::with_capacity(backends.len());
    for backend in &backends {
        let own = top.map(&backend.text, &mut diagnostics).cloned().unwrap_or_default();
        entries.push(level(backend, &own, &hierarchy));
    }
    super::check_names(entries.iter().map(|entry| entry.name.clone()), &mut diagnostics);
    let config = Config {
        hierarchy: entries,
        merge_behavior: merge_behavior(map),
        ..Config::without_levels(Some(path), root, 3, version_at)
    };
    into_result(config, diagnostics)
}

/// Turns `merge_behavior` and `deep_merge_options` into a `merge` option.
fn merge_behavior(map: &Map) -> Option<Value> {
    let strategy = match map.get(Key::new("merge_behavior"))?.as_str()? {
        "deep" => "reverse_deep",
        "deeper" => "unconstrained_deep",
        _ => return None,
    };
    let options = map.get(Key::new("deep_merge_options")).and_then(Value::as_map);
    let options = options.into_iter().flatten().map(|entry| (entry.key, entry.value.clone()));
    let strategy = (Key::new("strategy"), Value::string(strategy));
    Some(Value::map(options.chain([strategy]).collect::<Map>()))
}

/// Reads a string or a list of strings. A missing or null value gives `absent`.
fn one_or_many(map: &Map, key: &str, absent: &[&str], diagnostics: &mut Errors) -> Vec<Template> {
    let defaults = || absent.iter().copied().map(built_in).collect();
    let Some(value) = map.get(Key::new(key)) else { return defaults() };
    let texts = match value.kind() {
        ValueKind::Null => return defaults(),
        ValueKind::List(list) => list.iter().map(non_empty).collect::<Option<Vec<_>>>(),
        _ => non_empty(value).map(|text| vec![text]),
    };
    texts.unwrap_or_else(|| {
        let message = format!("`{key}` in the configuration must be a string or a list of strings");
        diagnostics.push(
            error(Kind::Config, message)
                .at(span(value.origin()), "")
                .hint("if this is a version 5 configuration, add `version: 5`"),
        );
        Vec::new()
    })
}

fn level(backend: &Template, own: &Map, hierarchy: &[Template]) -> Entry {
    let text = |key: &str| own.get(Key::new(key)).and_then(Value::as_str);
    let (kind, function, extension) = match backend.text.as_str() {
        "yaml" => (FunctionKind::DataHash, "yaml_data", "yaml"),
        "json" => (FunctionKind::DataHash, "json_data", "json"),
        "hocon" => (FunctionKind::DataHash, "hocon_data", "conf"),
        "eyaml" => (FunctionKind::LookupKey, "eyaml_lookup_key", "eyaml"),
        other => (FunctionKind::Hiera3Backend, other, other),
    };
    let extension = format!(".{}", text("extension").unwrap_or(extension));
    let datadir =
        text("datadir").unwrap_or("/etc/puppetlabs/code/environments/%{::environment}/hieradata");
    let origin = own.get(Key::new("datadir")).map_or(backend.origin, Value::origin);
    let options = if backend.text == "eyaml" {
        own.iter()
            .filter(|e| e.key != Key::new("datadir"))
            .map(|e| (e.key, e.value.clone()))
            .collect()
    } else {
        Map::default()
    };
    Entry {
        name: backend.clone(),
        function: FunctionName {
            kind,
            name: Template { text: function.into(), origin: backend.origin },
        },
        datadir: Template { text: datadir.into(), origin },
        datadir_has_tokens: true,
        locations: Locations::Paths(hierarchy.to_vec()),
        extension: Some(extension),
        options,
    }
}
