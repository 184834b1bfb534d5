//! `hiera.yaml` version 5.

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_files::path::join;
use strata_lookup::Layer;
use strata_value::{Map, Origin, Value};

use super::check::{Errors, Struct, is_data, list};
use super::{
    Config, Entry, FunctionKind, FunctionName, Locations, Template, built_in, check_names,
    into_result,
};
use crate::error::{Kind, Outcome, error};

pub(super) const TOP: [&str; 5] =
    ["version", "defaults", "hierarchy", "plan_hierarchy", "default_hierarchy"];
const DEFAULTS: [&str; 5] = ["data_hash", "lookup_key", "data_dig", "datadir", "options"];
pub(super) const LEVEL: [&str; 14] = [
    "name",
    "options",
    "data_hash",
    "lookup_key",
    "hiera3_backend",
    "data_dig",
    "path",
    "paths",
    "glob",
    "globs",
    "uri",
    "uris",
    "mapped_paths",
    "datadir",
];
const LOCATIONS: [&str; 7] = ["path", "paths", "glob", "globs", "uri", "uris", "mapped_paths"];

/// The `defaults` section.
struct Defaults {
    function: Option<FunctionName>,
    datadir: Template,
    options: Map,
}

pub(super) fn read(
    path: &str,
    root: &str,
    map: &Map,
    version_at: Origin,
    layer: &Layer,
) -> Outcome<Config> {
    let mut diagnostics = Errors::new();
    let top = Struct::new(map, "the configuration", &TOP, &mut diagnostics);
    let defaults = read_defaults(&top, &mut diagnostics);
    let levels = |key: &str, diagnostics: &mut Errors| {
        let levels = top.maps(key, diagnostics)?;
        let read = |(level, value)| read_level(level, value, root, &defaults, layer, diagnostics);
        let entries: Vec<Entry> = levels.iter().copied().filter_map(read).collect();
        // The name of an invalid level counts too, so that all errors are reported together.
        let names = levels.iter().filter_map(|(level, _)| {
            let name = level.get("name".into())?;
            Some(Template { text: name.as_str()?.into(), origin: name.origin() })
        });
        check_names(names, diagnostics);
        Some(entries)
    };
    let hierarchy = match top.entry("hierarchy") {
        Some(entry) if !entry.value.is_null() => {
            levels("hierarchy", &mut diagnostics).unwrap_or_default()
        }
        _ => common_level(root, &defaults, &mut diagnostics).into_iter().collect(),
    };
    let plan_hierarchy = levels("plan_hierarchy", &mut diagnostics).unwrap_or_default();
    let default_hierarchy = levels("default_hierarchy", &mut diagnostics);
    if let (Some(entry), false) = (top.entry("default_hierarchy"), layer.is_module()) {
        diagnostics.push(
            error(Kind::Config, "`default_hierarchy` is only allowed in modules")
                .at(span(entry.key_origin), format!("this is the configuration of {layer}"))
                .hint("move its levels to the end of `hierarchy`"),
        );
    }
    let config = Config {
        datadir: join(root, &defaults.datadir.text).into(),
        hierarchy,
        default_hierarchy,
        plan_hierarchy,
        ..Config::without_levels(Some(path), root, 5, version_at)
    };
    into_result(config, diagnostics)
}

/// The hierarchy of the built-in configuration: one level, `common.yaml`.
pub(super) fn default_hierarchy(root: &str) -> Vec<Entry> {
    common_level(root, &Defaults::built_in(), &mut Errors::new()).into_iter().collect()
}

/// The implicit `common.yaml` level of a configuration without `hierarchy`.
fn common_level(root: &str, defaults: &Defaults, diagnostics: &mut Errors) -> Option<Entry> {
    let Some(function) = defaults.function.clone() else {
        diagnostics.push(
            error(
                Kind::Config,
                "there is no `hierarchy`, and `defaults` does not specify a function",
            )
            .hint("add `data_hash: yaml_data` to `defaults`, or a `hierarchy`"),
        );
        return None;
    };
    Some(Entry {
        name: built_in("Common"),
        function,
        datadir: Template {
            text: join(root, &defaults.datadir.text).into(),
            origin: defaults.datadir.origin,
        },
        datadir_has_tokens: true,
        locations: Locations::Paths(vec![built_in("common.yaml")]),
        extension: None,
        options: defaults.options.clone(),
    })
}

