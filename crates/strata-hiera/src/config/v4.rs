//! `hiera.yaml` version 4, which Puppet still accepts in environments and modules.

use strata_codec::span;
use strata_files::path::join;
use strata_lookup::Layer;
use strata_value::{Map, Origin};

use super::check::{Errors, Struct};
use super::{
    Config, Entry, FunctionKind, FunctionName, Locations, Template, built_in, check_names,
    into_result, wrong_layer,
};
use crate::error::{Kind, Outcome, error};

pub(super) fn read(
    path: &str,
    root: &str,
    map: &Map,
    version_at: Origin,
    layer: &Layer,
) -> Outcome<Config> {
    if *layer == Layer::Global {
        return Err(wrong_layer(4, layer, version_at));
    }
    let mut diagnostics = Errors::new();
    let top = Struct::new(
        map,
        "the configuration",
        &["version", "datadir", "hierarchy"],
        &mut diagnostics,
    );
    let datadir = top.text("datadir", &mut diagnostics).unwrap_or_else(|| built_in("data"));
    let has_hierarchy = top.entry("hierarchy").is_some_and(|entry| !entry.value.is_null());
    let hierarchy = if has_hierarchy {
        let levels = top.maps("hierarchy", &mut diagnostics).unwrap_or_default();
        levels
            .into_iter()
            .filter_map(|(level, _)| read_level(level, root, &datadir, &mut diagnostics))
            .collect()
    } else {
        let names = vec![built_in("common")];
        vec![entry(
            built_in("common"),
            &built_in("yaml"),
            "yaml_data",
            ".yaml",
            root,
            &datadir,
            names,
        )]
    };
    check_names(hierarchy.iter().map(|entry| entry.name.clone()), &mut diagnostics);
    let config = Config {
        datadir: join(root, &datadir.text).into(),
        hierarchy,
        ..Config::without_levels(Some(path), root, 4, version_at)
    };
    into_result(config, diagnostics)
}

fn read_level(
    map: &Map,
    root: &str,
    datadir: &Template,
    diagnostics: &mut Errors,
) -> Option<Entry> {
    let known = ["backend", "name", "datadir", "path", "paths"];
    let level = Struct::new(map, "the level", &known, diagnostics);
    for required in ["backend", "name"] {
        if !level.has(required) {
            diagnostics.push(error(Kind::Config, format!("a level has no `{required}`")));
        }
    }
    let backend = level.text("backend", diagnostics)?;
    let name = level.text("name", diagnostics)?;
    let own_datadir = level.text("datadir", diagnostics);
    let path = level.text("path", diagnostics);
    let paths = level.texts("paths", diagnostics);
    let paths = paths.unwrap_or_else(|| vec![path.unwrap_or_else(|| name.clone())]);
    let (function, extension) = match backend.text.as_str() {
        "yaml" => ("yaml_data", ".yaml"),
        "json" => ("json_data", ".json"),
        "hocon" => ("hocon_data", ".conf"),
        other => {
            diagnostics.push(
                error(Kind::Config, format!("unknown backend `{other}`"))
                    .at(span(backend.origin), "")
                    .hint("version 4 supports `yaml`, `json` and `hocon`"),
            );
            return None;
        }
    };
    let datadir = own_datadir.as_ref().unwrap_or(datadir);
    Some(entry(name, &backend, function, extension, root, datadir, paths))
}

fn entry(
    name: Template,
    backend: &Template,
    function: &str,
    extension: &str,
    root: &str,
    datadir: &Template,
    paths: Vec<Template>,
) -> Entry {
    Entry {
        name,
        function: FunctionName {
            kind: FunctionKind::DataHash,
            name: Template { text: function.into(), origin: backend.origin },
        },
        datadir: Template { text: join(root, &datadir.text).into(), origin: datadir.origin },
        datadir_has_tokens: false,
        locations: Locations::Paths(paths),
        extension: Some(extension.to_owned()),
        options: Map::default(),
    }
}
