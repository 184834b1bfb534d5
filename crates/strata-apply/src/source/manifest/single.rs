//! Reads a resource whose type bundles have too.

use std::path::Path;
use std::rc::Rc;

use strata_ccm::environment::World as _;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Entry, Key, Map, Marks, Value};

use super::late::Late;
use super::load::{Item, Loader, text};
use crate::change::{Problem, Result};
use crate::host::Host;
use crate::source::resource::{Resource, unknown_type};
use crate::types;

/// Stands for a string that is not rendered yet. It is a valid path, command and variable.
const PLACEHOLDER: &str = "/?=?";

pub(super) fn load<'a>(
    loader: &mut Loader<'a>,
    item: &Rc<Item<'a>>,
    is_managed: bool,
) -> Result<Resource<'a>, Diagnostics> {
    for credentials in ["password", "headers"].into_iter().filter_map(|name| item.get(name)) {
        loader.resources.secrets.add_marked(&credentials.clone().marked(Marks::SENSITIVE));
    }
    if let Some(value) =
        item.get("content").or(item.get("source")).filter(|_| ensures(item, "directory"))
    {
        let warning =
            Diagnostic::warning("resource-property", "a directory ignores `content` and `source`");
        loader
            .warnings
            .push(warning.at(item.span_of(value), "").hint("use a `scaffold` to copy a directory"));
    }
    let (mut map, mut late) = (item.declaration.properties().clone(), Vec::new());
    for property in item.declaration.deferred() {
        let mut early = || {
            item.scope.early(|environment| {
                item.declaration.render(property, environment, &mut loader.warnings)
            })
        };
        let value = if is_managed { early()? } else { None }.unwrap_or_else(|| {
            late.push(property.clone());
            let text = Value::text(PLACEHOLDER);
            if property.value.as_seq().is_some() { Value::list(vec![text]) } else { text }
        });
        map = with(&map, property.key, value);
    }
    for expression in late
        .iter()
        .filter(|_| is_managed)
        .flat_map(|property| item.declaration.expressions(property))
    {
        item.scope.early(expression)?;
    }
    if item.declaration.kind() == "file"
        && map.get(Key::new("source")).is_some_and(|source| !source.is_null())
    {
        // The file's reader only knows sources on the host.
        let draft = read(item, &replace_source(&map, Value::text(PLACEHOLDER)))?;
        return Ok(when_due(item.clone(), draft, map, late));
    }
    let resource = read(item, &map)?;
    Ok(if late.is_empty() { resource } else { when_due(item.clone(), resource, map, late) })
}

fn when_due<'a>(
    item: Rc<Item<'a>>,
    draft: Resource<'a>,
    map: Map,
    late: Vec<Entry>,
) -> Resource<'a> {
    Late::wrap(draft, move |host: &mut Host| {
        let (mut map, mut warnings) = (map.clone(), Diagnostics::new());
        for property in &late {
            let value = item.scope.when_due(host, |environment| {
                item.declaration.render(property, environment, &mut warnings)
            })?;
            map = with(&map, property.key, value);
        }
        host.notes.extend(warnings.iter().map(|warning| format!("warning: {}", warning.message)));
        read(&item, &resolve_source(&item, map)?).map_err(|errors| item.scope.problem(&errors))
    })
}

/// Turns a `source` that comes with the manifest into `content`.
fn resolve_source(item: &Item<'_>, map: Map) -> Result<Map> {
    let Some(source) = map.get(Key::new("source")).and_then(text) else { return Ok(map) };
    let marks = if source.is_secret { Marks::SENSITIVE } else { Marks::NONE };
    let path =
        strata_go::path::clean(&item.scope.directory.join(source.reveal()).to_string_lossy());
    if Path::new(&path).is_absolute() {
        return Ok(replace_source(&map, Value::text(&path).marked(marks)));
    }
    let map = replace_source(&map, Value::NULL);
    if !ensures(item, "present") {
        return Ok(map);
    }
    let content = item.scope.now().read_file(source.reveal()).map_err(|why| {
        Problem::certain(if source.is_secret { "cannot read `source`".to_owned() } else { why })
            .help("`source` names a file, relative to the manifest")
    })?;
    Ok(with(&map, Key::new("content"), content))
}

fn read<'a>(item: &Item<'_>, map: &Map) -> Result<Resource<'a>, Diagnostics> {
    let (kind, is_absent) = (item.declaration.kind(), ensures(item, "absent"));
    let is_directory =
        kind == "file" && (ensures(item, "directory") || is_absent && item.get("purge").is_some());
    let is_unknown = kind == "file"
        && !is_directory
        && !is_absent
        && item.get("ensure").is_some()
        && !ensures(item, "present");
    let present = (is_unknown || is_directory && !is_absent)
        .then(|| with(map, Key::new("ensure"), Value::text("present")));
    let mut p = item.properties(present.as_ref().unwrap_or(map));
    if is_unknown {
        p.invalid(
            "ensure",
            "`ensure` is not a state of a file",
            "write `present`, `absent` or `directory`",
        );
    }
    if is_directory {
        // `ccm` ignores them, and they may come from `defaults`.
        p.value("content");
        p.value("source");
    }
    if kind == "file" && !is_absent {
        for name in ["owner", "group", "mode"] {
            p.require(name);
        }
    }
    let reader = types::reader(if is_directory { "directory" } else { kind });
    Resource::read(&item.id, reader.ok_or_else(|| unknown_type(kind, &[]))?, p)
}

fn ensures(item: &Item<'_>, state: &str) -> bool {
    item.get("ensure").is_some_and(|ensure| ensure.unmark().0.as_str() == Some(state))
}

fn replace_source(map: &Map, value: Value) -> Map {
    with(map, Key::new("source"), value)
}

fn with(map: &Map, key: Key, value: Value) -> Map {
    match map.position(key) {
        Some(at) => map.with_changes([(at, value)], Vec::new()),
        None => map.with_changes([], vec![Entry { key, key_origin: value.origin(), value }]),
    }
}
