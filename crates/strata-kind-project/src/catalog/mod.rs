//! Compiles the catalog of one host of a layered project, for `catalog`, `diff`, `lint`, `test` and the explorer.
//!
//! Unlike the module [`compile`](mod@crate::compile), this decrypts and fetches nothing. An attribute that needs an
//! encrypted value is *opaque*. The *derivation* of an attribute is the list of [`Step`]s that compute it.

pub(crate) mod follow;
mod inputs;
mod lines;
mod record;

use std::cell::LazyCell;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Span};
use strata_lookup::LevelReport;
use strata_manifest::{
    Configuration, Failure, Inspection, Inventory, Resource, Step, TemplateTrace, check_facts,
};
use strata_site::layers::{LayeredFleet, facts_along, of_hcl};
use strata_site::lint::location;
use strata_site::model::hosts::{Column, numbered};
use strata_site::model::marks::hidden_if;
use strata_site::model::{HostId, Location, SecretInputs, host_name, parallel};
use strata_site::secrets::content;
use strata_site::secrets::messages::without_values;
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::check;
use crate::manifest::ManifestForm;

/// An output counts as a resource with this one attribute.
pub(crate) const OUTPUT_VALUE: &str = "value";
pub(crate) const OUTPUT: &str = "output";
pub(crate) const DEPENDS_ON: &str = "depends_on";

/// The result of [`compile`].
pub struct Compiled<'f> {
    pub(super) fleet: &'f LayeredFleet,
    pub(super) host: HostId,
    pub(crate) inspection: Inspection<'f>,
    pub(super) secret_inputs: OnceLock<SecretInputs>,
    trace: OnceLock<TemplateTrace>,
    /// The resources in the order of their dependencies, and then the outputs.
    pub resources: Vec<CompiledResource>,
}

/// A resource, or an output with the attribute `value`.
pub struct CompiledResource {
    /// Such as `file.motd`, `module.web.service.nginx` or `output.url`.
    pub id: String,
    /// Such as `file`.
    pub ty: Key,
    /// The attributes, with `depends_on`. The values are those of HCL, and only declared secrets are marked.
    pub(crate) attributes: Map,
    pub(crate) span: Span,
}

/// One step of a derivation. The steps form a tree: each is an input of the nearest earlier step with a lower depth.
pub struct Derived {
    /// The attribute itself has the depth 0.
    pub depth: usize,
    /// Such as `local.url`.
    pub name: String,
    /// With its secrets marked. A meta-argument has none.
    pub value: Option<Value>,
    /// Where it is computed or written.
    pub location: Option<Location>,
    /// For a variable of the root module, its name.
    pub key: Option<Key>,
    /// For such a variable, the levels that have this part of it, highest first.
    pub sources: Vec<(LevelReport, Value)>,
}

/// Evaluates the configuration for a host, without decrypting or fetching anything.
pub fn compile(fleet: &LayeredFleet, host: HostId) -> Result<Compiled<'_>, Failure> {
    let values =
        fleet.result(host).as_ref().map_err(|errors| Failure::of_configuration(errors.clone()))?;
    compile_with(fleet, host, values)
}

/// Like [`compile`], with a copy of the host's values. A diff passes one that shares its memory with the other side.
pub(crate) fn compile_with<'f>(
    fleet: &'f LayeredFleet,
    host: HostId,
    values: &Map,
) -> Result<Compiled<'f>, Failure> {
    let Some(configuration) = configuration_of(fleet) else {
        let message = format!("there are no catalogs in {}", fleet.about.title);
        let error = Diagnostic::error("usage", message).hint(fleet.about.instead_of_catalog);
        return Err(Failure::of_configuration(error));
    };
    let facts = facts_for(fleet, configuration, host)?;
    let inspection = configuration.inspect(&facts, values).map_err(|failure| {
        without_secrets(fleet, failure, values, |marked| {
            configuration.inspect(&facts, marked).err()
        })
    })?;

    let catalog = inspection.catalog();
    let mut resources = Vec::with_capacity(catalog.resources.len() + catalog.outputs.len());
    for resource in &catalog.resources {
        resources.push(CompiledResource {
            id: resource.id.to_string(),
            ty: resource.ty,
            attributes: attributes(resource),
            span: inspection.locate(resource).unwrap_or(Span::NONE),
        });
    }
    for (output, span) in catalog.outputs.iter().zip(inspection.output_spans()) {
        let id = format!("{OUTPUT}.{}", output.name);
        let attributes = Map::from_iter([(Key::new(OUTPUT_VALUE), output.value.clone())]);
        resources.push(CompiledResource { id, ty: Key::new(OUTPUT), attributes, span });
    }
    Ok(Compiled {
        fleet,
        host,
        inspection,
        secret_inputs: OnceLock::new(),
        trace: OnceLock::new(),
        resources,
    })
}

