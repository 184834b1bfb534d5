//! Renders the properties of a resource that the caller validates.

use strata_codec::span;
use strata_diagnostics::{Diagnostics, Span};
use strata_expr::FieldSource;
use strata_value::{Entry, Key, Map, Origin, Value};

use super::declare::must_be_quoted;
use super::field::{Field, Phase, Shape};
use super::template::Renderer;
use super::{ResourceKind, key_text, resource_error};
use crate::document::fact_names::Use;
use crate::environment::{Environment, Scope};
use crate::interpolate::{Condition, Template, may_hold_expression};
use crate::message::{Locator, Unmarked};

/// A resource of any kind, with its defaults.
#[derive(Clone, Debug)]
pub struct Declaration {
    pub(super) kind: String,
    pub(super) properties: Map,
    /// The property `data` before it is rendered.
    pub(super) written_data: Option<Value>,
    pub(super) origin: Origin,
    pub(super) path: String,
    pub(super) locator: Locator,
}

impl Declaration {
    /// Returns the kind as written.
    pub fn kind(&self) -> &str {
        &self.kind
    }

    /// Returns the resource's location.
    pub fn span(&self) -> Span {
        span(self.origin)
    }

    /// Returns the properties, including `name`. All are rendered except [`Self::deferred`].
    ///
    /// Empty strings and lists become null, except in `content`. Numbers in `mode` and `ensure`
    /// stay numbers. For an unknown kind, only `name` and `alias` are rendered.
    pub const fn properties(&self) -> &Map {
        &self.properties
    }

    /// Returns the properties whose templates are rendered only if the resource is managed.
    pub fn deferred(&self) -> impl Iterator<Item = &Entry> {
        self.properties.iter().filter(|entry| self.is_deferred(entry))
    }

    /// Evaluates `if` or `unless` in `control`. Returns `None` if it is missing or empty.
    pub fn condition(
        &self,
        name: &str,
        environment: &Environment<'_>,
    ) -> Result<Option<bool>, Diagnostics> {
        let gates = self.properties.get(Key::new("control")).and_then(Value::as_map);
        let Some(gates) = gates else { return Ok(None) };
        let renderer = Renderer { environment, locator: &self.locator };
        renderer.gate(gates, name, &self.path).map_err(|error| (*error).into())
    }

