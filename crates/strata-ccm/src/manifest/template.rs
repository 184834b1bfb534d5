//! Renders the templates in resource fields.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_expr::{Environment as _, ExprError};
use strata_value::{Entry, Key, Map, Origin, Seq, Value};

use super::field::{Field, Phase, Shape};
use super::{key_text, resource_error};
use crate::environment::{Environment, Scope};
use crate::interpolate::{Condition, Expansion, Template, may_hold_expression};
use crate::message::Locator;

pub(super) struct Renderer<'r> {
    pub(super) environment: &'r Environment<'r>,
    pub(super) locator: &'r Locator,
}

impl Renderer<'_> {
    /// Renders the fields that belong to `phase`. `path` is the record's path.
    pub(super) fn fields<'f>(
        &self,
        fields: impl IntoIterator<Item = &'f Field>,
        map: &Map,
        phase: Phase,
        path: &str,
    ) -> Result<Map, Diagnostics> {
        let mut changes = Vec::new();
        let mut errors = Diagnostics::new();
        for field in fields.into_iter().filter(|field| field.phase == phase) {
            let Some(at) = map.position(Key::new(field.name)) else { continue };
            let path = format!("{path}.{}", field.name);
            match self.value(&map.entries()[at].value, field.shape, &path) {
                Ok(value) => changes.push((at, value)),
                Err(failures) => errors.extend(failures),
            }
        }
        if errors.is_empty() { Ok(map.with_changes(changes, Vec::new())) } else { Err(errors) }
    }

    fn value(&self, value: &Value, shape: Shape, path: &str) -> Result<Value, Diagnostics> {
        let rendered = match shape {
            Shape::Text => self.text(value, path)?,
            Shape::Texts => Self::each(value, path, |element, path| self.text(element, path))?,
            Shape::TextMap => self.text_map(value, path)?,
            Shape::TextMaps => {
                Self::each(value, path, |element, path| self.text_map(element, path))?
            }
            Shape::Free { renders_keys } => self.free(value, renders_keys, path)?,
            Shape::Port => self.port(value, path)?,
            Shape::Record(fields) => self.record(fields, value, path)?,
            Shape::Records(fields) => {
                Self::each(value, path, |element, path| self.record(fields, element, path))?
            }
            Shape::Flag | Shape::Integer | Shape::Integers | Shape::Verbatim | Shape::Lifetime => {
                value.clone()
            }
        };
        Ok(rendered.at(value.origin()))
    }

    pub(super) fn text(&self, value: &Value, path: &str) -> Result<Value, Diagnostics> {
        self.render(value, path, |template| template.text(self.environment))
    }

    /// Returns `None` if the condition is missing or empty.
    pub(super) fn gate(
        &self,
        gates: &Map,
        name: &str,
        path: &str,
    ) -> Result<Option<bool>, Box<Diagnostic>> {
        let Some(gate) = gates.get(Key::new(name)) else { return Ok(None) };
        let Some(text) = gate.as_str().filter(|text| !text.is_empty()) else { return Ok(None) };
        Condition::compile(text, Scope::Full)
            .and_then(|condition| condition.holds(self.environment))
            .map(Some)
            .map_err(|error| {
                let span = self.locator.within(gate.origin(), text, &error.range);
                let diagnostic = error.diagnostic(span).path(format!("{path}.control.{name}"));
                let is_template = may_hold_expression(text);
                let hint = "write the condition without `{{ }}` or `${ }`";
                Box::new(if is_template { diagnostic.hint(hint) } else { diagnostic })
            })
    }

    /// Whether missing values are tracked, but `control` leaves the resource out whatever the host's files say.
    pub(super) fn may_overlook_missing(&self, properties: &Map) -> bool {
        let Some(gates) = properties.get(Key::new("control")).and_then(Value::as_map) else {
            return false;
        };
        let environment = &self.environment.lenient_in(&()).tracking_missing();
        let offline = Renderer { environment, locator: self.locator };
        let result = |name| offline.gate(gates, name, "").ok().flatten();
        self.environment.tracks_missing()
            && (result("if") == Some(false) || result("unless") == Some(true))
    }

    pub(super) fn render(
        &self,
        value: &Value,
        path: &str,
        how: impl FnOnce(&Template) -> Result<Value, ExprError>,
    ) -> Result<Value, Diagnostics> {
        let Some(text) = value.as_str() else { return Ok(value.clone()) };
        let Some(template) = Template::of(text, Scope::Full) else { return Ok(value.clone()) };
        template
            .and_then(|template| how(&template))
            .map(|rendered| rendered.at(value.origin()))
            .map_err(|error| self.error(text, value.origin(), &error, path))
    }

    pub(super) fn error(
        &self,
        text: &str,
        origin: Origin,
        error: &ExprError,
        path: &str,
    ) -> Diagnostics {
        let span = self.locator.within(origin, text, &error.range);
        error.diagnostic(span).path(path).into()
    }

    fn record(
        &self,
        fields: &'static [Field],
        value: &Value,
        path: &str,
    ) -> Result<Value, Diagnostics> {
        let Some(map) = value.as_map() else { return Ok(value.clone()) };
        Ok(Value::map(self.fields(fields, map, Phase::Early, path)?))
    }

    pub(super) fn each(
        value: &Value,
        path: &str,
        render: impl Fn(&Value, &str) -> Result<Value, Diagnostics>,
    ) -> Result<Value, Diagnostics> {
        let Some(list) = value.as_seq() else { return Ok(value.clone()) };
        let rendered = list.iter().enumerate().map(|(at, element)| {
            Ok(render(element, &format!("{path}[{at}]"))?.at(element.origin()))
        });
        Ok(Value::list(Seq::new(rendered.collect::<Result<_, Diagnostics>>()?)))
    }

    /// Renders the values but not the keys.
    fn text_map(&self, value: &Value, path: &str) -> Result<Value, Diagnostics> {
        let Some(map) = value.as_map() else { return Ok(value.clone()) };
        let rendered = map.iter().enumerate().map(|(at, entry)| {
            Ok((at, self.text(&entry.value, &format!("{path}.{}", key_text(entry.key)))?))
        });
        let changes = rendered.collect::<Result<Vec<_>, Diagnostics>>()?;
        Ok(Value::map(map.with_changes(changes, Vec::new())))
    }

    /// Renders a free-form map at every depth, keeping the types of results.
    pub(super) fn free(
        &self,
        value: &Value,
        renders_keys: bool,
        path: &str,
    ) -> Result<Value, Diagnostics> {
        let expanded = Expansion::compile(value.clone(), Scope::Full)
            .and_then(|expansion| expansion.expand(self.environment))
            .map_err(|error| {
                let text = error.path.get(value).and_then(Value::as_str).unwrap_or_default();
                let path = format!("{path}.{}", error.path);
                self.error(text, error.origin, &error.error, &path)
            })?;
        match expanded.as_map() {
            Some(map) if renders_keys => {
                let entry = |entry: &Entry| self.key(entry, path);
                Ok(Value::map(
                    map.iter().map(entry).collect::<Result<_, Diagnostics>>().map(Map::new)?,
                ))
            }
            _ => Ok(expanded),
        }
    }

    /// Renders an entry's key. Keys cannot carry marks, so a secret is an error.
    pub(super) fn key(&self, entry: &Entry, path: &str) -> Result<Entry, Diagnostics> {
        let path = format!("{path}.{}", key_text(entry.key));
        let written = Value::string(key_text(entry.key).into_owned()).at(entry.key_origin);
        let rendered = self.text(&written, &path)?;
        let Some(key) = rendered.as_str() else {
            return Err(resource_error("a key cannot contain a secret", entry.key_origin)
                .hint("build the key from values that are not secret")
                .path(path)
                .into());
        };
        Ok(Entry { key: Key::new(key), ..entry.clone() })
    }

    fn port(&self, value: &Value, path: &str) -> Result<Value, Diagnostics> {
        let port =
            self.render(value, path, |template| template.required_value(self.environment))?;
        if port.reveal(port.marks()).as_int().is_none() {
            let message = format!("a port must be an integer, not {}", port.kind_phrase());
            return Err(resource_error(message, value.origin())
                .hint("use an integer, or a single expression that returns one")
                .path(path)
                .into());
        }
        Ok(port)
    }
}
