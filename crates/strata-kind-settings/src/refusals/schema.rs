//! Checks the merged values of each environment against a JSON Schema, for `lint` and `diff`.
//!
//! The site file names the schema, or it is the `values.schema.json` of a Helm chart. Each subchart may have its own.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use jsonschema::error::ValidationErrorKind as Violation;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, one_line};
use strata_files::{Files, path};
use strata_lookup::Facts;
use strata_site::layers::LayeredFleet;
use strata_site::model::HostId;
use strata_site::model::state::is_among;
use strata_value::{Key, Map, Path, Value};

use super::compiled_schema::{Compiled, locate, to_json};
use crate::conventions::helm::values::{Subchart, path_of};
use crate::conventions::{convention_of, helm};
use crate::fleet::doubts_of;
use crate::{Convention, file, files_of_environment, stacking};

/// The fact of an environment that lists the schema which the site file names.
pub(crate) const FACT: &str = "schemas";

/// The schemas of one revision, each compiled when an environment first needs it.
pub(super) struct Schemas<'f> {
    fleet: &'f LayeredFleet,
    compiled: BTreeMap<String, Result<Rc<Compiled>, Diagnostics>>,
    /// Warnings about the parts of schemas that were not checked.
    pub notices: Diagnostics,
}

/// A schema of one environment.
struct Applied {
    path: String,
    /// The file, if it is that of a subchart.
    source: Option<Arc<SourceFile>>,
    /// The keys that lead to the values which it checks.
    keys: Vec<Key>,
}

/// The check of one environment against one schema.
struct Check<'c> {
    fleet: &'c LayeredFleet,
    host: HostId,
    schema: &'c Applied,
    compiled: &'c Compiled,
}

/// Returns the schema that the site file names for an environment, or else that of its chart.
pub(crate) fn schema_of(host: &Facts, files: &dyn Files) -> Option<String> {
    if let Some(named) = host.values.get(Key::new(FACT)).and_then(Value::as_seq) {
        return named.first()?.as_str().map(str::to_owned);
    }
    let chart = helm::chart_under(files_of_environment(host).first()?, files)?;
    Some(path::join(chart, helm::SCHEMA_FILE)).filter(|schema| files.exists(schema))
}

impl<'f> Schemas<'f> {
    pub(super) fn new(fleet: &'f LayeredFleet) -> Self {
        Self { fleet, compiled: BTreeMap::new(), notices: Diagnostics::new() }
    }

    fn applied_to(&self, host: HostId) -> Vec<Applied> {
        let own = schema_of(&self.fleet.hosts[host as usize], &*self.fleet.files);
        let mut all =
            Vec::from_iter(own.map(|path| Applied { path, source: None, keys: Vec::new() }));
        for subchart in &doubts_of(self.fleet, host).subcharts {
            if let Some(source) = subchart.chart().and_then(|chart| chart.schema.clone()) {
                let path = source.name().to_owned();
                all.push(Applied { path, source: Some(source), keys: subchart.path() });
            }
        }
        all
    }

    /// Returns the text of each schema of an environment, so that a diff can tell whether they have changed.
    pub(super) fn texts_of(&self, host: HostId) -> Vec<Option<Arc<str>>> {
        let text = |schema: &Applied| match &schema.source {
            Some(source) => Some(Arc::clone(source.text())),
            None => file::text(&schema.path, &*self.fleet.files, None).ok(),
        };
        self.applied_to(host).iter().map(text).collect()
    }

    fn compiled(&mut self, schema: &Applied, host: HostId) -> Result<Rc<Compiled>, Diagnostics> {
        let Self { fleet, compiled, notices } = self;
        let compile = || {
            let source = match &schema.source {
                Some(source) => Arc::clone(source),
                None => {
                    fleet.sources.add(&schema.path, file::text(&schema.path, &*fleet.files, None)?)
                }
            };
            let is_for_helm = convention_of(fleet, host) == Some(Convention::Helm);
            let compiled = Compiled::of(&source, is_for_helm)?;
            notices.extend(compiled.notice.clone());
            Ok(Rc::new(compiled))
        };
        compiled.entry(schema.path.clone()).or_insert_with(compile).clone()
    }

    /// Lists the schemas of an environment that leave some of its values unchecked.
    pub(super) fn unusable_for(&mut self, host: HostId) -> Vec<String> {
        let mut all = self.applied_to(host);
        all.retain(|schema| !self.compiled(schema, host).is_ok_and(|it| it.notice.is_none()));
        all.into_iter().map(|schema| schema.path).collect()
    }