    /// Returns what each condition in `control` reads from the facts or the data.
    pub(super) fn reads_of_conditions(&self, source: FieldSource) -> Vec<Use<'_>> {
        let control = self.properties.get(Key::new("control")).and_then(Value::as_map);
        let mut uses = Vec::new();
        for entry in control.into_iter().flatten() {
            let text = entry.value.as_str().unwrap_or_default();
            // The evaluation reports a condition that does not compile.
            if let Ok(condition) = Condition::compile(text, Scope::Full) {
                uses.push(Use { written: &entry.value, reads: condition.reads(source) });
            }
        }
        uses
    }

    /// Renders one of the [`Self::deferred`] properties.
    pub fn render(
        &self,
        property: &Entry,
        environment: &Environment<'_>,
    ) -> Result<Value, Diagnostics> {
        let renderer = Renderer { environment, locator: &self.locator };
        let (name, written) = (key_text(property.key), &property.value);
        let path = format!("{}.{name}", self.path);
        let value = match self.field(property).map(|field| field.shape) {
            Some(Shape::Free { renders_keys }) => {
                return renderer.free(written, renders_keys, &path);
            }
            _ if must_be_quoted(&name) => {
                renderer.render(written, &path, |template| template.required_value(environment))?
            }
            // The compiler's error would quote a part of a password that only looks like a template.
            _ if matches!(&*name, "password" | "headers") && !compiles(written) => {
                let message = format!("`{name}` has an invalid expression");
                let hint =
                    "correct it, or write a literal `${` as `{{ '${' }}` and `{{` as `{{ '{{' }}`";
                return Err(resource_error(message, property.key_origin)
                    .hint(hint)
                    .hide_source()
                    .into());
            }
            _ => strings(&renderer, written, &path)?,
        };
        Ok(match &*name {
            "content" => value,
            "health_checks" => {
                Renderer::each(&value, &path, |check, _| Ok(without_empty_members(check)))?
            }
            _ => null_if_empty(&value),
        })
    }

    /// Returns a function for each expression in a deferred property, which evaluates it alone.
    ///
    /// This finds errors in a property that cannot be rendered as a whole yet.
    pub fn expressions(
        &self,
        property: &Entry,
    ) -> Vec<impl Fn(&Environment<'_>) -> Result<Value, Diagnostics>> {
        let mut all = Vec::new();
        for text in property.value.as_seq().into_iter().flatten().chain([&property.value]) {
            let parts = match Template::compile(text.as_str().unwrap_or_default(), Scope::Full) {
                Ok(template) => template.expressions().map(Ok).collect(),
                Err(error) => vec![Err(error)],
            };
            all.extend(parts.into_iter().map(|part| {
                move |environment: &Environment<'_>| {
                    let value = part.clone().and_then(|part| part.text(environment));
                    let renderer = Renderer { environment, locator: &self.locator };
                    value.map_err(|error| {
                        renderer.error(
                            text.as_str().unwrap_or_default(),
                            text.origin(),
                            &error,
                            &self.path,
                        )
                    })
                }
            }));
        }
        all
    }

    pub(super) fn render_early(self, renderer: &Renderer<'_>) -> Result<Self, Diagnostics> {
        let environment = renderer.environment;
        let properties = match self.early_properties(environment) {
            // The condition guards the missing value, so it reaches no host.
            Err(_) if renderer.may_overlook_missing(&self.properties) => {
                self.early_properties(&environment.lenient_in(environment.world))?
            }
            properties => properties?,
        };
        Ok(Self { properties, ..self })
    }

    fn early_properties(&self, environment: &Environment<'_>) -> Result<Map, Diagnostics> {
        let mut errors = Diagnostics::new();
        let properties = self.properties.map_values(|_, entry| {
            if !self.is_early(entry) {
                return null_if_empty(&entry.value);
            }
            self.render(entry, environment).unwrap_or_else(|more| {
                errors.extend(more);
                Value::NULL
            })
        });
        if errors.is_empty() { Ok(properties) } else { Err(errors) }
    }

    fn is_early(&self, entry: &Entry) -> bool {
        match (entry.key.as_str(), self.field(entry)) {
            (Some("name" | "alias" | "require"), _) => true,
            (_, Some(field)) => field.phase != Phase::Never && !self.is_deferred(entry),
            (_, None) => ResourceKind::of_name(&self.kind).is_some(),
        }
    }

    fn is_deferred(&self, entry: &Entry) -> bool {
        any_string(&entry.value, may_hold_expression)
            && self.field(entry).is_some_and(|field| field.phase == Phase::Deferred)
    }

    fn field(&self, entry: &Entry) -> Option<&'static Field> {
        let name = entry.key.as_str()?;
        ResourceKind::of_name(&self.kind)?.fields().find(|field| field.name == name)
    }
}

/// Renders the strings at every depth. Keys count too, since `goss_rules` has paths there.
fn strings(renderer: &Renderer<'_>, value: &Value, path: &str) -> Result<Value, Diagnostics> {
    if value.as_seq().is_some() {
        return Renderer::each(value, path, |element, path| strings(renderer, element, path));
    }
    let Some(map) = value.as_map() else { return renderer.text(value, path) };
    let entries = map.iter().map(|entry| {
        let value = strings(renderer, &entry.value, &format!("{path}.{}", key_text(entry.key)))?;
        Ok(Entry { value, ..renderer.key(entry, path)? })
    });
    entries.collect::<Result<_, _>>().map(Map::new).map(Value::map)
}

fn compiles(value: &Value) -> bool {
    match value.as_map() {
        Some(map) => map.iter().all(|entry| compiles(&entry.value)),
        None => value.as_str().is_none_or(|text| Template::compile(text, Scope::Full).is_ok()),
    }
}

fn any_string(value: &Value, holds: impl Fn(&str) -> bool) -> bool {
    value
        .as_seq()
        .into_iter()
        .flatten()
        .chain([value])
        .any(|text| holds(Unmarked::of(text).as_str()))
}

fn null_if_empty(value: &Value) -> Value {
    let is_empty =
        value.unmark().0.as_str() == Some("") || value.as_seq().is_some_and(|list| list.is_empty());
    if is_empty { Value::NULL } else { value.clone() }
}

fn without_empty_members(value: &Value) -> Value {
    let map = value.as_map().map(|map| map.map_values(|_, entry| null_if_empty(&entry.value)));
    map.map_or_else(|| value.clone(), Value::map)
}
