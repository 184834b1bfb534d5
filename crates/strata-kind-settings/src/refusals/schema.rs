//! Checks the merged values of each environment against a JSON Schema. It fetches nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use jsonschema::error::ValidationErrorKind as Violation;
use jsonschema::{Draft, ValidationError, Validator};
use serde_json::Value as Json;
use strata_codec::{Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, first_of, one_line};
use strata_files::{Files, path};
use strata_lookup::Facts;
use strata_site::layers::LayeredFleet;
use strata_site::model::HostId;
use strata_site::model::source::span;
use strata_site::model::state::is_among;
use strata_value::{Key, Kind, Map, Path, Step, Value};

use super::layers_of;
use crate::conventions::{convention_of, helm};
use crate::{Convention, file, files_of_environment, stacking};

/// The fact of an environment that lists the schema which the site file names.
pub(crate) const FACT: &str = "schemas";

const CHART_SCHEMA: &str = "values.schema.json";

/// The schemas of one revision, each compiled when an environment first needs it.
pub(super) struct Schemas<'f> {
    fleet: &'f LayeredFleet,
    compiled: BTreeMap<String, Result<Rc<Validator>, Diagnostics>>,
    /// They name the parts of schemas that were not checked.
    pub notices: Diagnostics,
}

/// The check of one environment.
struct Check<'c> {
    fleet: &'c LayeredFleet,
    host: HostId,
    schema: &'c str,
    /// Whether it is only the start of other environments, which may add the required keys.
    is_partial: bool,
    /// The root keys below which a chart's dependencies add their own defaults.
    dependencies: Vec<String>,
}

/// Returns the schema that the site file names for an environment, or else that of its chart.
pub(crate) fn schema_of(host: &Facts, files: &dyn Files) -> Option<String> {
    if let Some(named) = host.values.get(Key::new(FACT)).and_then(Value::as_seq) {
        return named.first()?.as_str().map(str::to_owned);
    }
    let chart = helm::chart_of(files_of_environment(host).first()?, files)?;
    Some(path::join(chart, CHART_SCHEMA)).filter(|schema| files.exists(schema))
}

impl<'f> Schemas<'f> {
    pub(super) fn new(fleet: &'f LayeredFleet) -> Self {
        Self { fleet, compiled: BTreeMap::new(), notices: Diagnostics::new() }
    }

    pub(super) fn text_of(&self, host: HostId) -> Option<Arc<str>> {
        let schema = schema_of(&self.fleet.hosts[host as usize], &*self.fleet.files)?;
        file::text(&schema, &*self.fleet.files, None).ok()
    }

    /// Lists the errors that an environment has in each reading of a guess.
    pub(super) fn errors_of(&mut self, host: HostId) -> Vec<Diagnostic> {
        let fleet = self.fleet;
        let (Some(schema), Ok(values)) =
            (schema_of(&fleet.hosts[host as usize], &*fleet.files), fleet.result(host))
        else {
            return Vec::new();
        };
        let compiled = self.compiled.entry(schema.clone());
        let validator = match compiled.or_insert_with(|| compile(&schema, fleet, &mut self.notices))
        {
            Ok(validator) => Rc::clone(validator),
            Err(errors) => return errors.iter().cloned().collect(),
        };
        let check = Check::new(fleet, host, &schema);
        let mut errors = check.errors(&validator, values);
        for alternative in fleet.alternatives(host) {
            if !errors.is_empty() {
                let others = check.errors(&validator, &alternative.values);
                errors.retain(|error| is_among(error, &others));
            }
        }
        errors
    }
}