impl Defaults {
    fn built_in() -> Self {
        let name = built_in("yaml_data");
        Self {
            function: Some(FunctionName { kind: FunctionKind::DataHash, name }),
            datadir: built_in("data"),
            options: Map::default(),
        }
    }
}

fn read_defaults(top: &Struct<'_>, diagnostics: &mut Errors) -> Defaults {
    if top.entry("defaults").is_none_or(|entry| entry.value.is_null()) {
        return Defaults::built_in();
    }
    let mut defaults = Defaults { function: None, ..Defaults::built_in() };
    let Some(map) = top.map("defaults", diagnostics) else { return defaults };
    let section = Struct::new(map, "`defaults`", &DEFAULTS, diagnostics);
    defaults.function = read_function(&section, "`defaults`", diagnostics);
    if let Some(datadir) = section.text("datadir", diagnostics) {
        defaults.datadir = datadir;
    }
    if let Some(options) = read_options(&section, diagnostics) {
        defaults.options = options;
    }
    defaults
}

fn read_level(
    map: &Map,
    value: &Value,
    root: &str,
    defaults: &Defaults,
    layer: &Layer,
    diagnostics: &mut Errors,
) -> Option<Entry> {
    let before = diagnostics.len();
    let level = Struct::new(map, "the level", &LEVEL, diagnostics);
    let name = level.text("name", diagnostics);
    if !level.has("name") {
        diagnostics.push(
            error(Kind::Config, "a level has no `name`")
                .at(span(value.origin()), "the level begins here")
                .hint("add `name: …`; the name is shown in explanations"),
        );
    }
    let function = read_function(&level, "the level", diagnostics).or_else(|| {
        if FunctionKind::ALL.iter().any(|kind| level.has(kind.key())) {
            return None;
        }
        if defaults.function.is_none() {
            diagnostics.push(
                error(Kind::Config, "neither the level nor `defaults` specifies a function")
                    .at(span(value.origin()), "the level begins here")
                    .hint("add `data_hash: yaml_data` to the level or to `defaults`"),
            );
        }
        defaults.function.clone()
    });
    if let Some(function) = &function {
        check_backend(function, layer, diagnostics);
    }
    let datadir = level.text("datadir", diagnostics).unwrap_or_else(|| defaults.datadir.clone());
    let locations = read_locations(&level, diagnostics);
    let options = read_options(&level, diagnostics).unwrap_or_else(|| defaults.options.clone());
    if diagnostics.len() > before {
        return None;
    }
    Some(Entry {
        name: name?,
        function: function?,
        datadir: Template { text: join(root, &datadir.text).into(), origin: datadir.origin },
        datadir_has_tokens: true,
        locations,
        extension: None,
        options,
    })
}

/// Reads the function of a level or of `defaults`. At most one is allowed.
fn read_function(
    section: &Struct<'_>,
    what: &str,
    diagnostics: &mut Errors,
) -> Option<FunctionName> {
    let named: Vec<FunctionKind> =
        FunctionKind::ALL.into_iter().filter(|kind| section.has(kind.key())).collect();
    if let [_, second, ..] = named[..]
        && let Some(entry) = section.entry(second.key())
    {
        let keys: Vec<&str> = named.iter().map(|kind| kind.key()).collect();
        diagnostics.push(
            error(
                Kind::Config,
                format!("{what} specifies more than one function: {}", list(&keys)),
            )
            .at(span(entry.key_origin), "only one is allowed")
            .hint("keep one of them"),
        );
    }
    let kind = *named.first()?;
    section.text(kind.key(), diagnostics).map(|name| FunctionName { kind, name })
}