/// Removes the secrets from the messages of a failure.
///
/// The evaluator quotes any value that has no mark. So this calls `run` again with all secrets marked, and takes the
/// errors from there. An error that the second run lacks loses all its values.
fn without_secrets(
    fleet: &LayeredFleet,
    mut failure: Failure,
    values: &Map,
    run: impl FnOnce(&Map) -> Option<Failure>,
) -> Failure {
    let marked = values.map_values(|_, entry| {
        hidden_if(fleet.is_secret_key(entry.key), &content::mark(&entry.value))
    });
    if marked == *values {
        return failure;
    }
    let quiet = run(&marked).map_or_default(|failure| failure.diagnostics);
    for error in std::mem::take(&mut failure.diagnostics) {
        let same = quiet
            .iter()
            .find(|other| other.code == error.code && location(other) == location(&error));
        failure.diagnostics.push(same.cloned().unwrap_or_else(|| without_values(error)));
    }
    failure
}

/// Returns the facts of a host that a configuration reads.
fn facts_for(
    fleet: &LayeredFleet,
    configuration: &Configuration,
    host: HostId,
) -> Result<Value, Failure> {
    let facts = &fleet.hosts[host as usize];
    let name = host_name(facts);
    let facts = facts_along(facts, configuration.fact_paths()).map_err(Failure::of_operation)?;
    check_facts(name, &only_along(&facts, configuration.fact_paths()))
}

pub(crate) fn configuration_of(fleet: &LayeredFleet) -> Option<&Configuration> {
    fleet.form().map(|form: &ManifestForm| &form.configuration)
}

pub(crate) fn inventory_of(fleet: &LayeredFleet) -> Option<&Arc<Inventory>> {
    configuration_of(fleet)?.inventory()
}

/// Gives the same number to hosts that get the same catalog: they share their values, and the facts in use.
pub(crate) fn catalog_column(fleet: &LayeredFleet) -> Column {
    let paths = configuration_of(fleet).map_or(&[][..], Configuration::fact_paths);
    if paths.is_empty() {
        return fleet.table.result_of.clone();
    }
    let facts = parallel::map(&fleet.hosts, |host| {
        facts_along(host, paths).ok().map(|facts| Value::map(only_along(&facts, paths)))
    });
    numbered(fleet.table.result_of.iter().zip(facts)).into()
}

