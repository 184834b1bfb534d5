//! Reads a resource whose type bundles have too.

use std::rc::Rc;

use strata_ccm::environment::World as _;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_go::path::clean;
use strata_value::{Entry, Key, Map, Marks, Value};

use super::late::Late;
use super::load::{Item, Loader};
use super::scope::Scope;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema;
use crate::source::resource::{Resource, unknown_type};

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
    let (map, late) = render_early(item, is_managed)?;
    loader.warnings.extend(warnings(item, &map));
    if item.declaration.kind() == "file" && string(&map, "source").is_some() {
        // The file's reader only knows sources on the host.
        let draft = read(item, &with(&map, Key::new("source"), Value::text(PLACEHOLDER)))?;
        if is_managed {
            let resolved = resolve_source(item, map.clone());
            if !item.scope.has_guessed() {
                resolved.map_err(|problem| item.error(problem))?;
            }
        }
        return Ok(when_due(item.clone(), draft, map, late));
    }
    let resource = read(item, &map)?;
    Ok(if late.is_empty() { resource } else { when_due(item.clone(), resource, map, late) })
}

/// Returns all properties, and those among them that still have a placeholder.
fn render_early(item: &Item<'_>, is_managed: bool) -> Result<(Map, Vec<Entry>), Diagnostics> {
    let declaration = &item.declaration;
    let scope = scope_of_deferred(item);
    let (mut map, mut late) = (declaration.properties().clone(), Vec::new());
    for property in declaration.deferred() {
        if is_managed {
            let rendered = scope.early(|environment| declaration.render(property, environment))?;
            if let Some(value) = rendered {
                map = with(&map, property.key, value);
                continue;
            }
            for expression in declaration.expressions(property) {
                scope.early(expression)?;
            }
        }
        let text = Value::text(PLACEHOLDER);
        let value = if property.value.as_seq().is_some() { Value::list(vec![text]) } else { text };
        map = with(&map, property.key, value);
        late.push(property.clone());
    }
    Ok((map, late))
}

/// Only a file that is present uses its `content` and `source`.
fn scope_of_deferred<'a>(item: &Item<'a>) -> Scope<'a> {
    let is_unused = item.declaration.kind() == "file" && !ensures(item, "present");
    if is_unused { item.scope.lenient() } else { Scope::clone(&item.scope) }
}

fn warnings(item: &Item<'_>, map: &Map) -> Vec<Diagnostic> {
    let ignored = ["content", "source"].into_iter().filter(|_| ensures(item, "directory"));
    let ignored = ignored
        .map(|name| (name, "is ignored for a directory", "use a `scaffold` to copy a directory"));
    let relative = relative_paths(item, map).map(|(name, _)| {
        (name, "is relative to the directory in which you run Strata", "use an absolute path")
    });
    let warning = |(name, problem, help): (&str, &str, &str)| {
        let warning = Diagnostic::warning("resource-property", format!("`{name}` {problem}"));
        Some(warning.at(item.span_of(item.get(name)?), "").hint(help))
    };
    ignored.chain(relative).filter_map(warning).collect()
}

/// Resolves the paths that `ccm` takes from its own working directory. An image has none.
fn relative_paths(item: &Item<'_>, map: &Map) -> impl Iterator<Item = (&'static str, Value)> {
    let applies = item.declaration.kind() == "exec" && !item.scope.is_image;
    ["cwd", "creates"].into_iter().filter(move |_| applies).filter_map(|name| {
        let (path, marks) = string(map, name).filter(|(path, _)| !path.starts_with('/'))?;
        Some((name, Value::text(std::path::absolute(path).ok()?.to_str()?).marked(marks)))
    })
}

fn when_due<'a>(
    item: Rc<Item<'a>>,
    draft: Resource<'a>,
    map: Map,
    late: Vec<Entry>,
) -> Resource<'a> {
    Late::wrap(draft, move |host: &mut Host| {
        let mut map = map.clone();
        let scope = scope_of_deferred(&item);
        for property in &late {
            let value = scope
                .when_due(host, |environment| item.declaration.render(property, environment))?;
            map = with(&map, property.key, value);
        }
        read(&item, &resolve_source(&item, map)?).map_err(|errors| item.scope.problem(&errors))
    })
}

/// Turns a `source` that comes with the manifest into `content`.
fn resolve_source(item: &Item<'_>, map: Map) -> Result<Map> {
    let Some((source, marks)) = string(&map, "source") else { return Ok(map) };
    let path = clean(&item.scope.directory.join(&source).to_string_lossy());
    if path.starts_with('/') {
        return Ok(with(&map, Key::new("source"), Value::text(&path).marked(marks)));
    }
    let map = with(&map, Key::new("source"), Value::NULL);
    if !ensures(item, "present") {
        return Ok(map);
    }
    let content = item.scope.now().read_file(&clean(&source)).map_err(|why| {
        Problem::certain(if marks.is_empty() { why } else { "cannot read `source`".to_owned() })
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
    let present =
        (is_unknown || is_directory && !is_absent).then(|| ("ensure", Value::text("present")));
    let changes = relative_paths(item, map).chain(present);
    let map = changes.fold(map.clone(), |map, (name, value)| with(&map, Key::new(name), value));
    let mut p = item.properties(&map);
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
    let reader = schema::reader(if is_directory { "directory" } else { kind });
    Resource::read(&item.id, reader.ok_or_else(|| unknown_type(kind, &[]))?, p)
}

fn ensures(item: &Item<'_>, state: &str) -> bool {
    item.get("ensure").is_some_and(|ensure| ensure.unmark().0.as_str() == Some(state))
}

fn string(map: &Map, name: &str) -> Option<(String, Marks)> {
    let (value, marks) = map.get(Key::new(name))?.unmark();
    Some((value.as_str()?.to_owned(), marks))
}

fn with(map: &Map, key: Key, value: Value) -> Map {
    match map.position(key) {
        Some(at) => map.with_changes([(at, value)], Vec::new()),
        None => map.with_changes([], vec![Entry { key, key_origin: value.origin(), value }]),
    }
}