fn check_backend(function: &FunctionName, layer: &Layer, diagnostics: &mut Vec<Diagnostic>) {
    if function.kind != FunctionKind::Hiera3Backend {
        return;
    }
    let at = span(function.name.origin);
    if *layer != Layer::Global {
        diagnostics.push(
            error(Kind::Config, "`hiera3_backend` is only allowed in the global layer")
                .at(at, format!("this is the configuration of {layer}"))
                .hint("use a `data_hash` function"),
        );
    } else if matches!(function.name.text.as_str(), "json" | "yaml" | "hocon") {
        let name = &function.name.text;
        diagnostics.push(
            error(Kind::Config, format!("the backend `{name}` has been replaced by a function"))
                .at(at, "")
                .hint(format!("write `data_hash: {name}_data`")),
        );
    }
}

fn read_locations(level: &Struct<'_>, diagnostics: &mut Errors) -> Locations {
    let given: Vec<&str> = LOCATIONS.into_iter().filter(|key| level.has(key)).collect();
    if let [_, second, ..] = given[..]
        && let Some(entry) = level.entry(second)
    {
        diagnostics.push(
            error(Kind::Config, format!("the level has more than one location: {}", list(&given)))
                .at(span(entry.key_origin), "only one is allowed")
                .hint("keep one of them, or split the level in two"),
        );
    }
    let one = |key, diagnostics: &mut Errors| level.text(key, diagnostics).into_iter().collect();
    let many = |key, diagnostics: &mut Errors| level.texts(key, diagnostics).unwrap_or_default();
    let mut locations = Locations::None;
    // Validate all of them, even though only one is allowed.
    for key in given {
        locations = match key {
            "path" => Locations::Paths(one(key, diagnostics)),
            "paths" => Locations::Paths(many(key, diagnostics)),
            "glob" => Locations::Globs(one(key, diagnostics)),
            "globs" => Locations::Globs(many(key, diagnostics)),
            "uri" => Locations::Uris(one(key, diagnostics)),
            "uris" => Locations::Uris(many(key, diagnostics)),
            _ => read_mapped(level, diagnostics),
        };
    }
    locations
}

/// `mapped_paths: [variable, name, template]`.
fn read_mapped(level: &Struct<'_>, diagnostics: &mut Errors) -> Locations {
    let before = diagnostics.len();
    let parts = level.texts("mapped_paths", diagnostics).unwrap_or_default();
    if let [source, variable, template] = &parts[..] {
        return Locations::Mapped {
            source: source.clone(),
            variable: variable.text.clone(),
            template: template.clone(),
        };
    }
    if let Some(entry) = level.entry("mapped_paths")
        && diagnostics.len() == before
    {
        let wanted = "a list of three strings";
        diagnostics.push(level.mismatch("mapped_paths", &entry.value, wanted).hint(
            "write [variable, name, template], as in `[facts.disks, disk, \"disks/%{disk}.yaml\"]`",
        ));
    }
    Locations::None
}

/// Reads `options`. Values must be plain data, and the names `path` and `uri` are reserved.
fn read_options(section: &Struct<'_>, diagnostics: &mut Errors) -> Option<Map> {
    let options = section.map("options", diagnostics)?;
    for entry in options {
        let name = entry.key.to_string();
        let at = span(entry.key_origin);
        if matches!(name.as_str(), "path" | "uri") {
            diagnostics.push(
                error(Kind::Config, format!("the option name `{name}` is reserved"))
                    .at(at, "the location is passed to the function under this name")
                    .hint("rename the option"),
            );
        } else if entry.key.as_str().is_none_or(|name| !is_option_name(name)) {
            diagnostics.push(
                error(Kind::Config, format!("`{name}` is not a valid option name")).at(at, "").hint(
                    "use letters, digits, `_` and `-`; start with a letter and end with a letter or digit",
                ),
            );
        }
        if !is_data(&entry.value) {
            diagnostics.push(section.mismatch(&name, &entry.value, "plain data with string keys"));
        }
    }
    Some(options.clone())
}

/// Matches `[A-Za-z](:?[0-9A-Za-z_-]*[0-9A-Za-z])?`. The `:?` is Puppet's typo, kept for
/// compatibility.
fn is_option_name(name: &str) -> bool {
    let Some(first) = name.chars().next().filter(char::is_ascii_alphabetic) else { return false };
    let rest = &name[first.len_utf8()..];
    if rest.is_empty() {
        return true;
    }
    let rest = rest.trim_prefix(':');
    rest.ends_with(|c: char| c.is_ascii_alphanumeric())
        && rest.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-'))
}