fn compile(
    path: &str,
    fleet: &LayeredFleet,
    notices: &mut Diagnostics,
) -> Result<Rc<Validator>, Diagnostics> {
    let source = fleet.sources.add(path, file::text(path, &*fleet.files, None)?);
    let written = json::read(&source, json::Mode::Strict, &Limits::default())?.value;
    let mut schema = to_json(&written);
    let outside = remove_outside_references(&mut schema, &ids_in(&written));
    if !outside.is_empty() {
        let message = format!(
            "the values are not checked against {}, to which `{}` refers",
            first_of(&outside),
            one_line(path)
        );
        let warning = Diagnostic::warning("settings-unknown", message);
        notices.push(warning.hint("Strata fetches no schema; copy those parts into the file"));
    }
    // Helm takes the newest draft for an address without a version, such as `http://json-schema.org/schema#`.
    if Draft::default().detect(&schema) == Draft::Unknown
        && let Some(keywords) = schema.as_object_mut()
    {
        keywords.remove("$schema");
    }
    let validator = jsonschema::options().offline().build(&schema).map_err(|error| {
        let message =
            format!("`{}` is not a valid schema: {}", one_line(path), one_line(&error.to_string()));
        let (_, part) = locate(&written, &error);
        Diagnostic::error("settings-schema", message)
            .at(span(part.origin()), "")
            .hint("correct the schema")
    })?;
    Ok(Rc::new(validator))
}

/// Lists the addresses under which a schema has its own parts.
fn ids_in(schema: &Value) -> Vec<String> {
    let mut ids = Vec::new();
    schema.visit(&mut |_, part| {
        let id = part.as_map().and_then(|map| map.get(Key::new("$id"))).and_then(Value::as_str);
        ids.extend(id.map(|id| id.trim_end_matches('#').to_owned()));
    });
    ids
}

/// Returns the documents that the removed references name. The reader limits the depth, and so the recursion.
fn remove_outside_references(schema: &mut Json, own_ids: &[String]) -> BTreeSet<String> {
    let mut outside = BTreeSet::new();
    let parts: Vec<&mut Json> = match schema {
        Json::Array(elements) => elements.iter_mut().collect(),
        Json::Object(keywords) => {
            let reference = keywords.get("$ref").and_then(Json::as_str).unwrap_or_default();
            let document = reference.split('#').next().unwrap_or_default();
            if !document.is_empty() && !own_ids.iter().any(|id| id.ends_with(document)) {
                outside.insert(document.to_owned());
                keywords.remove("$ref");
            }
            keywords.values_mut().collect()
        }
        _ => Vec::new(),
    };
    for part in parts {
        outside.extend(remove_outside_references(part, own_ids));
    }
    outside
}

/// A secret becomes an empty string, whose errors are dropped.
fn to_json(value: &Value) -> Json {
    match value.kind() {
        Kind::Null => Json::Null,
        Kind::Bool(flag) => flag.into(),
        Kind::Int(number) => number.into(),
        Kind::Float(_) | Kind::Big(_) => value.as_f64().into(),
        Kind::Map(map) => {
            map.iter().map(|entry| (entry.key.to_string(), to_json(&entry.value))).collect()
        }
        Kind::List(list) => list.iter().map(to_json).collect(),
        _ => value.as_str().unwrap_or_default().into(),
    }
}

/// Returns the part of a value that an error is about, with its path.
fn locate<'v>(whole: &'v Value, error: &ValidationError<'_>) -> (Path, &'v Value) {
    let mut path = Path::ROOT;
    let mut part = whole;
    for segment in error.instance_path().segments() {
        let name = segment.to_string();
        let step = match part.as_map() {
            Some(map) => map
                .iter()
                .find(|entry| entry.key.to_string() == name)
                .map(|entry| Step::Key(entry.key)),
            None => name.parse().ok().map(Step::Index),
        };
        let Some((step, inner)) = step.and_then(|step| Some((step, part.step(step)?))) else {
            break;
        };
        path.push(step);
        part = inner;
    }
    (path, part)
}

