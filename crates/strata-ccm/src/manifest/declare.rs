//! Reads a manifest for an engine that has its own schema.

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_value::{Entry, Key, Map, Value};

use super::field::{Field, Presence, Shape};
use super::read::check_schema;
use super::render::no_resources;
use super::template::Renderer;
use super::{DataKeys, Declaration, Inputs, Manifest, ResourceKind, decode, key_text, lint, list};
use crate::document::{FactNames, NUMBER, fact_names, refuse_ciphertext};
use crate::message::Locator;

/// A manifest whose resources are not validated yet.
#[derive(Debug)]
pub struct Declared {
    /// The merged data, as a map.
    pub data: Value,
    /// The keys that the data has on some host.
    pub keys: DataKeys,
    /// The resources in source order. Never empty.
    pub resources: Vec<Declaration>,
    /// Whether to stop at the first resource that fails.
    pub fail_on_error: bool,
    /// The string to print before applying the resources. May be empty.
    pub pre_message: Value,
    /// The string to print afterwards. May be empty.
    pub post_message: Value,
}

impl Manifest {
    /// Reads and renders a manifest, but leaves it to the caller to validate the resources.
    ///
    /// Unlike [`Manifest::render`], this keeps unknown kinds and properties, and renders `require`.
    pub fn declare(
        file: &SourceFile,
        inputs: &Inputs<'_>,
        warnings: &mut Diagnostics,
    ) -> Result<Declared, Diagnostics> {
        let manifest = Self::read_sections(file)?;
        if inputs.is_checked {
            manifest.document.refuse_slips(warnings)?;
        }
        let errors = check_schema(manifest.document.root());
        if inputs.checks_schema && !errors.is_empty() {
            return Err(errors);
        }
        let data = manifest.data(inputs)?;
        let environment = &inputs.environment(&data);
        let (list, generated) = manifest.list(inputs, environment, warnings)?;
        let locator = &Locator::of(generated.as_deref().unwrap_or(file));
        warnings
            .extend(lint::of_resources(&list, locator).into_iter().filter(|w| w.code == NUMBER));
        let renderer = Renderer { environment, locator };
        let resources = list::read_with(&list, |entry, path| of_kind(entry, path, &renderer))?;
        if resources.is_empty() {
            return Err(no_resources(&list));
        }
        let keys = inputs.data_keys(&manifest.document, &data);
        if inputs.is_checked {
            refuse_slips(&resources, &keys, inputs.fact_names())?;
        }
        let (ccm, renderer) = (&manifest.ccm, Renderer { environment, locator: &manifest.locator });
        Ok(Declared {
            data,
            keys,
            resources,
            fail_on_error: ccm.fail_on_error,
            pre_message: renderer.text(&ccm.pre_message, "ccm.pre_message")?,
            post_message: renderer.text(&ccm.post_message, "ccm.post_message")?,
        })
    }
}

fn refuse_slips(
    resources: &[Declaration],
    keys: &DataKeys,
    facts: FactNames<'_>,
) -> Result<(), Diagnostics> {
    let mut errors = Diagnostics::new();
    for resource in resources {
        if let Err(encrypted) = refuse_ciphertext(&Value::map(resource.properties.clone())) {
            errors.extend(encrypted);
        }
        let conditions = resource.reads_of_conditions(fact_names::source());
        let misspelled = facts.check(&conditions, &resource.locator);
        let misspelled = misspelled.into_iter().map(|error| error.path(&resource.path));
        // Resources can share a condition through `defaults`.
        for error in keys.check(resource).into_iter().chain(misspelled) {
            if errors.iter().all(|earlier| earlier.primary != error.primary) {
                errors.push(error);
            }
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Reads `KIND: {…}` or `KIND: [NAME: {…}, …]`.
fn of_kind(
    block: &Entry,
    path: &str,
    renderer: &Renderer<'_>,
) -> Result<Vec<Declaration>, Diagnostics> {
    let kind = key_text(block.key);
    let path = format!("{path}.{kind}");
    let fields: Vec<_> =
        ResourceKind::of_name(&kind).into_iter().flat_map(ResourceKind::fields).collect();
    let read = |entry, defaults: &Map, path: &str| {
        let map = list::fields_of(entry, &kind, path)?;
        merge(&fields, &map, defaults, path)
    };
    let declare = |properties: Map, origin, path| {
        let (kind, locator) = (kind.to_string(), renderer.locator.clone());
        let written_data = properties.get(Key::new("data")).cloned();
        Declaration { kind, properties, written_data, origin, path, locator }.render_early(renderer)
    };
    let none = Map::default();
    let Some(named) = block.value.as_seq().filter(|list| !list.is_empty()) else {
        return Ok(vec![declare(read(block, &none, &path)?, block.key_origin, path)?]);
    };
    let (defaults, entries, mut errors) = list::split_defaults(named, &path);
    let defaults =
        defaults.map(|entry| read(entry, &none, &format!("{path}.defaults"))).transpose()?;
    let mut declarations = Vec::new();
    for entry in entries {
        let (name, key_origin) = (key_text(entry.key), entry.key_origin);
        let path = format!("{path}.{name}");
        let name =
            Entry { key: Key::new("name"), key_origin, value: Value::text(&name).at(key_origin) };
        let properties = read(entry, defaults.as_ref().unwrap_or(&none), &path)
            .map(|map| Map::new(map.iter().cloned().chain([name]).collect()));
        match properties.and_then(|properties| declare(properties, key_origin, path)) {
            Ok(declaration) => declarations.push(declaration),
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() { Ok(declarations) } else { Err(errors) }
}

/// Like [`decode::record`], but keeps unknown keys.
fn merge(fields: &[&Field], map: &Map, defaults: &Map, path: &str) -> Result<Map, Diagnostics> {
    let mut merged = Vec::with_capacity(map.len() + defaults.len());
    for entry in map {
        let field = fields.iter().find(|field| entry.key.as_str() == Some(field.name));
        let default = defaults.get(entry.key);
        let value = match field {
            Some(field) if entry.value.is_null() => default
                .filter(|_| field.presence != Presence::Given)
                .unwrap_or(&entry.value)
                .clone(),
            Some(field) if !must_be_quoted(field.name) => {
                convert(&entry.value, field.shape, default, &format!("{path}.{}", field.name))?
            }
            _ => entry.value.clone(),
        };
        merged.push(Entry { value, ..entry.clone() });
    }
    merged.extend(defaults.iter().filter(|default| map.get(default.key).is_none()).cloned());
    Ok(Map::new(merged))
}

fn convert(
    value: &Value,
    shape: Shape,
    default: Option<&Value>,
    path: &str,
) -> Result<Value, Diagnostics> {
    let converted = match (shape, value.as_map()) {
        (Shape::Record(fields), Some(map)) => {
            let defaults = default.and_then(Value::as_map).cloned().unwrap_or_default();
            Value::map(merge(&Vec::from_iter(fields), map, &defaults, path)?)
        }
        (Shape::Records(fields), _) => Renderer::each(value, path, |element, path| {
            convert(element, Shape::Record(fields), None, path)
        })?,
        _ => decode::decode(value, shape, None, path)?,
    };
    Ok(converted.at(value.origin()))
}

/// As numbers, the mode 0644 and the version 1.0 would become "420" and "1".
pub(super) fn must_be_quoted(name: &str) -> bool {
    matches!(name, "mode" | "ensure")
}