impl Compiled<'_> {
    /// Fails if a run would refuse the catalog.
    pub(crate) fn check(&self) -> Result<(), Failure> {
        let fleet = self.fleet;
        let configuration = configuration_of(fleet).expect("it has compiled");
        let check = |inspection: &Inspection<'_>| {
            let found = check::of_catalog(inspection.catalog(), configuration);
            check::require_no_errors(found).map_err(Failure::of_configuration)
        };
        let Err(failure) = check(&self.inspection) else { return Ok(()) };
        let facts = facts_for(fleet, configuration, self.host)?;
        let values = fleet.result(self.host).as_ref().expect("it has compiled");
        Err(without_secrets(fleet, failure, values, |marked| {
            configuration.inspect(&facts, marked).and_then(|inspection| check(&inspection)).err()
        }))
    }

    /// Where a resource or an output is declared.
    pub fn location(&self, resource: &CompiledResource) -> Option<Location> {
        self.locate(resource.span)
    }

    /// Returns the attributes with their secrets marked. One that needs a key to compute is a marked null.
    pub fn attributes(&self, resource: &CompiledResource) -> Map {
        let has_secret_inputs = !self.secret_inputs().is_empty();
        let has_unmarked_secrets = self.fleet.has_unmarked_secrets(self.host);
        resource.attributes.map_values(|_, entry| {
            let steps = LazyCell::new(|| self.steps(resource, Some(entry.key)));
            let is_hidden = has_unmarked_secrets && self.reads_secret(&steps);
            let value = hidden_if(is_hidden, &resource_value(&entry.value));
            if has_secret_inputs { self.with_inputs_marked(&value, &steps) } else { value }
        })
    }

    /// Follows an attribute back to the layers and the facts. Without a name, it explains why the resource is there.
    pub fn derivation(&self, resource: &CompiledResource, attribute: Option<Key>) -> Vec<Derived> {
        let mut all: Vec<Derived> = Vec::new();
        // The inputs of a secret are hidden too. While the steps are such inputs, this is the depth of that secret.
        let mut secret_depth = None;
        let steps = self.steps(resource, attribute);
        let hides_all = attribute.is_some()
            && self.fleet.has_unmarked_secrets(self.host)
            && self.reads_secret(&steps);
        for Step { depth, name, value, spans, input, file, .. } in steps.iter().cloned() {
            secret_depth.take_if(|secret| depth <= *secret);
            let key = input.as_ref().and_then(root_of);
            let is_hidden = hides_all
                || secret_depth.is_some()
                || key.is_some_and(|key| self.fleet.is_secret_key(key));
            // The first step of `depends_on` has no value, so take that from the resource.
            let value = match (value, attribute) {
                (None, Some(name)) if depth == 0 => resource.attributes.get(name).cloned(),
                (value, _) => value,
            };
            let value = value.map(|value| hidden_if(is_hidden, &resource_value(&value)));
            let value = value.map(|shown| self.with_inputs_marked(&shown, &steps));
            if value.as_ref().is_some_and(Value::contains_marks) {
                secret_depth.get_or_insert(depth);
            }
            let mut sources =
                input.map_or_default(|path| self.fleet.written_along(self.host, &path));
            for (_, written) in &mut sources {
                *written = hidden_if(secret_depth.is_some(), written);
            }
            let origin = value.as_ref().and_then(|shown| shown.origin().address()).map(Span::at);
            let location = spans.first().copied().or(origin).and_then(|span| self.locate(span));
            let location = file.map(|file| Location { file, line: 1 }).or(location);
            all.push(Derived { depth, name, value, location, key, sources });
        }
        all
    }

    /// Whether a validation could not run, because it needs an encrypted value.
    pub(crate) const fn may_fail(&self) -> bool {
        self.inspection.has_undecided_validation()
    }

    /// Returns the derivation of an attribute. Without one, returns the steps that decide whether the resource exists.
    pub(crate) fn steps(&self, resource: &CompiledResource, attribute: Option<Key>) -> Vec<Step> {
        match (resource.id.strip_prefix("output."), attribute) {
            (Some(name), Some(_)) if resource.is_output() => {
                self.inspection.of_output(Key::new(name))
            }
            (Some(_), None) if resource.is_output() => Vec::new(),
            (_, Some(name)) => self.inspection.of_attribute(&resource.id, name),
            (_, None) => self.inspection.of_presence(&resource.id),
        }
    }

    /// Returns the text of an expression.
    pub(crate) fn text(&self, span: Span) -> Option<String> {
        let (file, range) = self.fleet.sources.resolve(span)?;
        file.text().get(range).map(str::to_owned)
    }

    pub(crate) fn locate(&self, span: Span) -> Option<Location> {
        if span.is_none() { None } else { Location::at(span.start, &self.fleet.sources) }
    }

    fn reads_secret(&self, steps: &[Step]) -> bool {
        keys_read_by(steps).any(|key| self.fleet.is_secret_key(key))
    }
}

impl CompiledResource {
    pub(crate) fn attribute(&self, name: &str) -> Option<&Value> {
        self.attributes.get(Key::new(name))
    }

    /// Whether an attribute is computed from an encrypted value.
    pub(crate) fn is_opaque(&self, name: Key) -> bool {
        self.attributes.get(name).is_some_and(Value::contains_unknown)
    }

    /// Whether it is an output of the root module.
    pub fn is_output(&self) -> bool {
        self.ty.as_str() == Some(OUTPUT)
    }
}

/// Turns the value of an attribute into data, with its secrets marked.
fn resource_value(value: &Value) -> Value {
    content::mark(&of_hcl(value))
}

pub(crate) fn keys_read_by(steps: &[Step]) -> impl Iterator<Item = Key> {
    steps.iter().filter_map(|step| root_of(step.input.as_ref()?))
}

pub(crate) fn root_of(input: &strata_value::Path) -> Option<Key> {
    match input.steps().first()? {
        strata_value::Step::Key(key) => Some(*key),
        strata_value::Step::Index(_) => None,
    }
}

fn attributes(resource: &Resource) -> Map {
    let attributes = resource.attributes_to_show();
    if resource.depends_on.is_empty() {
        return attributes;
    }
    let ids: Vec<_> = resource.depends_on.iter().map(|id| Value::string(&**id)).collect();
    let entry =
        Entry { key: Key::new(DEPENDS_ON), key_origin: Origin::NONE, value: Value::list(ids) };
    attributes.with_changes([], vec![entry])
}

/// Keeps only the facts that some paths lead to or through. An empty path keeps all.
fn only_along(facts: &Map, paths: &[impl AsRef<[Key]>]) -> Map {
    if paths.iter().any(|path| path.as_ref().is_empty()) {
        return facts.clone();
    }
    let mut kept = Vec::new();
    for entry in facts {
        let rests: Vec<_> =
            paths.iter().filter_map(|path| path.as_ref().strip_prefix(&[entry.key])).collect();
        if !rests.is_empty() {
            let part = entry.value.as_map().map(|map| Value::map(only_along(map, &rests)));
            kept.push((entry.key, part.unwrap_or_else(|| entry.value.clone())));
        }
    }
    kept.into_iter().collect()
}