    /// Lists the errors of an environment. It leaves out those that a file which the guess [cannot place](stacking) would cure.
    pub(super) fn errors_of(&mut self, host: HostId) -> Vec<Diagnostic> {
        let fleet = self.fleet;
        let Ok(values) = fleet.result(host) else { return Vec::new() };
        let mut all = Vec::new();
        for schema in &self.applied_to(host) {
            let compiled = match self.compiled(schema, host) {
                Ok(compiled) => compiled,
                Err(errors) => {
                    all.extend(errors);
                    continue;
                }
            };
            let check = Check { fleet, host, schema, compiled: &compiled };
            let mut errors = check.errors(values);
            for alternative in fleet.alternatives(host) {
                if !errors.is_empty() {
                    let others = check.errors(&alternative.values);
                    errors.retain(|error| is_among(error, &others));
                }
            }
            all.extend(errors);
        }
        all
    }
}

impl Check<'_> {
    fn errors(&self, values: &Map) -> Vec<Diagnostic> {
        let start = path_of(&self.schema.keys);
        let all = Value::map(values.clone());
        let Some(whole) = start.get(&all) else { return Vec::new() };
        let instance = to_json(whole);
        let mut errors = Vec::new();
        for error in self.compiled.validator.iter_errors(&instance) {
            let (path, part) = locate(start.clone(), whole, &error);
            let problem = match error.kind() {
                Violation::Required { property } => {
                    let missing = path.join(Key::new(property.as_str().unwrap_or_default()));
                    errors.extend(self.missing(&missing, part));
                    continue;
                }
                Violation::AdditionalProperties { unexpected }
                | Violation::UnevaluatedProperties { unexpected } => {
                    for entry in part.as_map().into_iter().flatten() {
                        if unexpected.contains(&entry.key.to_string()) {
                            let problem = "is not allowed by the schema";
                            errors.push(self.error(
                                &path.join(entry.key),
                                problem,
                                span(entry.key_origin),
                            ));
                        }
                    }
                    continue;
                }
                _ if self.is_unknown(&path, part) => continue,
                Violation::Pattern { pattern } => {
                    format!("it does not match \"{}\"", self.compiled.as_written(pattern))
                }
                _ => error.masked_with("it").to_string(),
            };
            let problem = format!("does not fit the schema: {problem}");
            errors.push(self.error(&path, &problem, span(part.origin())));
        }
        errors
    }

    /// Whether a value has a secret, or a part that only a run can give.
    fn is_unknown(&self, path: &Path, value: &Value) -> bool {
        let is_spring = convention_of(self.fleet, self.host) == Some(Convention::Spring);
        let mut computed = doubts_of(self.fleet, self.host).computed.iter();
        value.contains_marks()
            || is_spring && value.as_str().is_some_and(|text| text.contains("${"))
            || computed.any(|(leaf, _)| leaf.steps().starts_with(path.steps()))
            || (value.is_null() || value.as_map().is_some()) && self.lacks_defaults(path)
    }

    /// Whether a subchart that the repository lacks may have defaults at a path.
    fn lacks_defaults(&self, path: &Path) -> bool {
        let subcharts = doubts_of(self.fleet, self.host).subcharts.iter();
        subcharts.flat_map(Subchart::unknown_paths).any(|it| path.steps().starts_with(it.steps()))
    }

    /// Whether the environment is only a chart's defaults, or a file such as `values-common.yaml`.
    ///
    /// Other environments build on those, and may add the required keys.
    fn is_partial(&self) -> bool {
        let files = files_of_environment(&self.fleet.hosts[self.host as usize]);
        match files[..] {
            [only] if helm::chart_of(only, &*self.fleet.files).is_some() => true,
            _ => stacking::own_file(&files).is_some_and(|(_, name)| stacking::is_shared(name)),
        }
    }

    /// Reports a required key that the values lack, unless files that Strata does not merge here may set it.
    fn missing(&self, path: &Path, parent: &Value) -> Option<Diagnostic> {
        if self.is_partial() || self.lacks_defaults(path) {
            return None;
        }
        // Point at the `null` that deletes the key, if a layer has one. Otherwise point at the parent, or at the start of the last layer.
        let mut place = span(parent.origin());
        let mut last_start = Span::NONE;
        for layer in self.fleet.table.layers_of(self.host) {
            if let Some(deleting) = path.get(&Value::map(layer.values.clone())) {
                place = span(deleting.origin());
            }
            last_start = layer.start;
        }
        let place = if place.is_none() { last_start } else { place };
        Some(self.error(path, "is required by the schema", place))
    }

    fn error(&self, path: &Path, problem: &str, at: Span) -> Diagnostic {
        let subject = if path.is_empty() {
            "the whole".to_owned()
        } else {
            format!("`{}`", one_line(&path.to_string()))
        };
        let error =
            Diagnostic::error("settings-schema", format!("{subject} {}", one_line(problem)));
        error.at(at, "").hint(format!("correct the value, or `{}`", one_line(&self.schema.path)))
    }
}
