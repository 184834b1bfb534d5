//! Resources, their `control` conditions and their deferred fields.

use strata_diagnostics::Diagnostics;
use strata_go::path::clean;
use strata_value::{Entry, Key, Map, Origin, Value};

use super::field::{Field, Phase, Presence, Shape};
use super::kind::ResourceKind;
use super::list::with;
use super::template::Renderer;
use crate::environment::Environment;
use crate::message::{Locator, Unmarked};

/// A resource in a rendered manifest. Its deferred fields are not rendered yet.
#[derive(Clone, Debug)]
pub struct Resource {
    pub(super) kind: ResourceKind,
    pub(super) fields: Map,
    pub(super) origin: Origin,
    pub(super) path: String,
    pub(super) locator: Locator,
}

impl Resource {
    /// Returns the kind, such as `package` or `file`.
    pub const fn kind(&self) -> ResourceKind {
        self.kind
    }

    /// Returns the name, or `""` if it is a secret.
    pub fn name(&self) -> &str {
        self.fields.get(Key::new("name")).and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns the resource's location.
    pub const fn origin(&self) -> Origin {
        self.origin
    }

    /// Returns the fields as `ccm apply --render` prints them. Empty fields are omitted, and
    /// deferred fields are unrendered.
    pub fn properties(&self) -> Value {
        Value::map(shown(self.kind.fields(), &self.fields))
    }

    /// Whether `control.if` is true and `control.unless` is false.
    ///
    /// Always evaluates both, and fails if either fails. A missing or empty condition passes.
    pub fn is_managed(&self, environment: &Environment<'_>) -> Result<bool, Diagnostics> {
        let gates = self.fields.get(Key::new("control")).and_then(Value::as_map);
        let Some(gates) = gates else { return Ok(true) };
        let mut errors = Diagnostics::new();
        let mut holds = |name: &str, otherwise: bool| {
            Renderer { environment, locator: &self.locator }
                .gate(gates, name, &self.path)
                .unwrap_or_else(|error| {
                    errors.push(*error);
                    None
                })
                .unwrap_or(otherwise)
        };
        let is_managed = holds("if", true) & !holds("unless", false);
        if errors.is_empty() { Ok(is_managed) } else { Err(errors) }
    }

    /// Renders the deferred fields and returns all fields.
    ///
    /// Call this just before applying a managed resource, so that its templates see the effects of
    /// earlier resources.
    pub fn settle(&self, environment: &Environment<'_>) -> Result<Value, Diagnostics> {
        let renderer = Renderer { environment, locator: &self.locator };
        let fields =
            renderer.fields(self.kind.fields(), &self.fields, Phase::Deferred, &self.path)?;
        let fields = match fields.get(Key::new("source")) {
            Some(source) if self.kind == ResourceKind::File => with_clean_source(&fields, source),
            _ => fields,
        };
        Ok(Value::map(shown(self.kind.fields(), &fields)))
    }
}

fn with_clean_source(fields: &Map, source: &Value) -> Map {
    let text = Unmarked::of(source);
    if text.is_empty() {
        return fields.clone();
    }
    let clean = Value::string(clean(text.as_str())).marked(source.marks());
    with(fields, "source", clean.at(source.origin()))
}

fn shown<'f>(fields: impl IntoIterator<Item = &'f Field>, map: &Map) -> Map {
    let entry = |field: &Field| {
        let key = Key::new(field.name);
        let given = map.entry(key).filter(|entry| is_shown(field, &entry.value));
        match given {
            Some(entry) => {
                let value = shown_value(&entry.value, field.shape).at(entry.value.origin());
                Some(Entry { value, ..entry.clone() })
            }
            None if field.presence == Presence::Always => {
                let value = empty(field.shape);
                Some(Entry { key, key_origin: Origin::NONE, value })
            }
            None => None,
        }
    };
    Map::new(fields.into_iter().filter_map(entry).collect())
}

fn is_shown(field: &Field, value: &Value) -> bool {
    field.presence != Presence::Filled || !is_empty(&value.reveal(value.marks()))
}

fn is_empty(value: &Value) -> bool {
    value.is_null()
        || value.as_str() == Some("")
        || value.as_bool() == Some(false)
        || value.as_int() == Some(0)
        || value.as_seq().is_some_and(|list| list.is_empty())
        || value.as_map().is_some_and(Map::is_empty)
}

fn shown_value(value: &Value, shape: Shape) -> Value {
    match (shape, value.as_map(), value.as_seq()) {
        (Shape::Record(fields), Some(map), _) => Value::map(shown(fields, map)),
        (Shape::Records(fields), _, Some(list)) => Value::list(
            list.iter()
                .map(|element| shown_value(element, Shape::Record(fields)))
                .collect::<Vec<_>>(),
        ),
        _ => value.clone(),
    }
}

fn empty(shape: Shape) -> Value {
    match shape {
        Shape::Text => Value::text(""),
        Shape::Flag => Value::bool(false),
        Shape::Integer => Value::int(0),
        _ => Value::NULL,
    }
}
