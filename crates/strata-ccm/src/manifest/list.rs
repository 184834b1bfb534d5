//! Reads `ccm.resources`. Each element maps a kind to one resource or a list of named resources.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Entry, Key, Map, Origin, Seq, Value};

use super::check::normalize_health_checks;
use super::kind::ResourceKind;
use super::{decode, key_text, resource_error, structure_error};

/// The reserved entry that supplies defaults to the rest of its list.
const DEFAULTS: &str = "defaults";

/// A decoded resource whose templates are not rendered yet.
#[derive(Debug)]
pub(super) struct Written {
    pub(super) kind: ResourceKind,
    pub(super) fields: Map,
    pub(super) origin: Origin,
    pub(super) path: String,
}

/// Reports all structure and type errors together.
pub(super) fn read(list: &Value) -> Result<Vec<Written>, Diagnostics> {
    read_with(list, of_kind)
}

/// Calls `of_kind` with each `KIND: …` and the path of its element.
pub(super) fn read_with<T>(
    list: &Value,
    mut of_kind: impl FnMut(&Entry, &str) -> Result<Vec<T>, Diagnostics>,
) -> Result<Vec<T>, Diagnostics> {
    let Some(elements) = list.as_seq() else {
        let found = list.kind_phrase();
        let message = format!("resources must be a list, found {found}");
        return Err(structure_error(message, list.origin())
            .hint("write each resource like `- package: {name: zsh, ensure: present}`")
            .into());
    };
    let mut written = Vec::new();
    let mut errors = Diagnostics::new();
    for (at, element) in elements.iter().enumerate() {
        let path = format!("ccm.resources[{at}]");
        let Some(map) = element.as_map() else {
            let found = element.kind_phrase();
            let message = format!("a resource must be a map, found {found}");
            errors.push(structure_error(message, element.origin()).path(path));
            continue;
        };
        for entry in map {
            match of_kind(entry, &path) {
                Ok(resources) => written.extend(resources),
                Err(failures) => errors.extend(failures),
            }
        }
    }
    if errors.is_empty() { Ok(written) } else { Err(errors) }
}

/// Reads `KIND: …`.
fn of_kind(entry: &Entry, path: &str) -> Result<Vec<Written>, Diagnostics> {
    let name = key_text(entry.key);
    let path = format!("{path}.{name}");
    let Some(kind) = entry.key.as_str().and_then(ResourceKind::of_name) else {
        let kinds: Vec<&str> = ResourceKind::ALL.iter().map(|kind| kind.name()).collect();
        return Err(resource_error(format!("unknown resource kind `{name}`"), entry.key_origin)
            .hint(format!("use one of {}", kinds.join(", ")))
            .path(path)
            .into());
    };
    match entry.value.as_seq() {
        Some(list) if !list.is_empty() => named(kind, list, &path),
        _ => {
            let map = fields_of(entry, kind.name(), &path)?;
            let origin = entry.value.origin().or(entry.key_origin);
            Ok(vec![Written::new(kind, &map, None, None, origin, path)?])
        }
    }
}

/// Reads `KIND: [NAME: {…}, …]`.
fn named(kind: ResourceKind, list: &Seq, path: &str) -> Result<Vec<Written>, Diagnostics> {
    let (defaults, entries, mut errors) = split_defaults(list, path);
    let below = defaults.map(|entry| {
        let map = fields_of(entry, kind.name(), path)?;
        decode::record(kind.fields(), &map, None, &format!("{path}.defaults"))
    });
    let below = match below.transpose() {
        Ok(below) => below,
        Err(failures) => {
            errors.extend(failures);
            return Err(errors);
        }
    };
    let mut written = Vec::new();
    for entry in entries {
        let path = format!("{path}.{}", key_text(entry.key));
        let resource = fields_of(entry, kind.name(), &path).and_then(|map| {
            Written::new(kind, &map, below.as_ref(), Some(entry), entry.key_origin, path)
        });
        match resource {
            Ok(resource) => written.push(resource),
            Err(failures) => errors.extend(failures),
        }
    }
    if errors.is_empty() { Ok(written) } else { Err(errors) }
}