impl<'c> Check<'c> {
    fn new(fleet: &'c LayeredFleet, host: HostId, schema: &'c str) -> Self {
        let facts = &fleet.hosts[host as usize];
        let files = files_of_environment(facts);
        let chart = files.first().and_then(|first| helm::chart_of(first, &*fleet.files));
        let is_shared =
            stacking::own_file(&files).is_some_and(|(_, name)| stacking::is_shared(name));
        let is_chart_alone = chart.is_some() && files.len() == 1;
        let dependencies = chart.map_or_default(|chart| dependencies_of(chart, &*fleet.files));
        Self { fleet, host, schema, is_partial: is_shared || is_chart_alone, dependencies }
    }

    fn errors(&self, validator: &Validator, values: &Map) -> Vec<Diagnostic> {
        let whole = Value::map(values.clone());
        let instance = to_json(&whole);
        let mut errors = Vec::new();
        for error in validator.iter_errors(&instance) {
            let (path, part) = locate(&whole, &error);
            match error.kind() {
                Violation::Required { property } => {
                    let missing = path.join(Key::new(property.as_str().unwrap_or_default()));
                    errors.extend(self.missing(&missing, part));
                }
                Violation::AdditionalProperties { unexpected }
                | Violation::UnevaluatedProperties { unexpected } => {
                    for entry in part.as_map().into_iter().flatten() {
                        if unexpected.contains(&entry.key.to_string()) {
                            errors.push(self.error(
                                &path.join(entry.key),
                                "is not allowed by the schema",
                                span(entry.key_origin),
                            ));
                        }
                    }
                }
                _ if self.is_unknown(part) => {}
                _ => {
                    let problem = format!("does not fit the schema: {}", error.masked_with("it"));
                    errors.push(self.error(&path, &problem, span(part.origin())));
                }
            }
        }
        errors
    }

    /// Whether a value has a secret, or a placeholder that only a run can fill.
    fn is_unknown(&self, value: &Value) -> bool {
        let is_spring = convention_of(self.fleet, self.host) == Some(Convention::Spring);
        value.contains_marks()
            || is_spring && value.as_str().is_some_and(|text| text.contains("${"))
    }

    fn missing(&self, path: &Path, parent: &Value) -> Option<Diagnostic> {
        let is_of_dependency = |root: &Step| matches!(root, Step::Key(key) if self.dependencies.contains(&key.to_string()));
        if self.is_partial || path.steps().first().is_some_and(is_of_dependency) {
            return None;
        }
        // A layer that has the key has deleted it with `null`.
        let mut place = span(parent.origin());
        let mut last_start = Span::NONE;
        for layer in layers_of(self.fleet, self.host) {
            if let Some(deleting) = path.get(&Value::map(layer.values.clone())) {
                place = span(deleting.origin());
            }
            last_start = layer.start;
        }
        Some(self.error(
            path,
            "is required by the schema",
            if place.is_none() { last_start } else { place },
        ))
    }

    fn error(&self, path: &Path, problem: &str, at: Span) -> Diagnostic {
        let subject = if path.is_empty() {
            "the whole".to_owned()
        } else {
            format!("`{}`", one_line(&path.to_string()))
        };
        let error =
            Diagnostic::error("settings-schema", format!("{subject} {}", one_line(problem)));
        error.at(at, "").hint(format!("correct the value, or `{}`", one_line(self.schema)))
    }
}

/// Lists the root keys of a chart's dependencies.
fn dependencies_of(chart: &str, files: &dyn Files) -> Vec<String> {
    let path = path::join(chart, helm::CHART_FILE);
    let read =
        |text| file::read(&SourceFile::without_place(&path, text), Some(Convention::Helm), None);
    // A broken chart file is not compared, and a diff says so.
    let Ok((values, _)) = file::text(&path, files, None).and_then(read) else { return Vec::new() };
    let listed = values.get(Key::new("dependencies")).and_then(Value::as_seq);
    let mut names = Vec::new();
    for dependency in listed.into_iter().flatten().filter_map(Value::as_map) {
        let name = dependency.get(Key::new("alias")).or(dependency.get(Key::new("name")));
        names.extend(name.and_then(Value::as_str).map(str::to_owned));
    }
    names
}
