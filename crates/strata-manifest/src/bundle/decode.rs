//! Decodes the parsed `catalog.json`.
//!
//! Only the structure is checked here. The caller catches duplicate or reordered members,
//! whitespace and dangling paths by encoding the catalog again and comparing.

use std::sync::Arc;

use strata_value::{Entry, Key, Kind, Map, Marks, Path, Step, Value};

use super::damage::Damage;
use super::digest::from_hex;
use super::encode::Project;
use super::text;
use crate::{Catalog, InstanceKey, Output, Resource};

/// A catalog without assets, plus the SHA-256 and size of each asset still to be read.
pub(super) struct Decoded {
    pub(super) catalog: Catalog,
    pub(super) host: Option<Arc<str>>,
    pub(super) project: Option<Project>,
    pub(super) assets: Vec<([u8; 32], usize)>,
}

pub(super) fn catalog(value: &Value) -> Result<Decoded, Damage> {
    let outputs = member(value, "outputs")?.as_map().ok_or_else(|| malformed("outputs"))?;
    let mut catalog = Catalog {
        outputs: outputs.iter().map(output).collect::<Result<_, _>>()?,
        resources: list(value, "resources", resource)?,
        ..Catalog::default()
    };
    if let Ok(guessed) = member(value, "guessed") {
        catalog.guessed = string(guessed)?.split(' ').map(|it| with_id(it, &catalog)).collect();
    }
    let host = member(value, "host").ok().map(string).transpose()?;
    let says = |name, word| member(value, name).is_ok_and(|found| found.as_str() == Some(word));
    let name = member(value, "project").ok().map(string).transpose()?;
    let project = name.map(|name| Project {
        name: name.to_string(),
        is_name_guessed: says("naming", text::GUESSED),
        prunes: says("leftovers", text::PRUNE),
    });
    Ok(Decoded { catalog, host, project, assets: list(value, "assets", asset)? })
}

/// Turns a word of [`text::guessed`] back into an address.
fn with_id(word: &str, catalog: &Catalog) -> String {
    if let Some((position, attribute)) = word.split_once('.')
        && let Ok(position) = position.parse::<usize>()
        && let Some(resource) = catalog.resources.get(position)
    {
        return format!("{}.{attribute}", resource.id);
    }
    word.to_owned()
}

fn output(entry: &Entry) -> Result<Output, Damage> {
    let value = member(&entry.value, "value")?;
    let sensitive =
        member(&entry.value, "sensitive")?.as_bool().ok_or_else(|| malformed("sensitive"))?;
    let marks = if sensitive { Marks::SENSITIVE } else { Marks::NONE };
    Ok(Output { name: entry.key, value: value.clone().marked(marks) })
}

fn resource(value: &Value) -> Result<Resource, Damage> {
    let attributes =
        member(value, "attributes")?.as_map().ok_or_else(|| malformed("attributes"))?;
    let sensitive = list(value, "sensitive", path)?;
    if !sensitive.is_sorted_by(|a, b| text::order(a, b).is_lt()) {
        return Err(malformed("sensitive"));
    }
    Ok(Resource {
        id: string(member(value, "id")?)?,
        ty: Key::new(&string(member(value, "type")?)?),
        name: Key::new(&string(member(value, "name")?)?),
        key: instance(member(value, "key")?)?,
        module: list(value, "module", string)?.into(),
        attributes: marked(attributes, &sensitive),
        depends_on: list(value, "depends_on", string)?,
    })
}

fn instance(value: &Value) -> Result<Option<InstanceKey>, Damage> {
    match value.kind() {
        Kind::Null => Ok(None),
        Kind::String(name) => Ok(Some(InstanceKey::Name(Key::new(name)))),
        Kind::Int(at) => Ok(Some(InstanceKey::Index(at.try_into().map_err(|_| malformed("key"))?))),
        _ => Err(malformed("key")),
    }
}

fn asset(value: &Value) -> Result<([u8; 32], usize), Damage> {
    let sha256 = member(value, "sha256")?.as_str().and_then(from_hex);
    let size = member(value, "size")?.as_int().and_then(|size| usize::try_from(size).ok());
    sha256.zip(size).ok_or_else(|| malformed("assets"))
}

fn path(value: &Value) -> Result<Path, Damage> {
    let step = |step: &Value| match step.kind() {
        Kind::String(name) => Some(Step::Key(Key::new(name))),
        Kind::Int(at) => usize::try_from(at).ok().map(Step::Index),
        _ => None,
    };
    let steps = value.as_seq().and_then(|steps| steps.iter().map(step).collect());
    steps.ok_or_else(|| malformed("sensitive"))
}

fn marked(attributes: &Map, paths: &[Path]) -> Map {
    let marked = mark(&Value::object(attributes.clone()), paths);
    marked.as_map().unwrap_or(attributes).clone()
}

fn member<'a>(value: &'a Value, name: &'static str) -> Result<&'a Value, Damage> {
    value
        .step(Step::Key(Key::new(name)))
        .ok_or_else(|| Damage::catalog(format!("`{name}` is missing")))
}

fn list<T>(
    value: &Value,
    name: &'static str,
    element: impl Fn(&Value) -> Result<T, Damage>,
) -> Result<Vec<T>, Damage> {
    member(value, name)?.as_seq().ok_or_else(|| malformed(name))?.iter().map(element).collect()
}

fn string(value: &Value) -> Result<Arc<str>, Damage> {
    value.as_str().map(Arc::from).ok_or_else(|| Damage::catalog("a name is not a string"))
}

fn malformed(name: &str) -> Damage {
    Damage::catalog(format!("`{name}` is malformed"))
}

/// Marks the values at `paths` as sensitive, ignoring paths that do not exist.
///
/// The paths are sorted by [`text::order`], so common prefixes are adjacent and each collection is
/// copied once. Recursion is bounded by the depth of the value.
fn mark(value: &Value, paths: &[Path]) -> Value {
    below(value, paths, 0)
}

/// The first `depth` steps of every path lead to `value`.
fn below(value: &Value, paths: &[Path], depth: usize) -> Value {
    if paths.iter().any(|path| path.len() == depth) {
        return value.clone().marked(Marks::SENSITIVE);
    }
    let step = |path: &Path| path.steps().get(depth).copied();
    let changes = paths.chunk_by(|a, b| step(a) == step(b)).filter_map(|paths| {
        let (at, element) = element(value, step(paths.first()?)?)?;
        Some((at, below(element, paths, depth + 1)))
    });
    match value.kind() {
        Kind::List(seq) => Value::list(seq.with_changes(changes)),
        Kind::Map(map) => Value::map(map.with_changes(changes, Vec::new())),
        Kind::Object(map) => Value::object(map.with_changes(changes, Vec::new())),
        _ => value.clone(),
    }
}

fn element(value: &Value, step: Step) -> Option<(usize, &Value)> {
    match (value.kind(), step) {
        (Kind::List(seq), Step::Index(at)) => Some((at, seq.get(at)?)),
        (Kind::Map(map) | Kind::Object(map), Step::Key(key)) => {
            let at = map.position(key)?;
            Some((at, &map.entries()[at].value))
        }
        _ => None,
    }
}