/// Returns the `defaults` entry, the other entries, and the errors of malformed elements.
pub(super) fn split_defaults<'l>(
    list: &'l Seq,
    path: &str,
) -> (Option<&'l Entry>, Vec<&'l Entry>, Diagnostics) {
    let mut defaults: Option<&Entry> = None;
    let mut entries = Vec::new();
    let mut errors = Diagnostics::new();
    for (at, element) in list.iter().enumerate() {
        match sole_entry(element) {
            Ok(entry) if entry.key.as_str() == Some(DEFAULTS) => {
                if defaults.replace(entry).is_some() {
                    errors.push(
                        resource_error("duplicate `defaults`", entry.key_origin)
                            .hint("combine them into one entry")
                            .path(format!("{path}[{at}]")),
                    );
                }
            }
            Ok(entry) => entries.push(entry),
            Err(error) => errors.push(error.path(format!("{path}[{at}]"))),
        }
    }
    (defaults, entries, errors)
}

/// Reads `NAME: {…}`.
fn sole_entry(element: &Value) -> Result<&Entry, Box<Diagnostic>> {
    let map = element.as_map();
    match map.map(Map::entries) {
        Some([entry]) => Ok(entry),
        Some(entries) => {
            let message =
                format!("an element must name exactly one resource, found {}", entries.len());
            let hint = "write each resource as `- NAME:`, and indent its fields under the name";
            Err(Box::new(resource_error(message, element.origin()).hint(hint)))
        }
        None => {
            let found = element.kind_phrase();
            let message = format!("an element must be a map `NAME: {{…}}`, found {found}");
            Err(Box::new(resource_error(message, element.origin())))
        }
    }
}

/// Treats null as an empty map.
pub(super) fn fields_of(entry: &Entry, kind: &str, path: &str) -> Result<Map, Diagnostics> {
    match entry.value.as_map() {
        Some(map) => Ok(map.clone()),
        None if entry.value.is_null() => Ok(Map::default()),
        None => Err(not_a_map(entry, kind).path(path).into()),
    }
}

fn not_a_map(entry: &Entry, kind: &str) -> Diagnostic {
    let found = entry.value.kind_phrase();
    resource_error(format!("`{kind}` fields must be a map, found {found}"), entry.value.origin())
        .hint(format!("write `{kind}: {{name: NAME, …}}`, or `{kind}: [NAME: {{…}}, …]`"))
}

impl Written {
    /// Decodes `map` over the defaults in `below`, then adds the name and the kind's own defaults.
    fn new(
        kind: ResourceKind,
        map: &Map,
        below: Option<&Map>,
        named: Option<&Entry>,
        origin: Origin,
        path: String,
    ) -> Result<Self, Diagnostics> {
        let mut below = below.cloned().unwrap_or_default();
        if kind == ResourceKind::Apply && below.get(Key::new("allow_apply")).is_none() {
            below = with(&below, "allow_apply", Value::bool(true));
        }
        let mut fields = decode::record(kind.fields(), map, Some(&below), &path)?;
        if let Some(entry) = named {
            let name = Value::string(key_text(entry.key).into_owned()).at(entry.key_origin);
            fields = with(&fields, "name", name);
        }
        if let Some(ensure) = kind.default_ensure()
            && fields.get(Key::new("ensure")).is_none_or(|given| given.as_str() == Some(""))
        {
            fields = with(&fields, "ensure", Value::text(ensure));
        }
        let fields = normalize_health_checks(&fields, &path)?;
        Ok(Self { kind, fields, origin, path })
    }
}

/// Returns a copy of `map` with `name` set to `value`.
pub(super) fn with(map: &Map, name: &str, value: Value) -> Map {
    let key = Key::new(name);
    match map.position(key) {
        Some(at) => map.with_changes([(at, value)], Vec::new()),
        None => {
            map.iter().map(|entry| (entry.key, entry.value.clone())).chain([(key, value)]).collect()
        }
    }
}
